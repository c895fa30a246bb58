// Formats the steps of a failing run. A step is one event with its effects: its `children`
// are its operations, notes and outputs, and its `origin` is the sending of its message. Only a
// Node.js program's steps have a `description`: its runtime's own account of the event.

import { groupBy, sortBy } from '../../../simulator/data/collections.ts'
import { joinPhrases } from '../../../simulator/data/format.ts'
import { isObject } from '../../../simulator/data/kind.ts'
import { describeFault } from '../../../simulator/faults/describe.ts'
import type { Fault } from '../../../simulator/faults/fault.ts'
import { ms } from '../../../simulator/kernel/time.ts'
import { getDisconnectReason } from '../../../simulator/node/connection.ts'
import { getContents } from '../../../simulator/node/envelope.ts'
import { wakeUpTimer } from '../../../simulator/node/generator/generator-run.ts'
import { noCrash } from '../../../simulator/simulation/properties/property-checker.ts'
import type { Violation } from '../../../simulator/simulation/properties/violation.ts'
import { fsyncTimer } from '../../../simulator/simulation/scenario/timer-pins.ts'
import { abbreviate, abbreviateIfLong } from '../../../simulator/trace/abbreviate.ts'
import type { TraceEvent } from '../../../simulator/trace/journal.ts'
import { formatMessage } from '../../../simulator/trace/message-text.ts'
import { getMessage, type Send } from '../effect-recorder.ts'
import { formatEventSummary, formatRoundedTime, truncateLine } from '../event-text.ts'
import { annotateReadings } from './clock-readings.ts'
import { type Line, listDistinctRecipients } from './lines.ts'
import { listLocalEffects, outputLength } from './local-effects.ts'
import { formatKind, shortenPayloads } from './payload-text.ts'
import {
  formatServiceHead,
  formatSubmission,
  listServiceEffects,
  omitPartName,
} from './service-text.ts'
import { formatGiven, joinWithinLength } from './state-text.ts'
import {
  contentLength,
  formatContent,
  getLossReason,
  hasEffect,
  isDuplicate,
  isIdleTimer,
  isLate,
  isLost,
  isMachineCall,
  isMuchLater,
  listResetTimers,
  type Step,
} from './steps.ts'
import type { TextContext } from './text-context.ts'

const timersListedMax = 4
const sendsListedMax = 4
const nodesListedMax = 7
/** In characters. */
const timersLength = 50
const lostLength = 180

const lossReasons: Readonly<Record<string, string>> = {
  loss: 'dropped',
  partition: 'partitioned',
  'node down': 'recipient down',
  'crashed before sending': 'the sender crashed first',
}

const plainValues = { isImportant: () => false, formatValue: abbreviateIfLong }

interface LineOptions {
  readonly remarks: readonly string[]
  /** Whether to list the requests and replies of real code, which otherwise have rows of their own. */
  readonly listsCalls: boolean
}

export interface StepText {
  /** What happened, such as the arrival of a message. */
  readonly head: string
  /** Its effects. */
  readonly details: readonly string[]
}

/** Formats the trigger of a line's steps, what is unusual about it, and all that they did. */
export function formatLine(line: Line, context: TextContext, options: LineOptions): StepText {
  const [step] = line as [Step]
  const recipients = listDistinctRecipients(line)
  const isFailing = context.required.get(step)?.includes('violation')
  let length = isFailing && step.description ? contentLength : context.messageLength
  if (step.event.kind === 'lost') length = Math.min(length, lostLength)
  const event = { ...step.event }
  if (step.origin) event.detail = annotateReadings(event.detail, step, context)
  const trigger =
    recipients.length > 1
      ? formatBroadcast(event, recipients, length, context)
      : formatTrigger({ ...step, event }, length, context)
  const remarks = listRemarks(step, context)
  if (line.length > recipients.length)
    remarks.push(`${line.length} times, until ${formatRoundedTime(line.at(-1)!.event.at)}`)
  if (line.length === 1 && Math.abs(step.clockOffset) >= ms(1))
    remarks.push(
      `its clock is ${formatRoundedTime(Math.abs(step.clockOffset))} ${step.clockOffset < 0 ? 'behind' : 'ahead'}`,
    )
  remarks.push(...options.remarks)
  return {
    head: remarks.length > 0 ? `${trigger} (${remarks.join('; ')})` : trigger,
    details: listEffects(line, context, options.listsCalls),
  }
}

function formatBroadcast(
  event: TraceEvent,
  steps: Line,
  length: number,
  { formatValue }: TextContext,
): string {
  const nodes = joinPhrases(steps.map((step) => step.event.node!))
  if (event.kind === 'held') return formatEventSummary({ ...event, node: nodes }, length)
  const verb =
    event.kind === 'lost' ? 'never get' : event.kind === 'deliver' ? 'get' : 'get a damaged'
  return `${nodes} ${verb} ${formatMessage(getMessage(event), length, formatValue)} from ${event.peer}`
}

/** Formats what triggered a step, such as `n2 gets vote {term: 3} from n1`. */
export function formatTrigger(
  step: Step,
  messageLength: number,
  { isImportant, formatValue }: Pick<TextContext, 'isImportant' | 'formatValue'> = plainValues,
): string {
  const { event, description, timerFired, fault } = step
  const serviceHead = formatServiceHead(step, messageLength, { formatValue })
  if (serviceHead !== undefined) return serviceHead
  if (event.kind === 'violation')
    return `✗ ${description?.label ?? (event.detail as Violation).property}`
  if (event.kind === 'timeout' && description?.text === undefined && timerFired !== undefined) {
    const { label, delay, wait } = timerFired
    if (label !== wakeUpTimer) return `${event.node}: timeout ${label}`
    return wait === undefined
      ? `${event.node} resumes after waiting ${formatRoundedTime(delay)}`
      : `${event.node}: ${wait} times out after ${formatRoundedTime(delay)}`
  }
  const text =
    description?.text === undefined
      ? formatEventSummary(event, messageLength, formatValue)
      : shortenPayloads(description.text, step, { messageLength, isImportant })
  const { lasts } = (fault?.kind === 'fault' ? fault.detail : {}) as { lasts?: number }
  const isPlainCrash =
    fault?.kind !== 'fault' || ['crash', 'kill'].includes((fault.detail as Fault).type)
  if (!isPlainCrash) return `${text} (${describeFault(fault.detail as Fault)})`
  return lasts === undefined ? text : `${text} for ${formatRoundedTime(lasts)}`
}

/** Says where a step's message or timer came from, and what the network did to the message. */
function listRemarks(step: Step, { shown, graph }: TextContext): string[] {
  const { event, sender, timerFired, firstDelivery, description } = step
  const locate = (other: Step) =>
    shown.get(other) ? `in step ${shown.get(other)}` : `at ${formatRoundedTime(other.event.at)}`
  const remarks: string[] = []
  // A run of real code has many messages, most of which directly follow their senders.
  const namesSender =
    description === undefined && !isMachineCall(step) && shown.get(sender) !== undefined
  if (sender && (namesSender || (isLate(step, graph) && !isDuplicate(step))))
    remarks.push(`sent ${locate(sender)}`)
  const reason = getLossReason(step)
  if (reason !== undefined) remarks.push(lossReasons[reason] ?? reason)
  if (event.kind === 'deliver' && isLate(step, graph) && namesSender)
    remarks.push(`took ${formatRoundedTime(event.at - sender!.event.at)}`)
  const submitter = event.kind === 'worked' && graph.byEvent.get(event.cause ?? -1)
  if (submitter) remarks.push(`started ${locate(submitter)}`)
  if (isDuplicate(step)) remarks.push(`duplicate, first ${locate(firstDelivery!)}`)
  else if (firstDelivery && shown.has(firstDelivery) && mayBeResent(step, firstDelivery))
    remarks.push(`same contents as ${locate(firstDelivery)}`)
  // Of real code, a timeout with changes may be one that should have been cancelled.
  const isTraced =
    description === undefined ||
    (step.changes.length > 0 && timerFired?.label.startsWith('setTimeout'))
  if (timerFired !== undefined && timerFired.label !== wakeUpTimer && isTraced) {
    const setter = graph.byEvent.get(timerFired.step)
    remarks.push(`set ${setter ? locate(setter) : `at ${formatRoundedTime(timerFired.at)}`}`)
  }
  return remarks
}

/**
 * Whether a message may be a retransmission of an earlier one with equal contents. It is not if it
 * starts a new operation or answers a different message. A message without fields says too little.
 */
function mayBeResent({ event, sender }: Step, { sender: earlierSender }: Step): boolean {
  const answersOther =
    sender?.event.kind === 'deliver' &&
    earlierSender?.event.kind === 'deliver' &&
    sender.content !== earlierSender.content
  const startsOperation =
    sender?.description?.label === 'task' ||
    sender?.children.some(({ kind }) => kind === 'invoke') === true
  const contents = getContents(getMessage(event)!)
  const hasFields = isObject(contents) && Object.keys(contents).some((name) => name !== 'type')
  return hasFields && getDisconnectReason(contents) === null && !answersOther && !startsOperation
}

/** Lists what the steps of a line changed, reported, sent, scheduled and read. */
function listEffects(line: Line, context: TextContext, listsCalls: boolean): string[] {
  const [step] = line as [Step]
  const { description } = step
  const effects = [
    ...listLocalEffects(omitPartName(step), context, listsCalls),
    ...listServiceEffects(step, context),
    description && listsCalls ? '' : formatSends(step, context),
    formatSubmission(step),
    description ? '' : formatTimers(line, context),
    description ? '' : describeWork(step),
    description ? '' : describeUnread(step),
    step.service ? '' : describeOutcome(step, context),
    formatGiven(line, context),
  ]
  return effects.filter((text) => text !== '')
}

function describeWork({ workStarted, workLost }: Step): string {
  const jobs = [...workStarted, ...workLost]
  if (jobs.length === 0) return ''
  const types = new Set(jobs.flatMap(({ message }) => message?.type ?? []))
  const text = `${workLost.length > 0 ? 'loses the unfinished' : 'starts'} work ${[...types].join(', ')}`
  return `${text.trimEnd()}${jobs.length > types.size && jobs.length > 1 ? ` (${jobs.length} jobs)` : ''}`
}

function describeUnread({ event, unread, isStaleReply }: Step): string {
  if (isStaleReply) return 'discards it, since it answers a call from before the restart'
  if (unread.length === 0) return ''
  if (event.kind === 'deliver') return 'it waits unread in the mailbox'
  const texts = unread
    .slice(0, sendsListedMax)
    .map(({ from, message }) => `${formatMessage(message, outputLength, abbreviate)} from ${from}`)
  if (unread.length > texts.length) texts.push(`${unread.length - texts.length} more`)
  return `discards the unread ${joinPhrases(texts)}`
}

/** Says that a step threw or did nothing, if so. */
function describeOutcome(step: Step, { graph, findings }: TextContext): string {
  const { event, description, reads, hasKnownChanges, timersSet, timersCancelled } = step
  const { cause, detail } = graph.steps.at(-1)!.event
  if (cause === event.index && (detail as Violation).property === noCrash.name)
    return findings.thrownBy ? `then ${findings.thrownBy} fails` : 'throws'
  // A task's calls may wait in a client's queue, and then appear in later steps.
  if (description?.label === 'task' || description?.label === 'sleep') return ''
  if (description !== undefined) {
    const isMessage = event.kind === 'deliver' && step.origin?.call === 0 && step.origin.to !== null
    if (!isMessage || hasEffect(step)) return isIdleTimer(step) ? 'no visible effect' : ''
    return truncateLine(description.timerChanges?.join(', ') || 'no visible effect')
  }
  if (
    !hasKnownChanges ||
    hasEffect(step) ||
    timersCancelled.length + listResetTimers(step).length > 0
  )
    return ''
  if (event.kind === 'boot')
    return findings.isLiveness && timersSet.length === 0 ? 'sends nothing and sets no timer' : ''
  // A generator, whose reads are unknown, may have changed its variables.
  if (reads === undefined || !['deliver', 'timeout'].includes(event.kind)) return ''
  return `changes ${step.mayHideChanges ? 'no visible field' : 'nothing'} and sends nothing`
}

/**
 * Lists each distinct message with its recipients. Its fields are left out if another line has
 * them, or if there is no room; replies get the room first.
 */
export function formatSends(step: Step, context: TextContext): string {
  const { event, description } = step
  const { graph, shown, folded, findings, required } = context
  // The submission stands for its message, unless that is hit.
  const isSubmission = (send: Send) =>
    send === step.submitted?.send && send.hitBy === undefined && !isLost(send, graph)
  const sends = step.sends.filter(
    (send) => !isSubmission(send) && (!description || (send.to !== null && send.call === 0)),
  )
  const getOutcomes = (send: Send) => graph.outcomes.get(send) ?? []
  const getRecipient = (send: Send) => send.to ?? getOutcomes(send)[0]?.event.node ?? 'a connection'
  const isReply = (copies: Send[]) => copies.length === 1 && getRecipient(copies[0]!) === event.peer
  // A property of the trace may object to the message itself.
  const isChecked = required.has(step) && findings.propertyReads.events.length > 0
  // The reply of a state machine holds its result, which the step prints.
  const isResult = isMachineCall(step)
  const arrives = (send: Send) => getOutcomes(send).length > 0 && !isLost(send, graph)
  if (isResult && sends.length === 1 && isReply(sends) && arrives(sends[0]!)) return ''
  const length = isChecked ? context.messageLength : isResult ? 0 : context.sentLength
  const byContent = groupBy(sends, ({ message }) =>
    length === 0 ? formatKind(message) : formatContent(message),
  )
  const groups = sortBy(byContent.values(), (copies) => -Number(isReply(copies)))
  let left = length
  const texts = groups.slice(0, sendsListedMax).map((copies) => {
    const { message } = copies[0]!
    const isShown = copies
      .flatMap(getOutcomes)
      .some((outcome) => shown.has(outcome) || folded?.has(outcome))
    const text =
      isShown || left <= length / 2
        ? formatKind(message)
        : formatMessage(annotateReadings(message, step, context), left, abbreviate)
    left -= text.length
    const lost = copies.filter((send) => isLost(send, graph))
    const held = copies.filter((send) => send.hitBy && getOutcomes(send).length === 0)
    const remark = (verb: string, some: Send[]) => {
      if (some.length === 0) return ''
      if (some.length === copies.length) return ` (${verb})`
      const hit = [...groupBy(copies, getRecipient)].flatMap(([node, all]) => {
        const { length } = all.filter((send) => some.includes(send))
        return length === 0
          ? []
          : { node, share: length < all.length ? `${length} of ${all.length} ` : '' }
      })
      const phrases = [...groupBy(hit, ({ share }) => share)].map(
        ([share, group]) => `${share}${verb} to ${formatNodes(group.map(({ node }) => node))}`,
      )
      return ` (${phrases.join('; ')})`
    }
    return `${text} to ${formatNodes(copies.map(getRecipient))}${remark('lost', lost)}${remark('delayed', held)}`
  })
  if (groups.length > texts.length) texts.push(`${groups.length - texts.length} more`)
  return texts.length === 0 ? '' : `sends ${texts.join(' and ')}`
}

export function formatNodes(all: readonly string[]): string {
  const nodes = [...new Set(all)]
  return nodes.length > nodesListedMax ? `${nodes.length} nodes` : nodes.join(', ')
}

/**
 * Mentions the timers that are cancelled or reset, and those that are set and fire in a step that
 * is shown.
 */
export function formatTimers(line: Line, { graph, shown, isImportant }: TextContext): string {
  const [step] = line as [Step]
  const { kind, at } = step.event
  const cancelled = step.timersCancelled.filter((label) => label !== wakeUpTimer)
  const verb = `${kind === 'crash' ? 'loses' : 'cancels'} ${cancelled.length === 1 ? 'timer' : 'timers'}`
  const phrases =
    cancelled.length === 0
      ? []
      : [
          `${verb} ${joinWithinLength(cancelled, timersLength, (label) => Number(isImportant(label)))}`,
        ]
  // What a restart fails to set again is a common cause of getting stuck.
  const isRestart = kind === 'boot' && at > 0 && step.timersSet.length <= timersListedMax
  const reset = listResetTimers(step)
  for (const { label, delay } of reset) {
    // A timer with a random delay may also move forward, and differs between the steps of a line.
    const settings = line.flatMap(listResetTimers).filter((other) => other.label === label)
    const isLater = settings.every(
      (other) => other.at + other.delay > other.replaces!.at + other.replaces!.delay,
    )
    const isCommon = settings.every((other) => other.delay === delay)
    const due = isCommon ? ` to fire in ${formatRoundedTime(delay)}` : ''
    phrases.push(`${isLater ? 'postpones' : 'resets'} timer ${label}${due}`)
  }
  for (const setting of step.timersSet) {
    const { label, delay, firedIn } = setting
    if (reset.some((other) => other.label === label)) continue
    const firing = graph.byEvent.get(firedIn ?? -1)
    const isShown = isRestart || (firing !== undefined && shown.has(firing))
    if (label.startsWith(fsyncTimer))
      phrases.push(`starts an fsync of${label.slice(fsyncTimer.length)}`)
    else if (isMuchLater(setting, step))
      phrases.push(`sets timer ${label} again, for ${formatRoundedTime(delay)}`)
    else if (isShown && label !== wakeUpTimer && label !== step.timerFired?.label)
      phrases.push(`sets timer ${label} for ${formatRoundedTime(delay)}`)
  }
  return phrases.join(', ')
}
