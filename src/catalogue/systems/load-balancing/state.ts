import type { Micros } from '../../../simulator/kernel/time.ts'
import type { Caller, Context, MessagesByType, NodeId } from '../../../simulator/node/context.ts'
import type { BalancerSettings, Policy } from './options.ts'
import { createUpstream, type Upstream } from './upstream.ts'

/** Why a request was not served. */
export type Refusal =
  'error' | 'overloaded' | 'timed out' | 'no server' | 'breaker open' | 'throttled'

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

/** A request that a balancer is forwarding. */
export interface Forwarded {
  readonly caller: Caller
  readonly id: number
  readonly key: string
  readonly deadline: Micros
  attempts: number
  /** The server of its last attempt. */
  server: NodeId | null
}

/** The servers among which a balancer chooses. */
export interface Rotation {
  /** Distinguishes it from earlier rotations. */
  readonly id: number
  readonly servers: readonly NodeId[]
  /** Total weight. */
  readonly weight: number
  /** Whether so few servers are usable that all are used, healthy or not. */
  readonly isPanic: boolean
}

/** A record of one choice of server, for properties. */
export interface Choice {
  readonly id: number
  readonly server: NodeId
  readonly isRetry: boolean
  /** Total weight of the candidates. */
  readonly weight: number
  /** Servers skipped on the hash ring because they were considered full. */
  readonly passed: readonly NodeId[]
}

/** State of a balancer. Only the server list survives a crash. */
export interface Balancer {
  /** The options that properties check it against. */
  readonly promised: {
    readonly policy: Policy
    /** For 'bounded-hash': a server's maximum load as a multiple of the average. */
    readonly balance: number
    /** The share of servers that may be ejected, in parts per million. */
    readonly ejectable: number
    readonly budget: { readonly tokens: number; readonly ratio: number } | null
  }
  /** Number of times the balancer has started; keeps request ids unique across restarts. */
  boots: number
  /** The last id assigned, to an attempt, a rotation or a health check round. */
  lastId: number
  servers: readonly NodeId[]
  /** The autoscaler's version number of `servers`. */
  version: number
  /** Includes removed servers, whose responses may still arrive. */
  upstreams: Record<NodeId, Upstream>
  /** Cached; `null` if it must be recomputed. */
  rotation: Rotation | null
  /** Round-robin counter. */
  turn: number
  lastChoice: Choice | null
  /** `attempts` is keyed by the attempt in flight, and `backingOff` by the one that failed. */
  attempts: Record<string, Forwarded>
  backingOff: Record<string, Forwarded>
  inFlight: number
  sent: number
  retries: number
  succeeded: number
  /** Number of servers currently ejected as outliers. */
  ejected: number
  /** The id of the latest health check round. */
  healthRound: number
  /** The retry budget, in millionths of a token. */
  tokens: number
  /** The circuit breaker. `probe` is the id of the one attempt allowed while half-open. */
  breaker: { phase: 'closed' | 'open' | 'half-open'; failures: number; probe: number | null }
  /** The last id assigned when the breaker last closed. It ignores the attempts up to that id. */
  breakerClosedAfter?: number
  /** Counters for adaptive client-side throttling: requests made, and those that were accepted. */
  throttle: { requests: number; accepts: number }
}

/**
 * `penalty` stops counting an error as load, `sweep` looks for outliers, `ejection` readmits one,
 * `breaker` ends the breaker's open phase, and `halfLife` halves the `throttle` counters.
 */
export const timeouts = [
  'attempt',
  'backoff',
  'penalty',
  'healthCheck',
  'sweep',
  'ejection',
  'breaker',
  'halfLife',
] as const
export type Timeout = (typeof timeouts)[number]
export type Ctx = Context<ServingMessage, BalancerSettings, Timeout>

export function createInitialState({
  servers,
  policy,
  balance,
  outliers,
  budget,
}: BalancerSettings): Balancer {
  return {
    promised: {
      policy,
      balance,
      ejectable: outliers?.atMost ?? 0,
      budget: budget && { ...budget },
    },
    boots: 0,
    lastId: 0,
    servers: [...servers],
    version: 0,
    upstreams: {},
    rotation: null,
    turn: 0,
    lastChoice: null,
    attempts: {},
    backingOff: {},
    inFlight: 0,
    sent: 0,
    retries: 0,
    succeeded: 0,
    ejected: 0,
    healthRound: 0,
    tokens: (budget?.tokens ?? 0) * 1_000_000,
    breaker: { phase: 'closed', failures: 0, probe: null },
    throttle: { requests: 0, accepts: 0 },
  }
}

/** Starts tracking servers that have no `Upstream` yet. */
export function addNewUpstreams(state: Balancer, ctx: Ctx): void {
  for (const server of state.servers)
    state.upstreams[server] ??= createUpstream(ctx.options.weights[server] ?? 1)
  state.rotation = null
}
