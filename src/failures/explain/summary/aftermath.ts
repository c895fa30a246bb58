// Finds what each fault lost, and what its victims did next. Such a step often looks like an earlier
// one, so folding alone would only count it.

import { groupBy, sortBy } from '../../../simulator/data/collections.ts'
import type { Analysis } from '../analysis.ts'
import { handlerKinds } from '../causal-trace.ts'
import { createStuckTest } from '../timeline/anchors.ts'
import { hasEffect, isFaulty, type Step } from '../timeline/steps.ts'
import type { Row } from './row.ts'

/** How many different steps of a victim are followed, and how many if they change a state. */
const nextStepsMax = 4
const nextChangesMax = 12

/** Returns sets of rows, the most telling first. Each has a step, and the sender of its message. */
export function listAftermath(rows: readonly Row[], analysis: Analysis): Row[][] {
  const rowsByStep = new Map(rows.flatMap((row) => row.steps.map((step) => [step, row] as const)))
  const hits = listFirstHits(analysis)
  const next = listNextSteps(new Set(hits), analysis)
  return [...hits, ...next, ...listIgnoredUpdates(next, analysis), ...listLastStuckSteps(analysis)]
    .filter((step) => rowsByStep.has(step))
    .map((step) => [step, step.sender ?? step].flatMap((each) => rowsByStep.get(each) ?? []))
}

/** Lists the faults and, for each, the first message of each type that it hit on each link. */
function listFirstHits({ graph, findings: { harmless } }: Analysis): Step[] {
  // A connection that a node closes loses data without a fault.
  const isHit = (step: Step) =>
    isFaulty(step, harmless) || (step.event.kind === 'lost' && step.scriptEntries.length === 0)
  const identify = ({ event: { index, kind, peer, node }, origin }: Step) =>
    origin === undefined ? index : `${kind} ${peer} ${node} ${origin.message.type}`
  const byFault = groupBy(
    graph.steps.filter(isHit),
    ({ origin, scriptEntries }) => origin?.hitBy ?? scriptEntries[0],
  )
  return [...byFault.values()].flatMap((hits) =>
    [...groupBy(hits, identify).values()].map(([first]) => first!),
  )
}

/**
 * Lists the next steps of each node that was hit, and those that handle its messages. The first steps
 * of all victims come before the second ones.
 */
function listNextSteps(hits: ReadonlySet<Step>, { graph }: Analysis): Step[] {
  /** For each victim, the shapes of its steps since it was last hit. */
  const victims = new Map<string, Set<string>>()
  const next: { readonly step: Step; readonly position: number }[] = []
  for (const step of graph.steps) {
    const { kind, node, peer } = step.event
    for (const id of [node, peer].filter((end) => end !== null)) {
      const seen = victims.get(id)
      if (hits.has(step)) victims.set(id, new Set())
      else if (seen && handlerKinds.has(kind) && !seen.has(step.shape)) {
        const countMax = step.changes.length > 0 ? nextChangesMax : nextStepsMax
        if (seen.size < countMax) next.push({ step, position: seen.size })
        seen.add(step.shape)
      }
    }
  }
  return sortBy(next, ({ position }) => position).map(({ step }) => step)
}

/** Lists the first message that a node sends after each change, if that is new and has no effect. */
function listIgnoredUpdates(steps: readonly Step[], { graph }: Analysis): Step[] {
  const bySender = groupBy(
    graph.steps.filter(({ event, origin }) => event.kind === 'deliver' && origin),
    ({ event }) => event.peer,
  )
  return steps
    .filter(({ changes }) => changes.length > 0)
    .flatMap(
      ({ event }) =>
        bySender.get(event.node)?.find(({ origin }) => origin!.step >= event.index) ?? [],
    )
    .filter((step) => !hasEffect(step) && step.firstDelivery === undefined)
}

/** Lists the last change of each shape at the stuck nodes, or by their messages. */
function listLastStuckSteps({ graph, findings }: Analysis): Step[] {
  if (!findings.isLiveness) return []
  const own = graph.steps
    .filter(createStuckTest(findings))
    .filter(({ changes }) => changes.length > 0)
  return [...groupBy(own, ({ shape }) => shape).values()].map((all) => all.at(-1)!)
}
