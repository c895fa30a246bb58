import { getEventListeners } from 'node:events'
import { expect, test } from 'vitest'
import { pack } from '../../../../src/platform/runner/threads/thread-message.ts'
import { runInPool } from '../../../../src/platform/runner/threads/thread-task.ts'

test('a finished task leaves no listener on signals that outlive it', async () => {
  const [signal, kill] = [new AbortController().signal, new AbortController().signal]
  const thread = { run: async () => ({ result: pack(42), credentials: new Set() }) }
  expect(
    await runInPool(() => thread, 'run-worker', {}, { stall: 1000, nodes: [], signal, kill }),
  ).toBe(42)
  expect([signal, kill].flatMap((each) => getEventListeners(each, 'abort'))).toEqual([])
})
