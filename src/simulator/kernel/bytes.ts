/** A size in bytes, or a rate in bytes per second. */
export type Bytes = number

/** `n` thousand bytes. */
export const kilobytes = (n: number): Bytes => n * 1_000
/** `n` million bytes. */
export const megabytes = (n: number): Bytes => n * 1_000_000
/** `n` million bits, in bytes. */
export const megabits = (n: number): Bytes => n * 125_000
/**
 * `n` billion bits, in bytes. Used for bandwidths, such as that of a machine's network interface.
 */
export const gigabits = (n: number): Bytes => n * 125_000_000
