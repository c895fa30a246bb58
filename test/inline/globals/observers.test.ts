import { createHistogram, PerformanceObserver } from 'node:perf_hooks'
import { expect, it, onTestFinished } from 'vitest'
import { runOnce } from '../run-once.ts'

it('recordDelta, which reads the real clock, is refused', () =>
  expect(runOnce(() => createHistogram().recordDelta())).rejects.toThrow('called recordDelta'))

const refusal = /created an entry for a PerformanceObserver at observers\.test\.ts:\d+/
const mark = () => [performance.mark('start')]

it("an entry for a node's observer is refused by name, and later tests are unaffected", async () => {
  const body = () => {
    new PerformanceObserver(() => {}).observe({ type: 'mark' })
    mark()
  }
  await expect(runOnce(body)).rejects.toThrow(refusal)
  await expect(runOnce(body)).rejects.toThrow(refusal)
  await runOnce(mark)
})

it('an entry for an observer outside the run is refused too, and the observer goes on', async () => {
  const names: string[] = []
  const observer = new PerformanceObserver((list) =>
    names.push(...list.getEntries().map(({ name }) => name)),
  )
  observer.observe({ type: 'mark' })
  onTestFinished(() => observer.disconnect())
  await expect(runOnce(mark)).rejects.toThrow(refusal)
  performance.mark('later')
  await expect.poll(() => names).toContain('later')
})

it('an observer that gets no entry is harmless', () =>
  runOnce(() => {
    new PerformanceObserver(() => {}).observe({ type: 'gc' })
    expect(mark()).toHaveLength(1)
  }))
