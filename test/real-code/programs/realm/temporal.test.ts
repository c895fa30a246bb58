import { expect, it } from 'vitest'
import { clockJump, ms, scenario, seconds } from '../../../../src/engine.ts'
import { program } from '../../../../src/entries/host.ts'
import { withRegion } from '../../../../src/platform/corpus/region/region.ts'
import { runOnce } from '../../inline/run-once.ts'
import { inlineProgram, runAndGetOutput, writeTempFile } from '../inline-programs.ts'

// `temporal.node.mjs` compares the formats with those of Node.js.

const run = (code: string, env = {}) =>
  runAndGetOutput(
    scenario({ title: 'p', nodes: { n1: inlineProgram(code, { env }) }, until: seconds(9) }),
  )

it('Temporal.Now has the virtual time, in the zone of the program', () => {
  const code = `setTimeout(() => {
    const { instant, zonedDateTimeISO, plainDateISO, plainDateTimeISO, plainTimeISO } = Temporal.Now
    for (const read of [instant, zonedDateTimeISO, plainDateISO, plainDateTimeISO, plainTimeISO])
      log(read().toString({ smallestUnit: 'second' }))
  }, 5000)`
  expect(run(code, { TZ: 'America/New_York' })).toEqual([
    '2025-01-01T00:00:05Z',
    '2024-12-31T19:00:05-05:00[America/New_York]',
    '2024-12-31',
    '2024-12-31T19:00:05',
    '19:00:05',
  ])
})

it('Temporal.Now follows a clock jump', { tags: 'slow' }, () => {
  const file = writeTempFile(`const start = Temporal.Now.instant()
    setTimeout(() => require('db').put(Temporal.Now.instant().since(start)), 2000)`)
  return runOnce(async (sim) => {
    const durations = []
    const db = sim.fake('db', { put: async (duration) => durations.push(duration) })
    sim.node('a', program(file, { modules: { db } }))
    await sim.sleep(seconds(1))
    await sim.inject(clockJump('a', ms(30_000)))
    const duration = await sim.until(() => durations[0])
    expect(duration.round('second').total('second')).toBe(32)
  })
})

it("formats ignore the host's zone and locale, which the test keeps", () => {
  const code = `const instant = new Date(0).toTemporalInstant(), name = 'toLocale' + 'String'
    log(Temporal.Now.timeZoneId())
    for (const text of [instant[name](), instant[name]('tlh'), [instant].toLocaleString()]) log(text)
    log(new Intl.DateTimeFormat().format(instant))
    log(instant.toZonedDateTimeISO('UTC')[name]())
    log(Temporal.Duration.from({ hours: 1000 })[name]())`
  const midnight = '1/1/1970, 12:00:00 AM'
  const expected = ['UTC', ...Array(4).fill(midnight), `${midnight} UTC`, '1,000 hr']
  expect(run(code)).toEqual(expected)
  withRegion({ timeZone: 'Asia/Tokyo', locale: 'de-DE' }, () => {
    expect(run(code)).toEqual(expected)
    expect(new Temporal.Instant(0n).toLocaleString()).toBe('1.1.1970, 09:00:00')
  })
})

it('what a program changes in Temporal stays in its process', () => {
  const code = `log(typeof Temporal.Now.instant, typeof Temporal.Instant.prototype.add)
    Temporal.Now.instant = Temporal.Instant.prototype.add = 1`
  expect([run(code), run(code)].flat()).toEqual(['function function', 'function function'])
})
