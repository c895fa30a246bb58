// Formats the frames of a connection that is known to carry HTTP/2. The frames of one stream make one
// text: a method with its message, or a status with its message.

import { groupBy } from '../data/collections.ts'
import type { AnyMessage } from '../node/context.ts'
import { readPacket } from '../node/packet.ts'
import { decodeUtf8, hasBinaryBytes } from './binary-text.ts'
import { decodePercents } from './named-credentials.ts'
import { formatProtobuf } from './protobuf-text.ts'
import {
  envelopeHeaderLength,
  errorCodes,
  type Field,
  findField,
  findRpcMethod,
  formatErrorCode,
  frameFlags,
  frameTypes,
  type Http2Frame,
  hasEnvelopes,
  hasErrorStatus,
  listFrames,
  readFields,
} from './wire/http2.ts'
import { readUnsigned } from './wire/integers.ts'

type Quote = (data: string) => string

/** In the order of their numbers. */
const grpcStatusNames = [
  'OK',
  'CANCELLED',
  'UNKNOWN',
  'INVALID_ARGUMENT',
  'DEADLINE_EXCEEDED',
  'NOT_FOUND',
  'ALREADY_EXISTS',
  'PERMISSION_DENIED',
  'RESOURCE_EXHAUSTED',
  'FAILED_PRECONDITION',
  'ABORTED',
  'OUT_OF_RANGE',
  'UNIMPLEMENTED',
  'INTERNAL',
  'UNAVAILABLE',
  'DATA_LOSS',
  'UNAUTHENTICATED',
]

/** An envelope may also hold the end of a stream of Connect, or the trailers of gRPC-Web. */
const envelopeFlags = { plain: 0, compressed: 1, end: 2, compressedEnd: 3, trailers: 0x80 }

/**
 * Frames that only maintain the connection are left out, unless there are no others.
 * @param quote Formats a message.
 */
export function formatHttp2(bytes: string, quote: Quote): string {
  const frames = [...listFrames(bytes)]
  if (frames.length === 0) return `a part of a body, ${quote(bytes)}`
  const informative = frames.filter((frame) => !isControlFrame(frame))
  if (informative.length === 0) return [...new Set(frames.map(formatControlFrame))].join(', ')
  const ids = new Set(informative.map(({ streamId }) => streamId))
  const streams = groupBy(frames, ({ streamId }) => streamId)
  return [...ids]
    .map((id) =>
      id === 0
        ? formatControlFrame(informative.find(({ streamId }) => streamId === 0)!)
        : formatStream(streams.get(id)!, quote),
    )
    .join('; ')
}

/** Whether it is a packet of HTTP/2 without a request, response, message or error. */
export function isControlPacket(message: AnyMessage): boolean {
  const packet = readPacket(message)
  const frames = packet?.type === 'DATA' && packet.isHttp2 ? [...listFrames(packet.bytes)] : []
  return frames.length > 0 && frames.every(isControlFrame)
}

function isControlFrame({ type, payload }: Http2Frame): boolean {
  if (type === frameTypes.data) return payload === ''
  if (type === frameTypes.reset) return readUnsigned(payload, 0, 4) === errorCodes.none
  if (type === frameTypes.goaway) return readUnsigned(payload, 4, 4) === errorCodes.none
  if (type !== frameTypes.headers) return true
  const fields = readFields(payload) ?? []
  if (findField(fields, ':path') !== undefined || hasErrorStatus(fields)) return false
  // The status of a gRPC call is in its trailers.
  return findField(fields, ':status') === undefined || hasEnvelopes(fields)
}

function formatControlFrame({ type, flags, payload }: Http2Frame): string {
  if (type === frameTypes.settings) return 'HTTP/2 settings'
  if (type === frameTypes.windowUpdate) return 'a window update'
  if (type === frameTypes.ping) return flags === frameFlags.ack ? 'pong' : 'ping'
  if (type === frameTypes.goaway) return `GOAWAY ${formatErrorCode(readUnsigned(payload, 4, 4))}`
  if (type !== frameTypes.headers) return 'the end of a stream'
  const status = formatGrpcStatus(readFields(payload) ?? [])
  return status === undefined ? 'metadata' : `the status ${status}`
}

function formatStream(frames: readonly Http2Frame[], quote: Quote): string {
  const listPayloads = (wanted: number) =>
    frames.filter(({ type }) => type === wanted).map(({ payload }) => payload)
  const fields = listPayloads(frameTypes.headers).flatMap((block) => readFields(block) ?? [])
  const body = listPayloads(frameTypes.data).join('')
  const resets = listPayloads(frameTypes.reset)
    .map((payload) => readUnsigned(payload, 0, 4))
    .filter((code) => code !== errorCodes.none)
    .map((code) => `RST_STREAM ${formatErrorCode(code)}`)
  const hasHead = [':path', ':status'].some((name) => findField(fields, name) !== undefined)
  const messages = body === '' ? [] : listMessages(body, fields)
  const isFragment = !hasHead && messages[0] === body && !hasErrorStatus(fields)
  if (isFragment) return [`a part of a body, ${quote(body)}`, ...resets].join(' ')
  return [formatHead(fields), messages.map(quote).join(', '), ...resets].filter(Boolean).join(' ')
}

function formatHead(fields: readonly Field[]): string | undefined {
  const path = findField(fields, ':path')
  if (path !== undefined) return findRpcMethod(fields) ?? `${findField(fields, ':method')} ${path}`
  const hasOwnStatus = hasEnvelopes(fields) && !hasErrorStatus(fields)
  return formatGrpcStatus(fields) ?? (hasOwnStatus ? undefined : findField(fields, ':status'))
}

function formatGrpcStatus(fields: readonly Field[]): string | undefined {
  const code = findField(fields, 'grpc-status')
  if (code === undefined) return undefined
  const name = grpcStatusNames[Number(code)] ?? `status ${code}`
  const message = findField(fields, 'grpc-message')
  if (code === '0' || !message) return name
  return `${name} ${JSON.stringify(decodePercents(decodeUtf8(message)))}`
}

/** A part of a message, and a body of another kind, count as one message. */
function listMessages(body: string, fields: readonly Field[]): string[] {
  const type = findField(fields, 'content-type')
  if (type === 'application/proto') return [formatProtobuf(body) ?? body]
  if (type !== undefined && !hasEnvelopes(fields)) return [body]
  const messages: string[] = []
  for (let rest = body; rest !== '';) {
    const flags = rest.charCodeAt(0)
    const end = envelopeHeaderLength + readUnsigned(rest, 1, 4)
    if (!Object.values(envelopeFlags).includes(flags) || !(end <= rest.length))
      return [...messages, rest]
    const message = rest.slice(envelopeHeaderLength, end)
    const isJson = /^[{[]/.test(message) && !hasBinaryBytes(message)
    const mayBeProtobuf = flags === envelopeFlags.plain && !isJson
    messages.push((mayBeProtobuf ? formatProtobuf(message) : null) ?? message)
    rest = rest.slice(end)
  }
  return messages
}
