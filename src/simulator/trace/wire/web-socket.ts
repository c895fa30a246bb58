// The frames of WebSocket (RFC 6455, §5.2). Bytes are strings, with one character each.

import { readUnsigned } from './integers.ts'

export const opcodes = { continuation: 0, text: 1, binary: 2, close: 8, ping: 9, pong: 10 } as const

export const controlFrameNames: Readonly<Record<number, string>> = {
  [opcodes.close]: 'close',
  [opcodes.ping]: 'ping',
  [opcodes.pong]: 'pong',
}

const maskLength = 4

export interface FrameHeader {
  readonly isFinal: boolean
  /** Whether an extension, such as compression, has set a reserved bit. */
  readonly isExtended: boolean
  readonly opcode: number
  /** Equals `payloadStart` if the frame has no mask. */
  readonly maskStart: number
  readonly payloadStart: number
  /** Of the whole frame, which may be longer than the bytes. */
  readonly length: number
}

/** Reads the header with which the bytes start; `null` if they end before its length does. */
export function readFrameHeader(bytes: string): FrameHeader | null {
  const [first, second] = [bytes.charCodeAt(0), bytes.charCodeAt(1)]
  const shortLength = second & 0x7f
  const lengthSize = shortLength < 126 ? 0 : shortLength === 126 ? 2 : 8
  const maskStart = 2 + lengthSize
  if (bytes.length < maskStart) return null
  const payloadStart = maskStart + (second >= 0x80 ? maskLength : 0)
  return {
    isFinal: first >= 0x80,
    isExtended: (first & 0x70) !== 0,
    opcode: first & 0x0f,
    maskStart,
    payloadStart,
    length: payloadStart + (lengthSize === 0 ? shortLength : readUnsigned(bytes, 2, lengthSize)),
  }
}

/** Whether a frame is a whole message that can be read without an extension. */
export function isPlainMessage({ isFinal, isExtended, opcode }: FrameHeader): boolean {
  return isFinal && !isExtended && (opcode === opcodes.text || opcode === opcodes.binary)
}

/** Returns the unmasked payload of a frame, or its first `lengthMax` bytes. */
export function readPayload(bytes: string, header: FrameHeader, lengthMax = Infinity): string {
  const { maskStart, payloadStart, length } = header
  const payload = bytes.slice(payloadStart, Math.min(length, payloadStart + lengthMax))
  if (maskStart === payloadStart) return payload
  return Array.from(payload, (byte, index) =>
    String.fromCharCode(byte.charCodeAt(0) ^ bytes.charCodeAt(maskStart + (index % maskLength))),
  ).join('')
}
