// Divides HTTP/2 into calls. A stream is a call, and so is a ping.
//
// The protocol does not say whether an RPC is unary. The first message and the trailers belong to the
// request or reply if they are sent with it, as those of a unary call are. Any other message of gRPC
// or Connect is a call without a reply, and so are a cancellation and a later end of a stream.

import {
  endsStream,
  envelopeHeaderLength,
  errorCodes,
  type Field,
  findField,
  findRpcMethod,
  frameFlags,
  frameHeaderLength,
  frameTypes,
  type Http2Frame,
  hasEnvelopes,
  hasErrorStatus,
  measureFrame,
  preface,
  readFields,
  readFrame,
  startsWithSettings,
} from '../wire/http2.ts'
import { readUnsigned } from '../wire/integers.ts'
import { type Incomplete, incomplete } from '../wire/unread-bytes.ts'
import type { Frame, FrameReader, Side } from './frame.ts'
import { maskIds } from './names.ts'

/** One direction of a stream. */
interface Direction {
  /** Whether its request or reply has begun. */
  hasBegun: boolean
  hasMessage: boolean
  hasEnded: boolean
  /** Whether its next frame was sent together with its latest. */
  isContinued: boolean
  /** The header of the current envelope, while it is incomplete. */
  envelopeHeader: string
  /** The bytes that the current message lacks. */
  missing: number
}

interface Stream extends Record<Side, Direction> {
  readonly name: string
  readonly hasEnvelopes: boolean
}

/** From these flags on, an envelope of Connect or gRPC-Web has the status of the call. */
const statusEnvelopeFlagsMin = 2

export class Http2Reader implements FrameReader {
  readonly protocol = 'http2'
  private readonly streams = new Map<number, Stream>()
  private readonly hasSettings: Record<Side, boolean> = { client: false, server: false }
  private isLatestUnfinished = false

  read(bytes: string, side: Side): Frame | Incomplete | 'invalid' {
    if (!this.hasSettings[side]) {
      const start = side === 'client' ? preface : ''
      if (!start.startsWith(bytes.slice(0, start.length))) return 'invalid'
      const rest = bytes.slice(start.length)
      if (rest.length >= frameHeaderLength && !startsWithSettings(rest)) return 'invalid'
      const settings = readFrame(rest)
      if (settings === null) return incomplete(bytes.length + 1)
      this.hasSettings[side] = true
      return { role: 'control', length: start.length + settings.length }
    }
    const frame = readFrame(bytes)
    if (frame === null) return incomplete(measureFrame(bytes))
    this.isLatestUnfinished = false
    const { type, flags, streamId, length } = frame
    if (type === frameTypes.ping) return readPing(side, flags === frameFlags.ack, length)
    const fields = type === frameTypes.headers ? (readFields(frame.payload) ?? []) : []
    if (side === 'client' && findField(fields, ':path') !== undefined)
      this.streams.set(streamId, createStream(fields))
    const stream = this.streams.get(streamId)
    if (stream === undefined || type === frameTypes.windowUpdate) return { role: 'control', length }
    const isContinued = !endsStream(frame) && hasFrameOf(streamId, bytes.slice(length))
    const direction = stream[side]
    let result: Frame
    if (type === frameTypes.headers) result = readHeaders(stream, side, frame, fields, isContinued)
    else if (type === frameTypes.data) result = readData(stream, side, frame)
    else result = readReset(stream, side, frame)
    direction.isContinued = isContinued
    direction.hasEnded ||= endsStream(frame) || type === frameTypes.reset
    this.isLatestUnfinished = stream.hasEnvelopes ? isInMessage(direction) : !direction.hasEnded
    return { ...result, stream: streamId }
  }

  isUnfinished(): boolean {
    return this.isLatestUnfinished
  }
}

/** Names a request: `package.Service/Method`, or else as in HTTP/1. Plans store the result. */
export function nameHttp2Request(fields: readonly Field[]): string {
  const [path = ''] = (findField(fields, ':path') ?? '').split('?')
  return findRpcMethod(fields) ?? `${findField(fields, ':method')} ${maskIds(path)}`
}

function createStream(fields: readonly Field[]): Stream {
  const createDirection = (): Direction => ({
    hasBegun: false,
    hasMessage: false,
    hasEnded: false,
    isContinued: false,
    envelopeHeader: '',
    missing: 0,
  })
  return {
    name: nameHttp2Request(fields),
    hasEnvelopes: hasEnvelopes(fields),
    client: createDirection(),
    server: createDirection(),
  }
}

/** The pings of each side are answered in order, as if they had a stream with a negative id. */
function readPing(side: Side, isAck: boolean, length: number): Frame {
  const stream = (side === 'client') === isAck ? -2 : -1
  if (isAck) return { role: 'reply', length, outcome: 'ok', stream }
  return { role: 'request', length, name: 'ping', isHandshake: true, stream }
}

/** Whether the bytes have a frame of a stream, or end too early to tell. */
function hasFrameOf(streamId: number, bytes: string): boolean {
  for (let rest = bytes; rest !== '';) {
    const frame = readFrame(rest)
    if (frame === null) return true
    if (frame.streamId === streamId && frame.type !== frameTypes.windowUpdate) return true
    rest = rest.slice(frame.length)
  }
  return false
}

function readHeaders(
  stream: Stream,
  side: Side,
  frame: Http2Frame,
  fields: readonly Field[],
  isContinued: boolean,
): Frame {
  const { length } = frame
  const direction = stream[side]
  const hasFailed = hasErrorStatus(fields)
  if (direction.hasBegun) {
    if (direction.isContinued || !stream.hasEnvelopes)
      return { role: 'continuation', length, hasFailed }
    const name = `end ${stream.name}`
    return { role: 'message', length, name, hasFailed, isHandshake: !hasFailed }
  }
  // A server may send its metadata before it has done anything.
  const isOnlyMetadata = stream.hasEnvelopes && !hasFailed && !endsStream(frame) && !isContinued
  if (side === 'server' && isOnlyMetadata) return { role: 'control', length }
  direction.hasBegun = true
  if (side === 'client') return { role: 'request', length, name: stream.name }
  return { role: 'reply', length, outcome: hasFailed ? 'error' : 'ok' }
}

function readData(stream: Stream, side: Side, { payload, length }: Http2Frame): Frame {
  const direction = stream[side]
  const { hasBegun, hasMessage, isContinued } = direction
  if (!stream.hasEnvelopes || isInMessage(direction)) {
    if (stream.hasEnvelopes) skipMessages(direction, payload)
    return { role: 'continuation', length }
  }
  skipMessages(direction, payload)
  direction.hasBegun = true
  direction.hasMessage ||= payload !== ''
  if (!hasBegun) return { role: 'reply', length, outcome: 'ok' }
  const isFurtherMessage = hasMessage && payload.charCodeAt(0) < statusEnvelopeFlagsMin
  if (isContinued && !isFurtherMessage) return { role: 'continuation', length }
  if (payload === '')
    return { role: 'message', length, name: `end ${stream.name}`, isHandshake: true }
  return { role: 'message', length, name: `message ${stream.name}` }
}

function readReset(stream: Stream, side: Side, { payload, length }: Http2Frame): Frame {
  const { server, name } = stream
  if (server.hasEnded) return { role: 'control', length }
  if (side === 'server' && !server.hasBegun) return { role: 'reply', length, outcome: 'error' }
  const hasFailed = side === 'server' && readUnsigned(payload, 0, 4) !== errorCodes.none
  return { role: 'message', length, name: `cancel ${name}`, hasFailed }
}

function isInMessage({ envelopeHeader, missing }: Direction): boolean {
  return envelopeHeader !== '' || missing > 0
}

/** Follows the envelopes through some data. Flow control may cut them anywhere. */
function skipMessages(direction: Direction, payload: string): void {
  const bytes = direction.envelopeHeader + payload
  let position = direction.missing
  while (position + envelopeHeaderLength <= bytes.length)
    position += envelopeHeaderLength + readUnsigned(bytes, position + 1, 4)
  direction.envelopeHeader = bytes.slice(position)
  direction.missing = Math.max(0, position - bytes.length)
}
