import { groupBy, sortBy } from '../../../simulator/data/collections.ts'
import { joinPhrases } from '../../../simulator/data/format.ts'
import { formatTime } from '../../../simulator/kernel/time.ts'
import { wakeUpTimer } from '../../../simulator/node/generator/generator-run.ts'
import type { TraceEvent } from '../../../simulator/trace/journal.ts'
import {
  findOvertaken,
  getEndedMessage,
  isNodeEvent,
} from '../../../simulator/trace/message-order.ts'
import { getEventName } from '../../../simulator/trace/transcript.ts'
import type { RecordedEvent } from '../causal-trace.ts'
import { formatTimeColumn, removeColors } from '../event-text.ts'

/**
 * Renders a text space-time diagram with one lane per node and time flowing down. A message is an
 * arrow to its receiver, ending in `✕` if it is lost. One that is overtaken has two dotted halves
 * instead, at its send and at its end. `●` marks a handled event, `✕` a crash, `○` a start, `◆` an
 * invocation and `✗` the violation.
 */
export function renderDiagram(
  causalTrace: readonly RecordedEvent[],
  nodes: readonly string[],
): string[] {
  const involved = nodes.filter((node) =>
    causalTrace.some(({ event }) => event.node === node || event.peer === node),
  )
  if (involved.length === 0) return []
  const width = Math.max(6, ...involved.map(({ length }) => length + 2))
  const locate = (node: string | null) => width * involved.indexOf(node ?? '')
  const shown = new Map(causalTrace.map((each) => [each.event.index, each]))
  const overtaken = findOvertaken(
    causalTrace.map(({ event }) => event),
    (event) => (getEndedMessage(event) ? shown.get(event.index)!.origin?.step : undefined),
  )
  const sends = groupBy(
    causalTrace.filter(({ event }) => overtaken.has(event)),
    ({ origin }) => origin!.step,
  )
  const indexes = sortBy(new Set([...shown.keys(), ...sends.keys()]), (index) => index)
  const times = formatTimeColumn(
    indexes.map((index) => (shown.get(index)?.event ?? sends.get(index)![0]!.origin!).at),
  )
  const rows = indexes.map((index, row) => {
    const cells = [...involved.map(() => '│').join(' '.repeat(width - 1))]
    const [recorded, sent] = [shown.get(index), sends.get(index)]
    // An arrow that arrives in this row is drawn over those that leave.
    const sendLabel = sent && drawSends(cells, sent, locate)
    const label = recorded && drawEvent(cells, recorded, overtaken.has(recorded.event), locate)
    const isGlobalViolation = recorded?.event.kind === 'violation' && recorded.event.node === null
    const text = [label, sendLabel].filter(Boolean).join('; ')
    return `${times[row]}  ${cells.join('')} ${isGlobalViolation ? '✗' : ' '} ${text}`.trimEnd()
  })
  const names = involved.map((node) => node.padEnd(width)).join('')
  return [' '.repeat(times[0]!.length + 2) + names.trimEnd(), ...rows]
}

/** Returns the column of a node's lane, which is negative if it has none. */
type Locator = (node: string | null) => number

/** Draws the first halves of overtaken messages, given their ends, and returns their label. */
function drawSends(cells: string[], ends: readonly RecordedEvent[], locate: Locator): string {
  for (const { event } of ends) {
    const from = locate(event.peer)
    const step = Math.sign(locate(event.node) - from)
    cells[from] = '●'
    for (const distance of [1, 2]) cells[from + distance * step] = '┄'
  }
  const phrases = [...groupBy(ends, ({ origin }) => origin!.message.type)].map(
    ([type, copies]) =>
      `${type} to ${[...new Set(copies.map(({ event }) => event.node))].join(', ')}`,
  )
  return `sends ${joinPhrases(phrases)}`
}

/** Draws an event with the arrow that leads to it, and returns its label. */
function drawEvent(
  cells: string[],
  { event, description, origin }: RecordedEvent,
  isOvertaken: boolean,
  locate: Locator,
): string {
  const [from, to] = [locate(event.peer), locate(event.node)]
  if (to < 0) return formatLabel(event)
  const label = removeColors(description?.label ?? formatLabel(event))
  const isLost = event.kind === 'lost'
  // A held or duplicated message arrives in a row of its own.
  if (!isLost && !isNodeEvent(event.kind)) return `${label}: from ${event.peer} to ${event.node}`
  if (!isLost) cells[to] = marks[event.kind] ?? '●'
  if (from < 0 || from === to) return label
  const step = Math.sign(to - from)
  cells[to - step] = isLost ? '✕' : from < to ? '▶' : '◀'
  if (isOvertaken) {
    cells[to - 2 * step] = '┄'
    return `${label} from ${event.peer}, sent at ${formatTime(origin!.at)}`
  }
  cells[from] = from < to ? '├' : '┤'
  for (let column = from + step; column !== to - step; column += step)
    cells[column] = cells[column] === '│' ? '┼' : '─'
  return label
}

const marks: Readonly<Record<string, string>> = {
  crash: '✕',
  boot: '○',
  violation: '✗',
  invoke: '◆',
}

/** Labels a row. A `synced` event is the completion of a disk sync. */
function formatLabel(event: TraceEvent): string {
  const { kind, detail } = event
  if (kind === 'lost') return (detail as { message: { type: string } }).message.type
  if (kind === 'timeout' && detail === wakeUpTimer) return 'resumes'
  if (kind === 'synced') return String(detail)
  if (kind === 'fault') return `fault: ${(detail as { type: string }).type}`
  if (kind === 'fault-end') return `over: ${(detail as { type: string }).type}`
  if (kind === 'violation') return (detail as { property: string }).property
  return getEventName(event)
}
