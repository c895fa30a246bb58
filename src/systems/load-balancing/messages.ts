import type { Micros } from '../../simulator/kernel/time.ts'
import type { MessagesByType, NodeId } from '../../simulator/node/context.ts'

/** Why a request was not served. */
export type Refusal =
  | 'error'
  | 'overloaded'
  | 'timed out'
  | 'no server'
  | 'breaker open'
  | 'throttled'

/** Messages between traffic sources, balancers, backends and autoscalers. */
export type ServingMessage =
  /** The deadline is sent as remaining time, so that clocks need not be synchronized. */
  | { type: 'request'; id: number; key: string; timeLeft: Micros; attempt: number }
  | { type: 'response'; id: number }
  /** `isFinal`: a lower layer has exhausted its retries, so higher layers must not retry. */
  | { type: 'reject'; id: number; reason: Refusal; isFinal: boolean }
  /** A backend's message to itself when a job's service time has elapsed. */
  | { type: 'served'; job: number }
  | { type: 'healthCheck'; round: number }
  | { type: 'healthy'; round: number; load: number }
  | { type: 'getUsage'; round: number }
  | { type: 'usage'; round: number; utilisation: number }
  | { type: 'scaleTo'; version: number; servers: readonly NodeId[] }
  /** `awaited`: removed servers that still have requests in flight. */
  | { type: 'scaled'; version: number; awaited: readonly NodeId[] }

export type Messages = MessagesByType<ServingMessage>
