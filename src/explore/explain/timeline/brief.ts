// Builds the short timeline of a failure. A step is one event with its effects. Steps share a line
// only if they have the same message and the same effects: repetitions at one node, or one broadcast
// at several nodes. `selection.ts` chooses among the lines.

import { appendTo, increment, sumBy } from '../../../simulator/data/collections.ts'
import { formatTime, type Micros } from '../../../simulator/kernel/time.ts'
import type { FinalNode } from '../causal-trace.ts'
import { renderDiagram } from '../diagram.ts'
import { formatTimeColumn, joinPhrases, truncateLine } from '../event-text.ts'
import { type Findings, findAnchors, type StepReason } from './anchors.ts'
import { type Line, linesMax, selectLines } from './selection.ts'
import {
  createTextContext,
  formatEffects,
  formatTrigger,
  type Lengths,
  listRemarks,
  type TextContext,
} from './step-text.ts'
import {
  contentLength,
  createSliceTest,
  findNeighbours,
  formatContent,
  hasEffect,
  isFaultStep,
  isIdleTimer,
  isLate,
  isLost,
  isRoutine,
  type Step,
  type StepGraph,
} from './steps.ts'

/** One line of the short timeline. */
export interface BriefStep {
  /** The index of its first event in the run. */
  readonly event: number
  /** The indexes of all events that it covers. */
  readonly events: readonly number[]
  /** Virtual time in µs. */
  readonly at: Micros
  readonly node: string | null
  /** The line, without its time. */
  readonly text: string
  /** What triggered the step, in a few words. */
  readonly label: string
  /** The location of the code that ran, such as `lock.ts:12`, if it is known. */
  readonly source: string | null
  /** Why the timeline has it; empty if it is context. */
  readonly reasons: readonly StepReason[]
  /** The entries of the plan (the run's inputs) that caused or delayed it, such as `fault#2`. */
  readonly entries: readonly string[]
}

/** The short timeline of a failure. */
export interface Brief {
  /** One line per step, with its time. */
  readonly story: readonly string[]
  /** The same lines as data. */
  readonly steps: readonly BriefStep[]
  readonly diagram: readonly string[]
  /** Number of events that the lines cover. */
  readonly events: number
  /** Number of lines that were left out. */
  readonly omitted: number
  /** The values that the failure names, which the steps with the reason `value` involve. */
  readonly values: readonly string[]
  /** The entries of the plan's listing (its script) that the lines refer to, such as `fault#2`. */
  readonly parts: readonly string[]
}

const anchorLengths: Lengths = { message: 260, changes: 220, sends: 130, reads: 110 }
const contextLengths: Lengths = { message: 180, changes: 140, sends: 100, reads: 70 }
const failingStepLengths: Lengths = { ...anchorLengths, message: contentLength }

/** The first eight digits of a random UUID identify it. */
const uuidEnd = /(?<=[\da-f]{8})-[\da-f]{4}-4[\da-f]{3}-[\da-f]{4}-(?!0000)[\da-f]{12}/g

export function createBrief(
  graph: StepGraph,
  // The facts gathered about the failure, such as the state that the property read.
  findings: Findings,
  nodes: readonly FinalNode[],
): Brief {
  const annotateClocks = createClockAnnotator(nodes, graph.steps.at(-1)!.event.at)
  const { neighbours, writers } = findNeighbours(graph)
  const anchors = findAnchors(graph, writers, findings)
  const { required, optional } = anchors
  const hasFaults = graph.steps.some(isFaultStep)
  const candidates = graph.steps.filter((step) => {
    const { kind, at, detail } = step.event
    const isIdleStart =
      kind === 'boot' &&
      at === 0 &&
      detail !== 'added' &&
      !hasEffect(step) &&
      (!findings.isLiveness || step.timersSet.length > 0)
    return (
      required.has(step) || !(isRoutine(step) || isIdleStart || (kind === 'heal' && !hasFaults))
    )
  })
  const exact = foldSteps(graph, candidates, required, findings, false)
  const all =
    exact.length > linesMax ? foldSteps(graph, candidates, required, findings, true) : exact
  const lines = selectLines(all, anchors, neighbours)
  const context = createTextContext(graph, new Set(lines.flat()), findings)
  const isInSlice = createSliceTest(graph, findings.slice)
  const causes = lines.filter((line) => line.some(isInSlice))
  const steps = lines.map((line): BriefStep => {
    const { event, source } = line[0]!
    const reasons = [
      ...new Set(
        line.flatMap((step) => [required.get(step) ?? [], optional.get(step) ?? []].flat()),
      ),
    ]
    const lengths = reasons.includes('violation')
      ? failingStepLengths
      : reasons.length > 0
        ? anchorLengths
        : contextLengths
    // A mark on most lines would single out nothing.
    if (reasons.length === 0 && causes.includes(line) && causes.length <= lines.length / 2)
      reasons.push('cause')
    const entries = [...new Set(line.flatMap(({ scriptEntries }) => scriptEntries))]
    const parts = line.flatMap((step) => [
      step.event,
      ...(step.fault ? [step.fault] : []),
      ...step.children,
    ])
    return {
      event: event.index,
      events: parts.map(({ index }) => index),
      at: event.at,
      node: event.node,
      text: annotateClocks(formatLine(line, entries, context, lengths), [event.node, event.peer]),
      label: truncateLine(formatTrigger(line[0]!, 40), 100),
      source,
      reasons,
      entries,
    }
  })
  const times = formatTimeColumn(steps.map(({ at }) => at))
  return {
    story: steps.map(({ text }, row) => `${times[row]}  ${text}`),
    steps,
    diagram: renderDiagram(
      lines.flatMap(listDistinctRecipients),
      nodes.map(({ id }) => id),
    ),
    events: sumBy(steps, ({ events }) => events.length),
    omitted: all.length - lines.length,
    values: [...findings.values.keys()],
    parts: steps.flatMap(({ entries }) => entries),
  }
}

/**
 * Groups the steps that can share a line. A step's `origin` is the sending of its message, and its
 * `children` are its operations, notes and outputs.
 * @param foldsPolling Whether all firings of a timer that have no visible effect share a line.
 */
function foldSteps(
  graph: StepGraph,
  steps: readonly Step[],
  required: ReadonlyMap<Step, readonly StepReason[]>,
  { isLiveness }: Findings,
  foldsPolling: boolean,
): Line[] {
  // A repetition that follows a fault or a change at its node may mean something else, so it gets a
  // new line. A stuck system, however, repeats itself while counters keep changing.
  let faultCount = 0
  // The state changes so far at each node; under `null`, their total.
  const changeCounts = new Map<string | null, number>()
  const repetitions = new Map<string, Step[]>()
  for (const step of steps) {
    const { index, kind, node, peer } = step.event
    if (kind === 'fault' || kind === 'crash' || (kind === 'boot' && step.event.at > 0)) faultCount++
    // A message may change the variables of a generator or of real code, which are not visible.
    const mayChange = step.changes.length > 0 || (kind === 'deliver' && step.reads === undefined)
    if (mayChange && !isLiveness) for (const scope of [node, null]) increment(changeCounts, scope)
    const isFoldable =
      ['deliver', 'timeout', 'lost', 'held'].includes(kind) &&
      !required.get(step)?.some((reason) => reason === 'operation' || reason === 'violation')
    // A step that sends messages is folded only if no node has changed since its last occurrence.
    const changeCount = kind === 'lost' ? 0 : changeCounts.get(step.sends.length > 0 ? null : node)
    const isPolling = foldsPolling && isIdleTimer(step) && step.reads === undefined
    const epoch = isPolling ? '' : `${faultCount} ${changeCount}`
    const key = [epoch, node, peer, getBehaviourKey(step, graph)].join('\n')
    appendTo(repetitions, isFoldable ? key : String(index), step)
  }
  const lines = new Map<string, Step[]>()
  for (const line of repetitions.values()) {
    const [step] = line as [Step]
    const { index, at } = step.event
    const isBroadcast =
      line.length === 1 &&
      step.origin !== undefined &&
      step.children.length === 0 &&
      !required.get(step)?.includes('violation')
    const key = isBroadcast
      ? [at, step.origin!.step, getBehaviourKey(step, graph)].join('\n')
      : String(index)
    for (const each of line) appendTo(lines, key, each)
  }
  return [...lines.values()]
}

/** Equal for steps with the same trigger and effects. */
function getBehaviourKey(step: Step, graph: StepGraph): string {
  const { event, content, timerFired, changes, sends, children, description, reads } = step
  return [
    event.kind,
    content,
    step.source,
    // A late copy of a message is not a repetition.
    event.kind === 'deliver' && isLate(step, graph) ? step.origin!.step : '',
    // The runtimes of real code number their timers.
    description?.text === undefined ? timerFired?.label : '',
    // A generator node has one timer for all its waits.
    reads === undefined && description === undefined ? timerFired?.delay : '',
    ...changes,
    ...sends.map((send) => `${send.to} ${formatContent(send.message)} ${isLost(send, graph)}`),
    ...children.map(({ kind, index, detail }) => (kind === 'note' ? detail : index)),
    description?.text?.replace(event.node!, ''),
    ...(description?.effects ?? []),
    // Nodes that ignore a message may do so for different reasons.
    ...(changes.length + sends.length === 0 ? (reads?.values() ?? []) : []),
  ].join('\n')
}

function formatLine(
  line: Line,
  entries: readonly string[],
  context: TextContext,
  lengths: Lengths,
): string {
  const first = line[0]!
  const { kind, node } = first.event
  const recipients = listDistinctRecipients(line).map(({ event }) => event.node!)
  let trigger = formatTrigger(first, lengths.message, context.isImportant)
  if (recipients.length > 1)
    trigger = trigger.replace(`${node} `, `${joinPhrases(recipients)} `).replace(' gets ', ' get ')
  const remarks = listRemarks(first, context)
  if (line.length > recipients.length)
    remarks.push(`${line.length} times, until ${formatTime(line.at(-1)!.event.at)}`)
  const isFault = kind === 'fault' || first.fault?.kind === 'fault'
  const entryText =
    entries.length > 4 ? `${entries[0]} and ${entries.length - 1} more` : entries.join(' ')
  if (!isFault && entries.length > 0) remarks.push(`by ${entryText}`)
  if (first.source !== null) remarks.push(shortenSource(first))
  const effects = formatEffects({ ...first, reads: findCommonReads(line) }, context, lengths)
  return [
    isFault ? `${entryText || 'fault'}: ` : '',
    trigger,
    remarks.length > 0 ? ` (${remarks.join('; ')})` : '',
    effects === '' ? '' : `: ${effects}`,
  ]
    .join('')
    .replace(uuidEnd, '…')
}

/** Returns the fields that all steps of a line read with the same value. */
function findCommonReads(line: Line): Step['reads'] {
  const { reads } = line[0]!
  const isCommon = ([path, value]: [string, string]) =>
    line.every((step) => step.reads?.get(path) === value)
  return reads && new Map([...reads].filter(isCommon))
}

function listDistinctRecipients(line: Line): Step[] {
  return line[0]!.event.node === line.at(-1)!.event.node ? [line[0]!] : [...line]
}

/** A handler's path is relative to the project. That of real code is already short. */
function shortenSource({ source, description }: Step): string {
  return description?.source ?? source!.replace(/^.*\bnode_modules\/|^.*\//, '')
}

/**
 * Appends the simulated time to each number in a text that is one of these nodes' clock readings.
 */
type ClockAnnotator = (text: string, nodes: readonly (string | null)[]) => string

/**
 * A monotonic clock starts at an arbitrary origin, so a deadline such as `leaseEnd: 35684969` cannot
 * be compared with the times of events. A number counts as a reading if it lies between the origin
 * and twice the length of the run after it; the origins are large enough to make coincidences rare.
 */
function createClockAnnotator(nodes: readonly FinalNode[], end: Micros): ClockAnnotator {
  const origins = new Map<string | null, number>(
    nodes.map(({ id, clockOrigin }) => [id, clockOrigin]),
  )
  return (text, owners) =>
    text.replace(/(?<=: |→ )\d{7,}(?![\d.])/g, (digits) => {
      const time = owners
        .map((owner) => Number(digits) - (origins.get(owner) ?? Infinity))
        .find((elapsed) => elapsed >= 0 && elapsed <= 2 * end)
      // A small number is more likely a duration, or a reading of `ctx.now`.
      const isReading =
        time !== undefined && Number(digits) > 2 * end && Number(digits) % 1_000_000 !== 0
      return isReading ? `${digits} (=${formatTime(time)})` : digits
    })
}
