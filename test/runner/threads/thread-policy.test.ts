import { expect, it } from 'vitest'
import { isTimeForThreads } from '../../../src/runner/threads/thread-policy.ts'

it.each([
  ['a long campaign goes to threads at once', { spent: 100, left: 200_000, scenarios: 1 }, true],
  ['slow first seeds start no threads', { spent: 100, left: 10_000, scenarios: 1 }, false],
  ['the same pace does once the code is compiled', { spent: 2_000, left: 10_000, scenarios: 1 }, true],
  ['a short rest stays where the code is compiled', { spent: 2_000, left: 1_000, scenarios: 1 }, false],
  ['games that go on and on go to threads', { spent: 5_000, left: 0, scenarios: 1 }, true],
  ['so do many short scenarios', { spent: 1_500, left: 10, scenarios: 9 }, true],
])('%s', (_, stint, expected) => {
  expect(isTimeForThreads(stint)).toBe(expected)
})
