import { describe, expect, it } from 'vitest'
import { explain } from '../../../src/failures/explain/explain.ts'
import { shrink } from '../../../src/failures/shrink/shrink.ts'
import { restrictToProperty } from '../../../src/failures/trials/trial-runner.ts'
import { at, crash } from '../../../src/simulator/faults/fault.ts'
import { faultTrigger } from '../../../src/simulator/faults/trigger.ts'
import { UsageError } from '../../../src/simulator/kernel/errors.ts'
import { ms } from '../../../src/simulator/kernel/time.ts'
import { uniform } from '../../../src/simulator/network/latency.ts'
import { defineNode } from '../../../src/simulator/node/define-node.ts'
import { always } from '../../../src/simulator/properties/always.ts'
import { eventually } from '../../../src/simulator/properties/eventually.ts'
import { scenario } from '../../../src/simulator/simulation/scenario/define-scenario.ts'
import { planOf } from '../../../src/simulator/simulation/scenario/plan.ts'
import { simulate } from '../../../src/simulator/simulation/simulate.ts'
import { countedBoots, failingAfter, fewBoots } from './counted-boots.ts'
import { forgetfulVoters, voter } from './forgetful-voters.ts'

const property = 'one leader a term'
const failingSeed = 11
const restricted = restrictToProperty(forgetfulVoters, property)

const neverVotes = always('nobody votes', voter, (voters) =>
  voters.every(({ votedFor }) => votedFor === null),
)
const shrunk = shrink(forgetfulVoters, planOf(forgetfulVoters, failingSeed), property)

describe('shrink', () => {
  it('reduces dozens of faults and thousands of messages to a voter that forgets its vote', () => {
    const { plan, run, before, after, minimal } = shrunk
    expect(before.faults).toBeGreaterThan(50)
    expect(before.pins).toBeGreaterThan(1_000)
    expect(after.faults + after.pins).toBeLessThanOrEqual(3)
    expect(plan.faults.some(({ fault }) => fault.type === 'crash')).toBe(true)
    expect(run.violations.map((violation) => violation.property)).toEqual([property])
    expect(minimal).toBe(true)
  })

  it('returns a plan that replays identically and in which every fault is necessary', () => {
    const { plan, run } = shrunk
    const fromJson = JSON.parse(JSON.stringify(plan))
    expect(simulate(restricted, { plan: fromJson }).hash).toBe(run.hash)
    for (const index of plan.faults.keys()) {
      const without = { ...plan, faults: plan.faults.toSpliced(index, 1) }
      expect(simulate(restricted, { plan: without }).violations).toEqual([])
    }
  })

  it('is deterministic', { tags: 'slow' }, () => {
    const again = shrink(forgetfulVoters, planOf(forgetfulVoters, failingSeed), property)
    expect(again.plan).toEqual(shrunk.plan)
  })

  it('returns the best failing plan so far when stopped', () => {
    let left = 30
    const { plan, minimal, after, before } = shrink(
      forgetfulVoters,
      planOf(forgetfulVoters, failingSeed),
      property,
      { stop: () => left-- <= 0 },
    )
    expect(minimal).toBe(false)
    expect(after.faults).toBeLessThan(before.faults)
    expect(simulate(restricted, { plan }).violations).toHaveLength(1)
  })

  it('keeps the plan of a scenario with a trigger when stopped at once', () => {
    const idle = faultTrigger('idle', { onSend: () => null })
    const triggered = { ...forgetfulVoters, faults: [...forgetfulVoters.faults, idle] }
    const plan = planOf(triggered, failingSeed)
    const shrunk = shrink(triggered, plan, property, { stop: () => true })
    expect(shrunk.plan).toEqual(plan)
  })

  it('switches to a smaller failure, and searches for none if the plan is already small', {
    tags: 'slow',
  }, () => {
    const others = () => [failingAfter(7), failingAfter(4), failingAfter(8)]
    const least = shrink(countedBoots, failingAfter(9), fewBoots.name, { others })
    expect(least).toMatchObject({ from: { seed: '4' }, after: { faults: 4 }, minimal: true })
    const neverCalled = () => expect.unreachable()
    const own = shrink(countedBoots, failingAfter(3), fewBoots.name, { others: neverCalled })
    expect(own.from.seed).toBe('3')
  })

  it('terminates if no fault is needed', () => {
    const votesFreely = { ...forgetfulVoters, violates: [neverVotes] }
    const { after, minimal } = shrink(votesFreely, planOf(votesFreely, 1), 'nobody votes')
    expect(after).toMatchObject({ faults: 0, operations: 0, pins: 0 })
    expect(minimal).toBe(true)
  })

  it('never makes the network slower than the original', () => {
    const client = defineNode<{ answered: boolean }, { type: 'ask' } | { type: 'answer' }>(
      'client',
      {
        initial: () => ({ answered: false }),
        boot: (_state, ctx) => ctx.self === 'c1' && ctx.send('server', { type: 'ask' }),
        on: {
          ask: (_state, _message, ctx) => ctx.reply({ type: 'answer' }),
          answer(state) {
            state.answered = true
          },
        },
      },
    )
    const answers = eventually('an answer', client, (clients) =>
      clients.some(({ answered }) => answered),
    )
    const world = scenario({
      title: 'An answer within 40 ms',
      nodes: { server: client(), c1: client() },
      network: { latency: uniform(ms(1), ms(10)) },
      faults: [at(0, crash('server'))],
      until: ms(40),
      violates: [answers],
    })
    expect(shrink(world, planOf(world, 1), answers.name).plan).toMatchObject({
      faults: [{ at: 0, fault: { type: 'crash', node: 'server' } }],
      network: { latency: ms(5), pins: [] },
    })
  })

  it('rejects a plan in which the property holds', () => {
    const passing = {
      ...planOf(forgetfulVoters, failingSeed),
      faults: [],
      network: { latency: 1_000, pins: [] },
    }
    expect(() => shrink(forgetfulVoters, passing, property)).toThrow(UsageError)
  })

  it("keeps a handler's original error rather than one caused by removing nodes", () => {
    const caller = defineNode<
      Record<never, never>,
      { type: 'ring' },
      Record<never, never>,
      'tired'
    >('caller', {
      initial: () => ({}),
      boot(_state, ctx) {
        ctx.send('callee', { type: 'ring' })
        ctx.after(ms(5), 'tired')
      },
      timeout: {
        tired() {
          throw new Error('too tired')
        },
      },
    })
    const callee = defineNode<Record<never, never>, { type: 'ring' }>('callee', {
      initial: () => ({}),
      on: { ring() {} },
    })
    const call = scenario({
      title: 'A call',
      nodes: { caller: caller(), callee: callee() },
      until: ms(10),
    })
    const { run } = shrink(call, planOf(call, 1), 'no-crash')
    expect(run.violations[0]!.message).toMatch('too tired')
  })
})

it.each([
  { faults: 8, isAnalysed: true, advisesBudget: true },
  { faults: 9, isAnalysed: true, advisesBudget: false },
  { faults: 9, isAnalysed: false, advisesBudget: true },
])('shrinking has stalled if over eight faults were shown to be needed: %j', (row) => {
  const limits = { stop: () => true, stopAnalysis: () => !row.isAnalysed }
  const { minimal, advisesBudget } = explain(
    countedBoots,
    failingAfter(row.faults),
    fewBoots.name,
    limits,
  )
  expect([minimal, advisesBudget]).toEqual([false, row.advisesBudget])
})

it.for([
  ['becomes a lost one', 100_000, undefined, []],
  ['stays if its link loses none', 0, undefined, [expect.any(Number)]],
  ['stays if its receiver handles damage', 100_000, () => {}, [expect.any(Number)]],
])('a damaged message %s', ([, loss, corrupted, arrivals]) => {
  const peer = defineNode('peer', {
    initial: () => ({ hasHeard: false }),
    corrupted,
    boot: (_state, ctx) => ctx.send(ctx.self === 'a' ? 'b' : 'a', { type: 'hello' }),
    on: {
      hello(state) {
        state.hasHeard = true
      },
    },
  })
  const noisy = scenario({
    title: 'Noise',
    nodes: { a: peer(), b: peer() },
    network: { corruption: 100_000, loss },
    until: ms(100),
    holds: [eventually('all hear', peer, (peers) => peers.every(({ hasHeard }) => hasHeard))],
  })
  const pins = [{ from: 'a', to: 'b', nth: 1, arrivals: [ms(1)], damage: 'detected' }]
  const given = { ...planOf(noisy, 1), network: { latency: ms(1), pins } }
  expect(shrink(noisy, given, 'all hear').plan.network.pins).toMatchObject([{ arrivals }])
})
