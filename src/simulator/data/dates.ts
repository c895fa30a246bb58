/**
 * Creates a date from ms since the Unix epoch. This is the simulator's only use of `Date`; it reads
 * no clock.
 */
export function createDate(time: number): object {
  return new Date(time)
}
