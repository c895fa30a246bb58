// Temporal values have no fields, so any code that reads fields would take them all for `{}`.

import { crash, ms } from 'lightcone'
import { describe, expect, it } from 'vitest'
import { clone } from '../../../src/simulator/data/clone.ts'
import { equal } from '../../../src/simulator/data/equal.ts'
import { fingerprint, stateFingerprint } from '../../../src/simulator/data/fingerprint.ts'
import { formatValue } from '../../../src/simulator/data/format.ts'
import { isTemporal } from '../../../src/simulator/data/kind.ts'
import { serialize } from '../../../src/simulator/data/serialize.ts'
import { ValueHash } from '../../../src/simulator/data/value-hash.ts'
import { runOnce } from '../../inline/run-once.ts'

const summaries = [
  fingerprint,
  formatValue,
  serialize,
  (value) => new ValueHash().hash(value),
  (value) => new ValueHash(true).hash(value),
]

it.each([
  ['Instant', '2025-01-01T00:00:00Z', '2025-01-01T00:00:00.000000001Z'],
  ['ZonedDateTime', '2025-01-01T00:00[Europe/Rome]', '2025-01-01T00:00[Europe/Berlin]'],
  ['PlainDate', '2025-01-01', '2025-01-01[u-ca=hebrew]'],
  ['PlainDateTime', '2025-01-01T00:00', '2025-01-01T00:01'],
  ['PlainTime', '00:00', '00:01'],
  ['PlainYearMonth', '2025-01', '2025-02'],
  ['PlainMonthDay', '01-01', '01-02'],
  ['Duration', 'PT1H', 'PT60M'],
])('a Temporal.%s is compared, hashed and printed by value', (name, text, otherText) => {
  const [value, same, other] = [text, text, otherText].map((it) => ({
    at: Temporal[name].from(it),
  }))
  expect([equal(clone(value), same), equal(value, other)]).toEqual([true, false])
  for (const summarize of summaries) {
    expect(summarize(value)).toBe(summarize(same))
    expect(summarize(value)).not.toBe(summarize(other))
  }
  expect(() => stateFingerprint(value, () => 'a state')).toThrow(`an instance of ${name} at at`)
})

it('a subclass may have state of its own', () => {
  class Deadline extends Temporal.Instant {}
  expect([new Temporal.Instant(0n), new Deadline(0n)].map(isTemporal)).toEqual([true, false])
})

describe('in an inline test, a Temporal value', { tags: 'slow' }, () => {
  const at = Temporal.Instant.from('2030-05-06T07:08:09Z')

  it('passes between nodes, and survives a crash', () =>
    runOnce(async (sim) => {
      const node = sim.node('a', (self) => {
        const loaded = self.load('at')
        self.save('at', { at })
        return { loaded }
      })
      await sim.sleep(ms(100))
      await sim.inject(crash('a', { lasts: ms(10) }))
      await sim.sleep(ms(100))
      expect((await node.run(({ loaded }) => loaded)).at.equals(at)).toBe(true)
    }))

  it('is printed in the calls of a fake', async () => {
    const failing = runOnce(async (sim) => {
      const db = sim.fake('db', { put: async (row) => row.at.add({ hours: 1 }) })
      expect((await db.put({ at })).equals(at)).toBe(true)
    })
    await expect(failing).rejects.toThrow(/put.*2030-05-06T07:08:09Z.*2030-05-06T08:08:09Z/s)
  })

  it('makes two runs differ', () => {
    let hours = 0
    return expect(runOnce((sim) => sim.save('at', at.add({ hours: ++hours })))).rejects.toThrow(
      'two different runs',
    )
  })
})
