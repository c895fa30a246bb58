/** The Unix time at which every run starts, in ms: 2025-01-01T00:00:00Z. */
export const epoch = 1_735_689_600_000

/** The day of `epoch`, in ISO 8601. */
export const epochDay = '2025-01-01'
