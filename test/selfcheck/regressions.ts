import type { ScenarioCase } from './scenario-cases.ts'

/** Cases that have shown a fault of lightcone or of the self-check, by the fact that they test. */
export const regressions: Readonly<Record<string, ScenarioCase>> = {
  'an expected violation turns off no search in silence': {
    protocol: 'transfer',
    depth: 3,
    faults: ['serviceFaults', 'crashes'],
    features: ['earlyKnownBug'],
    stages: ['campaign'],
  },
  'a pinned timer does not keep an irrelevant node in the plan': {
    protocol: 'lock',
    depth: 3,
    faults: ['crashes', 'deploy'],
    features: ['drawnOperations', 'busyNodes'],
    stages: ['verify'],
  },
  'a postponed timer need not fire': {
    protocol: 'buffer',
    depth: 1,
    faults: [],
    features: [],
    stages: ['verify'],
  },
  'a view may throw on a smaller plan': {
    protocol: 'failover',
    depth: 1,
    faults: [],
    features: ['alwaysStep', 'unguardedPredicate'],
    stages: ['explain'],
  },
  'a fault after the failure is not needed': {
    protocol: 'lease',
    depth: 1,
    faults: ['lateMessages', 'replays'],
    features: ['addedNode'],
    stages: ['explain'],
  },
  'a step may change a private field': {
    protocol: 'failover',
    depth: 2,
    faults: [],
    features: ['privateState'],
    stages: ['explain'],
  },
  'shrinking does not replace paused heartbeats by lost ones': {
    protocol: 'failover',
    depth: 3,
    faults: ['rareLoss'],
    features: [],
    stages: ['explain', 'save'],
  },
  'a slow segment blocks a connection after healAt': {
    protocol: 'upload',
    depth: 1,
    usesConnections: true,
    faults: ['corruption', 'degradations'],
    features: [],
    stages: ['campaign'],
  },
  'a deadline includes the time that a connection gets to recover': {
    protocol: 'upload',
    depth: 1,
    usesConnections: true,
    faults: ['loss'],
    features: ['deadline'],
    stages: ['simulate'],
  },
  'the idle timeouts of two nodes share a row': {
    protocol: 'lease',
    depth: 1,
    faults: ['lateMessages'],
    features: [],
    stages: ['explain'],
  },
  'a saved failure passes the fix although an early seed is vacuous': {
    protocol: 'register',
    depth: 1,
    faults: ['chaos', 'triggeredCrash'],
    features: ['withoutHealAt'],
    stages: ['save'],
  },
}
