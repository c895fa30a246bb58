/**
 * Lets a removed server return with an empty disk while the leader still has its `matchIndex`.
 *
 * Forgetting the progress at the removal would not suffice, because a late acknowledgement would
 * restore it. Instead, the leader detects the loss. One refusal of an acknowledged entry proves
 * nothing, since the acknowledgement may have overtaken it. The refusal of a request that was sent
 * after the first refusal arrived does.
 */

import type { Ctx } from '../context.ts'
import { getCurrentConfiguration } from '../log.ts'
import type { Leader, Progress, RaftServer } from '../state.ts'

/** Called when a server refuses a request of `round` that follows an entry it has acknowledged. */
export function detectLostLog(
  server: RaftServer,
  leader: Leader,
  progress: Progress,
  round: number,
  ctx: Ctx,
): void {
  // Commitment has relied on a voter's entries, so its loss cannot be repaired this way.
  if (!getCurrentConfiguration(server).learners.includes(progress.server)) return
  progress.refusalRound ??= leader.round
  if (round <= progress.refusalRound) return
  ctx.note('a learner has lost its log')
  progress.matchIndex = 0
  clearRefusal(progress)
}

/** Called for each acknowledgement, which may overtake further refusals. */
export function clearRefusal(progress: Progress): void {
  // The test is much faster than a `delete` that finds nothing.
  if (progress.refusalRound !== undefined) delete progress.refusalRound
}
