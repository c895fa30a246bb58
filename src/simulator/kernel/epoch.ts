/** The Unix time at which every run starts, in ms: 2025-01-01T00:00:00Z. */
export const epoch = 1_735_689_600_000
