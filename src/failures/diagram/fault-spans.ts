import { countBy } from '../../simulator/data/collections.ts'
import { equal } from '../../simulator/data/equal.ts'
import { describeFault } from '../../simulator/faults/describe.ts'
import { type Fault, isPermanent } from '../../simulator/faults/fault.ts'
import { affectsLinks } from '../../simulator/faults/traits.ts'
import type { PartitionShape } from '../../simulator/network/partition.ts'
import type { TraceEvent } from '../../simulator/trace/journal.ts'
import type { Moment, Outage } from './diagram.ts'

/** A period during which a fault affects some nodes. */
export interface FaultSpan {
  /** `cut` is a partition; `link` is a clogged, degraded or delayed link. */
  readonly kind: 'down' | 'paused' | 'cut' | 'link' | 'slow' | 'clock' | 'disk'
  readonly label: string
  readonly start: Moment
  /** `null` if it lasts until the run ends. */
  end: Moment | null
  /** Indices of the affected nodes. */
  readonly nodes: readonly number[]
  /** For a partition, each node's side. Unaffected nodes are absent. */
  readonly sides?: ReadonlyMap<number, number>
  readonly fault?: Fault
}

export function getMoment({ index, at }: TraceEvent): Moment {
  return { event: index, at }
}

/** Lists the periods in which each node is down, paused or cut off. */
export function listOutages(events: Iterable<TraceEvent>, nodes: readonly string[]): Outage[] {
  return listFaultSpans(events, nodes).flatMap((span) => {
    const { kind, label, start, end } = span
    if (kind !== 'down' && kind !== 'paused' && kind !== 'cut') return []
    const affected = kind === 'cut' ? [...getMinority(span)] : span.nodes
    return affected.map((node) => ({ kind, node: nodes[node]!, label, start, end }))
  })
}

/**
 * Lists all crashes, pauses, partitions and other lasting faults, in the order in which they start.
 * @param absent The nodes that are added only during the run.
 */
export function listFaultSpans(
  events: Iterable<TraceEvent>,
  nodes: readonly string[],
  absent: readonly string[] = [],
): FaultSpan[] {
  const createDownSpan = (node: string, state: string, start: Moment): FaultSpan => ({
    kind: 'down',
    label: `${node} ${state}`,
    start,
    end: null,
    nodes: [nodes.indexOf(node)],
  })
  const spans = absent.map((node) =>
    createDownSpan(node, 'has not been added yet', { event: 0, at: 0 }),
  )
  const open = new Set(spans)
  const add = (span: FaultSpan | null) => {
    if (span === null) return
    spans.push(span)
    open.add(span)
  }
  for (const event of events) {
    const { kind, node, detail } = event
    for (const span of open) {
      if (!isEndedBy(span, event, nodes)) continue
      span.end = getMoment(event)
      open.delete(span)
    }
    if (kind === 'fault') add(createFaultSpan(detail as Fault, getMoment(event), nodes))
    else if (kind === 'crash')
      add(createDownSpan(node!, detail === 'removed' ? 'was removed' : 'is down', getMoment(event)))
  }
  return spans
}

function createFaultSpan(fault: Fault, start: Moment, nodes: readonly string[]): FaultSpan | null {
  const kind = getSpanKind(fault)
  if (kind === null) return null
  const span = { kind, label: describeFault(fault), start, end: null, fault }
  if (fault.type !== 'partition') return { ...span, nodes: listAffectedNodes(fault, nodes) }
  const sides = new Map(
    listSides(fault.cut, nodes).flatMap((ids, side) => ids.map((id) => [nodes.indexOf(id), side])),
  )
  return { ...span, nodes: [...sides.keys()], sides }
}

function isEndedBy(
  span: FaultSpan,
  { kind, node, detail }: TraceEvent,
  nodes: readonly string[],
): boolean {
  const affected = nodes[span.nodes[0]!]
  if (span.kind === 'down') return (kind === 'crash' || kind === 'boot') && node === affected
  if (kind === 'crash') return span.kind === 'paused' && node === affected
  if (kind === 'heal') return canHeal(span)
  if (kind === 'fault-end') return equal(span.fault, detail)
  if (kind !== 'fault') return false
  const fault = detail as Fault
  if (fault.type === 'heal') return (span.kind === 'cut' || span.kind === 'link') && canHeal(span)
  if (fault.type === 'resume') return span.kind === 'paused' && fault.node === affected
  return fault.type === 'restart' && span.fault?.type === 'database' && fault.node === affected
}

function canHeal({ fault }: FaultSpan): boolean {
  if (fault?.type === 'disconnect') return fault.lasts !== undefined
  return !fault || !isPermanent(fault)
}

function getSpanKind(fault: Fault): FaultSpan['kind'] | null {
  switch (fault.type) {
    case 'disconnect':
      return fault.how === 'silence' ? 'link' : null
    case 'pause':
      return 'paused'
    case 'slow':
      return 'slow'
    case 'partition':
      return 'cut'
    case 'clog':
    case 'degrade':
    case 'delay':
      return 'link'
    case 'clockDrift':
      return 'clock'
    case 'disk':
    case 'database':
      return 'disk'
    case 'crash':
    case 'wipe':
    case 'kill':
    case 'deploy':
    case 'upgrade':
    case 'restart':
    case 'resume':
    case 'heal':
    case 'clockJump':
    case 'writeBack':
    case 'runtime':
    case 'outage':
    case 'add':
    case 'remove':
    case 'replay':
    case 'alter':
    case 'forge':
    case 'call':
      return null
    default:
      return fault satisfies never
  }
}

function listAffectedNodes(fault: Fault, nodes: readonly string[]): number[] {
  if ('node' in fault) return [nodes.indexOf(fault.node)]
  if (fault.type === 'disconnect') return [nodes.indexOf(fault.from), nodes.indexOf(fault.to)]
  if (!affectsLinks(fault)) return []
  const endpoints = [...(fault.from ?? nodes), ...(fault.to ?? nodes)]
  return [...new Set(endpoints.map((id) => nodes.indexOf(id)))]
}

function listSides(cut: PartitionShape, nodes: readonly string[]) {
  switch (cut.shape) {
    case 'groups':
      return cut.groups
    case 'oneWay':
      return [cut.from, cut.to]
    case 'bridge':
      return [...cut.sides, [cut.bridge]]
    case 'ring':
      return cut.ring.map((id) => [id])
    case 'isolate':
      return [[cut.node], nodes.filter((id) => id !== cut.node)]
    default:
      return cut satisfies never
  }
}

/** The nodes outside the largest side of a partition. */
export function getMinority({ sides = new Map() }: Pick<FaultSpan, 'sides'>): ReadonlySet<number> {
  const sizes = countBy(sides.values(), (side) => side)
  const [largest] = [...sizes].sort(([a, sizeA], [b, sizeB]) => sizeB - sizeA || a - b)[0] ?? []
  return new Set([...sides].flatMap(([node, side]) => (side === largest ? [] : [node])))
}
