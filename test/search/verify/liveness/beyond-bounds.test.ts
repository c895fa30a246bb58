import {
  alwaysWithMemory,
  cluster,
  defineNode,
  each,
  eventuallyAlways,
  ms,
  scenario,
  seconds,
  verify,
} from 'lightcone'
import { describe, expect, it } from 'vitest'

/** n1 campaigns whenever its timer fires. Unless it cancels the timer, it deposes itself. */
function createElection({ cancels = false, patience = 1 }, bounds) {
  const voter = defineNode('voter', {
    initial: () => ({ role: 'follower', term: 0, ticks: 0 }),
    boot(_state, ctx) {
      if (ctx.self === 'n1') ctx.after(ms(100), 'election')
    },
    timeout: {
      election(state, ctx) {
        ctx.after(ms(100), 'election')
        if (state.ticks++ % patience > 0) return
        state.role = 'candidate'
        state.term++
        ctx.broadcast({ type: 'ask' })
      },
    },
    on: {
      ask: (_state, _message, ctx) => ctx.reply({ type: 'vote' }),
      vote(state, _message, ctx) {
        state.role = 'leader'
        if (cancels) ctx.cancel('election')
      },
    },
  })
  return scenario({
    title: 'Election',
    nodes: cluster(2, voter()),
    until: seconds(1),
    holds: [
      eventuallyAlways('a leader stays', voter, (all) => all.some(({ role }) => role === 'leader')),
    ],
    verify: bounds,
  })
}

/** Counts its timeouts for ever. */
const counter = defineNode('counter', {
  initial: () => ({ count: 0 }),
  boot: (_state, ctx) => ctx.after(ms(1), 'tick'),
  timeout: {
    tick(state, ctx) {
      state.count++
      ctx.after(ms(1), 'tick')
    },
  },
})

const verifyCounter = (goal, bounds, ...others) =>
  verify(
    scenario({
      title: 'Counter',
      nodes: { n1: counter() },
      until: seconds(1),
      holds: [eventuallyAlways('goal', counter, each(goal)), ...others],
      verify: bounds,
    }),
  )

describe('eventuallyAlways in a bounded search', () => {
  it.each([1, 5])('is undecided if %i more timeouts undo the goal', (patience) => {
    expect(verify(createElection({ patience }, { timeouts: 1 }))).toMatchObject({
      verdict: 'undecided',
      unsettled: { 'a leader stays': 'timeouts' },
    })
  })

  it('is verified if no timer is left', () => {
    expect(verify(createElection({ cancels: true }, { timeouts: 3 })).verdict).toBe('verified')
  })

  it('is verified if further timeouts keep the goal', { tags: 'slow' }, () => {
    expect(verifyCounter(({ count }) => count >= 2, { timeouts: 2 }).verdict).toBe('verified')
  })

  it.each([
    ['timeouts', { timeouts: 2 }],
    ['within', { within: ({ n1 }) => n1.count <= 2 }],
  ])('is undecided if a goal that was never false fails beyond %s', (bound, bounds) => {
    expect(verifyCounter(({ count }) => count < 50, bounds).unsettled).toEqual({ goal: bound })
  })

  it.each([{ timeouts: 0 }, { mayFire: [] }])('fires no timer that %j excludes', (bounds) => {
    const { verdicts, unsettled } = verifyCounter(({ count }) => count === 0, bounds)
    expect([verdicts, unsettled]).toEqual([{ goal: 'verified' }, {}])
  })

  it.for([
    [1, 1_000],
    [3, 1_200],
  ])(
    'stops early if the states grow with every step (%i goals)',
    { tags: 'slow' },
    ([length, runsMax]) => {
      const logger = defineNode('logger', {
        initial: () => ({ log: [] }),
        boot: (_state, ctx) => ctx.after(ms(1), 'tick'),
        timeout: {
          tick({ log }, ctx) {
            log.push({ term: 1, index: log.length })
            ctx.after(ms(1), 'tick')
          },
        },
      })
      const holds = Array.from({ length }, (_, i) =>
        eventuallyAlways(`logs ${i}`, logger, ([{ log }]) => log.length > 0),
      )
      const nodes = { n1: logger() }
      const { verdict, handlerRuns } = verify(
        scenario({ title: 'Log', nodes, until: seconds(1), holds, verify: { timeouts: 2 } }),
      )
      expect(verdict).toBe('verified')
      expect(handlerRuns).toBeLessThan(runsMax)
    },
  )

  it('checks no other property beyond the bounds', { tags: 'slow' }, () => {
    const counts = new Set()
    const observer = alwaysWithMemory(
      'low',
      counter,
      () => ({}),
      (_memory, { count }) => counts.add(count) && count <= 2,
    )
    expect(verifyCounter(() => true, { timeouts: 2 }, observer).verdict).toBe('verified')
    expect(Math.max(...counts)).toBe(2)
  })
})
