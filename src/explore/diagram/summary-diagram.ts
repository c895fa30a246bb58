import { sortBy } from '../../simulator/data/collections.ts'
import { shorten } from '../../simulator/data/format.ts'
import type { TraceEvent } from '../../simulator/trace/journal.ts'
import type { SummaryStep } from '../explain/summary/row.ts'
import type { Diagram } from './diagram.ts'
import { listOutages } from './fault-spans.ts'

/** Longer effects of messages would crowd the diagram, so only each node's last one is drawn whole. */
export const effectLengthMax = 36

/**
 * Creates the diagram of a failure's summary.
 * @param events The run that the steps refer to, for its crashes, pauses and partitions.
 */
export function createSummaryDiagram(
  steps: readonly SummaryStep[],
  events: Iterable<TraceEvent>,
  nodes: readonly string[],
): Diagram {
  return {
    nodes: orderLanes(steps, nodes),
    messages: steps.flatMap(({ arrows, isFault }, index) =>
      arrows.map((arrow) => ({ ...arrow, isFault, step: index + 1 })),
    ),
    notes: steps.flatMap(({ kind, event, at, node, label, arrows, isFault }, index) => {
      const isEffect = kind === 'step' && arrows.length > 0
      const isLastAtNode = steps.findLastIndex((step) => step.node === node) === index
      if (label === '') return []
      const text = isEffect && !isLastAtNode ? shorten(label, effectLengthMax) : label
      // One step stands for all recipients of a broadcast that react in the same way.
      const points = isEffect
        ? arrows.map(({ to, ended }) => ({ event, at, ...ended, node: to }))
        : [{ event, at, node }]
      const note = { label: text, isFault: isFault && arrows.length === 0, step: index + 1 }
      return points.map((point) => ({ ...point, ...note }))
    }),
    outages: listOutages(events, nodes),
  }
}

/** Puts callers left of the nodes that they call, and otherwise keeps the scenario's order. */
function orderLanes(steps: readonly SummaryStep[], nodes: readonly string[]): string[] {
  const requests = steps
    .filter(({ kind }) => kind !== 'step')
    .flatMap(({ arrows }) => arrows.filter(({ isReply }) => !isReply))
  const rank = (node: string) => {
    const [calls, isCalled] = [
      requests.some(({ from }) => from === node),
      requests.some(({ to }) => to === node),
    ]
    return calls ? Number(isCalled) : 2
  }
  return sortBy(nodes, rank)
}
