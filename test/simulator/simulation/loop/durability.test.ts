// An event is due at the instant at which the previous handler's write completes.

import { expect, it } from 'vitest'
import {
  alwaysStep,
  at,
  crash,
  defineNode,
  ms,
  scenario,
  simulate,
  type TimedFault,
  uniform,
} from '../../../../src/index.ts'

type Source = 'timer' | 'message'

/** Writes 1 at 10 ms, and 2 at 15 ms. The event for the second write is scheduled first. */
const counter = defineNode<{ count: number }, { type: 'add' }, { source: Source }, 'add' | 'again'>(
  'counter',
  {
    initial: () => ({ count: 0 }),
    persistent: ['count'],
    boot({ count }, ctx) {
      if (count > 0) return
      ctx.after(ms(10), 'add')
      if (ctx.options.source === 'timer') ctx.after(ms(15), 'again')
    },
    on: {
      add(state) {
        state.count++
      },
    },
    timeout: {
      add(state) {
        state.count++
      },
      again(state) {
        state.count++
      },
    },
  },
)

const sender = defineNode<object, { type: 'add' }, { source: Source }>('sender', {
  initial: () => ({}),
  boot(_state, ctx) {
    if (ctx.options.source === 'message') ctx.send('counter', { type: 'add' })
  },
})

/** Returns the changes of the count that a property has seen. */
function listSteps(source: Source, faults: TimedFault[]): string[] {
  const steps: string[] = []
  const recordSteps = alwaysStep(
    'steps are recorded',
    counter,
    ({ count }) => count,
    (before, after) => {
      if (before !== after) steps.push(`${before} to ${after}`)
      return true
    },
  )
  const world = scenario({
    title: 'Two writes in a row',
    nodes: { counter: counter({ source }), sender: sender({ source }) },
    network: { latency: uniform(ms(15), ms(15)) },
    storage: { persist: ms(5) },
    faults,
    until: ms(30),
    holds: [recordSteps],
  })
  simulate(world, { seed: 1 })
  return steps
}

const sources = ['timer', 'message'] as const

it.each(sources)('properties see a written state that a %s changes at once', (source) => {
  expect(listSteps(source, [])).toEqual(['0 to 1', '1 to 2'])
})

it.each(sources)('properties do not see the write of a %s that a crash undoes', (source) => {
  expect(listSteps(source, [at(ms(17), crash('counter', { lasts: ms(1) }))])).toEqual(['0 to 1'])
})
