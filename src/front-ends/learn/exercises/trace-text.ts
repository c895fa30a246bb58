import { createTraceDiagram } from '../../../failures/diagram/trace-diagram.ts'
import type {
  AnnotatedEvent,
  AnnotatedRun,
  RecordedEvent,
} from '../../../failures/explain/causal-trace.ts'
import {
  formatAnnotatedEvent,
  formatTimeColumn,
  truncateLine,
} from '../../../failures/explain/event-text.ts'
import { quote } from '../../../failures/explain/output/printed-lines.ts'
import type { RunOutput } from '../../../failures/explain/output/step-output.ts'
import { renderDiagram } from '../../../failures/explain/timeline/text-diagram.ts'
import { groupBy } from '../../../simulator/data/collections.ts'
import { joinPhrases } from '../../../simulator/data/format.ts'
import type { Fault } from '../../../simulator/faults/fault.ts'
import { formatTime } from '../../../simulator/kernel/time.ts'
import { wakeUpTimer } from '../../../simulator/node/generator/generator-run.ts'
import { noCrash } from '../../../simulator/simulation/properties/property-checker.ts'
import type { Violation } from '../../../simulator/simulation/properties/violation.ts'
import { scriptPart, scriptPropertyName } from '../../../simulator/simulation/reactions/script.ts'
import type { TraceEvent } from '../../../simulator/trace/journal.ts'
import { formatMessage } from '../../../simulator/trace/message-text.ts'
import { formatChange } from '../../../simulator/trace/state-changes.ts'
import type { ShownRun } from './exercise.ts'
import type { Mistake } from './mistake.ts'
import type { FoldedEvent } from './repeated-steps.ts'

/** About a screenful of steps. */
export const maxLines = 40
/** Enough for the whole of a message of the course, such as an append request with an entry. */
const payloadLengthMax = 140
/** A line may wrap, because its last change may be the decisive one. */
const lineLengthMax = 400

/**
 * Leaves out the initial boots that have no effect, and the events that repeat another.
 * @param exception Describes the exception that has ended the run, if one has.
 */
export function selectEvents(
  events: readonly RecordedEvent[],
  exception?: string,
): RecordedEvent[] {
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
      event: renameViolation(annotated.event, exception),
      scriptEntry: null,
    }))
}

/** The names of the built-in properties mean nothing to a student. */
function renameViolation(event: TraceEvent, exception: string | undefined): TraceEvent {
  if (event.kind !== 'violation') return event
  const { property, message } = event.detail as Pick<Violation, 'property' | 'message'>
  if (property === noCrash.name)
    return { ...event, detail: { property: 'exception', message: exception ?? message } }
  if (property !== scriptPropertyName) return event
  return { ...event, detail: { property: 'the test fails', message } }
}

/** Whether an event changed node state, or is a fault, a restart or a violation. */
export function isSignificant(annotated: AnnotatedEvent): boolean {
  const { changes, event } = annotated
  return changes.length > 0 || isFault(annotated) || isRestart(event) || event.kind === 'violation'
}

export function isRestart({ kind, at }: TraceEvent): boolean {
  return kind === 'boot' && at > 0
}

/** Whether an event is the start or end of a fault. */
export function isFault({ event: { kind } }: AnnotatedEvent): boolean {
  return ['crash', 'fault', 'fault-end', 'heal'].includes(kind)
}

/** Whether the student's code handled an event, in a run that has the answer's locations. */
export function isAnswerStep({ event, source }: AnnotatedEvent): boolean {
  const { kind } = event
  return source !== null && (kind === 'deliver' || kind === 'timeout' || isRestart(event))
}

/** Presents some events of a run as sentences, as a text diagram and as a drawing. */
export function formatTrace(
  events: readonly FoldedEvent[],
  run: AnnotatedRun,
  output: RunOutput,
  mistake?: Mistake | null,
): Pick<ShownRun, 'story' | 'diagram' | 'drawing' | 'printed'> {
  const times = formatTimeColumn(events.map(({ event }) => event.at))
  const nodes = run.nodes.map(({ id }) => id)
  const shown = new Map(events.map((each) => [each.event, each]))
  const journal = run.events.map(({ event }) => event)
  const causes = new Set(journal.map(({ cause }) => cause))
  for (const { event } of events) journal[event.index] = event
  const steps = events.flatMap((each, row) => {
    const { index } = each.event
    const isIdle = isAnswerStep(each) && !hasEffect(each, causes)
    const text = `${formatEvent(each)}${isIdle ? ': your code changes no field and sends nothing' : ''}`
    const location = each.source === null ? '' : ` (${each.source})`
    const remarks = [
      ...(output.byStep.get(index) ?? []).map(quote),
      ...(index === mistake?.event ? [`◆ ${mistake.text}`] : []),
    ]
    return [
      `${times[row]}  ${truncateLine(text, lineLengthMax)}${formatRepeats(each)}${location}`,
      ...remarks.map((remark) => `${' '.repeat(times[row]!.length)}  ${remark}`),
    ]
  })
  return {
    story: [...steps, ...output.elsewhere],
    printed: output.lines,
    diagram: renderDiagram(events, nodes),
    drawing: createTraceDiagram(journal, nodes, {
      isShown: (event) => shown.has(event),
      findSend: (event) => shown.get(event)!.origin?.step,
      describeEvent: (event) =>
        event.index === mistake?.event ? `◆ ${mistake.text}` : formatNote(shown.get(event)!),
    }),
  }
}

function formatRepeats({ event, repetitions }: FoldedEvent): string {
  if (repetitions === undefined) return ''
  const senders = new Set(repetitions.map(({ peer }) => peer).filter((peer) => peer !== event.peer))
  const others = senders.size === 0 ? '' : `, also from ${[...senders].join(', ')}`
  return ` (${repetitions.length + 1} times${others}, until ${formatTime(repetitions.at(-1)!.at)})`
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
