import type { Micros } from '../../kernel/time.ts'
import { dominantShare } from './resources.ts'
import { fairShares } from './shares.ts'

/** The rules of scheduling that planted bugs break. */
export const rules = {
  /** The measure by which DRF compares users. */
  dominantShare,
  fairShares,
  /**
   * The number of locality levels that a job relaxes after skipping free workers for `waited` µs.
   */
  levelsGivenUp: (waited: Micros, wait: Micros): number =>
    wait === 0 ? 2 : Math.floor(waited / wait),
}

export type Rules = typeof rules
