import { renderDiagram } from '../../explore/diagram/text.ts'
import { createTraceDiagram } from '../../explore/diagram/trace-diagram.ts'
import type {
  AnnotatedEvent,
  AnnotatedRun,
  RecordedEvent,
} from '../../explore/explain/causal-trace.ts'
import {
  formatAnnotatedEvent,
  formatTimeColumn,
  joinPhrases,
  truncateLine,
} from '../../explore/explain/event-text.ts'
import { groupBy } from '../../simulator/data/collections.ts'
import { equal } from '../../simulator/data/equal.ts'
import type { Fault } from '../../simulator/faults/fault.ts'
import { wakeUpTimer } from '../../simulator/node/generator/generator-run.ts'
import { scriptPart, scriptPropertyName } from '../../simulator/simulation/reactions/script.ts'
import type { TraceEvent } from '../../simulator/trace/journal.ts'
import { formatMessage } from '../../simulator/trace/message-text.ts'
import { formatChange } from '../../simulator/trace/state-changes.ts'
import type { ShownRun } from './exercise.ts'
import type { Mistake } from './mistake.ts'

/** About a screenful of steps. */
export const maxLines = 40
/** Enough for the whole of a message of the course, such as an append request with an entry. */
const payloadLengthMax = 140
/** A line may wrap, because its last change may be the decisive one. */
const lineLengthMax = 400

/** Leaves out the initial boots that have no effect, and the events that repeat another. */
export function selectEvents(events: readonly RecordedEvent[]): RecordedEvent[] {
  const causes = new Set(events.map(({ event }) => event.cause))
  const isIdleStart = ({ event, changes }: AnnotatedEvent) =>
    event.kind === 'boot' && event.at === 0 && changes.length === 0 && !causes.has(event.index)
  // The crash event that follows already names the node.
  const isCrashFault = ({ event: { kind, detail } }: AnnotatedEvent) =>
    (kind === 'fault' || kind === 'fault-end') && ['crash', 'wipe'].includes((detail as Fault).type)
  // A script's failure is already shown as the violation.
  const isScriptResult = ({ event }: AnnotatedEvent) =>
    event.kind === 'output' && (event.detail as { readonly part: string }).part === scriptPart
  return events
    .filter(
      (annotated) =>
        !isIdleStart(annotated) && !isCrashFault(annotated) && !isScriptResult(annotated),
    )
    .map((annotated) => ({
      ...annotated,
      event: renameScriptFailure(annotated.event),
      scriptEntry: null,
    }))
}

/** The name of a script's property means nothing to a student. */
function renameScriptFailure(event: TraceEvent): TraceEvent {
  const violation = event.detail as { readonly property: string }
  if (event.kind !== 'violation' || violation.property !== scriptPropertyName) return event
  return { ...event, detail: { ...violation, property: 'the test fails' } }
}

/** Whether an event changed node state, or is a fault or violation. */
export function isSignificant(annotated: AnnotatedEvent): boolean {
  return annotated.changes.length > 0 || isFault(annotated) || annotated.event.kind === 'violation'
}

/** Whether an event is the start or end of a fault. */
export function isFault({ event: { kind } }: AnnotatedEvent): boolean {
  return ['crash', 'fault', 'fault-end', 'heal'].includes(kind)
}

/** Whether the student's code handled an event, in a run that has the answer's locations. */
export function isAnswerStep({ event: { kind }, source }: AnnotatedEvent): boolean {
  return source !== null && (kind === 'deliver' || kind === 'timeout')
}

/**
 * Leaves out each delivery without an effect whose node has had such a delivery of an equal message.
 * Stops once it has more than `countMax` events.
 */
export function omitIdleRepeats(
  events: readonly RecordedEvent[],
  run: AnnotatedRun,
  countMax: number,
): RecordedEvent[] {
  const causes = new Set(run.events.map(({ event }) => event.cause))
  const kept: RecordedEvent[] = []
  const isIdle = (each: RecordedEvent) => each.event.kind === 'deliver' && !hasEffect(each, causes)
  for (const each of events) {
    const { node, detail } = each.event
    const isSame = (other: RecordedEvent) =>
      isIdle(other) && other.event.node === node && equal(other.event.detail, detail)
    if (!isIdle(each) || !kept.some(isSame)) kept.push(each)
    if (kept.length > countMax) break
  }
  return kept
}

/** Presents some events of a run as sentences, as a text diagram and as a drawing. */
export function formatTrace(
  events: readonly RecordedEvent[],
  run: AnnotatedRun,
  mistake?: Mistake | null,
): Pick<ShownRun, 'story' | 'diagram' | 'drawing'> {
  const times = formatTimeColumn(events.map(({ event }) => event.at))
  const nodes = run.nodes.map(({ id }) => id)
  const shown = new Map(events.map((each) => [each.event, each]))
  const journal = run.events.map(({ event }) => event)
  const causes = new Set(journal.map(({ cause }) => cause))
  for (const { event } of events) journal[event.index] = event
  return {
    story: events.flatMap((each, row) => {
      const isIdle = isAnswerStep(each) && !hasEffect(each, causes)
      const text = `${formatEvent(each)}${isIdle ? ': your code changes no field and sends nothing' : ''}`
      const line = `${times[row]}  ${truncateLine(text, lineLengthMax)}`
      if (each.event.index !== mistake?.event) return line
      return [line, `${' '.repeat(times[row]!.length)}  ◆ ${mistake.text}`]
    }),
    diagram: renderDiagram(events, nodes),
    drawing: createTraceDiagram(journal, nodes, {
      isShown: (event) => shown.has(event),
      findSend: (event) => shown.get(event)!.origin?.step,
      describeEvent: (event) =>
        event.index === mistake?.event ? `◆ ${mistake.text}` : formatNote(shown.get(event)!),
    }),
  }
}

function hasEffect(recorded: RecordedEvent, causes: ReadonlySet<number | null>): boolean {
  const { event, changes, sends, hasKnownChanges } = recorded
  return !hasKnownChanges || changes.length > 0 || sends.length > 0 || causes.has(event.index)
}

/** Returns `undefined` for the diagram's own wording. */
function formatNote(recorded: RecordedEvent): string | undefined {
  const { kind, detail } = recorded.event
  // The verdict has the violation's message.
  if (kind === 'violation') return `✗ ${(detail as { readonly property: string }).property}`
  const changes = listChanges(recorded).join(', ')
  if (changes === '' || (kind !== 'deliver' && kind !== 'timeout')) return undefined
  return kind === 'deliver' || detail === wakeUpTimer ? changes : `timeout ${detail}: ${changes}`
}

function listChanges({ changes }: AnnotatedEvent): string[] {
  return changes.map((change) => formatChange(change))
}

/** Says what the student's steps send, and describes by that a program that starts or resumes. */
function formatEvent(recorded: RecordedEvent): string {
  const { event, changes, sends, source } = recorded
  const isResuming = event.kind === 'timeout' && event.detail === wakeUpTimer
  const isStarting = event.kind === 'boot' && event.at === 0 && sends.length > 0
  const phrases = [
    ...groupBy(sends, ({ message }) => formatMessage(message, payloadLengthMax)),
  ].map(([text, copies]) => `${text} to ${copies.map(({ to }) => to ?? 'a connection').join(', ')}`)
  const action = sends.length === 0 ? 'has waited' : `sends ${joinPhrases(phrases)}`
  if (isResuming || isStarting)
    return `${event.node} ${action}${changes.length > 0 ? ': ' : ''}${listChanges(recorded).join(', ')}`
  const text = formatAnnotatedEvent({ ...recorded, source: null }, payloadLengthMax)
  if (source === null || sends.length === 0) return text
  return `${text}${changes.length > 0 ? ';' : ':'} ${action}`
}
