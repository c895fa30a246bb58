import type { Incomplete } from '../wire/unread-bytes.ts'
import type { CallOutcome, CallProtocol } from './call.ts'

/** The end of a connection that wrote some bytes. The client is the one that opened it. */
export type Side = 'client' | 'server'

/** The start of a call. A `request` expects a reply, and a `message` does not. */
export interface CallFrame {
  readonly role: 'request' | 'message'
  readonly length: number
  readonly name: string
  readonly variant?: string
  readonly isHandshake?: boolean
  /** Whether the frame is the head of an HTTP/1 request, and a body follows it. */
  readonly hasBody?: boolean
}

/** Only a protocol that multiplexes its calls has streams. */
interface StreamFields {
  readonly stream?: number
  /** Whether the call that opened the stream fails, although its reply has begun. */
  readonly hasFailed?: boolean
}

/** The meaning of the next `length` bytes that one side wrote. */
export type Frame = StreamFields &
  (
    | CallFrame
    /** The reply to the oldest request of its stream that has none. */
    | { readonly role: 'reply'; readonly length: number; readonly outcome: CallOutcome }
    /** More of what this side sent last on its stream. */
    | { readonly role: 'continuation'; readonly length: number }
    /** Belongs to no request or reply. */
    | { readonly role: 'control'; readonly length: number }
  )

/** The start of a long frame, which the reader has taken in and need not see again. */
export interface FramePrefix {
  readonly role: 'prefix'
  readonly length: number
}

/** Divides the bytes of one connection into frames. */
export interface FrameReader {
  readonly protocol: CallProtocol
  /**
   * Reads the frame with which the bytes start. After `incomplete`, it is called again once they
   * have what it needs. After `invalid`, it is not used again.
   */
  read(bytes: string, side: Side): Frame | FramePrefix | Incomplete | 'invalid'
  /** Whether the request or reply of a side's latest frame needs further frames. */
  isUnfinished?(side: Side): boolean
}
