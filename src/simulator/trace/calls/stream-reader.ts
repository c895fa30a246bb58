import { isReportBundle } from '../../kernel/report-bundle.ts'
import type { TcpData } from '../../node/packet.ts'
import { UnreadBytes } from '../wire/unread-bytes.ts'
import type { CallPart, CallProtocol } from './call.ts'
import type { Frame, FrameReader, Side } from './frame.ts'
import { HttpReader } from './http-reader.ts'
import { Http2Reader } from './http2-reader.ts'
import { namePayload } from './names.ts'
import { PostgresReader } from './postgres-reader.ts'
import { RedisReader } from './redis-reader.ts'

export type ByteRange = Pick<CallPart, 'bytes' | 'offset' | 'packetOffset' | 'isUnfinished'>

export interface LocatedFrame extends ByteRange {
  readonly frame: Frame
  readonly protocol: CallProtocol
}

/**
 * Divides the data of one TCP connection into frames. Its first packet decides the protocol.
 * In one that is not known, each packet is a one-way message.
 */
export class StreamReader {
  /** `undefined` before any data, and `null` for an unknown protocol. */
  private reader: FrameReader | null | undefined
  private readonly unread = { client: new UnreadBytes(), server: new UnreadBytes() }
  /** What the reader has taken in of each side's current frame. */
  private readonly prefixes: Record<Side, string> = { client: '', server: '' }
  private readonly offsets: Record<Side, number> = { client: 0, server: 0 }

  /** Takes the data of a packet, and returns the frames that it completes. */
  read(packet: TcpData, side: Side): LocatedFrame[] {
    const { bytes: data } = packet
    if (this.reader === undefined) this.reader = isReportBundle ? null : createReader(packet, side)
    const frames: LocatedFrame[] = []
    const unread = this.unread[side]
    unread.append(data)
    for (let bytes = unread.peek(); bytes !== null; bytes = unread.peek()) {
      const protocol = this.reader?.protocol ?? 'tcp'
      const frame = this.reader?.read(bytes, side) ?? readUnknown(bytes)
      if (frame !== 'invalid' && frame.role === 'incomplete') {
        unread.waitFor(frame.needs)
        break
      }
      const prefix = this.prefixes[side]
      this.prefixes[side] = ''
      if (frame === 'invalid') this.reader = null
      // What the other side lacked was a part of the earlier protocol.
      if (protocol !== (this.reader?.protocol ?? 'tcp'))
        this.unread[side === 'client' ? 'server' : 'client'].waitFor(1)
      if (frame === 'invalid') {
        unread.append(prefix + unread.take(bytes.length))
        continue
      }
      const frameBytes = prefix + unread.take(frame.length)
      if (frame.role === 'prefix') this.prefixes[side] = frameBytes
      else {
        frames.push({
          frame,
          protocol,
          bytes: frameBytes,
          offset: this.offsets[side],
          packetOffset: data.length - bytes.length - prefix.length,
          isUnfinished: this.reader?.isUnfinished?.(side) ?? false,
        })
        this.offsets[side] += frameBytes.length
      }
    }
    return frames
  }
}

function createReader({ bytes, isHttp2 }: TcpData, side: Side): FrameReader | null {
  if (isHttp2) return new Http2Reader()
  if (side === 'server') return null
  if (/^[A-Z-]+ \S+ HTTP\/1/.test(bytes)) return new HttpReader()
  if (/^\*\d+\r\n\$/.test(bytes)) return new RedisReader()
  // After the length comes the version 3, or the code of a request for encryption or cancellation.
  const hasPostgresCode = bytes.startsWith('\0\x03\0', 4) || bytes.startsWith('\x04\xd2\x16', 4)
  return bytes.startsWith('\0\0') && hasPostgresCode ? new PostgresReader() : null
}

function readUnknown(bytes: string): Frame {
  // Many binary protocols start a message with a code for its type.
  const variant = bytes.slice(0, 1)
  return { role: 'message', length: bytes.length, name: namePayload('data', bytes), variant }
}
