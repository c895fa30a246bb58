import { scenario, seconds, simulate } from 'lightcone'
import { expect, test } from 'vitest'
import { shortenRunawayLoop } from '../../../src/failures/shrink/runaway-loop.ts'
import { inlineProgram } from '../../real-code/programs/inline-programs.ts'

test.for([
  ['a deadline', 'Date.now() - start > 500', true],
  ['a number of iterations', '++count > 25000', false],
] as const)(
  'a loop that fails at %s is shortened only if the failure stays',
  { tags: 'slow' },
  ([, isOver, isShortened]) => {
    const poller = inlineProgram(`let count = 0, start = Date.now()
    const poll = () => { if (${isOver}) throw new Error('gave up'); setImmediate(poll) }; poll()`)
    const polling = scenario({ title: 'Polling', nodes: { poller }, until: seconds(1) })
    const run = simulate(polling, { seed: 1 })
    const { verdict, events } = shortenRunawayLoop(polling, run)
    expect([verdict, events < run.events / 2]).toEqual(['violated', isShortened])
  },
)
