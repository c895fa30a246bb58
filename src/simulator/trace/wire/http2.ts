// The framing of HTTP/2 (RFC 9113), and of the messages of gRPC and Connect in it. A string of
// `bytes` has one character per byte.
//
// Header blocks are lines of text, as in HTTP/1.1, instead of HPACK. A frame can thus be read without
// the earlier ones, and the filter for credentials finds a header by its name.

import { lineEnd } from './http.ts'
import { readUnsigned, writeUnsigned } from './integers.ts'

export const preface = 'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n'

export const frameHeaderLength = 9

export const frameTypes = {
  data: 0,
  headers: 1,
  reset: 3,
  settings: 4,
  ping: 6,
  goaway: 7,
  windowUpdate: 8,
} as const

export const frameFlags = { endStream: 1, ack: 1, endHeaders: 4 } as const

export const errorCodes = { none: 0, protocol: 1, internal: 2, refused: 7, cancel: 8 } as const

/** In the order of their numbers. */
const errorNames = [
  'NO_ERROR',
  'PROTOCOL_ERROR',
  'INTERNAL_ERROR',
  'FLOW_CONTROL_ERROR',
  'SETTINGS_TIMEOUT',
  'STREAM_CLOSED',
  'FRAME_SIZE_ERROR',
  'REFUSED_STREAM',
  'CANCEL',
  'COMPRESSION_ERROR',
  'CONNECT_ERROR',
  'ENHANCE_YOUR_CALM',
  'INADEQUATE_SECURITY',
  'HTTP_1_1_REQUIRED',
]

/** A message of gRPC or Connect follows a byte of flags, and its length in four bytes. */
export const envelopeHeaderLength = 5

export type Field = readonly [name: string, value: string]

export interface Http2Frame {
  readonly type: number
  readonly flags: number
  /** 0 for a frame of the whole connection. */
  readonly streamId: number
  readonly payload: string
  /** With its header. */
  readonly length: number
}

export function formatErrorCode(code: number): string {
  return errorNames[code] ?? `${code}`
}

export function writeFrame(type: number, flags: number, streamId: number, payload = ''): string {
  const start = writeUnsigned(payload.length, 3) + String.fromCharCode(type, flags)
  return start + writeUnsigned(streamId, 4) + payload
}

/** Returns the length of the first frame, or that of a header if its own is incomplete. */
export function measureFrame(bytes: string): number {
  return frameHeaderLength + (bytes.length < frameHeaderLength ? 0 : readUnsigned(bytes, 0, 3))
}

/** Returns `null` if the bytes do not start with a whole frame. */
export function readFrame(bytes: string): Http2Frame | null {
  const length = measureFrame(bytes)
  if (length > bytes.length) return null
  return {
    type: bytes.charCodeAt(3),
    flags: bytes.charCodeAt(4),
    streamId: readUnsigned(bytes, 5, 4),
    payload: bytes.slice(frameHeaderLength, length),
    length,
  }
}

/** Lists the whole frames with which the bytes start, after any preface. */
export function* listFrames(bytes: string): Generator<Http2Frame> {
  let rest = bytes.startsWith(preface) ? bytes.slice(preface.length) : bytes
  for (let frame = readFrame(rest); frame !== null; frame = readFrame(rest)) {
    // A packet may begin in the middle of a frame.
    if (!isWellFormed(frame)) return
    yield frame
    rest = rest.slice(frame.length)
  }
}

function isWellFormed({ type, streamId }: Http2Frame): boolean {
  if (!Object.values<number>(frameTypes).includes(type)) return false
  // Without push, only clients open streams, and their ids are odd.
  const isOfStream = streamId % 2 === 1
  if (type === frameTypes.windowUpdate) return isOfStream || streamId === 0
  return type < frameTypes.settings ? isOfStream : streamId === 0
}

/** Whether the bytes, of which there are at least `frameHeaderLength`, start with settings. */
export function startsWithSettings(bytes: string): boolean {
  return bytes.charCodeAt(3) === frameTypes.settings && readUnsigned(bytes, 5, 4) === 0
}

export function endsStream({ type, flags }: Http2Frame): boolean {
  const hasFlag = type === frameTypes.data || type === frameTypes.headers
  return hasFlag && (flags & frameFlags.endStream) !== 0
}

export function writeFields(fields: readonly Field[]): string {
  return lineEnd + fields.map(([name, value]) => `${name}: ${value}${lineEnd}`).join('')
}

/** Returns `null` for a block that `writeFields` has not written. */
export function readFields(block: string): Field[] | null {
  if (!block.startsWith(lineEnd)) return null
  return block
    .split(lineEnd)
    .slice(1, -1)
    .map((line) => {
      const end = line.indexOf(': ')
      return [line.slice(0, end), line.slice(end + 2)]
    })
}

export function findField(fields: readonly Field[], name: string): string | undefined {
  return fields.find((field) => field[0] === name)?.[1]
}

/** Whether headers announce a body whose messages are in envelopes. */
export function hasEnvelopes(fields: readonly Field[]): boolean {
  return /^application\/(?:grpc|connect\+)/.test(findField(fields, 'content-type') ?? '')
}

/** Returns `package.Service/Method` for the headers of a call of gRPC or Connect. */
export function findRpcMethod(fields: readonly Field[]): string | undefined {
  const isRpc = hasEnvelopes(fields) || findField(fields, 'connect-protocol-version') !== undefined
  // A server may have a prefix for all its services.
  return isRpc ? /([^/]+\/[^/?]+)$/.exec(findField(fields, ':path') ?? '')?.[1] : undefined
}

/** Whether headers or trailers report an error. */
export function hasErrorStatus(fields: readonly Field[]): boolean {
  return Number(findField(fields, ':status')) >= 400 || Number(findField(fields, 'grpc-status')) > 0
}
