import { sortBy } from '../../simulator/data/collections.ts'
import type { TraceEvent } from '../../simulator/trace/journal.ts'
import type { SummaryStep } from '../explain/summary/row.ts'
import type { Diagram, DiagramNote } from './diagram.ts'
import { listOutages } from './fault-spans.ts'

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
    notes: steps.flatMap((step, index) =>
      listNotes(step).map((note) => ({ ...note, step: index + 1 })),
    ),
    outages: listOutages(events, nodes),
  }
}

/** The effect of a message is noted where it arrives, and anything else at the step's own node. */
function listNotes({ kind, event, at, node, label, arrows, isFault }: SummaryStep): DiagramNote[] {
  // One step stands for all recipients of a broadcast that react in the same way.
  const isDelivery = kind === 'step' && arrows.length > 0
  const notes: DiagramNote[] = arrows.map(({ to, ended, effect = '' }) => ({
    ...(ended ?? { event, at }),
    node: to,
    label: isDelivery ? label : effect,
    isFault: false,
  }))
  if (!isDelivery) notes.push({ event, at, node, label, isFault: isFault && arrows.length === 0 })
  return notes.filter((note) => note.label !== '')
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
