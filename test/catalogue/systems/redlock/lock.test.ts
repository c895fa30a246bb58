import { expect, it } from 'vitest'
import {
  at,
  type Context,
  cluster,
  constant,
  defineNode,
  delayMessages,
  isolate,
  type LockAnswer,
  type LockRequest,
  ms,
  part,
  Simulation,
  scenario,
  seconds,
  wipe,
} from '../../../../src/engine.ts'
import { redlock, redlockCluster, redlockInstance } from '../../../../src/entries/redlock.ts'
import { runUsers } from '../scripted-user.ts'

it('a 10 s lock that took 180 ms to acquire is valid for 9,800 ms, allowing 20 ms for clock drift', () => {
  const lock = part('lock', redlock, {
    options: () => ({ servers: ['n1', 'n2', 'n3'], timeout: seconds(1), driftBound: 1_000 }),
    answered(times: Record<string, number>, { type }: LockAnswer, ctx: Context<never>) {
      times[type] = Math.round(ctx.now / ms(1))
    },
  })
  const user = defineNode<object, never>('user', {
    initial: () => ({}),
    parts: [lock],
    boot: (state, ctx) => lock.ask(state, ctx, { type: 'lock', name: 'k' }),
  })
  const nodes = { ...cluster(3, redlockInstance()), user: user() }
  const run = new Simulation(
    scenario({
      title: 'One lock',
      nodes,
      network: { latency: constant(ms(90)) },
      until: seconds(11),
    }),
    { seed: 1 },
  )
  run.runUntil(seconds(11))
  expect(run.states.user).toMatchObject({ locked: 180, lost: 180 + 9_800 })
})

/**
 * Sends requests to a client at the given times in ms. Its instance is cut off for the first 40 ms.
 */
function runRequests(requests: Record<number, LockRequest>) {
  const lock = part('lock', redlock, {
    options: () => ({ servers: ['n1'], ttl: seconds(1) }),
    answered(state: { answers: string[] }, { type, name }: LockAnswer) {
      state.answers.push(`${type} ${name}`)
    },
  })
  const user = defineNode<{ answers: string[] }, never, undefined, 'request'>('user', {
    initial: () => ({ answers: [] }),
    parts: [lock],
    boot(_state, ctx) {
      for (const time of Object.keys(requests)) ctx.after(ms(Number(time)), 'request', time)
    },
    timeout: { request: (state, ctx, time) => lock.ask(state, ctx, requests[Number(time)]!) },
  })
  const subject = scenario({
    title: 'Scripted requests',
    nodes: { n1: redlockInstance(), user: user() },
    network: { latency: constant(100) },
    faults: [at(0, isolate('n1', { lasts: ms(40) }))],
    until: seconds(3),
  })
  const run = new Simulation(subject, { seed: 1 })
  run.runUntil(seconds(3))
  return { answers: (run.states.user as { answers: string[] }).answers, violations: run.violations }
}

const lockA = { type: 'lock', name: 'a' } as const

it('a request that is repeated between two attempts is granted once', () => {
  expect(runRequests({ 1: lockA, 52: lockA })).toEqual({
    answers: ['locked a', 'lost a'],
    violations: [],
  })
})

it('unlocking another name keeps the lock', () => {
  const { answers } = runRequests({ 50: lockA, 60: { type: 'unlock', name: 'b' } })
  expect(answers).toEqual(['locked a', 'unlocked b', 'lost a'])
})

it('refuses to lock a name that it holds', () => {
  const { violations } = runRequests({ 50: lockA, 60: lockA })
  expect(violations[0]?.message).toContain('not reentrant')
})

it("a deletion from before a client's disk was wiped does not delete its new key", () => {
  const { received } = runUsers(
    redlock,
    redlockCluster({ servers: 1 }),
    { ann: { 100: lockA, 200: { ...lockA, type: 'unlock' }, 400: lockA }, bob: { 500: lockA } },
    [
      at(
        ms(150),
        delayMessages({ type: 'deleteIf', duplicate: true, by: ms(500), lasts: ms(100) }),
      ),
      at(ms(300), wipe('ann', { lasts: ms(10) })),
    ],
  )
  expect(received.bob).toEqual([])
})

it('a request that is repeated during an attempt is not blocked by its own key', () => {
  const { received } = runUsers(redlock, redlockCluster(), { ann: { 100: lockA, 101: lockA } })
  expect(received.ann).toMatchObject([{ type: 'locked', at: 102 }])
})
