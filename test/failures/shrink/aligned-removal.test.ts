import {
  always,
  cluster,
  crash,
  defineNode,
  eventuallyAlways,
  ms,
  percent,
  planOf,
  scenario,
  shrink,
  simulate,
} from 'lightcone'
import type { Sim } from 'lightcone/inline'
import { expect, it } from 'vitest'
import { catchFailure, runOnce } from '../../real-code/inline/run-once.ts'

const unsteered = { stopSteering: () => true }

it('a crash that only shifts random draws is replaced by the delay of a timer', () => {
  const sleeper = defineNode('sleeper', {
    initial: () => ({ wokeAt: 0 }),
    boot: (_state, ctx) => ctx.after([ms(10), ms(900)], 'wake'),
    timeout: {
      wake(state, ctx) {
        state.wokeAt = ctx.now
      },
    },
  })
  const settings = { title: 'A sleeper', nodes: cluster(1, sleeper()), until: ms(1_000) }
  const plan = {
    ...planOf(scenario(settings), 1),
    faults: [{ at: ms(1), fault: crash('n1', { lasts: ms(1) }) }],
  }
  const { wokeAt } = simulate(scenario(settings), { plan }).states.n1
  const holds = [always('other time', sleeper, ([state]) => state.wokeAt !== wokeAt)]
  expect(
    shrink(scenario({ ...settings, holds }), plan, 'other time', unsteered).plan,
  ).toMatchObject({
    faults: [],
    timers: [{ timer: 'wake', after: wokeAt }],
  })
})

/** n1 asks for a number of items in turn, and records when each arrives. */
const createReader = (count: number) =>
  defineNode('reader', {
    initial: () => ({ asked: 0, times: {} }),
    boot(_state, ctx) {
      if (ctx.self === 'n1') ctx.after(ms(10), 'ask')
    },
    timeout: {
      ask(state, ctx) {
        ctx.send('n2', { type: 'ask', id: ++state.asked })
        if (state.asked < count) ctx.after(ms(10), 'ask')
      },
    },
    on: {
      ask: (_state, { id }, ctx) => ctx.reply({ type: 'item', id }),
      item(state, { id }, ctx) {
        state.times[id] ??= ctx.now
      },
    },
  })

function shrinkPins(count: number, isGood: (times: object) => boolean, pins: object[]) {
  const reader = createReader(count)
  const world = scenario({
    title: 'A reader',
    nodes: cluster(2, reader()),
    until: ms(1_000),
    holds: [eventuallyAlways('good', reader, ([{ times }]) => isGood(times))],
  })
  const plan = { ...planOf(world, 1), network: { latency: ms(1), pins } }
  return shrink(world, plan, 'good', unsteered).plan.network.pins
}

it.each([
  ['a duplicate', [ms(1), ms(2)], 4],
  ['a loss', [], 2],
])('%s is removed although that renumbers a later pin', (_, arrivals, nth) => {
  const loss = { from: 'n2', to: 'n1', nth, arrivals: [] }
  const pins = [{ from: 'n1', to: 'n2', nth: 1, arrivals }, loss]
  expect(shrinkPins(4, (times) => 3 in times, pins)).toEqual([{ ...loss, nth: 3 }])
})

it('needless copies are removed from many pins whose times matter', () => {
  const ids = Array.from({ length: 34 }, (_, index) => index + 1)
  const pins = ids.map((nth) => ({ from: 'n2', to: 'n1', nth, arrivals: [ms(2) + nth, ms(4)] }))
  const isGood = (times) => ids.some((id) => times[id] !== ms(10 * id + 3) + id)
  expect(shrinkPins(ids.length, isGood, pins).map(({ arrivals }) => arrivals.length)).toEqual(
    ids.map(() => 1),
  )
})

it('the pins of real code are renumbered too', { tags: 'slow' }, async () => {
  const body = async (sim: Sim) => {
    const store = sim.node('store', (node) => {
      const ids = new Set()
      node.onMessage(({ id }) => {
        ids.add(id)
      })
      return ids
    })
    // Only the last item is never sent again.
    for (let id = 1; id <= 8; id++)
      do {
        sim.send('store', { id })
        await sim.sleep(ms(id * 20))
      } while (id < 8 && !store.value.has(id))
    expect(store.value.size).toBe(8)
  }
  const options = { seed: undefined, seeds: 20, network: { loss: percent(40) } }
  const { message } = await catchFailure(runOnce(body, options))
  expect(message).toContain('pin#1: test → store #8 dropped')
})
