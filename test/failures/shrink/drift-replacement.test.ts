import { always, at, clockDrift, defineNode, ms, scenario, shrink, simulate } from 'lightcone'
import { expect, it } from 'vitest'
import { fixedPlan } from '../steps/scenarios.ts'

/** Shrinks a failure that needs an alarm at the very time to which a drift has moved it. */
function shrinkDrift(delay, drift) {
  const alarm = defineNode('alarm', {
    initial: () => ({}),
    boot: (_state, ctx) => ctx.after(delay, 'ring'),
    timeout: { ring: (_state, ctx) => ctx.send('listener', { type: 'ring' }) },
  })
  const listener = defineNode('listener', {
    initial: () => ({ rangAt: 0 }),
    on: {
      ring(state, _message, ctx) {
        state.rangAt = ctx.now
      },
    },
  })
  const create = (time) =>
    scenario({
      title: 'An alarm rings',
      nodes: { alarm: alarm(), listener: listener() },
      until: ms(2_000),
      holds: [always('not then', listener, ([{ rangAt }]) => Math.abs(rangAt - time) > 2)],
    })
  const plan = { ...fixedPlan, faults: [at(ms(1), clockDrift('alarm', drift, { lasts: ms(33) }))] }
  const { rangAt } = simulate(create(Infinity), { plan }).states.listener
  return shrink(create(rangAt), plan, 'not then').plan
}

it.each([100_000, -100_000])(
  'a drift of %i that only shifts a timer gives way to a pin',
  (drift) => {
    const { faults, timers } = shrinkDrift([ms(100), ms(900)], drift)
    expect(faults).toEqual([])
    expect(timers).toMatchObject([{ node: 'alarm', timer: 'ring', nth: 1 }])
  },
)

it.each([[ms(100)], [[ms(100), ms(101)]]])(
  'a drift stays if it takes a timer out of %j',
  (delay) => {
    expect(shrinkDrift(delay, 100_000).faults).toHaveLength(1)
  },
)
