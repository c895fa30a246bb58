import { expect, test } from 'vitest'
import { restrictPin } from '../../../src/search/fault-model/late-pins.ts'

const link = {
  latencyMin: 1,
  latencyMax: 5,
  isLossy: false,
  duplicates: false,
  corrupts: false,
  isFifo: false,
}
const end = { at: 100, grace: 20 }
const route = { from: 'a', to: 'b', nth: 1 }

test.for<[string, number, number[], number[] | undefined]>([
  ['a loss before the end stays', 99, [], []],
  ['a delay that ends within the grace period stays', 90, [30], [30]],
  ['a longer one is released at the end', 90, [2, 31], [2, 11]],
  ['an ordinary latency after the end stays', 100, [5], [5]],
  ['a delay after the end is skipped', 100, [6], undefined],
  ['a loss after the end is skipped', 100, [], undefined],
  ['a copy after the end is skipped', 100, [1, 2], undefined],
])('%s', ([, sentAt, arrivals, expected]) => {
  expect(restrictPin({ ...route, arrivals }, link, sentAt, end)?.arrivals).toEqual(expected)
})

test('only a link that corrupts messages does so after the end', () => {
  const pin = { ...route, arrivals: [1], damage: 7 }
  expect(restrictPin(pin, link, 100, end)).toBeNull()
  expect(restrictPin(pin, { ...link, corrupts: true }, 100, end)).toBe(pin)
})
