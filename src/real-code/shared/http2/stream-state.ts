import type { Field } from '../../../simulator/trace/wire/http2.ts'
import { BodyLength } from './body-length.ts'

export interface StreamListener {
  onHeaders(fields: readonly Field[], flags: number): void
  /** Returns false to apply backpressure. */
  onData(bytes: string): boolean
  onEnd(): void
  /** Called when both sides have ended, or one has reset the stream. */
  onClose(code: number): void
}

/** The protocol's state of one stream. Its connection owns it. */
export class StreamState {
  readonly id: number
  readonly receivedBody: BodyLength
  listener: StreamListener | null = null
  /** The part of the current write that is yet to be sent. */
  write: { bytes: string; readonly done: () => void } | null = null
  /** Whether the end of the stream is to follow its headers, which are yet to be sent. */
  isEndDue = false
  /** Whether the peer knows it. */
  isOpen = false
  hasSentHeaders = false
  hasSentEnd = false
  hasReceivedEnd = false
  isResetting = false
  isReading = false
  /** The peer's window updates, less the bytes sent. The initial window comes on top. */
  credit = 0
  /** The bytes received for which the peer has had no window update. */
  unacknowledged = 0

  /** @param request The headers that open it, on a client. */
  constructor(id: number, request?: readonly Field[]) {
    this.id = id
    this.receivedBody = new BodyLength(request)
  }
}
