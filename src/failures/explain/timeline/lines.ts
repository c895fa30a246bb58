// Folds the steps of a run into lines. Steps share a line only if they have the same message and the
// same effects: repetitions at one node, or one broadcast at several nodes.

import { appendTo, groupAdjacent, increment } from '../../../simulator/data/collections.ts'
import { abbreviate } from '../../../simulator/trace/abbreviate.ts'
import { shortJson } from '../../../simulator/trace/short-json.ts'
import { detailedStyle, formatChange } from '../../../simulator/trace/state-changes.ts'
import { formatRoundedTime } from '../event-text.ts'
import type { Findings, StepReason } from './anchors.ts'
import {
  contentLength,
  formatContent,
  getDeparture,
  getLossReason,
  hasEffect,
  isFaultStep,
  isFaulty,
  isIdleTimer,
  isLate,
  isLost,
  isMuchLater,
  isRoutine,
  listResetTimers,
  type Step,
  type StepGraph,
} from './steps.ts'

/** Steps that share a line, in order. */
export type Line = readonly Step[]

const exactStyle = {
  ...detailedStyle,
  format: (value: unknown) => abbreviate(value, contentLength),
}

/** Lists the lines of a run, without the simulator's own routine. */
export function listLines(
  graph: StepGraph,
  required: ReadonlyMap<Step, readonly StepReason[]>,
  findings: Findings,
): Line[] {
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
  return foldSteps(graph, candidates, required, findings)
}

/** Returns one step for each node of a line. */
export function listDistinctRecipients(line: Line): Step[] {
  return line[0]!.event.node === line.at(-1)!.event.node ? [line[0]!] : [...line]
}

/**
 * Groups the steps that can share a line. A step's `origin` is the sending of its message, and its
 * `children` are its operations, notes and outputs.
 */
export function foldSteps(
  graph: StepGraph,
  steps: readonly Step[],
  required: ReadonlyMap<Step, readonly StepReason[]>,
  { isLiveness, harmless }: Findings,
): Line[] {
  // A repetition that follows a fault or a change at its node may mean something else, so it gets a
  // new line. A stuck system, however, repeats itself while counters keep changing.
  let faultCount = 0
  // The state changes so far at each node; under `null`, their total.
  const changeCounts = new Map<string | null, number>()
  const repetitions = new Map<string | Step, Step[]>()
  for (const step of steps) {
    const { kind, node, peer } = step.event
    if (kind === 'fault' || kind === 'crash' || (kind === 'boot' && step.event.at > 0)) faultCount++
    // A message may change the variables of a generator or of real code, which are not visible.
    const mayChange = step.changes.length > 0 || (kind === 'deliver' && step.reads === undefined)
    if (mayChange && !isLiveness) for (const scope of [node, null]) increment(changeCounts, scope)
    const isFoldable =
      ['deliver', 'timeout', 'lost', 'held'].includes(kind) &&
      !required.get(step)?.some((reason) => ['operation', 'property', 'violation'].includes(reason))
    // A step that sends messages is folded only if no node has changed since its last occurrence.
    const changeCount = kind === 'lost' ? 0 : changeCounts.get(step.sends.length > 0 ? null : node)
    const isPolling = isIdleTimer(step) && step.reads === undefined
    const epoch = isPolling ? '' : `${faultCount} ${changeCount}`
    const key = [epoch, node, peer, isFaulty(step, harmless), getBehaviourKey(step, graph)].join(
      '\n',
    )
    appendTo(repetitions, isFoldable ? key : step, step)
  }
  // Only neighbours share a line, so that no step moves past another.
  const broadcasts = groupAdjacent(repetitions.values(), (line) => {
    const [step] = line as [Step]
    const { event, origin } = step
    if (line.length > 1 || origin === undefined || required.get(step)?.includes('violation'))
      return line
    const time = formatRoundedTime(event.at)
    return [time, origin.step, isFaulty(step, harmless), getBehaviourKey(step, graph)].join('\n')
  })
  return [...broadcasts].map((lines) => lines.flat())
}

/** Equal for steps that change and report the same at their own nodes. */
export function getLocalEffectKey({ changes, children, description }: Step): string {
  return [
    ...changes.map((change) => formatChange(change, exactStyle)),
    ...children.map(({ kind, index, detail }) =>
      kind === 'note' || kind === 'output' ? abbreviate(detail, contentLength) : index,
    ),
    ...(description?.localEffects ?? []),
  ].join('\n')
}

/** Equal for steps with the same trigger and effects. */
export function getBehaviourKey(step: Step, graph: StepGraph): string {
  const { event, content, timerFired, changes, sends, description, reads } = step
  return [
    event.kind,
    getLossReason(step),
    content,
    step.source,
    step.unread.length,
    // The request of a command is a step, and only says where the command came from.
    shortJson(step.service && { ...step.service, request: null }, Infinity),
    shortJson([step.submitted?.input, step.isStaleReply], Infinity),
    ...step.workStarted.map(({ message }) => message?.type),
    shortJson(getDeparture(step), Infinity),
    // A late copy of a message is not a repetition.
    event.kind === 'deliver' && isLate(step, graph) ? step.origin!.step : '',
    // The runtimes of real code number their timers.
    description?.text === undefined ? timerFired?.label : '',
    // A periodic timer may be set to another period.
    description === undefined && step.timersSet.some((next) => isMuchLater(next, step)),
    // A generator node has one timer for all its waits.
    reads === undefined && description === undefined ? timerFired?.delay : '',
    ...(description
      ? []
      : [...step.timersCancelled, '', ...listResetTimers(step).map(({ label }) => label)]),
    getLocalEffectKey(step),
    ...sends.map((send) => `${send.to} ${formatContent(send.message)} ${isLost(send, graph)}`),
    description?.text?.replace(event.node!, ''),
    ...(description?.effects ?? []),
    event.kind === 'deliver' && !hasEffect(step) ? description?.timerChanges : '',
    // Nodes that ignore a message may do so for different reasons.
    ...(changes.length + sends.length === 0 ? [...(reads?.values() ?? [])] : []).map(
      ({ text }) => text,
    ),
  ].join('\n')
}
