import type { Mutants } from '../../../protocols/problems/planted-bug.ts'
import type { Rules } from './rules.ts'

/**
 * Planted bugs, each breaking one rule of a balancer. Pass a key as its `bug` option. `rules`
 * overrides entries of rules.ts, and `violates` names the property that then fails.
 */
export const loadBalancingBugs = {
  'takes-failing-for-idle': {
    id: 'LB1',
    brokenRule: 'Load is the requests in flight alone, so a server that fails at once looks idle.',
    violates: 'errors do not attract requests',
    rules: { loadOf: ({ inFlight }) => inFlight },
  },
  'ignores-the-budget': {
    id: 'LB2',
    brokenRule: 'Failures are retried whatever is left of the budget.',
    violates: 'goodput recovers',
    rules: { affordsRetry: () => true },
  },
  'retries-at-every-layer': {
    id: 'LB3',
    brokenRule: 'A layer retries what the layer below has retried already.',
    violates: 'attempts do not multiply',
    rules: { isRetriable: () => true },
  },
  'trusts-stale-loads': {
    id: 'LB5',
    brokenRule: 'All balancers go by the loads that servers reported at the last health check.',
    violates: 'no server is swamped',
    rules: { loadOf: ({ reportedLoad }) => reportedLoad },
  },
  'leaks-failed-requests': {
    id: 'LB6',
    brokenRule: 'A request that ends in an error stays counted as in flight.',
    violates: 'only full servers are passed over',
    rules: { releases: (isSuccess) => isSuccess },
  },
  'credits-only-the-chosen': {
    id: 'LB8',
    brokenRule: 'Weighted round robin raises the current weight of the chosen server only.',
    violates: 'shares follow weights',
    rules: { gainsCredit: (isChosen) => isChosen },
  },
} as const satisfies Mutants<Rules>

/** The name of a planted bug of a balancer. */
export type LoadBalancingBug = keyof typeof loadBalancingBugs
