import { expect, it } from 'vitest'
import { shouldAddThreads } from '../../../../src/platform/runner/threads/thread-policy.ts'

it.each([
  [
    'a long campaign goes to threads at once',
    { elapsedMs: 100, remainingMs: 200_000, scenarios: 1 },
    true,
  ],
  [
    'slow first seeds start no threads',
    { elapsedMs: 100, remainingMs: 10_000, scenarios: 1 },
    false,
  ],
  [
    'the same rate starts threads after warm-up',
    { elapsedMs: 2_000, remainingMs: 10_000, scenarios: 1 },
    true,
  ],
  [
    'little remaining work stays on the main thread',
    { elapsedMs: 2_000, remainingMs: 1_000, scenarios: 1 },
    false,
  ],
  ['long guided runs move to threads', { elapsedMs: 5_000, remainingMs: 0, scenarios: 1 }, true],
  [
    'many short scenarios move to threads',
    { elapsedMs: 1_500, remainingMs: 10, scenarios: 9 },
    true,
  ],
])('%s', (_, usage, expected) => {
  expect(shouldAddThreads(usage)).toBe(expected)
})
