import { expect, it } from 'vitest'
import '../../../src/front-ends/testing/vitest.ts'
import { always, defineNode, each, scenario } from '../../../src/engine.ts'

/** Rolls 19 first in seed 1, 14 in seed 18, and 21 in seed 88. */
const die = defineNode('die', {
  initial: () => ({ roll: 0 }),
  boot(state, ctx) {
    state.roll = ctx.random.int(1, 30)
  },
})
const never = (bad: number) =>
  always(
    `not ${bad}`,
    die,
    each(({ roll }) => roll !== bad),
  )
const dice = (fields: object) =>
  scenario({ title: 'A die', nodes: { a: die() }, until: 1, ...fields })

it.each([
  [
    'ends with the first block',
    { holds: [never(19)] },
    {},
    /1 of 16 seeds fails;.* To run all seeds: \{ seeds: 100 \}/,
  ],
  ['ends with a later block', { holds: [never(14)] }, {}, /1 of 32 seeds fails;.* To run all/],
  [
    'runs all seeds that are given',
    { holds: [never(19)] },
    { seeds: 100 },
    /5 of 100 seeds fail;.* seed \d+\.$/m,
  ],
  [
    'runs all seeds if a violation is expected',
    { holds: [never(19)], violates: [never(21)] },
    {},
    /5 of 100 seeds/,
  ],
])('after a failure, toUphold %s', { tags: 'slow' }, (_, fields, options, message) => {
  expect(() => expect(dice(fields)).toUphold({ corpus: false, full: true, ...options })).toThrow(
    message,
  )
})

it('not.toUphold looks past a handler that throws for the violation that it expects', () => {
  const throwing = defineNode('die', {
    initial: () => ({ roll: 0 }),
    boot(state, ctx) {
      state.roll = ctx.random.int(1, 30)
      if (state.roll === 19) throw new Error('Off the table')
    },
  })
  const late = always(
    'not 21',
    throwing,
    each(({ roll }) => roll !== 21),
  )
  expect(dice({ nodes: { a: throwing() }, holds: [late] })).not.toUphold(late, { corpus: false })
})
