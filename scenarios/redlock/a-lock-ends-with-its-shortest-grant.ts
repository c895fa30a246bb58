import {
  at,
  type Context,
  constant,
  defineNode,
  delayMessages,
  type LockRequest,
  ms,
  part,
  scenario,
  wipe,
} from 'lightcone'
import { redlock, redlockCluster, redlockInstance } from 'lightcone/redlock'
import {
  type Expectation,
  expectResults,
  type Interval,
  reportResult,
  scheduleSteps,
} from '../scripting/expected-results.ts'

const { nodes, servers } = redlockCluster({ servers: 5, longestTtl: ms(900) })

interface Script {
  readonly ttlMs: number
  readonly requests: readonly (readonly [atMs: number, type: LockRequest['type'], name: string])[]
}

const lock = part('lock', redlock, {
  options: ({ ttlMs }: Script) => ({ servers, ttl: ms(ttlMs) }),
  answered: (_state: object, { type, name }: { type: string; name: string }, ctx: Context<never>) =>
    reportResult(ctx, ctx.self, `${type} ${name}`),
})

const user = defineNode<object, never, Script, 'request'>('user', {
  client: true,
  initial: () => ({}),
  parts: [lock],
  boot: (_state, ctx) => scheduleSteps(ctx, 'request', ctx.options.requests, ([atMs]) => atMs),
  timeout: {
    request(state, ctx, index) {
      const [, type, name] = ctx.options.requests[Number(index)]!
      lock.ask(state, ctx, { type, name })
    },
  },
})

const expectFor = (subject: string, ...results: [string, ...Interval][]): Expectation[] =>
  results.map(([value, ...due]) => ({ subject, value, due }))

export default scenario({
  title: 'A lock ends with its shortest grant, and no other request or earlier release ends it',
  nodes: {
    ...nodes,
    r2: redlockInstance({ longestTtl: ms(600) }),
    ann: user({
      ttlMs: 1_000,
      requests: [
        [100, 'lock', 'a'],
        [700, 'lock', 'b'],
        // She no longer holds this one, and keeps b.
        [750, 'unlock', 'a'],
        [1_000, 'unlock', 'b'],
      ],
    }),
    bob: user({
      ttlMs: 1_000,
      requests: [
        // He cancels a request during an attempt.
        [200, 'lock', 'a'],
        [220, 'unlock', 'a'],
        // This attempt fails at 350. Before its retry he repeats, cancels and replaces the request.
        [300, 'lock', 'a'],
        [350.25, 'lock', 'a'],
        [350.5, 'unlock', 'a'],
        [350.75, 'lock', 'b'],
        [600, 'unlock', 'b'],
        [760, 'lock', 'b'],
        [1_200, 'unlock', 'b'],
        [1_450, 'lock', 'c'],
      ],
    }),
    eve: user({
      ttlMs: 500,
      requests: [
        [1_200, 'lock', 'c'],
        [1_250, 'unlock', 'c'],
        [1_400, 'lock', 'c'],
      ],
    }),
  },
  network: { latency: constant(ms(1)) },
  faults: [
    // The shortest grant, of r2, is neither the first nor the last of a majority.
    at(0, delayMessages({ from: ['r2'], by: ms(1) })),
    at(0, delayMessages({ from: ['r3', 'r4', 'r5'], by: ms(2) })),
    // A copy of Eve's release arrives after she has lost her disk and taken the lock again.
    at(ms(1_240), delayMessages({ type: 'deleteIf', from: ['eve'], duplicate: true, by: ms(300) })),
    at(ms(1_300), wipe('eve', { lasts: ms(10) })),
  ],
  until: ms(2_200),
  seeds: 5,
  // A client deducts 2% from a grant for clock drift. A waiting one retries at least every 150 ms.
  holds: expectResults([
    ...expectFor(
      'ann',
      ['locked a', 100, 110],
      ['lost a', 688, 689],
      ['locked b', 700, 710],
      ['unlocked a', 750, 750],
      ['unlocked b', 1_000, 1_000],
    ),
    ...expectFor(
      'bob',
      ['unlocked a', 220, 220],
      ['unlocked a', 350, 351],
      ['locked b', 351, 360],
      ['unlocked b', 600, 600],
      ['locked b', 1_000, 1_160],
      ['unlocked b', 1_200, 1_200],
      ['locked c', 1_900, 2_060],
    ),
    ...expectFor(
      'eve',
      ['locked c', 1_200, 1_210],
      ['unlocked c', 1_250, 1_250],
      ['locked c', 1_400, 1_410],
      ['lost c', 1_890, 1_891],
    ),
  ]),
})
