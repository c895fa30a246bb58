import type { Fault } from '../../faults/fault-types.ts'
import type { Micros } from '../../kernel/time.ts'
import type { AnyMessage, NodeId } from '../../node/context.ts'
import type { TcpData } from '../../node/packet.ts'
import type { DiskError } from '../../storage/disk.ts'
import type { WriteExtent } from '../../storage/torn-write.ts'

/**
 * `message` is a message of handlers or async nodes; `tcp` a handshake, or data of another kind;
 * `file` a completed write; `disk` one change that a program is about to make to its files; `local` a
 * process's pending work on its own machine; `timer` its wake-up.
 */
export type CallProtocol =
  | 'message'
  | 'tcp'
  | 'http'
  | 'http2'
  | 'websocket'
  | 'postgres'
  | 'redis'
  | 'file'
  | 'disk'
  | 'local'
  | 'timer'

/** How late `races()` lets a process wake for a timer. */
export const wakeUpDelayMax: Micros = 3_000

/** `empty` is a reply without a result, such as that of a poll that finds no work. */
export type CallOutcome = 'ok' | 'empty' | 'error'

/** Whether a run lists its calls. Their causes need a journal, which the run then does not keep. */
export type CallRecording = boolean | 'with-causes'

/** The request or the reply of a call. */
export interface CallPart {
  /** When it was sent, in µs. */
  readonly at: Micros
  /** Its position in the order of sending, among all requests and replies of the run. */
  readonly sequence: number
  /** Whether a fault at a call had begun when it was sent, if only earlier in the same instant. */
  followsFault?: true
  /** Whether the test had ended its faults by then. */
  followsEndOfFaults?: true
  /** The message that carried it. Of several packets, the one with which it was recognized. */
  readonly message: AnyMessage
  /** Its bytes on a socket, one character each; otherwise `''`. */
  bytes: string
  /** The position of its first byte in all that its sender wrote to the socket. */
  readonly offset: number
  /** The same position in the bytes of `message`; negative if it began in an earlier packet. */
  readonly packetOffset: number
  /** The journal index of the event that sent it; `null` without a journal. */
  readonly sentIn: number | null
  /** The journal index of its first delivery, set when the run ends; `null` if there was none. */
  deliveredIn: number | null
  /** With `recordCalls: 'with-causes'`: the time of that delivery, in µs. */
  deliveredAt?: Micros
  /** With that option: the `sequence` of the part whose arrival or fault led to it, also by a timer. */
  causedBy?: number | undefined
  /** The range of the journal in which a fault that is tied to it began. */
  faultEntries?: readonly [start: number, end: number]
  /** If a fault let only the start of its packet arrive, the journal index of the loss of the rest. */
  restLostIn?: number
  /** Whether that start had some of its own bytes, and not only those of earlier calls. */
  isSplit?: boolean
  /** In HTTP/2, the further packets that carried it. */
  laterPackets?: AnyMessage[]
  /** Whether its sender has yet to write the rest of an HTTP body or a gRPC message. */
  isUnfinished?: boolean
  /**
   * Set if its sender went down while it still had to transmit or retransmit it. It says which of
   * the two ends was gone first.
   * @internal
   */
  abandonedBy?: 'sender' | 'recipient'
  /** Like `deliveredIn`, for its last byte on a socket. */
  completedIn?: number | null
  /**
   * The latest fault that lost, delayed or cut it: the `detail` of a `fault` event in the journal.
   * `null` if none did, or without a journal.
   */
  hitBy: Fault | null
  /** For a local call: the time by which faults delay it, in µs. */
  heldFor?: Micros
  /** Like `heldFor`, for the time between the headers and the body of a request. */
  bodyHeldFor?: Micros
  /** For a local call: the error that a fault gives it. */
  diskError?: DiskError
}

/** A request with its reply, a one-way message, or a node's own work (for which `to` is `from`). */
export interface Call {
  readonly from: NodeId
  readonly to: NodeId
  /**
   * Such as `prepare`, `POST /orders/*` or `insert into orders`. Plans store names, so they are a
   * format, and contain no ids, values or source lines.
   */
  readonly name: string
  /** Its position, from 1, among the calls with the same `from`, `to` and `name`. */
  readonly nth: number
  /** Distinguishes calls of one name, such as two updates of a table. It is never stored. */
  readonly variant: string
  /** The path, host name or timer duration of a local call. It is never stored. */
  readonly subject?: string
  /** Where a `disk write` goes. It is never stored. */
  readonly extent?: WriteExtent
  /** Whether it is a local call that returns within its event, so that nothing can overtake it. */
  readonly isBlocking?: true
  /** The errors that the disk could have given to a local call, added as the call proceeds. */
  possibleErrors?: Set<DiskError>
  readonly protocol: CallProtocol
  /** `''` if it uses none. */
  readonly connection: string
  readonly expectsReply: boolean
  /** Whether it is a part of opening a connection; in HTTP/2, a ping or a stream's successful end. */
  readonly isHandshake: boolean
  /** Whether it is an HTTP/1 request with a body, on a connection or on the loopback interface. */
  readonly hasBody?: boolean
  /** For a later message on a stream of HTTP/2, the request that opened the stream. */
  readonly streamRequest?: CallPart
  readonly request: CallPart
  /** `null` until a reply is sent. */
  reply: CallPart | null
  /** `null` until then, except that a refused `connect` is an `error`. */
  outcome: CallOutcome | null
  /** Whether an inline test has asserted its status or error. Set only if no call has a fault. */
  isFailureAsserted?: true
}

/** Returns the bytes of a request or reply on a socket, as the formatters of packets take them. */
export function toTcpData({ protocol }: Call, { bytes }: CallPart): TcpData {
  return { bytes, isHttp2: protocol === 'http2' }
}

/** Whether it is a process's own work, wake-up or disk change. Seeds choose no faults for those. */
export function isLocal({ protocol }: Call): boolean {
  return protocol === 'local' || protocol === 'timer' || protocol === 'disk'
}
