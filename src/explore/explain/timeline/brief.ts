// Builds the short timeline of a failure. A step is one event with its effects. The timeline has
// every required step (see `required-steps.ts`), however many there are. The remaining lines go to
// the most relevant other steps (see `relevance.ts`). Steps share a line only if they have the same
// message and the same effects: repetitions at one node, or one broadcast at several nodes.

import { formatTime, type Micros } from '../../../simulator/kernel/time.ts'
import type { FinalNode } from '../causal-trace.ts'
import { renderDiagram } from '../diagram.ts'
import { append } from '../effect-recorder.ts'
import { formatTimeColumn, joinWithAnd, truncateLine } from '../event-text.ts'
import { createClockAnnotator } from './clock-readings.ts'
import { findDependencies } from './dependencies.ts'
import { computeRelevance, type Relevance } from './relevance.ts'
import { type Findings, findRequiredSteps, type StepReason } from './required-steps.ts'
import {
  formatEffects,
  formatTrigger,
  type Lengths,
  listRemarks,
  type TextContext,
} from './step-text.ts'
import { formatContent, isLost, type Step, type StepGraph } from './steps.ts'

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
  /** Why the timeline must have it; empty if it is context. */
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
  /** The entries of the plan's listing (its script) that the lines refer to, such as `fault#2`. */
  readonly parts: readonly string[]
}

/** The lines to aim for, and the most that very relevant steps may extend them to. */
const linesTarget = 25
const linesMax = 34
/** The relevance that a line beyond the target needs. */
const extraLineScoreMin = 1
/** Lines that are left for context, however many are required. */
const contextLinesMin = 12
/** The most lines for steps that the violation does not need, but that may explain a value. */
const linesOutsideSliceMax = 8
/** Each line lowers the score of further lines with its kind of trigger by this factor. */
const repeatedTriggerFactor = 0.9
/** The score added to a step that mentions a value from the violation, such as a key or an id. */
const keywordBonus = 0.7
/** The score added to the step that set a shown timer, or first delivered a shown message. */
const sourceBonus = 0.5

const keyStepLengths: Lengths = { message: 170, changes: 170, sends: 130, reads: 110 }
const contextLengths: Lengths = { message: 140, changes: 120, sends: 100, reads: 70 }

/** Steps that share a line, in order. */
type Line = readonly Step[]

export function createBrief(
  graph: StepGraph,
  // The facts gathered about the failure, such as the state that the property read.
  findings: Findings,
  nodes: readonly FinalNode[],
): Brief {
  const annotateClocks = createClockAnnotator(nodes, graph.steps.at(-1)!.event.at)
  const { dependencies, writers } = findDependencies(graph)
  const required = findRequiredSteps(graph, writers, findings)
  const relevance = computeRelevance(graph, dependencies, required, findings)
  const { scores, scoreDetail } = relevance
  const lines = selectLines(
    foldSteps(graph, [...scores.keys()], required, findings),
    required,
    relevance,
  )
  const context: TextContext = {
    graph,
    shown: new Set(lines.flat()),
    isLiveness: findings.isLiveness,
    usualLatency: findMedianLatency(graph),
    scoreDetail,
  }
  const steps = lines.map((line): BriefStep => {
    const { event, source } = line[0]!
    const reasons = [...new Set(line.flatMap((step) => required.get(step) ?? []))]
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
      text: annotateClocks(
        formatLine(line, entries, context, reasons.length > 0 ? keyStepLengths : contextLengths),
        [event.node, event.peer],
      ),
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
    events: steps.reduce((sum, { events }) => sum + events.length, 0),
    parts: steps.flatMap(({ entries }) => entries),
  }
}

/**
 * Groups the steps that can share a line. A step's `origin` is the sending of its message, and its
 * `children` are its operations, notes and outputs.
 */
function foldSteps(
  graph: StepGraph,
  steps: readonly Step[],
  required: ReadonlyMap<Step, readonly StepReason[]>,
  { isLiveness }: Findings,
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
    // A message may change the variables of a Node.js program, which are not visible.
    const mayChange = step.changes.length > 0 || (kind === 'deliver' && step.description)
    if (mayChange && !isLiveness)
      for (const scope of [node, null]) changeCounts.set(scope, (changeCounts.get(scope) ?? 0) + 1)
    const isFoldable =
      ['deliver', 'timeout', 'lost', 'held'].includes(kind) &&
      !required.get(step)?.some((reason) => reason === 'operation' || reason === 'violation')
    // A step that sends messages is folded only if no node has changed since its last occurrence.
    const changeCount = kind === 'lost' ? 0 : changeCounts.get(step.sends.length > 0 ? null : node)
    const key = [faultCount, changeCount, node, peer, getBehaviourKey(step, graph)].join('\n')
    append(repetitions, isFoldable ? key : String(index), step)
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
    for (const each of line) append(lines, key, each)
  }
  return [...lines.values()]
}

/** Equal for steps with the same trigger and effects. */
function getBehaviourKey(step: Step, graph: StepGraph): string {
  const { event, content, timerFired, changes, sends, children, description, reads } = step
  return [
    event.kind,
    content,
    timerFired?.label,
    // A generator node has one timer for all its waits.
    reads === undefined ? timerFired?.delay : '',
    ...changes,
    ...sends.map((send) => `${send.to} ${formatContent(send.message)} ${isLost(send, graph)}`),
    ...children.map(({ kind, index, detail }) => (kind === 'note' ? detail : index)),
    description?.text,
    ...(description?.effects ?? []),
    // Nodes that ignore a message may do so for different reasons.
    ...(changes.length + sends.length === 0 ? (reads?.values() ?? []) : []),
  ].join('\n')
}

function selectLines(
  lines: readonly Line[],
  required: ReadonlyMap<Step, readonly StepReason[]>,
  { scores, outsideSlice, keywords }: Relevance,
): Line[] {
  const selected = new Set(lines.filter((line) => line.some((step) => required.has(step))))
  const extra = Math.max(0, selected.size + contextLinesMin - linesTarget)
  const candidates = new Map(
    lines
      .filter((line) => !selected.has(line))
      .map((line) => [line, line.reduce((best, step) => Math.max(best, scores.get(step)!), 0)]),
  )
  const lineOfEvent = new Map<number | undefined, Line>(
    lines.flatMap((line) => line.map(({ event }) => [event.index, line] as const)),
  )
  // The sender's line says that its message is lost.
  const isImplied = (line: Line) =>
    line.every(
      (step) =>
        step.event.kind === 'lost' && step.scriptEntries.length === 0 && !required.has(step),
    ) && selected.has(lineOfEvent.get(line[0]!.origin?.step) ?? [])
  // A reader who sees a timeout or a second delivery asks for the step that led to it.
  const promoteSource = ([step]: Line) => {
    const isPeriodic = step!.timersSet.some(({ label }) => label === step!.timerFired?.label)
    const setter = isPeriodic || step!.reads === undefined ? undefined : step!.timerFired?.step
    const isRepeatedEffect = step!.changes.length > 0 && step!.content.includes('{')
    const source = lineOfEvent.get(
      setter ?? (isRepeatedEffect ? step!.firstDelivery?.event.index : undefined),
    )
    if (source !== undefined && candidates.has(source))
      candidates.set(source, candidates.get(source)! + sourceBonus)
  }
  for (const line of selected) promoteSource(line)
  let linesOutsideSlice = 0
  while (candidates.size > 0 && selected.size < Math.max(linesMax, linesTarget + extra)) {
    // Ties go to the later step.
    const [best, score] = [...candidates]
      .map(([line, base]) => [line, base + keywordBonus * keywords.scoreStep(line[0]!)] as const)
      .reduce((a, b) => (b[1] >= a[1] ? b : a))
    if (selected.size >= linesTarget + extra && score < extraLineScoreMin) break
    candidates.delete(best)
    if (isImplied(best)) continue
    const isOutside = best.every((step) => outsideSlice.has(step))
    if (isOutside && ++linesOutsideSlice > linesOutsideSliceMax) continue
    selected.add(best)
    keywords.markShown(best[0]!)
    promoteSource(best)
    for (const [line, other] of candidates)
      if (line[0]!.trigger === best[0]!.trigger) candidates.set(line, other * repeatedTriggerFactor)
  }
  return lines.filter((line) => selected.has(line) && !isImplied(line))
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
  let trigger = formatTrigger(first, lengths.message)
  if (recipients.length > 1)
    trigger = trigger.replace(`${node} `, `${joinWithAnd(recipients)} `).replace(' gets ', ' get ')
  const remarks = listRemarks(first, context)
  if (line.length > recipients.length)
    remarks.push(`${line.length} times, until ${formatTime(line.at(-1)!.event.at)}`)
  const isFault = kind === 'fault' || first.fault?.kind === 'fault'
  const entryText =
    entries.length > 4 ? `${entries[0]} and ${entries.length - 1} more` : entries.join(' ')
  if (!isFault && entries.length > 0) remarks.push(`by ${entryText}`)
  if (first.source !== null) remarks.push(first.source.replace(/^.*\//, ''))
  const effects = formatEffects({ ...first, reads: findCommonReads(line) }, context, lengths)
  return [
    isFault ? `${entryText || 'fault'}: ` : '',
    trigger,
    remarks.length > 0 ? ` (${remarks.join('; ')})` : '',
    effects === '' ? '' : `: ${effects}`,
  ].join('')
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

function findMedianLatency({ steps, byEvent }: StepGraph): Micros {
  const latencies = steps.flatMap(({ event, origin }) => {
    const sender = byEvent.get(origin?.step ?? -1)
    const isOrdinary = event.kind === 'deliver' && event.node !== event.peer
    return sender === undefined || !isOrdinary ? [] : [event.at - sender.event.at]
  })
  return latencies.sort((a, b) => a - b)[(latencies.length - 1) >> 1] ?? 0
}
