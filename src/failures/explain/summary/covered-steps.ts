// Finds the steps that need no rows, because those of calls report them.

import { groupBy } from '../../../simulator/data/collections.ts'
import type { CallPart } from '../../../simulator/trace/calls/call.ts'
import type { Analysis } from '../analysis.ts'
import { isRefused } from '../described-calls.ts'
import { getLocalEffectKey } from '../timeline/lines.ts'
import { isDuplicate, type Step } from '../timeline/steps.ts'

/** A call's row replaces the deliveries and losses of its packets. */
export function coverSteps({ calls, graph }: Analysis, covered: Set<Step>): void {
  const cover = (part: CallPart | null, recipient: string) => {
    const sends = graph.byEvent.get(part?.sentIn ?? -1)?.sends ?? []
    const steps = sends
      .filter(({ to, call }) => to === null || call !== 0)
      .flatMap((send) => graph.outcomes.get(send) ?? [])
    const lossOfRest = graph.byEvent.get(part?.restLostIn ?? -1)
    if (lossOfRest?.event.kind === 'lost') covered.add(lossOfRest)
    for (const step of steps)
      if (step.event.node === recipient && !hasOwnRow(step)) covered.add(step)
  }
  for (const { from, to, request, reply, laterSends } of calls) {
    cover(request, to)
    cover(reply, from)
    for (const step of laterSends.flatMap((send) => graph.outcomes.get(send) ?? []))
      if (getLocalEffectKey(step) === '' && !hasOwnRow(step)) covered.add(step)
    // The body of a stalled request arrives as a piece of its packet, which no step has sent. So does
    // the head of a request whose body is late.
    const { isSplit, hitBy, deliveredIn, bodyHeldFor } = request
    const isStalled = isSplit && hitBy?.type === 'disconnect' && hitBy.how === 'silence'
    const piece = isStalled || bodyHeldFor ? graph.byEvent.get(deliveredIn ?? -1) : undefined
    if (piece !== undefined && !hasOwnRow(piece)) covered.add(piece)
  }
}

/** One row counts the refusals on a link. Only the first and the last with an effect keep theirs. */
export function coverRefusals({ calls, graph, required }: Analysis, covered: Set<Step>): void {
  const refusals = graph.steps.filter(({ description }) => description?.isRefusal)
  const hasLocalEffect = (step: Step) =>
    step.changes.length + step.children.length + (step.description!.localEffects?.length ?? 0) >
      0 || required.get(step)?.includes('violation')
  for (const [link, steps] of groupBy(refusals, ({ event }) => `${event.node} ${event.peer}`)) {
    const isReported = calls.some(
      (call) =>
        `${call.from} ${call.to}` === link && isRefused(call) && call.request.deliveredIn !== null,
    )
    const shown = [
      isReported ? steps.find(hasLocalEffect) : steps[0],
      steps.findLast(hasLocalEffect),
    ]
    for (const step of steps) if (!shown.includes(step)) covered.add(step)
  }
}

/** Whether a step shows more than its call does: a duplicate, or a broken connection. */
export function hasOwnRow(step: Step): boolean {
  return isDuplicate(step) || step.description?.isAnomaly === true
}
