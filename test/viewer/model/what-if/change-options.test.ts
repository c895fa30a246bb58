import { expect, it } from 'vitest'
import { liveScenario } from '../../../../src/explore/recording/live-scenario.ts'
import { ms } from '../../../../src/simulator/kernel/time.ts'
import { planOf } from '../../../../src/simulator/simulation/scenario/plan.ts'
import { createShownRun } from '../../../../src/viewer/model/shown-run.ts'
import {
  type ChangeOption,
  listChangeOptions,
  type MenuTarget,
} from '../../../../src/viewer/model/what-if/change-options.ts'
import { applyChanges } from '../../../../src/viewer/model/what-if/changes.ts'
import { rumourWorld } from '../../../browser/rumour-world.ts'

const live = liveScenario(rumourWorld, null)
const plan = planOf(rumourWorld, 4)
const run = createShownRun('original', live.record(plan), live)
const { timeline, flights } = run
const at = (target: MenuTarget) => listChangeOptions(run, target, plan)
const labels = (target: MenuTarget) =>
  Object.fromEntries(
    at(target).map(({ subject, options }) => [subject, options.map(({ label }) => label)]),
  )
const after = ({ change }: ChangeOption) => live.record(applyChanges(plan, [change], live))

it('an event has options for its fault, message and node', () => {
  const crash = [...timeline.entryKinds.keys()].findIndex(
    (entry) => timeline.kind(entry) === 'crash',
  )
  expect(labels({ type: 'event', entry: crash })).toEqual({
    'crash n2 for 150 ms': ['It does not happen'],
    n2: ['It restarts'],
  })
  const flight = flights.find(
    ({ status, from, to }) => status === 'delivered' && from === 0 && to === 2,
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
