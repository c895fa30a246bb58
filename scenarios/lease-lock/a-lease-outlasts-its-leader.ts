import {
  at,
  type Context,
  crash,
  defineNode,
  delayMessages,
  isolate,
  minutes,
  ms,
  part,
  scenario,
  uniform,
  wipe,
} from 'lightcone'
import { leaseLock, leaseServer } from 'lightcone/lease-lock'
import {
  type Expectation,
  expectResults,
  reportResult,
  scheduleSteps,
} from '../scripting/expected-results.ts'

const ttl = ms(500)
const name = 'lock'

const createServer = (...electionTimeout: [min: number, max: number]) =>
  leaseServer({
    ttl,
    lookEvery: ms(10),
    heartbeat: ms(20),
    electionTimeout,
  })

interface UserOptions {
  readonly steps: readonly (readonly [atMs: number, type: 'lock' | 'unlock'])[]
}

const client = part('client', leaseLock, {
  options: () => ({ servers: ['n1', 'n2', 'n3'], ttl, renewEvery: ms(50) }),
  answered: (_state: object, response: object, ctx: Context<never>) =>
    reportResult(ctx, ctx.self, response),
})

const user = defineNode<object, never, UserOptions, 'step'>('user', {
  client: true,
  initial: () => ({}),
  parts: [client],
  boot: (_state, ctx) => scheduleSteps(ctx, 'step', ctx.options.steps, ([atMs]) => atMs),
  timeout: {
    step(state, ctx, index) {
      client.ask(state, ctx, { type: ctx.options.steps[Number(index)]![1], name })
    },
  },
})

const locked = (token: number) => ({ type: 'locked', name, token })
const unlocked = { type: 'unlocked', name }

const expected: Expectation[] = [
  { subject: 'ann', value: locked(1), due: [500, 700] },
  // Ann is cut off and the leader crashes. She gives up before the new leader's full lease ends.
  { subject: 'ann', value: { type: 'lost', name }, due: [1_400, 1_510] },
  { subject: 'bob', value: locked(2), due: [1_650, 1_900] },
  { subject: 'bob', value: unlocked, due: [2_100, 2_101] },
  { subject: 'ann', value: locked(3), due: [2_100, 2_300] },
  { subject: 'ann', value: unlocked, due: [2_400, 2_401] },
  // Bob has lost his disk. The duplicate of his earlier release does not give Ann this lock.
  { subject: 'bob', value: locked(4), due: [2_450, 2_650] },
]

export default scenario({
  title: 'A lease outlasts the leader that granted it, and no earlier release ends it',
  nodes: {
    // n1 leads, and then n2.
    n1: createServer(ms(100), ms(110)),
    n2: createServer(ms(200), ms(210)),
    n3: createServer(ms(100), minutes(1_000)),
    ann: user({
      steps: [
        [500, 'lock'],
        [1_900, 'lock'],
        [2_400, 'unlock'],
        [2_660, 'lock'],
      ],
    }),
    bob: user({
      steps: [
        [700, 'lock'],
        [2_100, 'unlock'],
        [2_450, 'lock'],
      ],
    }),
  },
  network: { latency: uniform(ms(1), ms(2)) },
  faults: [
    at(ms(1_010), isolate('ann', { lasts: ms(700) })),
    at(ms(1_010), crash('n1')),
    at(ms(2_090), delayMessages({ type: 'release', from: ['bob'], duplicate: true, by: ms(700) })),
    at(ms(2_200), wipe('bob', { lasts: ms(10) })),
  ],
  until: ms(3_000),
  holds: expectResults(expected),
})
