import {
  always,
  cluster,
  defineNode,
  explain,
  explanationText,
  ms,
  type NodeSpec,
  planOf,
  scenario,
  seconds,
} from 'lightcone'
import { expect, it } from 'vitest'

type Message = { type: 'reading'; value: number }

/** Sends what its monotonic clock reads at `at`, plus `lease`. */
const sensor = defineNode<object, Message, { at: number; lease?: number }, 'send'>('sensor', {
  initial: () => ({}),
  boot: (_state, ctx) => ctx.after(ctx.options.at, 'send'),
  on: {},
  timeout: {
    send: (_state, ctx) =>
      ctx.send('monitor', { type: 'reading', value: ctx.steadyNow + (ctx.options.lease ?? 0) }),
  },
})

const monitor = defineNode<{ count: number }, Message>('monitor', {
  initial: () => ({ count: 0 }),
  on: {
    reading(state) {
      state.count++
    },
  },
})

/** Lists the time that the report gives each sensor's value, or `none`. */
function listTimes(count: number, spec: NodeSpec, more = {}): string[] {
  const world = scenario({
    title: 'Readings',
    nodes: { ...cluster(count, spec), monitor: monitor() },
    until: seconds(60),
    holds: [always('some are missing', monitor, ([state]) => state!.count < count)],
    ...more,
  })
  const explanation = explain(world, planOf(world, 1), 'some are missing', { stop: () => true })
  const matches = explanationText(explanation).matchAll(/value: \d+(?: \(=(.*?)\))?\} from/g)
  return Array.from(matches, ([, time]) => time ?? 'none')
}

it('a reading gets the time at which it was read, although it fits several clocks', () => {
  expect(listTimes(4, sensor({ at: seconds(50) }))).toEqual(Array(4).fill('50 s'))
})

it('a deadline gets the time that it stands for, unless it fits several clocks', () => {
  expect(listTimes(1, sensor({ at: seconds(1), lease: ms(500) }))).toEqual(['1.5 s'])
  const times = listTimes(4, sensor({ at: seconds(50), lease: ms(500) }))
  expect(times).toContain('none')
  expect(times.filter((time) => time !== 'none' && time !== '50.5 s')).toEqual([])
})

it('on a clock that drifts, a reading gets the true time, and a deadline none', () => {
  const clocks = { n1: { drift: 250_000 } }
  expect(listTimes(1, sensor({ at: ms(1250) }), { clocks })).toEqual(['1 s'])
  expect(listTimes(1, sensor({ at: ms(1250), lease: ms(500) }), { clocks })).toEqual(['none'])
})
