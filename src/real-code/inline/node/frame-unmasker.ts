import { isPlainMessage, readFrameHeader } from '../../../simulator/trace/wire/web-socket.ts'

/** Returns the payload if the bytes are an unfragmented text or binary frame (RFC 6455, §5.2). */
export function findPayload(bytes: string): Buffer | undefined {
  const header = readFrameHeader(bytes)
  if (header === null || !isPlainMessage(header)) return undefined
  return Buffer.from(bytes.slice(header.payloadStart), 'latin1')
}

/**
 * Rewrites the frames that a WebSocket client sends to have a mask of zeros (RFC 6455, §5.3).
 * Clients take masks from a pool in their module, which may hold real random bytes.
 */
export class FrameUnmasker {
  /** The part of the next frame's header that has been written. */
  private header = ''
  private mask = ''
  private payloadLength = 0
  private payloadOffset = 0

  /** Takes and returns the next bytes of the stream, in Latin-1. */
  unmask(bytes: string): string {
    const output = Buffer.from(bytes, 'latin1')
    for (let index = 0; index < output.length; index++)
      if (this.payloadOffset < this.payloadLength)
        output[index]! ^= this.mask.charCodeAt(this.payloadOffset++ % 4)
      else if (this.readHeader(bytes[index]!)) output[index] = 0
    return output.toString('latin1')
  }

  /** Returns whether the byte is a part of the mask. */
  private readHeader(byte: string): boolean {
    this.header += byte
    const frame = readFrameHeader(this.header)
    if (frame === null) return false
    const { length } = this.header
    if (length === frame.payloadStart) {
      this.mask = this.header.slice(frame.maskStart)
      this.payloadLength = frame.length - length
      this.payloadOffset = 0
      this.header = ''
    }
    return length > frame.maskStart
  }
}
