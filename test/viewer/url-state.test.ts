import fc from 'fast-check'
import { expect, it } from 'vitest'
import type { Change } from '../../src/viewer/model/what-if/changes.ts'
import {
  formatUrlState,
  isSameLocation,
  parseUrlState,
  type UrlState,
} from '../../src/viewer/url-state.ts'

const defaults: UrlState = {
  event: null,
  panel: null,
  axis: 'time',
  view: null,
  cone: false,
  changes: [],
  find: '',
  lanes: [],
  hidden: [],
  isLarge: false,
  run: 'original',
}

const format = (state: Partial<UrlState>) => formatUrlState({ ...defaults, ...state })

const change: fc.Arbitrary<Change> = fc.oneof(
  fc.record({ type: fc.constant('seed' as const), seed: fc.string({ minLength: 1 }) }),
  fc.record({ type: fc.constant('without' as const), fault: fc.nat(50) }),
  fc
    .nat()
    .map((at): Change => ({ type: 'inject', timed: { at, fault: { type: 'crash', node: 'n1' } } })),
  fc
    .nat()
    .map(
      (nth): Change => ({ type: 'pin', pin: { from: 'n1', to: 'n2', nth: nth + 1, arrivals: [] } }),
    ),
)

it("round-trips the viewer's state", () => {
  const address: fc.Arbitrary<Partial<UrlState>> = fc.record(
    {
      event: fc.nat(),
      panel: fc.constantFrom('state', 'events'),
      axis: fc.constant('order' as const),
      view: fc.nat(1_000_000).map((from) => [from, from + 10] as const),
      cone: fc.constant(true),
      find: fc.string({ minLength: 1 }),
      lanes: fc.array(fc.string(), { minLength: 1, maxLength: 3 }),
      hidden: fc.array(fc.string(), { minLength: 1, maxLength: 3 }),
      isLarge: fc.constant(true),
      changes: fc.array(change, { minLength: 1, maxLength: 4 }),
      run: fc.constant('branch' as const),
    },
    { requiredKeys: [] },
  )
  fc.assert(
    fc.property(address, (given) => {
      expect(parseUrlState(format(given))).toEqual({ ...defaults, ...given })
    }),
  )
})

it('treats another event, panel, run or change as a new location, but not another zoom', () => {
  const here = format({ event: 7, view: [0, 10] })
  expect(isSameLocation(here, format({ event: 7, view: [2, 9], axis: 'order', cone: true }))).toBe(
    true,
  )
  for (const other of [
    { event: 8 },
    { event: 7, panel: 'why' },
    { event: 7, run: 'branch' as const },
    { event: 7, changes: [{ type: 'shrunk' as const }] },
  ])
    expect(isSameLocation(here, format(other))).toBe(false)
})

it('ignores invalid parameters', () => {
  const hash =
    '#event=x&view=9..1&change={"type":"nothing"}&change=oops&change={"type":"seed"}&run=both&axis=up'
  expect(parseUrlState(hash)).toEqual(defaults)
  fc.assert(
    fc.property(fc.string(), (text) => {
      parseUrlState(`#${text}`)
    }),
  )
})
