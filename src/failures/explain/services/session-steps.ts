// Reduces a call of a `logSession` to the step that submits it and the step that gets its output.
// Finding the leader, registering and retrying are the log's own service.

import type { Findings } from '../timeline/anchors.ts'
import { isFaulty, type Step } from '../timeline/steps.ts'
import type { Group } from './groups.ts'
import type { ReplicaEvents } from './replica-recorder.ts'

/**
 * Returns a function that rewrites a step of a generator, or returns `null` if only its session ran.
 * A call keeps its steps if its group does, or if a goal is missed and the call never returns.
 */
export function createSessionFolder(
  events: ReplicaEvents,
  groups: readonly Group[],
  { isLiveness, harmless }: Findings,
): (step: Step) => Step | null {
  const kept = new Set(
    groups.flatMap(({ isFolded, replicas }) => (isFolded ? [] : replicas.map(({ node }) => node))),
  )
  return (step) => {
    const { submitted, continued } = events.get(step.event.index) ?? {}
    if (submitted !== undefined) {
      const { call, send } = submitted
      return { ...step, submitted: { type: call.type, input: call.input, send } }
    }
    if (continued === undefined || (isLiveness && continued.isPending)) return step
    if (continued.servers.some((server) => kept.has(server))) return step
    // Any other message waits in the mailbox, or is discarded.
    const isResumed = step.sends.length + step.timersSet.length > 0
    const isOwn = step.changes.length + step.children.length > 0
    return isResumed && !isOwn && !isFaulty(step, harmless) ? null : step
  }
}
