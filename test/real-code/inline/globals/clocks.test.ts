import { createHistogram, PerformanceObserver } from 'node:perf_hooks'
import { clockJump, defineNode, ms, scenario, seconds, simulate } from 'lightcone'
import { describe, expect, it, onTestFinished } from 'vitest'
import { withRegion } from '../../../../src/platform/corpus/region/region.ts'
import { runOnce } from '../run-once.ts'

describe('Temporal.Now', { tags: 'slow' }, () => {
  it('has the virtual time in a node, and the real one outside', async () => {
    const { Now } = Temporal
    await runOnce(async (sim) => {
      await sim.sleep(seconds(20))
      const zone = 'America/New_York'
      const times = [
        Now.instant(),
        Now.zonedDateTimeISO(zone),
        Now.plainDateISO(zone),
        Now.plainDateTimeISO(zone),
        Now.plainTimeISO(zone),
      ]
      expect(times.map(String)).toEqual([
        '2025-01-01T00:00:20Z',
        '2024-12-31T19:00:20-05:00[America/New_York]',
        '2024-12-31',
        '2024-12-31T19:00:20',
        '19:00:20',
      ])
      expect(() => Now.plainDateISO('Mars/Olympus')).toThrow(RangeError)
    })
    const [before, real, after] = [Date.now(), Now.instant().epochMilliseconds, Date.now()]
    expect(before <= real && real <= after).toBe(true)
  })

  it('follows a jump of its own node’s clock', () =>
    runOnce(async (sim) => {
      const start = Temporal.Now.instant()
      const measure = () => Temporal.Now.instant().since(start).round('second').total('second')
      const node = sim.node('a', () => ({}))
      await sim.inject(clockJump('a', ms(30_000)))
      expect([await node.run(measure), measure()]).toEqual([30, 0])
    }))

  it('defaults to the zone of the region', async () => {
    const times = new Set()
    await runOnce(() =>
      withRegion({ timeZone: 'Asia/Tokyo' }, () => times.add(`${Temporal.Now.plainTimeISO()}`)),
    )
    expect([...times]).toEqual(['09:00:00'])
  })

  it('may not be polled in a loop', () =>
    expect(
      runOnce(() => {
        for (const start = Date.now(); Temporal.Now.instant().epochMilliseconds === start;);
      }),
    ).rejects.toThrow('waited for the clock in a loop'))

  it('is forbidden in a handler, also through a saved reference', async () => {
    await runOnce(() => {})
    const { instant } = Temporal.Now
    const node = defineNode('a', {
      initial: () => ({}),
      boot: (state) => Object.assign(state, { at: instant() }) && undefined,
    })
    const { violations } = simulate(scenario({ title: 'a', nodes: { a: node() }, until: 1 }), {
      seed: 1,
    })
    expect(violations[0].message).toContain('called Temporal.Now.instant; use ctx.now')
  })
})

it('recordDelta, which reads the real clock, is refused', () =>
  expect(runOnce(() => createHistogram().recordDelta())).rejects.toThrow('called recordDelta'))

const refusal = /created an entry for a PerformanceObserver at clocks\.test\.ts:\d+/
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
