// The text around the timeline: the opening sentences, and the evidence for the violation.

import type { Property } from '../../checkers/property.ts'
import { formatTime } from '../../kernel/time.ts'
import type { Violation } from '../../simulation/properties/violation.ts'
import { abbreviate } from '../../trace/abbreviate.ts'
import { formatMessage } from '../../trace/message-text.ts'
import { hasOwnMessage } from '../../trace/violation-text.ts'
import type { FinalNode } from './causal-trace.ts'
import { joinWithAnd, truncateLine } from './event-text.ts'
import { describePendingOperations, type HistoryEvidence } from './history-evidence.ts'
import type { Necessity } from './necessity.ts'
import type { Reads } from './read-tracker.ts'
import { findUserFrames, parseFrames } from './stack-frames.ts'
import { type Findings, findRetries } from './timeline/required-steps.ts'
import { formatReads, formatTrigger, joinBest } from './timeline/step-text.ts'
import type { StepGraph } from './timeline/steps.ts'

const faultsNamedMax = 4
const framesMax = 6
const nodesMax = 5
const stateLength = 200

/** Says what was expected. `property` is `undefined` for a thrown error. */
export function describeExpectation(property: Property | undefined): string {
  if (property === undefined) return 'Expected no handler to throw.'
  if (property.type === 'history')
    return `Expected the clients' history to satisfy "${property.name}".`
  const when = property.type === 'eventually' ? 'eventually' : 'at all times'
  return `Expected "${property.name}" to hold ${when}.`
}

/** Says what happened instead. */
export function describeOutcome(
  violation: Violation,
  { steps, byEvent }: StepGraph,
  { isLiveness, history, propertyReads }: Findings,
  { sentence }: HistoryEvidence,
): string {
  if (sentence !== null) return sentence
  const [firstLine = ''] = violation.message.split('\n')
  const message = hasOwnMessage(violation)
    ? truncateLine(firstLine.replace(/[.:]$/, ''), 400)
    : null
  const time = formatTime(violation.at)
  if (!isLiveness) {
    const cause = steps.find(({ event }) => event.kind === 'violation')?.event.cause
    const trigger = byEvent.get(cause ?? -1)
    const moment =
      trigger === undefined || violation.stack !== undefined
        ? ''
        : ` (${formatTrigger(trigger, 60)})`
    return `It failed at ${time}${moment}${message === null ? '' : `: ${message}`}.`
  }
  const [retry] = findRetries(steps, propertyReads)
  const lastActive = steps.findLast(
    ({ event }) => event.node !== null && event.kind !== 'violation',
  )
  const idleSince = lastActive?.event.at ?? 0
  const clauses = [
    message,
    describePendingOperations(history),
    retry &&
      `${retry[0]!.event.peer} keeps sending ${formatMessage(retry[0]!.event.detail, 60, abbreviate)} to ${retry[0]!.event.node}`,
    !retry && idleSince < violation.at * 0.9 && `nothing happens after ${formatTime(idleSince)}`,
  ]
  return `It did not hold at ${time}: ${clauses.filter(Boolean).join('; ')}.`
}

/** Says which faults were necessary. */
export function describeNecessaryFaults(
  script: readonly string[],
  { necessary, isComplete }: Necessity,
  steps: StepGraph['steps'],
): string {
  const faults = script.flatMap((line) => {
    const [, name, text] = /^((?:fault|condition|pin|timer)#\d+): (.*)$/.exec(line) ?? []
    return name === undefined ? [] : [{ name, text: text! }]
  })
  const isRandom = script.some((line) => line.startsWith("the scenario's random network"))
  if (faults.length === 0)
    return isRandom
      ? "It needs no fault besides the network's timing and losses."
      : 'It needs no fault.'
  const needed = faults.filter(({ name }) => necessary.has(name))
  if (needed.length === 0)
    return isComplete
      ? 'No fault is necessary by itself; those that remain may only shift timers.'
      : 'Time ran out before any fault was shown to be necessary; a larger budget may find out.'
  const phrases = needed.slice(0, faultsNamedMax).map(({ name, text }) => {
    const step = steps.find(({ scriptEntries }) => scriptEntries.includes(name))
    const type = step?.origin?.message.type
    const phrase = name.startsWith('condition')
      ? text.replace(/^.*: (?=[^:]*$)/, step ? `at ${formatTime(step.event.at)} ` : '')
      : text.replace(/ #\d+/, (position) =>
          type && name.startsWith('pin') ? ` ${type}` : position,
        )
    return `${name} (${phrase})`
  })
  if (needed.length > faultsNamedMax) phrases.push(`${needed.length - faultsNamedMax} more`)
  return `It needs ${isComplete ? '' : 'at least '}${joinWithAnd(phrases)}.`
}

/**
 * Formats the throwing line and the user's frames of a stack trace.
 * @param readLine Returns a line of a source file, if it can be read.
 */
export function formatStack(
  stack: string | undefined,
  readLine?: (path: string, line: number) => string | null,
): string[] {
  const userFrames = findUserFrames(stack)
  // An error in a shipped protocol has no frame of the user's.
  const frames = userFrames.length > 0 ? userFrames : parseFrames(stack).slice(0, 3)
  return frames.slice(0, framesMax).map(({ name, path, line, location }) => {
    const code = readLine?.(path, line)?.trim()
    const frame = name === '' ? `at ${location}` : `at ${name} (${location})`
    return code ? `${frame}:  ${truncateLine(code, 160)}` : frame
  })
}

/**
 * Formats the final state and pending timers of the nodes that matter most. Of a large state, it
 * shows the fields that the property and the given steps read.
 */
export function formatFinalStates(
  nodes: readonly FinalNode[],
  shown: StepGraph['steps'],
  findings: Findings,
): string[] {
  const { propertyReads } = findings
  const rank = ({ id }: FinalNode) =>
    shown.filter(({ event }) => event.node === id).length + (propertyReads.last.has(id) ? 2 : 0)
  const rows = nodes
    .filter((node) => node.status !== 'absent' && rank(node) > 0)
    .map((node) => ({ node, text: formatFinalState(node, shown, findings) }))
    .filter(({ text }) => text !== '')
  const chosen = new Set(rows.toSorted((a, b) => rank(b.node) - rank(a.node)).slice(0, nodesMax))
  const width = Math.max(0, ...[...chosen].map(({ node }) => node.id.length))
  return rows
    .filter((row) => chosen.has(row))
    .map(({ node, text }) => `${node.id.padEnd(width)}  ${text}`)
}

function formatFinalState(
  { id, status, state, timers, pending }: FinalNode,
  shown: StepGraph['steps'],
  { propertyReads, isLiveness }: Findings,
): string {
  const fields = listFields(state, '')
  const ownSteps = shown.filter(({ event }) => event.node === id)
  const stateText = formatState(state, ownSteps, propertyReads.last.get(id), isLiveness)
  if (stateText === null) return ''
  const timerTexts = [...timers]
    .sort(([, a], [, b]) => a - b)
    .map(([label, left]) => `${label} in ${formatTime(Math.max(0, left))}`)
  const isIdle = pending === null && timers.size === 0 && status === 'up'
  return [
    status === 'up' ? '' : status,
    fields.length === 0 || (pending !== null && !propertyReads.last.has(id)) ? '' : stateText,
    pending?.length ? `waits for ${joinBest(pending, stateLength, () => 0)}` : '',
    pending === null && timers.size > 0
      ? `pending timers: ${joinBest(timerTexts, 80, () => 0)}`
      : '',
    isIdle && isLiveness ? 'no timer pending' : '',
  ]
    .filter((text) => text !== '')
    .join('; ')
}

/**
 * Formats a small state whole. Of a large one, it shows what the property read and then what the
 * steps used; `null` if the state has no bearing on the violation.
 */
function formatState(
  state: object,
  steps: StepGraph['steps'],
  reads: Reads | undefined,
  isLiveness: boolean,
): string | null {
  const whole = abbreviate(state, 2 * stateLength)
  if (whole.length <= stateLength) return whole
  if (reads === undefined && !isLiveness) return null
  const read = formatReads(reads ?? new Map())
  const used = steps.flatMap((step) => [...step.changes, ...(step.reads?.keys() ?? [])])
  const getName = (field: string) => field.slice(0, field.indexOf(':'))
  const others = listFields(state, '').filter(
    (field) => !read.some((each) => each.startsWith(getName(field))),
  )
  // The last reads of a predicate are those that made it fail.
  const score = (field: string) =>
    read.includes(field)
      ? used.length + 1 + read.indexOf(field)
      : used.filter((text) => text.startsWith(getName(field))).length
  return `{${joinBest([...read, ...others], isLiveness ? 1.5 * stateLength : stateLength, score)}}`
}

/** Lists a state's fields as `name: value`, with those of nested protocols as `raft.term: 2`. */
function listFields(state: object, prefix: string): string[] {
  return Object.entries(state).flatMap(([name, value]) => {
    if (name !== 'parts' || Array.isArray(value))
      return `${prefix}${name}: ${abbreviate(value, 80)}`
    return Object.entries(value ?? {}).flatMap(([kind, instances]) =>
      Object.entries(instances ?? {}).flatMap(([id, instance]) =>
        listFields(instance?.state ?? {}, `${prefix}${`${kind} ${id}`.trimEnd()}.`),
      ),
    )
  })
}
