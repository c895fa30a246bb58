import { at as atTime, crash, faultTrigger, isolate, type Scenario } from 'lightcone'
import { expect, it } from 'vitest'
import { liveScenario } from '../../../../../src/failures/recording/live-scenario.ts'
import type { Recording } from '../../../../../src/failures/recording/recording.ts'
import { createShownRun } from '../../../../../src/front-ends/viewer/model/shown-run.ts'
import {
  type ChangeOption,
  listChangeOptions,
  type MenuTarget,
} from '../../../../../src/front-ends/viewer/model/what-if/change-options.ts'
import { applyChanges } from '../../../../../src/front-ends/viewer/model/what-if/changes.ts'
import { deserialize, serialize } from '../../../../../src/simulator/data/serialize.ts'
import { ms } from '../../../../../src/simulator/kernel/time.ts'
import { planOf } from '../../../../../src/simulator/simulation/scenario/plan.ts'
import { rumourWorld } from '../../../../environments/browser/rumour-world.ts'

const live = liveScenario(rumourWorld, null)
const plan = planOf(rumourWorld, 4)
const run = createShownRun('original', live.record(plan), live)
const { timeline, flights } = run
const at = (target: MenuTarget) => listChangeOptions(run, target)
const labels = (target: MenuTarget) =>
  Object.fromEntries(
    at(target).map(({ subject, options }) => [subject, options.map(({ label }) => label)]),
  )
const after = ({ change }: ChangeOption) => live.record(applyChanges(plan, [change], live))

it('an event has options for its fault, message and node', () => {
  const crashed = [...timeline.entryKinds.keys()].findIndex(
    (entry) => timeline.kind(entry) === 'crash',
  )
  expect(labels({ type: 'event', entry: crashed })).toEqual({
    'at 400 ms crash n2 for 150 ms': ['It does not happen'],
    n2: ['It restarts'],
  })
  const flight = flights.find(
    ({ status, from, to, duplicated }) =>
      status === 'delivered' && from === 0 && to === 2 && !duplicated,
  )!
  expect(labels({ type: 'event', entry: flight.end })).toEqual({
    'n1 → n3 rumour': ['It is lost', 'It takes 100 ms longer', 'n1 → n3 is cut from here on'],
    n3: ['It crashes', 'It pauses', 'It is cut off'],
  })
})

it("a point on a lane has options for that node's current state", () => {
  expect(labels({ type: 'moment', at: ms(1_050), node: 0 })).toEqual({
    n1: ['It crashes', 'It resumes', 'It is cut off'],
  })
  expect(labels({ type: 'moment', at: ms(1_050), node: -1 })).toEqual({})
})

it('each option produces a different run', () => {
  const lost = flights.find(
    ({ status, end }) =>
      status === 'lost' && (timeline.detail(end) as { reason: string }).reason === 'loss',
  )!
  const delivered = flights.find(({ status, from, to }) => status === 'delivered' && from !== to)!
  const offers = [lost, delivered].flatMap((flight) => at({ type: 'flight', flight }))
  const all = offers.flatMap((one) => one.options)
  expect(all.map(({ label }) => label)).toContain('It arrives')
  const hashes = all.map((offer) => after(offer).hash)
  expect(new Set([run.recording.hash, ...hashes]).size).toBe(1 + all.length)
})

/** The run as a page has it, without the identities of its objects. */
function readBack(scenario: Scenario) {
  const live = liveScenario(scenario, null)
  const recording = deserialize(serialize(live.record(planOf(scenario, 4)))) as Recording
  return createShownRun('original', recording, live)
}

it('a recording that was written and read has the same flights', () => {
  expect(readBack(rumourWorld).flights).toEqual(flights)
})

it('a duplicated or damaged message can be made to arrive once and intact', () => {
  const hit = [flights.find((it) => it.duplicated)!, flights.find((it) => it.status === 'damaged')!]
  for (const flight of hit) {
    const { options } = at({ type: 'flight', flight })[0]!
    const { sent } = after(options.find(({ label }) => label === 'It arrives normally')!)
    expect([sent.arrivals[flight.sent]!.length, sent.damage[flight.sent]]).toEqual([1, undefined])
  }
})

it('every lost message can be made to arrive, or its fault be removed', () => {
  const faults = [...rumourWorld.faults, atTime(ms(700), isolate('n3', { lasts: ms(100) }))]
  const read = readBack({ ...rumourWorld, faults })
  const reasons = new Set<string>()
  for (const flight of read.flights.filter(({ status }) => status === 'lost')) {
    reasons.add((read.timeline.detail(flight.end) as { reason: string }).reason)
    const options = listChangeOptions(read, { type: 'flight', flight }).flatMap((it) => it.options)
    expect(options.filter(({ label }) => /arrives|not happen/.test(label))).not.toEqual([])
  }
  expect([...reasons]).toEqual(expect.arrayContaining(['loss', 'partition', 'node down']))
})

it.each([
  ['a conditional fault', { when: () => true, fault: crash('n3'), delay: ms(5) }],
  ['a trigger', faultTrigger('crashes n3', { start: ms(5), onTimer: () => crash('n3') })],
])('%s can be removed', (_, source) => {
  const read = readBack({ ...rumourWorld, faults: [source] })
  const [entry] = read.timeline.listEntries('crash')
  const [{ label, change }] = listChangeOptions(read, { type: 'event', entry: entry! })[0]!
    .options as [ChangeOption]
  expect(label).toBe('It does not happen')
  const branch = read.live!.record(applyChanges(read.recording.plan, [change], read.live!))
  expect(createShownRun('branch', branch, null).timeline.listEntries('crash')).toEqual([])
})
