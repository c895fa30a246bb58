import { equal } from '../../data/equal.ts'
import { UsageError } from '../../kernel/errors.ts'
import { type Micros, ms, seconds } from '../../kernel/time.ts'
import type { NodeId } from '../../node/context.ts'
import * as is from '../../options/checks.ts'
import { withBug } from '../../problems/planted-bug.ts'
import { hashRing } from '../../protocols/consistent-hashing/placement/hash-ring.ts'
import type { RingPlacement } from '../../protocols/consistent-hashing/placement/ring.ts'
import { type LoadBalancingBug, loadBalancingBugs } from './bugs.ts'
import { rules } from './rules.ts'

/** The ways in which a balancer chooses a server. */
export const policies = [
  'round-robin',
  'random',
  'weighted',
  'least-load',
  'two-choices',
  'bounded-hash',
] as const

/** A way to choose a server. */
export type Policy = (typeof policies)[number]

/** How a balancer is set up. A group of options is off unless given, and `{}` turns it on with its defaults. Times are µs, shares millionths. */
export interface BalancerOptions {
  /** Backends, or other balancers. */
  readonly servers: readonly NodeId[]
  /** 'round-robin' unless told. */
  readonly policy?: Policy
  /** Whole numbers by server, 1 unless told; 'round-robin' and 'random' take none. */
  readonly weights?: Readonly<Record<NodeId, number>>
  /** Of 'bounded-hash': how many times the average load a server may have; 1.25 unless told. */
  readonly balance?: number
  /** Of 'least-load' and 'two-choices': for how long a failed attempt still counts as load; 1 s unless told. */
  readonly errorPenalty?: Micros
  /** How long one attempt may take; until the request's deadline unless told. */
  readonly timeout?: Micros
  /** 3 `attempts` in all; before the n-th retry a random wait of up to `backoff` (25 ms) × 2ⁿ⁻¹, and `backoffMax` (250 ms) at most. */
  readonly retry?: { readonly attempts?: number; readonly backoff?: Micros; readonly backoffMax?: Micros }
  /** Of 10 `tokens` a failure takes one, and a success gives `ratio` (10 %) of one back; retries need more than half of them. */
  readonly budget?: { readonly tokens?: number; readonly ratio?: number }
  /** After 5 `failures` in a row nothing is sent for `openFor` (5 s); then one request tries. */
  readonly breaker?: { readonly failures?: number; readonly openFor?: Micros }
  /** Lets through about `factor` (2) times what succeeds; its counts are halved every `halfLife` (10 s). */
  readonly throttling?: { readonly factor?: number; readonly halfLife?: Micros }
  /** A check `every` second; a server is out after missing `fall` (2) in a row, and in after passing `rise` (2). */
  readonly healthChecks?: { readonly every?: Micros; readonly fall?: number; readonly rise?: number }
  /** Ejects servers by what becomes of their requests. */
  readonly outliers?: {
    /** After so many failures in a row; 5 unless told. */
    readonly failures?: number
    /** How often success rates are compared; 10 s unless told. */
    readonly every?: Micros
    /** Only servers with so many attempts are compared, and five at least; 100 unless told. */
    readonly volume?: number
    /** How many standard deviations below the mean make an outlier; 1.9 unless told. */
    readonly deviations?: number
    /** Multiplied by the server's recent ejections, ten at most; 30 s unless told. */
    readonly ejectFor?: Micros
    /** The share of servers that may be out at once, though one always may; 10 % unless told. */
    readonly atMost?: number
  }
  /** Sites in the order of preference; servers elsewhere come last. All servers are alike unless told. */
  readonly sites?: readonly string[]
  /** Further sites are added while the usable servers are fewer than this share of the first site's; 70 % unless told. */
  readonly spillBelow?: number
  /** Where they are fewer than this share even then, all servers are used, healthy or not; 50 % unless told. */
  readonly panicBelow?: number
  /** A planted bug, by its name in `loadBalancingBugs`. */
  readonly bug?: LoadBalancingBug
}

const checked = is.settings({
  servers: is.names(),
  policy: is.oneOf(policies, 'round-robin'),
  weights: is.record(is.integer()),
  balance: is.number(1.25),
  errorPenalty: is.time(seconds(1)),
  timeout: is.nullable(is.time()),
  retry: is.nullable(
    is.settings({ attempts: is.integer(3), backoff: is.time(ms(25), 0), backoffMax: is.time(ms(250), 0) }),
  ),
  budget: is.nullable(is.settings({ tokens: is.integer(10), ratio: is.perMillion(100_000) })),
  breaker: is.nullable(is.settings({ failures: is.integer(5), openFor: is.time(seconds(5)) })),
  throttling: is.nullable(is.settings({ factor: is.number(2), halfLife: is.time(seconds(10)) })),
  healthChecks: is.nullable(
    is.settings({ every: is.time(seconds(1)), fall: is.integer(2), rise: is.integer(2) }),
  ),
  outliers: is.nullable(
    is.settings({
      failures: is.integer(5),
      every: is.time(seconds(10)),
      volume: is.integer(100),
      deviations: is.number(1.9, 0),
      ejectFor: is.time(seconds(30)),
      atMost: is.perMillion(100_000),
    }),
  ),
  sites: is.names([]),
  spillBelow: is.perMillion(700_000, 1),
  panicBelow: is.perMillion(500_000),
  bug: is.nullable(is.name()),
})

/** The options with what was left open. @throws UsageError for those that make no sense. */
export function resolveBalancerOptions(options: BalancerOptions) {
  const { bug, ...settings } = checked(options, 'balancer')
  const { servers, weights, policy, retry, budget, spillBelow, panicBelow } = settings
  const known = new Set(servers)
  const stranger = Object.keys(weights).find((server) => !known.has(server))
  if (stranger !== undefined)
    throw new UsageError(
      `Expected balancer.weights to name its servers (${servers.join(', ')}), got '${stranger}'.`,
    )
  if (Object.keys(weights).length > 0 && (policy === 'round-robin' || policy === 'random'))
    throw new UsageError(
      `Expected balancer.weights with a policy that goes by them, such as 'weighted', got '${policy}'.`,
    )
  if (budget && !retry)
    throw new UsageError('Expected balancer.budget to have retries to limit, got none; add retry: {}.')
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
    ringOf: ringsBy(weights),
    rules: withBug(rules, loadBalancingBugs, bug ?? undefined, 'balancer.bug'),
  }
}

export type BalancerSettings = ReturnType<typeof resolveBalancerOptions>

/** A ring is no plain data, and follows from its servers alone: the last one is kept beside the state. */
function ringsBy(weights: Readonly<Record<NodeId, number>>): (servers: readonly NodeId[]) => RingPlacement {
  let last: { servers: readonly NodeId[]; members: readonly NodeId[]; ring: RingPlacement } | null = null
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
