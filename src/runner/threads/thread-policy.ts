/** By then most of a protocol is compiled, ms. */
const warmAfter = 2_000
/** Other threads load and compile all anew, which less work than this does not pay for, ms. */
const worthSharing = 3_000
/** How long this thread goes on at most, as games are not known ahead, ms. */
const longest = 4_000
/** The same where there are several scenarios, of which any number may follow. */
const longestOfSeveral = 1_000

/** What the main thread has run by itself. */
export interface Stint {
  /** ms. */
  readonly spent: number
  /** What the scenario's other seeds would take at the pace of the latest, ms. */
  readonly left: number
  readonly scenarios: number
}

/** Whether other threads would be done sooner. The first seeds are many times as slow as later ones, and count for less. */
export function isTimeForThreads({ spent, left, scenarios }: Stint): boolean {
  if (spent > (scenarios > 1 ? longestOfSeveral : longest)) return true
  return left * Math.min(1, spent / warmAfter) > worthSharing
}
