import { ms, pauses } from 'lightcone'
import { simulated } from 'lightcone/inline'
import pThrottle from 'p-throttle'
import { expect, test } from 'vitest'
import { expectBug } from './finding.js'

const interval = 100
const faults = [pauses({ every: ms(300), lastFor: [ms(10), ms(200)] })]

const check = (settings, options) =>
  simulated({ faults, healAt: ms(1000), ...options }, async (sim) => {
    const client = sim.node('client', () =>
      pThrottle({ limit: 1, interval, strict: true, ...settings })(() => Date.now()),
    )
    const times = await client.run((throttled) =>
      Promise.all(Array.from({ length: 8 }, () => throttled())),
    )
    times.sort((a, b) => a - b)
    const gaps = times.slice(1).map((time, index) => time - times[index])
    expect(Math.min(...gaps), 'two calls share an interval').toBeGreaterThanOrEqual(interval)
  })

test('a strict throttle exceeds its limit after a pause', () =>
  check({}, expectBug(/share an interval/)))

test('control: with a weight, it keeps its limit', () => check({ weight: () => 1 }))
