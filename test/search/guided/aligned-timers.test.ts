import { ms, seconds } from 'lightcone'
import { expect, it } from 'vitest'
import { AlignedTimers } from '../../../src/search/guided/aligned-timers.ts'
import { Random } from '../../../src/simulator/kernel/random.ts'

const end = seconds(30)

/** Lists the delays of a timer that is set again whenever it expires, or after `resetAfter`. */
function listDelays(range, resetAfter = Infinity) {
  const random = new Random('timers')
  const timers = new AlignedTimers(random, end, false)
  timers.strategy = { distinctDelays: 1, unalignedOneIn: 16 }
  const delays = []
  for (let now = 0; now < end; now += Math.min(resetAfter, delays.at(-1)))
    delays.push(timers.next('n1', 'tick', '', random.int(...range), range, now))
  return delays
}

it.each([0, ms(1), ms(10)])('about doubles the load of a think time from %i µs', (min) => {
  const usualCount = end / ((min + ms(150)) / 2)
  expect(listDelays([min, ms(150)]).length / usualCount).toBeCloseTo(2, 0)
})

it('keeps aligning an election timeout that heartbeats reset', () => {
  const delays = listDelays([ms(150), ms(300)], ms(10))
  expect(delays.filter((delay) => delay === ms(150)).length / delays.length).toBeGreaterThan(0.9)
})
