// A campaign deposes the leader, so a voter that keeps failing first asks whether it would win (the
// pre-vote of KIP-996).

import { getEndPosition } from '../log/log.ts'
import type { Ctx, KafkaController } from './state.ts'

/** One retry does no further harm: a deposed leader's successor has its epoch. */
const retriesMax = 1

export function needsPreVote({ failures = 0 }: KafkaController): boolean {
  return failures > retriesMax
}

export function requestPreVotes(state: KafkaController, ctx: Ctx): void {
  if (state.role.type === 'follower') state.role = { type: 'unattached' }
  state.preVotes = [ctx.self]
  ctx.broadcast({ type: 'preVote', epoch: state.epoch, end: getEndPosition(state.log) })
}
