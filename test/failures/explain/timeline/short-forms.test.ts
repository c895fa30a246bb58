import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import {
  createShortener,
  omitTimestamp,
} from '../../../../src/failures/explain/timeline/short-forms.ts'
import { epoch } from '../../../../src/simulator/kernel/epoch.ts'

const shortenAll = (texts: readonly string[]) => texts.map(createShortener(texts))

it.each([
  ['"cus_3eb6a1f0-1111-4222-8333-444455556666"', '"cus_3eb6…"'],
  ['6f96cfdfe5ccc627cadf24b41725caa4', '6f96…'],
  [`${epoch + 16} ${epoch + 1_201} ${epoch - 5}`, '@16ms @1.201s @-5ms'],
  [new Date(epoch + 3_661_001).toISOString(), 'ISO@3661.001s'],
])('%s is printed as %s', (text, short) => {
  expect(shortenAll([text])).toEqual([short])
})

it.each([
  'OrderCreatedEventV2HandlerFactory',
  '123456789012345678901234',
  '9780306406157',
  `${epoch}.5`,
  '…6f96cfdfe5ccc627cadf24b41725caa4',
])('%s stays as it is', (text) => {
  expect(shortenAll([text])).toEqual([text])
})

it('values that differ never look equal', async () => {
  const base = '3eb6a1f0-1111-4222-8333-444455556666'
  const time = fc.integer({ min: epoch + 995, max: epoch + 1_005 })
  const value = fc.oneof(
    fc.tuple(fc.nat(base.length), fc.uuid()).map(([cut, id]) => base.slice(0, cut) + id.slice(cut)),
    fc.nat(9).map((length) => `3eb6a1f0c1d2e3f4a5b6${'7'.repeat(length)}`),
    time.map(String),
    time.map((each) => new Date(each).toISOString()),
  )
  await fc.assert(
    fc.property(fc.uniqueArray(value), (values) => {
      expect(new Set(shortenAll(values)).size).toBe(values.length)
    }),
  )
})

it('a line of a log keeps its timestamp only if that differs from the time of its step', () => {
  const line = '[2025-01-01T00:00:06.871Z] elected'
  expect([6_871_700, 6_872_000].map((at) => omitTimestamp(line, at))).toEqual(['elected', line])
})
