import { ms } from 'lightcone'
import { expect, it } from 'vitest'
import { summarizeTest } from '../inline-summary.ts'

it('a saved change is printed once, and a save that differs from memory stays', {
  tags: 'slow',
}, async () => {
  const summary = await summarizeTest(async (sim) => {
    sim.node('a', (node) => {
      const state = { term: 0, vote: 0 }
      const saves = [
        () => node.save('state', state),
        () => node.save('state', { term: 2, vote: 9 }),
        () => node.save('state', { term: 2, vote: 9 }),
        () => node.save('term', state.term),
        () => node.save('other', state.term),
      ]
      setInterval(() => {
        state.vote = ++state.term
        saves[state.term - 1]!()
      }, 10)
      return state
    })
    await sim.sleep(ms(55))
    expect.fail()
  })
  expect(summary.match(/(?<=, vote: \d → \d)[^(\n]*\w/g)).toEqual([
    '; saves term, vote',
    ', saved.state.vote: 1 → 9; saves term',
    '; saves state, unchanged',
    '; saves term',
    '; saves other',
  ])
  expect(summary).toContain('saved.other = 5')
})
