import { hashRing } from '../../../protocols/consistent-hashing/placement/hash-ring.ts'
import type { RingPlacement } from '../../../protocols/consistent-hashing/placement/ring.ts'
import { withBug } from '../../../protocols/problems/planted-bug.ts'
import { equal } from '../../../simulator/data/equal.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import { type Micros, ms, seconds } from '../../../simulator/kernel/time.ts'
import type { NodeId } from '../../../simulator/node/context.ts'
import * as is from '../../../simulator/options/checks.ts'
import { type LoadBalancingBug, loadBalancingBugs } from './bugs.ts'
import { type Rules, rules } from './rules.ts'

/** The names of the balancing policies. */
export const policies = [
  'round-robin',
  'random',
  'weighted',
  'least-load',
  'two-choices',
  'bounded-hash',
] as const

/** A policy for choosing a server. */
export type Policy = (typeof policies)[number]

/**
 * Options of `balancer`. A group of options is off unless given; `{}` enables it with its defaults.
 * Times are in µs and shares in parts per million.
 */
export interface BalancerOptions {
  /** Backends, or other balancers. */
  readonly servers: readonly NodeId[]
  /** @defaultValue 'round-robin' */
  readonly policy?: Policy
  /**
   * Integer weights by server; not allowed with 'round-robin' or 'random'.
   * @defaultValue 1 each
   */
  readonly weights?: Readonly<Record<NodeId, number>>
  /**
   * For 'bounded-hash': a server's maximum load as a multiple of the average.
   * @defaultValue 1.25
   */
  readonly balance?: number
  /**
   * For 'least-load' and 'two-choices': how long a failed attempt still counts as load.
   * @defaultValue 1 s
   */
  readonly errorPenalty?: Micros
  /**
   * Timeout per attempt.
   * @defaultValue the request's deadline
   */
  readonly timeout?: Micros
  /**
   * Up to `attempts` (3) in total. The nth retry waits a random time of up to `backoff` (25 ms) ×
   * 2ⁿ⁻¹, capped at `backoffMax` (250 ms).
   */
  readonly retry?: {
    readonly attempts?: number
    readonly backoff?: Micros
    readonly backoffMax?: Micros
  }
  /**
   * Retry budget: a bucket of `tokens` (10). A failure costs one and a success refunds `ratio`
   * (10%) of one. Retries require the bucket to be more than half full.
   */
  readonly budget?: { readonly tokens?: number; readonly ratio?: number }
  /**
   * Circuit breaker: opens after `failures` (5) in a row for `openFor` (5 s), then lets one probe
   * through.
   */
  readonly breaker?: { readonly failures?: number; readonly openFor?: Micros }
  /**
   * Adaptive throttling: admits about `factor` (2) times the successful requests. The counts halve
   * every `halfLife` (10 s).
   */
  readonly throttling?: { readonly factor?: number; readonly halfLife?: Micros }
  /**
   * Checks at the interval `every` (1 s). A server is removed after `fall` (2) consecutive misses
   * and restored after `rise` (2) passes.
   */
  readonly healthChecks?: {
    readonly every?: Micros
    readonly fall?: number
    readonly rise?: number
  }
  /** Outlier detection: ejects servers based on the outcomes of their requests. */
  readonly outliers?: {
    /**
     * Consecutive failures that eject a server.
     * @defaultValue 5
     */
    readonly failures?: number
    /**
     * Interval for comparing success rates.
     * @defaultValue 10 s
     */
    readonly every?: Micros
    /**
     * Attempts that a server needs in an interval to be compared. At least five servers must
     * qualify.
     * @defaultValue 100
     */
    readonly volume?: number
    /**
     * Standard deviations below the mean that make an outlier.
     * @defaultValue 1.9
     */
    readonly deviations?: number
    /**
     * Base ejection time, multiplied by the server's recent ejections (at most 10).
     * @defaultValue 30 s
     */
    readonly ejectFor?: Micros
    /**
     * The share of servers that may be ejected at once; one is always allowed.
     * @defaultValue 10%
     */
    readonly atMost?: number
  }
  /**
   * Sites in order of preference; servers elsewhere come last. By default there is no preference.
   */
  readonly sites?: readonly string[]
  /**
   * Further sites are added while the usable servers number less than this share of the first
   * site's.
   * @defaultValue 70%
   */
  readonly spillBelow?: number
  /**
   * If the usable servers still number less than this share, all servers are used, healthy or not.
   * @defaultValue 50%
   */
  readonly panicBelow?: number
  /** A planted bug, by its name in `loadBalancingBugs`. */
  readonly bug?: LoadBalancingBug
}

const parseOptions = is.settings({
  servers: is.names(),
  policy: is.oneOf(policies, 'round-robin'),
  weights: is.record(is.integer()),
  balance: is.number({ default: 1.25 }),
  errorPenalty: is.time({ default: seconds(1) }),
  timeout: is.nullable(is.time()),
  retry: is.nullable(
    is.settings({
      attempts: is.integer({ default: 3 }),
      backoff: is.time({ default: ms(25), min: 0 }),
      backoffMax: is.time({ default: ms(250), min: 0 }),
    }),
  ),
  budget: is.nullable(
    is.settings({
      tokens: is.integer({ default: 10 }),
      ratio: is.perMillion({ default: 100_000 }),
    }),
  ),
  breaker: is.nullable(
    is.settings({
      failures: is.integer({ default: 5 }),
      openFor: is.time({ default: seconds(5) }),
    }),
  ),
  throttling: is.nullable(
    is.settings({ factor: is.number({ default: 2 }), halfLife: is.time({ default: seconds(10) }) }),
  ),
  healthChecks: is.nullable(
    is.settings({
      every: is.time({ default: seconds(1) }),
      fall: is.integer({ default: 2 }),
      rise: is.integer({ default: 2 }),
    }),
  ),
  outliers: is.nullable(
    is.settings({
      failures: is.integer({ default: 5 }),
      every: is.time({ default: seconds(10) }),
      volume: is.integer({ default: 100 }),
      deviations: is.number({ default: 1.9, min: 0 }),
      ejectFor: is.time({ default: seconds(30) }),
      atMost: is.perMillion({ default: 100_000 }),
    }),
  ),
  sites: is.names([]),
  spillBelow: is.perMillion({ default: 700_000, min: 1 }),
  panicBelow: is.perMillion({ default: 500_000 }),
  bug: is.nullable(is.name()),
})

export interface BalancerSettings {
  readonly ringOf: (servers: readonly NodeId[]) => RingPlacement
  readonly rules: Rules
  readonly servers: readonly string[]
  readonly policy:
    | 'round-robin'
    | 'random'
    | 'weighted'
    | 'least-load'
    | 'two-choices'
    | 'bounded-hash'
  readonly weights: Readonly<Record<string, number>>
  readonly balance: number
  readonly errorPenalty: number
  readonly timeout: number | null
  readonly retry: Readonly<{ attempts: number; backoff: number; backoffMax: number }> | null
  readonly budget: Readonly<{ tokens: number; ratio: number }> | null
  readonly breaker: Readonly<{ failures: number; openFor: number }> | null
  readonly throttling: Readonly<{ factor: number; halfLife: number }> | null
  readonly healthChecks: Readonly<{ every: number; fall: number; rise: number }> | null
  readonly outliers: Readonly<{
    failures: number
    every: number
    volume: number
    deviations: number
    ejectFor: number
    atMost: number
  }> | null
  readonly sites: readonly string[]
  readonly spillBelow: number
  readonly panicBelow: number
}

/**
 * Applies the defaults.
 * @throws UsageError if the options are invalid.
 */
export function resolveBalancerOptions(options: BalancerOptions): BalancerSettings {
  const { bug, ...settings } = parseOptions(options, 'balancer')
  const { servers, weights, policy, retry, budget, spillBelow, panicBelow } = settings
  const known = new Set(servers)
  const unknownServer = Object.keys(weights).find((server) => !known.has(server))
  if (unknownServer !== undefined)
    throw new UsageError(
      `Expected balancer.weights to name its servers (${servers.join(', ')}), got '${unknownServer}'.`,
    )
  if (Object.keys(weights).length > 0 && (policy === 'round-robin' || policy === 'random'))
    throw new UsageError(
      `Expected balancer.weights with a policy that goes by them, such as 'weighted', got '${policy}'.`,
    )
  if (budget && !retry)
    throw new UsageError(
      'Expected balancer.budget to have retries to limit, got none; add retry: {}.',
    )
  if (retry && retry.backoffMax < retry.backoff)
    throw new UsageError(
      `Expected balancer.retry.backoffMax to be at least backoff (${retry.backoff} µs), got ${retry.backoffMax}.`,
    )
  if (settings.sites.length > 0 && spillBelow < panicBelow)
    throw new UsageError(
      `Expected balancer.spillBelow to be at least panicBelow (${panicBelow}), so that other sites come before panic, got ${spillBelow}.`,
    )
  return {
    ...settings,
    ringOf: memoizeRing(weights),
    rules: withBug(rules, loadBalancingBugs, bug ?? undefined, 'balancer.bug'),
  }
}

/**
 * A hash ring is not plain data and depends only on its servers, so the last one is cached outside
 * the state.
 */
function memoizeRing(
  weights: Readonly<Record<NodeId, number>>,
): (servers: readonly NodeId[]) => RingPlacement {
  let last: { servers: readonly NodeId[]; members: readonly NodeId[]; ring: RingPlacement } | null =
    null
  return (servers) => {
    if (last?.servers === servers) return last.ring
    const ring =
      last !== null && equal(last.members, servers)
        ? last.ring
        : hashRing(servers.map((id) => ({ id, weight: weights[id] ?? 1 })))
    last = { servers, members: [...servers], ring }
    return ring
  }
}
