import type { Replay, ReplayOutcome } from '../../failures/replay/replay.ts'
import type { ReplayRegion } from './region/test-replay.ts'

/** What has become of a saved failure. See `SavedOutcome` for the texts. */
export interface CheckedFailure extends ReplayRegion {
  readonly result: Replay
  /** The property that was checked. It is another one if the saved one has gone. */
  readonly property: string
  readonly note: string | null
  readonly stale?: string
  readonly skipped?: string
}

export function isStillFailing({
  outcome,
}: {
  readonly outcome: ReplayOutcome | 'unfit'
}): boolean {
  return outcome === 'reproduced' || outcome === 'drifted'
}
