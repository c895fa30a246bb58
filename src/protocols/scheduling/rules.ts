import type { Micros } from '../../kernel/time.ts'
import { dominantShare } from './resources.ts'
import { fairShares } from './shares.ts'

/** The rules of scheduling that planted bugs break. */
export const rules = {
  /** The measure by which DRF compares users. */
  dominantShare,
  fairShares,
  /**
   * The number of locality levels (node-local, rack-local, off-rack) that a job relaxes after
   * skipping free workers for `waitedTime` µs.
   */
  levelsGivenUp: (waitedTime: Micros, localityWait: Micros): number =>
    localityWait === 0 ? 2 : Math.floor(waitedTime / localityWait),
}

export type Rules = typeof rules
