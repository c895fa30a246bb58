import type { Micros } from '../../kernel/time.ts'

/**
 * Identifies a sent message until it has left its machine. The message itself cannot, because it may
 * be copied or altered on the way. Messages that agree in all of these fields count as one.
 */
export interface OutgoingMessage {
  /** Node indexes. */
  readonly from: number
  readonly to: number
  readonly type: string
  /** When its sender passes it to the network interface or the connection, in µs. */
  readonly departsAt: Micros
}
