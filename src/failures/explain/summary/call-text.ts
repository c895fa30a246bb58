// Formats a call of real code: its request, its reply, and what became of each.

import { groupAdjacent, sortBy } from '../../../simulator/data/collections.ts'
import { cutMiddle } from '../../../simulator/data/format.ts'
import { holdsBody } from '../../../simulator/faults/call-fault.ts'
import type { CallPhase } from '../../../simulator/faults/fault.ts'
import { ms } from '../../../simulator/kernel/time.ts'
import { parseConnection } from '../../../simulator/node/connection.ts'
import { type CallPart, toTcpData } from '../../../simulator/trace/calls/call.ts'
import { type DescribedCall, isConnect, isRefused, nameStream } from '../described-calls.ts'
import { formatRoundedTime, isConsoleOutput } from '../event-text.ts'
import { revealBytes } from '../timeline/byte-text.ts'
import {
  formatJsonAsMessage,
  formatShortBytes,
  formatShortMessage,
  overrunMax,
} from '../timeline/payload-text.ts'
import type { TextContext } from '../timeline/text-context.ts'
import type { Handling } from './row.ts'
import { isPlainReconnection, type Transit, type Transits } from './transit.ts'

/** If a request, its handling or its reply takes longer, the row gives the time. */
export const usualDurationMax = ms(50)
/** The characters of a request that a sentence quotes. */
export const requestLength = 160

export function formatCall(call: DescribedCall, transits: Transits, context: TextContext): string {
  const [request] = transits
  const { from, to } = call
  const { arrow, delivery } = request
  const caller = formatCaller(call)
  // A database has shortened its command already, and the middle of a statement has its values.
  const contents =
    call.protocol === 'postgres' && call.commands.length > 0
      ? call.requestText
      : formatPart(call, 'request', context)
  const text = call.changedHeaders
    ? `${contents} (changed headers: ${call.changedHeaders})`
    : contents
  if (arrow.isLost)
    return isConnect(call)
      ? `${from} cannot reach ${to} to connect`
      : `${to} never gets ${call.request.isSplit ? 'the end of ' : ''}${text} from ${caller}${describeGateway(call.request)}`
  const action = isConnect(call)
    ? `${from} connects to ${to}`
    : `${formatCallHead(call, context)}: ${text}`
  if (isRefused(call)) return `${action} → ${call.replyText || 'refused'}`
  if (delivery === undefined) return `${action} (${describeUndelivered(request)})`
  const remark = call.request.completedIn === null ? ` (${to} gets only a part of it)` : ''
  const arrival = holdsBody(call.request.hitBy)
    ? describeLateBody(call, context)
    : remark + describeSending(request, context)
  return action + arrival + formatResult(call, transits, context)
}

function describeLateBody({ to, request }: DescribedCall, { graph }: TextContext): string {
  const completion = graph.byEvent.get(request.completedIn ?? -1)?.event
  const end = completion ? `until ${formatRoundedTime(completion.at)}` : 'and never arrives whole'
  return ` (${to} gets the headers, but the body is delayed ${end})`
}

/** Such as `n1 calls n2`. A reconnection that has no row of its own is mentioned here. */
export function formatCallHead(call: DescribedCall, context: TextContext): string {
  const { to, connect, expectsReply } = call
  const start = connect && isPlainReconnection(connect, context) ? 'connects and ' : ''
  return `${formatCaller(call)} ${start}${expectsReply ? 'calls' : 'sends'} ${to}`
}

/** Says when a delivered request left, if its row would otherwise mislead. */
function describeSending(request: Transit, { graph }: TextContext): string {
  const { from, sent, ended } = request.arrow
  const sentAt = formatRoundedTime(sent.at)
  const hasRestarted = graph.steps.some(
    ({ event: { kind, node, index } }) =>
      kind === 'boot' && node === from && index > sent.event && index < ended!.event,
  )
  const restart = hasRestarted ? `, before ${from} restarted` : ''
  if (request.isHit) return ` (delayed since ${sentAt}${restart})`
  return hasRestarted || isSlow(request) ? ` (sent at ${sentAt}${restart})` : ''
}

function formatResult(
  call: DescribedCall,
  [request, reply]: Transits,
  context: TextContext,
): string {
  const { from, replyText, expectsReply, commands } = call
  // For a read, unlike a write, it says something that there is no result.
  const isVoid = replyText === 'undefined' && request.delivery!.changes.length > 0
  let text = replyText && !isVoid ? ` → ${formatPart(call, 'reply', context)}` : ''
  if (call.isRolledBack) text += ' (later rolled back)'
  if (reply === undefined) {
    // A database may finish a command after its client has gone.
    if (commands.at(-1)?.isWaiting === false) return `${text}, but ${from} gets no reply`
    return text || (expectsReply ? ' → no reply' : '')
  }
  const { sent, ended, isLost } = reply.arrow
  const duration = sent.at - request.arrow.ended!.at
  const isOverlapped = commands.some((command) => command.isOverlapped)
  if (duration > usualDurationMax || isOverlapped || followsLocalIo(request, reply, context))
    text += ` at ${formatRoundedTime(sent.at)}`
  if (isLost && call.reply!.isSplit) return `${text}, but ${from} never gets the end of the reply`
  if (isLost) return `${text}, but ${from} never gets the reply${describeGateway(call.reply!)}`
  if (ended === null) return `${text}, but the reply is ${describeUndelivered(reply)}`
  const { completedIn } = call.reply!
  if (completedIn === null) return `${text}, but ${from} gets only a part of the reply`
  const completedAt = context.graph.byEvent.get(completedIn ?? -1)?.event.at ?? ended.at
  if (reply.isHit && completedAt - ended.at > usualDurationMax)
    return `${text}, but the end of the reply is delayed until ${formatRoundedTime(completedAt)}`
  if (reply.isHit) return `${text}, but the reply is delayed until ${formatRoundedTime(ended.at)}`
  return isSlow(reply) ? `${text}, and the reply arrives at ${formatRoundedTime(ended.at)}` : text
}

/** Whether a file call ended before the reply left, although its row comes after that of the call. */
function followsLocalIo(request: Transit, { arrow }: Transit, { graph }: TextContext): boolean {
  for (let index = request.arrow.ended!.event + 1; index <= arrow.sent.event; index++) {
    const { event, description } = graph.byEvent.get(index) ?? {}
    const isLocalIo = event?.kind === 'timeout' && description?.isIo && !description.isRoutine
    if (isLocalIo && event.node === arrow.from) return true
  }
  return false
}

/** Formats the arrival of a reply, for a row of its own. */
export function formatReply(call: DescribedCall, context: TextContext): string {
  const { to, name, requestText, replyText } = call
  if (isConnect(call)) return `${call.from} is now connected to ${to}`
  const isAmbiguous = context.calls.some(
    (other) => other.name === name && other.requestText !== requestText,
  )
  const number = context.callNumbers?.get(call)
  const contents = isAmbiguous
    ? cutMiddle(formatBody(call, requestText), context.valueLength)
    : name
  const request = number === undefined ? contents : `step ${number}`
  const result = replyText ? `: ${formatPart(call, 'reply', context)}` : ''
  const extent = call.reply!.completedIn === null ? 'a part of ' : ''
  return `${formatCaller(call)} gets ${extent}${to}'s reply to ${request}${result}`
}

/** Returns a detail for the effects at each node, and for each line of its output. Equal peers share them. */
export function formatHandlings(handlings: readonly Handling[], hasSeveralPeers = false): string[] {
  const ordered = sortBy(handlings, ({ arrow }) => arrow.ended!.event)
  const groups = groupAdjacent(
    ordered.filter(({ effects }) => effects.length > 0),
    ({ arrow, effects }) => (arrow.isReply ? arrow : effects.join()),
  )
  return [...groups].flatMap((group) => {
    const [{ arrow, effects }] = group as [Handling]
    const nodes = group.map((handling) => handling.arrow.to).join(', ')
    const trigger = hasSeveralPeers && arrow.isReply ? `, on ${arrow.from}'s reply` : ''
    const lines = groupAdjacent(
      effects.keys(),
      (index) => isConsoleOutput(effects[index]!) && index,
    )
    return [...lines].map((indexes, line) => {
      const text = indexes.map((index) => effects[index]).join('; ')
      const subject = line === 0 ? nodes + trigger : nodes
      return `${subject}${isConsoleOutput(text) ? '' : ':'} ${text}`
    })
  })
}

function describeGateway({ hitBy }: CallPart): string {
  const action = hitBy?.type === 'call' ? hitBy.action : null
  return action?.type === 'answer' ? `; a gateway answers ${action.status}` : ''
}

function describeUndelivered({ arrow, isHit, abandonedBy }: Transit): string {
  if (abandonedBy) return `lost when ${abandonedBy === 'sender' ? arrow.from : arrow.to} goes down`
  return isHit ? 'still held back at the end' : 'still in flight at the end'
}

function isSlow({ arrow: { sent, ended } }: Transit): boolean {
  return ended!.at - sent.at > usualDurationMax
}

function formatPart(call: DescribedCall, phase: CallPhase, context: TextContext): string {
  return formatBody(call, shorten(call, phase, context)).replace(/^200 OK (?=[{[])/, '')
}

/** To a database or a fake, JSON is a string like any other. */
export function formatBody({ protocol }: DescribedCall, text: string): string {
  return ['message', 'postgres', 'redis'].includes(protocol) ? text : formatJsonAsMessage(text)
}

function shorten(call: DescribedCall, phase: CallPhase, context: TextContext): string {
  const text = phase === 'request' ? call.requestText : call.replyText!
  const part = call[phase]
  if (text.length <= context.messageLength) return text
  // A database has put its commands and their results into words.
  if (part === null || call.commands.length > 0)
    return cutMiddle(text, overrunMax * context.messageLength)
  return call.protocol === 'message'
    ? formatShortMessage(revealBytes(part.message), context).replace(/^reply /, '')
    : nameStream(call, formatShortBytes(toTcpData(call, part), context, 'bare'))
}

/** A session with a database has state, so its later connections are numbered: `api#2`. */
function formatCaller({ from, protocol, connection }: DescribedCall): string {
  if (protocol !== 'postgres' && protocol !== 'redis') return from
  const { initiator, number } = parseConnection(connection)
  return initiator === from && number > 1 ? `${from}#${number}` : from
}
