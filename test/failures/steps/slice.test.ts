import { explain, ms, simulate } from 'lightcone'
import { describe, expect, it } from 'vitest'
import { computeCausalSlice } from '../../../src/failures/explain/causal-slice.ts'
import { recordSteps } from '../../../src/failures/steps/record-steps.ts'
import { sliceSteps } from '../../../src/failures/steps/slice.ts'
import { SliceRun } from '../../../src/failures/steps/slice-run.ts'
import { createHistoryProperty } from '../../../src/simulator/properties/history/history-property.ts'
import {
  createFailover,
  createLease,
  createRounds,
  createScripted,
  findFailures,
  fixedPlan,
} from './scenarios.ts'

const options = { budget: 100_000 }

it.each([0, ms(2)])('a slice has only the steps that suffice, with writes of %i µs', (persist) => {
  const world = createRounds({}, { storage: { persist } })
  const slice = sliceSteps(world, recordSteps(world, findFailures(world)[0].plan), options)
  const names = slice.filter(({ kind }) => kind !== 'boot').map(({ name }) => name)
  expect(names).toEqual(['tick', 'tick', 'tick', 'tick', 'ping', 'pong'])
})

it('the slices of a lease fail by themselves, and pass with the fix', { tags: 'slow' }, () => {
  const lease = createLease()
  for (const { plan, endedAt } of findFailures(lease, 6)) {
    const slice = sliceSteps(lease, recordSteps(lease, plan), options)
    const run = (world) => new SliceRun(world, plan, slice).execute(endedAt)
    expect(run(lease)).toMatchObject({ property: 'one holder', at: endedAt })
    expect(run(createLease({ isFixed: true }))).toBeUndefined()
  }
})

it('a slice leaves the fields that the property read as they are in the run', () => {
  const world = createRounds()
  const [{ plan, endedAt, states, violations }] = findFailures(world)
  const [{ node }] = violations
  const countPongs = (readFields) => {
    const slice = sliceSteps(world, recordSteps(world, plan), { ...options, readFields })
    const alone = new SliceRun(world, plan, slice)
    alone.execute(endedAt)
    return alone.simulation.states[node].pongs
  }
  expect(countPongs([])).toBeLessThan(states[node].pongs)
  expect(countPongs(['pongs'])).toBe(states[node].pongs)
})

it('a slice without any budget is the whole run', () => {
  const world = createRounds()
  const recorded = recordSteps(world, findFailures(world)[0].plan)
  expect(sliceSteps(world, recorded, { budget: 0 })).toEqual(recorded.steps)
})

/** Lists the name and the time in ms of each step of `s` in a slice. */
function sliceServer(world, more = {}) {
  const slice = sliceSteps(world, recordSteps(world, fixedPlan), { ...options, ...more })
  return slice
    .filter(({ node, kind }) => node === 's' && kind !== 'boot')
    .map(({ name, at }) => `${name} ${at / ms(1)}`)
}

describe('a slice never owes its failure to silence', () => {
  it.each([false, true])('so it shows why a primary is silent (witness: %s)', (hasWitness) => {
    const world = createFailover({ hasWitness })
    const { overview } = explain(world, fixedPlan, 'one primary')
    expect(overview.steps.map(({ text }) => text).join('\n')).toContain('writes: 4 → 5')
  })

  it('also if the run does not consist of steps', () => {
    const world = createFailover({ usesConnection: true })
    const { trace, violations } = simulate(world, { plan: fixedPlan, record: true })
    expect(computeCausalSlice(world, fixedPlan, [...trace.events], violations[0])).toBe(
      'connections',
    )
  })

  it('so there is none for a check at the end', () => {
    const world = createRounds(
      {},
      { holds: [createHistoryProperty('never', () => ({ verdict: 'invalid', messages: ['no'] }))] },
    )
    expect(sliceSteps(world, recordSteps(world, fixedPlan), options)).toBeNull()
  })

  it.each([
    ['that fired in the run', [ms(20), ms(20) + 1], [70]],
    ['of a fixed delay that was set again in time', ms(50), [40, 70]],
  ])('nor to omitting a timer %s', (_, duration, times) => {
    const script = [[10, 'open'], ...times.map((time) => [time, 'renew']), [80, 'use']]
    const renew = (state, _message, ctx) => {
      state.holds = true
      ctx.after(duration, 'expire')
    }
    const world = createScripted(script, {
      initial: { holds: false },
      on: {
        open(state, message, ctx) {
          state.isOpen = true
          renew(state, message, ctx)
        },
        renew,
        use(state) {
          if (state.isOpen && state.holds) state.error = 'used'
        },
      },
      timeout: {
        expire(state) {
          state.holds = false
        },
      },
    })
    expect(sliceServer(world)).toEqual([
      'open 11',
      expect.stringMatching(/^renew [47]1$/),
      'use 81',
    ])
  })

  it.each([
    ['postpones', ms(50)],
    ['postpones', [ms(45), ms(50)]],
    ['cancels', ms(50)],
  ])('nor to omitting a timeout that %s a timer of %j µs', (verb, duration) => {
    const script = [
      [10, 'open'],
      [80, 'use'],
    ]
    const world = createScripted(script, {
      initial: { holds: false },
      on: {
        open(state, _message, ctx) {
          state.holds = true
          ctx.after(duration, 'expire')
          ctx.after(ms(40), 'beat')
        },
        use(state) {
          if (state.holds) state.error = 'used'
        },
      },
      timeout: {
        beat: (_state, ctx) =>
          verb === 'cancels' ? ctx.cancel('expire') : ctx.after(duration, 'expire'),
        expire(state) {
          state.holds = false
        },
      },
    })
    expect(sliceServer(world, { isPrinted: true })).toEqual(['open 11', 'beat 51', 'use 81'])
    const { steps } = explain(world, fixedPlan, 'no error').overview
    expect(steps.find(({ text }) => text.includes('timeout beat')).text).toContain(
      `${verb} timer expire`,
    )
  })
})

it('each step of a slice receives the message that it receives in the run', () => {
  const world = createScripted(
    [
      [10, 'add'],
      [20, 'add'],
      [30, 'ask'],
    ],
    {
      initial: { sum: 0 },
      on: {
        add(state) {
          state.sum++
        },
        ask: ({ sum }, _message, ctx) => ctx.send('s', { type: 'total', sum }),
        total(state, { sum }) {
          if (sum > 0) state.error = 'not empty'
        },
      },
    },
  )
  expect(sliceServer(world).slice(0, 3)).toEqual(['add 11', 'add 21', 'ask 31'])
})

describe('each step of a printed slice has the effects that it has in the run', () => {
  const use = (state) => {
    if (state.isHarmed) state.error = 'harmed'
  }

  it('so a duplicate does not take the place of its original', () => {
    const harm = (state) => {
      state.isHarmed = true
    }
    const world = createScripted(
      [
        [10, 'harm'],
        [20, 'harmAgain'],
      ],
      {
        on: {
          harm,
          harmAgain(state, _message, ctx) {
            harm(state)
            ctx.send('s', { type: 'use' })
          },
          use,
        },
      },
    )
    expect(sliceServer(world)).not.toContain('harm 11')
    expect(sliceServer(world, { isPrinted: true })).toContain('harm 11')
  })

  it.each([
    ['a value that it writes', (state) => (state.copy = state.isOn)],
    ['a message that it sends', (state, ctx) => state.isOn && ctx.send('s', { type: 'set' })],
  ])('including %s', (_, act) => {
    const world = createScripted(
      [
        [10, 'set'],
        [20, 'fail'],
      ],
      {
        initial: { isOn: false, copy: null },
        on: {
          set(state) {
            state.isOn = true
          },
          fail(state, _message, ctx) {
            act(state, ctx)
            state.error = 'failed'
          },
        },
      },
    )
    expect(sliceServer(world)).toEqual(['fail 21'])
    const { overview } = explain(world, fixedPlan, 'no error')
    expect(overview.steps.map(({ text }) => text).join()).toContain('isOn: false → true')
  })
})

it('timeouts that only count share a row, which gives the last value', () => {
  const world = createScripted([], {
    initial: { round: 0 },
    boot: (_state, ctx) => ctx.after(ms(10), 'beat'),
    timeout: {
      beat(state, ctx) {
        if (++state.round === 30) state.error = 'overflow'
        ctx.after(ms(10), 'beat')
      },
    },
  })
  const rows = explain(world, fixedPlan, 'no error').overview.steps.map(({ text }) => text)
  expect(rows).toEqual([
    expect.stringMatching(/^29 idle timeouts, until 290 ms: .*round goes on to 29\)/),
    expect.stringContaining('round: 29 → 30'),
  ])
})
