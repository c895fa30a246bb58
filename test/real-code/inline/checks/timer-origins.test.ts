import { expect, test } from 'vitest'
import { runOnce } from '../run-once.ts'

test('a refusal for module state names the line whose timer differs', async () => {
  const cache: { timer?: unknown } = {}
  const cached = runOnce(async (sim) => {
    await sim.sleep(1)
    cache.timer ??= setTimeout(() => {}, 1)
    await sim.sleep(5000)
  })
  await expect(cached).rejects.toThrow(/timer-origins\.test\.ts:\d+ sets a timer in only one/)
})
