import { formatTime } from '../../kernel/time.ts'
import type { TraceEvent } from '../../trace/journal.ts'
import { getChangePath } from '../../trace/state-changes.ts'
import type { AnnotatedEvent } from './causal-trace.ts'
import { renderDiagram } from './diagram.ts'
import { formatAnnotatedEvent, formatEventSummary, formatTimeColumn } from './event-text.ts'

/**
 * A one-screen summary of a causal trace (the events that lead to a failure): those closest to the
 * failure, with repeated events collapsed.
 */
export interface Brief {
  /** One line per event, with its time. */
  readonly story: readonly string[]
  /** The most relevant lines, without times, each with the index of its first event in the run. */
  readonly steps: readonly { readonly event: number; readonly text: string }[]
  readonly diagram: readonly string[]
  /** Number of events that the lines cover. */
  readonly events: number
  /** The entries of the plan's listing (its script) that the lines refer to, such as `fault#2`. */
  readonly parts: readonly string[]
}

/** Maximum lines in the summary and in its diagram. */
const linesMax = 14
/** Maximum steps in the viewer's walkthrough of the failure. */
const stepsMax = 10

/** Similar events, represented by the first. */
interface EventGroup {
  readonly first: AnnotatedEvent
  last: AnnotatedEvent
  count: number
  /** The smallest causal distance from any of these events to the failure. */
  distance: number
}

/** @param distances Each event's causal distance to the failure, by journal index. */
export function createBrief(
  causalTrace: readonly AnnotatedEvent[],
  distances: ReadonlyMap<number, number>,
  nodes: readonly string[],
): Brief {
  const groups = groupSimilarEvents(causalTrace, distances)
  // Deliveries that remove list entries are rare and almost always relevant, so they rank first.
  // Ties in distance go to the later event.
  const ranked = groups
    .toReversed()
    .sort(
      (a, b) => Number(removesEntries(b)) - Number(removesEntries(a)) || a.distance - b.distance,
    )
  const selectTop = (count: number) => {
    const selected = new Set(ranked.slice(0, count))
    return groups.filter((group) => selected.has(group))
  }
  const shown = selectTop(linesMax)
  const times = formatTimeColumn(shown.map(({ first }) => first.event.at))
  return {
    story: shown.map((group, row) => `${times[row]}  ${formatGroup(group)}`),
    steps: selectTop(stepsMax).map((group) => ({
      event: group.first.event.index,
      text: formatGroup(group),
    })),
    diagram: renderDiagram(
      shown.map(({ first }) => first),
      nodes,
    ),
    events: shown.reduce((sum, { count }) => sum + count, 0),
    parts: shown.flatMap(({ first: { scriptEntry }, count }) =>
      count === 1 && scriptEntry !== null ? [scriptEntry] : [],
    ),
  }
}

function removesEntries({ first: { event, changes } }: EventGroup): boolean {
  return event.kind === 'deliver' && changes.some((change) => change.endsWith(' removed'))
}

/** Groups similar events, but never across a fault, crash or heal. */
function groupSimilarEvents(
  causalTrace: readonly AnnotatedEvent[],
  distances: ReadonlyMap<number, number>,
): EventGroup[] {
  const groups: EventGroup[] = []
  let groupsByKey = new Map<string, EventGroup>()
  for (const annotated of mergeNodeFaults(causalTrace)) {
    const { index } = annotated.event
    if (startsNewPhase(annotated)) groupsByKey = new Map()
    const distance = distances.get(index) ?? Number.POSITIVE_INFINITY
    const key = getSimilarityKey(annotated)
    const existing = groupsByKey.get(key)
    if (existing === undefined) {
      const group = { first: annotated, last: annotated, count: 1, distance }
      groupsByKey.set(key, group)
      groups.push(group)
    } else {
      existing.last = annotated
      existing.count++
      existing.distance = Math.min(existing.distance, distance)
    }
  }
  return groups
}

/**
 * Drops a fault event that is directly followed by the crash or join it causes, and gives that
 * event the fault's script entry.
 */
function mergeNodeFaults(causalTrace: readonly AnnotatedEvent[]): AnnotatedEvent[] {
  return causalTrace.flatMap((annotated, row) => {
    const { kind, index, cause } = annotated.event
    const [before, next] = [causalTrace[row - 1], causalTrace[row + 1]?.event]
    if (kind === 'fault' && next !== undefined && isCrashOrJoin(next) && next.cause === index)
      return []
    const isCausedByFault =
      isCrashOrJoin(annotated.event) && before !== undefined && before.event.index === cause
    return isCausedByFault ? { ...annotated, scriptEntry: before.scriptEntry } : annotated
  })
}

function isCrashOrJoin({ kind, detail }: TraceEvent): boolean {
  return kind === 'crash' || (kind === 'boot' && detail === 'added')
}

/** Whether a fault, crash or heal occurs here. */
function startsNewPhase({ event: { kind }, changes }: AnnotatedEvent): boolean {
  return kind === 'fault' || kind === 'heal' || (kind === 'crash' && changes.length > 0)
}

/**
 * Returns a key shared by events that differ only in values. A delivery whose time the plan fixes
 * gets a key of its own.
 */
function getSimilarityKey({ event, changes, scriptEntry }: AnnotatedEvent): string {
  // Client responses are never grouped, because their order matters to history checkers.
  if (event.kind === 'return') return String(event.index)
  const subject = formatEventSummary(event).replace(/\{.*\}/, '')
  const changed = new Set(changes.map((change) => getChangePath(change).replace(/\d+/g, '#')))
  const scriptPart = event.kind === 'lost' || event.kind === 'crash' ? '' : scriptEntry
  return [event.kind, event.node, subject, scriptPart, ...changed].join(' ')
}

/** Assumed terminal width. */
export const lineLengthMax = 130

/** Maximum payload length on a line that also shows state changes. */
export const payloadLengthMax = 30

function formatGroup({ first, last, count }: EventGroup): string {
  const suffix = count === 1 ? '' : ` (${count} times, until ${formatTime(last.event.at)})`
  const source = first.source?.replace(/^.*\//, '') ?? null
  const payload = first.changes.length > 0 ? payloadLengthMax : undefined
  // Show changed values before list additions, since they are more informative.
  const isAddition = (change: string) => !change.includes(' → ')
  const changes = [...first.changes].sort((a, b) => Number(isAddition(a)) - Number(isAddition(b)))
  // Grouped events come from different script entries, so none is shown.
  const scriptEntry = count === 1 ? first.scriptEntry : null
  const line = formatAnnotatedEvent({ ...first, source, changes, scriptEntry }, payload)
  return truncateLine(line, lineLengthMax - suffix.length) + suffix
}

/** Returns the first line of `text`, truncated to `lengthMax` characters. */
export function truncateLine(text: string, lengthMax = lineLengthMax): string {
  const [line = '', ...rest] = text.split('\n')
  if (line.length > lengthMax) return `${line.slice(0, lengthMax - 1)}…`
  return rest.length > 0 ? `${line} …` : line
}
