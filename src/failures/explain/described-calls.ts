// Adds to the calls of a run what a reader needs: their values, replies and source lines.

import { appendTo, groupBy, partitionPoint } from '../../simulator/data/collections.ts'
import type { CallPhase } from '../../simulator/faults/fault.ts'
import { parseConnection } from '../../simulator/node/connection.ts'
import type {
  Command,
  CommandLog,
  EventDescriber,
  RequestPosition,
} from '../../simulator/node/event-describer.ts'
import { readPacket } from '../../simulator/node/packet.ts'
import { abbreviate } from '../../simulator/trace/abbreviate.ts'
import { type Call, type CallPart, isLocal, toTcpData } from '../../simulator/trace/calls/call.ts'
import { formatMessage } from '../../simulator/trace/message-text.ts'
import { formatRefusal, formatTcpData } from '../../simulator/trace/packet-text.ts'
import type { EffectRecorder, Send } from './effect-recorder.ts'
import { revealBytes } from './timeline/byte-text.ts'
import { findRolledBackWrites } from './transactions.ts'

/** A request with its reply, or a message on a socket. */
export interface DescribedCall extends Call {
  readonly requestText: string
  /** The reply, the refusal, or what the database waits for; `null` if there is none. */
  readonly replyText: string | null
  readonly source: string | null
  /** The messages or packets that carried its request and its reply. */
  readonly sends: Readonly<Record<CallPhase, Send | undefined>>
  /** The further packets over which the flow control of HTTP/2 has spread them. */
  readonly laterSends: readonly Send[]
  /** What a database did for it. */
  readonly commands: readonly Command[]
  /** Whether it writes in a transaction that is later rolled back. */
  readonly isRolledBack: boolean
  /** The index in the history of the operation that made it, if that was recorded. */
  readonly operation?: number | undefined
  /** For the first request on a connection: the call that opened it. */
  readonly connect?: DescribedCall | undefined
  /** For a retry over HTTP: how its headers differ from those of the previous attempt. */
  readonly changedHeaders?: string
}

/** The characters of a request or reply. Reports shorten them further. */
const textLength = 2_000
const quotedRequestLength = 40

/**
 * Describes the calls of real code. Other messages, and calls of the file system, are reported as
 * the steps that handle them.
 */
export function describeCalls(
  calls: readonly Call[],
  describers: ReadonlyMap<string, EventDescriber | undefined>,
  logs: readonly CommandLog[],
  effects: EffectRecorder,
): DescribedCall[] {
  const commandsByCall = matchCommands(calls, logs)
  const findLaterSends = (part: CallPart | null, from: string, to: string) =>
    part?.laterPackets?.flatMap((packet) => effects.findSend(packet, from, to) ?? []) ?? []
  const described = calls
    .filter(
      (call) =>
        isExchange(call) &&
        (call.protocol !== 'message' || describers.get(call.from) !== undefined),
    )
    .map((call) => {
      const { from, to, request, reply } = call
      const commands = commandsByCall.get(call) ?? []
      // The outcome of several statements grows as they run.
      const outcomes = commands
        .filter(({ outcome }, index) => !commands[index + 1]?.outcome.startsWith(outcome))
        .map(({ request, outcome }) => (outcome === request.toUpperCase() ? 'ok' : outcome))
      // Some drivers ask for the types of a statement's parameters before they run it.
      const isPreparation =
        call.protocol === 'postgres' &&
        call.expectsReply &&
        reply !== null &&
        commands.length === 0 &&
        logs.some(({ node }) => node === to)
      return {
        ...call,
        isHandshake: call.isHandshake || isPreparation,
        requestText: commands[0]?.request ?? formatRequest(call),
        replyText: outcomes.length > 0 ? [...new Set(outcomes)].join(', then ') : formatReply(call),
        source:
          request.bytes === ''
            ? (effects.findSend(request.message, from, to)?.source ?? null)
            : null,
        sends: {
          request: effects.findSend(request.message, from, to),
          reply: effects.findSend(reply?.message, to, from),
        },
        laterSends: [...findLaterSends(request, from, to), ...findLaterSends(reply, to, from)],
        commands,
      }
    })
  const sources = locateRequests(described, describers)
  const rolledBack = findRolledBackWrites(described)
  return addOrigins(
    described.map((call) => ({
      ...call,
      source: sources.get(call) ?? call.source,
      isRolledBack: rolledBack.has(call),
    })),
    describers,
  )
}

/** Finds the source lines of the requests that clients wrote to their sockets. */
function locateRequests(
  calls: readonly Call[],
  describers: ReadonlyMap<string, EventDescriber | undefined>,
): Map<Call, string | null> {
  const written = calls.filter(
    ({ from, connection, request }) =>
      request.bytes !== '' && parseConnection(connection).initiator === from,
  )
  const sources = new Map<Call, string | null>()
  for (const [connection, group] of groupBy(written, (call) => call.connection)) {
    const positions = group.map(toPosition)
    const found = describers.get(group[0]!.from)?.locateRequests?.(connection, positions) ?? []
    for (const [index, call] of group.entries()) sources.set(call, found[index] ?? null)
  }
  // A driver sends an unanswered request again, and the reply to that reveals the line.
  for (const equal of groupBy(written, ({ from, request }) => `${from} ${request.bytes}`).values())
    for (let index = equal.length - 2; index >= 0; index--) {
      const call = equal[index]!
      if (call.expectsReply && (call.reply?.deliveredIn ?? null) === null)
        sources.set(call, sources.get(call) ?? sources.get(equal[index + 1]!)!)
    }
  return sources
}

/** Adds the operation and the handshake behind each call of a client on a socket. */
function addOrigins(
  calls: readonly DescribedCall[],
  describers: ReadonlyMap<string, EventDescriber | undefined>,
): DescribedCall[] {
  const outgoing = calls.filter(
    ({ from, connection }) => connection !== '' && parseConnection(connection).initiator === from,
  )
  const completed = new Map<DescribedCall, DescribedCall>()
  for (const [connection, group] of groupBy(outgoing, (call) => call.connection)) {
    const found = describers
      .get(group[0]!.from)
      ?.findOperations?.(connection, group.map(toPosition))
    const first = group.find(({ isHandshake }) => !isHandshake)
    for (const [index, call] of group.entries()) {
      const connect = call === first ? completed.get(group.find(isConnect)!) : undefined
      completed.set(call, { ...call, operation: found?.[index], connect })
    }
  }
  return calls.map((call) => completed.get(call) ?? call)
}

function toPosition({ request: { offset }, reply, isHandshake }: Call): RequestPosition {
  return { offset, replyEnd: reply && reply.offset + reply.bytes.length, isHandshake }
}

/** Whether a call has a reply or uses a socket. */
export function isExchange(call: Call): boolean {
  const { protocol, expectsReply } = call
  return protocol === 'message' ? expectsReply : protocol !== 'file' && !isLocal(call)
}

export function isConnect({ name, isHandshake }: Call): boolean {
  return name === 'connect' && isHandshake
}

export function formatRequest(call: Call): string {
  return formatPart(call, call.request) || call.name
}

function formatReply(call: Call): string | null {
  const { to, request, reply } = call
  return reply ? formatPart(call, reply) : formatRefusal(readPacket(request.message), to)
}

/** Whether the caller gets an error, or no whole reply. */
export function hasFailed({ expectsReply, reply, outcome }: Call): boolean {
  const isAnswered = reply !== null && reply.deliveredIn !== null && reply.completedIn !== null
  return outcome === 'error' || (expectsReply && !isAnswered)
}

/** Whether a call is an attempt to connect that has failed. */
export function isRefused({ name, isHandshake, outcome, replyText }: DescribedCall): boolean {
  return name === 'connect' && isHandshake && (outcome === 'error' || Boolean(replyText))
}

export function formatPart(call: Call, part: CallPart): string {
  if (call.protocol === 'message')
    return formatMessage(revealBytes(part.message), textLength, abbreviate).replace(/^reply /, '')
  if (part.bytes === '') return ''
  return nameStream(call, formatTcpData(toTcpData(call, part), textLength, 'bare'))
}

/** The bytes of a later message on a stream of HTTP/2 do not say to which call it belongs. */
export function nameStream(call: Call, text: string): string {
  const { name, streamRequest } = call
  if (streamRequest === undefined) return text
  // A cancellation often comes after the retry of its call, so it quotes the request.
  const stream = name.startsWith('cancel ')
    ? formatTcpData(toTcpData(call, streamRequest), quotedRequestLength)
    : name.replace(/^\w+ /, '')
  return `${text} on ${stream}`
}

function matchCommands(calls: readonly Call[], logs: readonly CommandLog[]): Map<Call, Command[]> {
  const matched = new Map<Call, Command[]>()
  for (const { node, commands } of logs) {
    const byConnection = groupBy(
      calls.filter(({ to }) => to === node),
      ({ connection }) => connection,
    )
    for (const command of commands) {
      const { connection, offset } = command
      if (offset === null) continue
      const sent = byConnection.get(connection) ?? []
      const call = sent[partitionPoint(sent, ({ request }) => request.offset <= offset) - 1]
      if (call !== undefined) appendTo(matched, call, command)
    }
  }
  return matched
}
