import { expect, it } from 'vitest'
import { behind } from '../../../course/consistency/figures.ts'
import { delay, fire } from '../../../course/figure-script.ts'
import { figure } from '../../../src/front-ends/learn/chapters/figure.ts'
import type { PlayableFigure } from '../../../src/front-ends/learn/chapters/playable-figure.ts'
import { ms } from '../../../src/lightcone.ts'

it("keeps the store sequential when one of Ann's updates overtakes another", () => {
  const overtaken = figure<Record<'cat', { values: { x: number; y: number } }>>({
    scenario: behind.scenario,
    steps: [
      {
        text: 'Bob writes x and then y. Cat has only the update of y, and reads both.',
        script: [
          ...[fire('bob', 'write x'), ms(11), delay('ann', 'cat', ms(50)), ms(10)],
          ...[fire('bob', 'write y'), ms(21), fire('cat', 'read y'), fire('cat', 'read x'), ms(1)],
        ],
        violates: ['linearizable'],
      },
      {
        text: 'The update of x arrives.',
        script: [ms(40)],
        shows: ({ cat }) => cat.values.x === 1 && cat.values.y === 1,
      },
    ],
  })
  expect((overtaken as PlayableFigure).check()).toBeNull()
})

it('records the stale read as a bar that begins after the write has ended', () => {
  const { times, bars } = (behind as PlayableFigure).record().frames.at(-1)!.history!
  expect(times).toEqual([0, ms(20), ms(21), ms(36)])
  expect(bars).toMatchObject([
    { id: 'bob', label: 'wrote x=1', start: 0, end: ms(20) },
    { id: 'cat', label: 'read x=0', start: ms(21), end: ms(21) },
    { id: 'cat', label: 'read x=1' },
  ])
})
