import { afterAll, expect, it, vi } from 'vitest'
import { replaceDefaultTimeout } from '../../../../src/front-ends/simulated/vitest/vitest-state.ts'

afterAll(() => vi.resetConfig())

for (const [configured, expected] of [
  [5_000, 300_000],
  [7_000, 7_000],
]) {
  vi.setConfig({ testTimeout: configured })
  replaceDefaultTimeout(300_000)
  it(`a timeout of ${configured} ms becomes ${expected} ms`, ({ task }) =>
    expect(task.timeout).toBe(expected))
}
