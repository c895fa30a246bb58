import type { Micros } from '../../kernel/time.ts'
import type { MessagesByType, NodeId } from '../../node/context.ts'

/** Why a request was not served. */
export type Refusal = 'error' | 'overloaded' | 'timed out' | 'no server' | 'breaker open' | 'throttled'

/** What traffic, balancers, backends and autoscalers say to each other. */
export type ServingMessage =
  /** The deadline travels as the time that is left, so that clocks need not agree. */
  | { type: 'request'; id: number; key: string; timeLeft: Micros; attempt: number }
  | { type: 'response'; id: number }
  /** `isFinal`: a layer below has retried as far as it may, and those above are not to. */
  | { type: 'reject'; id: number; reason: Refusal; isFinal: boolean }
  | { type: 'served'; job: number }
  | { type: 'healthCheck'; round: number }
  | { type: 'healthy'; round: number; load: number }
  | { type: 'getUsage'; round: number }
  | { type: 'usage'; round: number; utilisation: number }
  | { type: 'scaleTo'; version: number; servers: readonly NodeId[] }
  /** `awaited`: former servers whose answers the balancer still waits for. */
  | { type: 'scaled'; version: number; awaited: readonly NodeId[] }

export type Messages = MessagesByType<ServingMessage>
