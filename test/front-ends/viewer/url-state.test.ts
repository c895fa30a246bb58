import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import type { Change } from '../../../src/front-ends/viewer/model/what-if/changes.ts'
import {
  formatUrlState,
  hasInvalidChange,
  isSameLocation,
  parseUrlState,
  type UrlState,
} from '../../../src/front-ends/viewer/url-state.ts'

const defaults: UrlState = {
  isSummary: false,
  event: null,
  step: null,
  hidesOutside: false,
  isShrunk: false,
  hiddenTypes: [],
  comparedTo: null,
  field: null,
  history: [0, 0],
  legend: null,
  speed: 1,
  scheme: null,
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
  fc.nat(50).map((entry): Change => ({ type: 'remove', kind: 'condition', entry })),
  fc
    .nat()
    .map((at): Change => ({ type: 'inject', timed: { at, fault: { type: 'crash', node: 'n1' } } })),
  fc
    .nat()
    .map(
      (nth): Change => ({ type: 'pin', pin: { from: 'n1', to: 'n2', nth: nth + 1, arrivals: [] } }),
    ),
)

it("round-trips the viewer's state", async () => {
  const address: fc.Arbitrary<Partial<UrlState>> = fc.record(
    {
      isSummary: fc.constant(true),
      event: fc.nat(),
      step: fc.nat(),
      hidesOutside: fc.constant(true),
      isShrunk: fc.constant(true),
      hiddenTypes: fc.array(fc.string(), { maxLength: 3 }),
      comparedTo: fc.nat(),
      field: fc.record({ node: fc.nat(), path: fc.array(fc.string(), { maxLength: 3 }) }),
      history: fc.tuple(fc.nat(), fc.nat()),
      legend: fc.boolean(),
      speed: fc.constant(0.5),
      scheme: fc.constant('dark' as const),
      panel: fc.constantFrom('state', 'events'),
      axis: fc.constant('order' as const),
      view: fc.nat(1_000_000).map((from) => [from - 0.125, from + 10.5] as const),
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
  await fc.assert(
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
    { event: 7, isShrunk: true },
    { event: 7, isSummary: true },
  ])
    expect(isSameLocation(here, format(other))).toBe(false)
})

it('reads the shrunk run and a removed fault from a link of 0.10.0', () => {
  const hash = '#event=3&run=branch&change={"type":"shrunk"}&change={"type":"without","fault":1}'
  const changes = [{ type: 'without', fault: 1 }]
  expect(parseUrlState(hash)).toMatchObject({ isShrunk: true, changes, run: 'branch' })
})

it.each([
  [100, false],
  [9_000, true],
  [20_000, true],
])('whether a change with %i levels is invalid: %s', (depth, isInvalid) => {
  const extra = '['.repeat(depth) + ']'.repeat(depth)
  const hash = `#change={"type":"shrunk"}&change={"type":"without","fault":0,"extra":${extra}}`
  expect(hasInvalidChange(hash)).toBe(isInvalid)
})

it('ignores invalid parameters', async () => {
  const hash =
    '#event=x&view=9..1&change={"type":"nothing"}&change=oops&change={"type":"seed"}&run=both&axis=up'
  expect(parseUrlState(hash)).toEqual(defaults)
  await fc.assert(
    fc.property(fc.string(), (text) => {
      parseUrlState(`#${text}`)
    }),
  )
})
