import { expect, it } from 'vitest'
import { formatRunName } from '../../../src/explore/guided/run-name.ts'

it.each([
  [17, 'seed 17'],
  ['game 3', 'guided run 3'],
  ['game over', 'seed game over'],
])('the run of %j is shown as %j', (seed, name) => {
  expect(formatRunName(seed)).toBe(name)
})
