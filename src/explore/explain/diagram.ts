import { getEventName } from '../../simulator/trace/transcript.ts'
import type { AnnotatedEvent } from './causal-trace.ts'
import { formatTimeColumn } from './event-text.ts'

/**
 * Renders a text space-time diagram with one lane per node and time flowing down. A message is an
 * arrow to its receiver, ending in `✕` if it is lost. `●` marks a handled event, `✕` a crash, `○` a
 * start, `◆` an invocation and `✗` the violation.
 */
export function renderDiagram(
  causalTrace: readonly AnnotatedEvent[],
  nodes: readonly string[],
): string[] {
  const involved = nodes.filter((node) =>
    causalTrace.some(({ event }) => event.node === node || event.peer === node),
  )
  if (involved.length === 0) return []
  const width = Math.max(6, ...involved.map(({ length }) => length + 2))
  const times = formatTimeColumn(causalTrace.map(({ event }) => event.at))
  const margin = ' '.repeat(times[0]!.length + 2)
  const rows = causalTrace.map(({ event, description }, row) => {
    const lanes = [...involved.map(() => '│').join(' '.repeat(width - 1))]
    const lane = involved.indexOf(event.node ?? '')
    const peerLane = involved.indexOf(event.peer ?? '')
    const mark = marks[event.kind] ?? '●'
    const isLost = event.kind === 'lost'
    if (lane >= 0 && !isLost) lanes[lane * width] = mark
    if (lane >= 0 && peerLane >= 0 && peerLane !== lane)
      drawArrow(lanes, peerLane * width, lane * width, isLost)
    const lanelessPrefix = event.kind === 'violation' ? ' ✗ ' : '  '
    const label =
      lane < 0
        ? `${lanelessPrefix}${formatLabel(event)}`
        : `   ${description?.label ?? formatLabel(event)}`
    return `${times[row]}  ${lanes.join('')}${label}`.trimEnd()
  })
  return [
    margin +
      involved
        .map((node) => node.padEnd(width))
        .join('')
        .trimEnd(),
    ...rows,
  ]
}

const marks: Readonly<Record<string, string>> = {
  crash: '✕',
  boot: '○',
  violation: '✗',
  invoke: '◆',
}

function drawArrow(lanes: string[], from: number, to: number, isLost: boolean): void {
  const step = from < to ? 1 : -1
  lanes[from] = from < to ? '├' : '┤'
  for (let column = from + step; column !== to; column += step)
    lanes[column] = lanes[column] === '│' ? '┼' : '─'
  lanes[to - step] = isLost ? '✕' : from < to ? '▶' : '◀'
}

/** Labels a row. A `synced` event is the completion of a disk sync. */
function formatLabel(event: AnnotatedEvent['event']): string {
  const { kind, detail } = event
  if (kind === 'lost') return (detail as { message: { type: string } }).message.type
  if (kind === 'synced') return String(detail)
  if (kind === 'fault') return `fault: ${(detail as { type: string }).type}`
  if (kind === 'fault-end') return `over: ${(detail as { type: string }).type}`
  if (kind === 'violation') return (detail as { property: string }).property
  return getEventName(event)
}
