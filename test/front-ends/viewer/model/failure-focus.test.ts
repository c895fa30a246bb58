import { expect, it } from 'vitest'
import leaderCrashes from '../../../../scenarios/raft/leader-crashes.ts'
import { liveScenario } from '../../../../src/failures/recording/live-scenario.ts'
import { Axis } from '../../../../src/front-ends/viewer/model/axis.ts'
import { markStepEntries } from '../../../../src/front-ends/viewer/model/failure-focus.ts'
import { createShownRun } from '../../../../src/front-ends/viewer/model/shown-run.ts'
import { applyChanges } from '../../../../src/front-ends/viewer/model/what-if/changes.ts'
import { ms } from '../../../../src/simulator/kernel/time.ts'

const live = liveScenario(leaderCrashes, null)
const run = createShownRun('', live.record(live.plan(1)), live)

it('a step that repeats is drawn a few times, and gets most of the axis', () => {
  const events = run.flights.slice(100, 300).map(({ end }) => end)
  const step = {
    entry: events[0]!,
    events,
    at: 0,
    text: '',
    source: null,
    reasons: [],
    entries: [],
  }
  const focus = markStepEntries([step], run)
  expect(run.flights.filter(({ end }) => focus[end]).length).toBeLessThanOrEqual(10)
  expect(focus[run.flights[100]!.origin]).toBe(1)
  expect(new Axis(run.timeline, 'focus', { focus }).end).toBeLessThanOrEqual(15)
})

it('of many steps with one important one, its neighbours are drawn too', () => {
  const entries = run.flights
    .filter(({ status }) => status === 'delivered')
    .slice(100, 140)
    .map(({ end }) => end)
  const steps = entries.map((entry, index) => ({
    entry,
    events: [],
    reasons: index === 20 ? ['cause'] : [],
  }))
  const focus = markStepEntries(steps as never, run)
  expect([0, 17, 20, 23, 39].map((index) => focus[entries[index]!])).toEqual([0, 1, 1, 1, 0])
})

it('a branch with a fault after the heal shares its axis with the original', () => {
  const at = leaderCrashes.healAt! + ms(1000)
  const crash = { type: 'inject', timed: { at, fault: { type: 'crash', node: 'n1' } } } as const
  const branch = createShownRun(
    '',
    live.record(applyChanges(run.recording.plan, [crash], live)),
    live,
  )
  expect(branch.bands.at(-1)).toMatchObject({ kind: 'down', from: at })
  const a = new Axis(run.timeline, 'order', { other: branch.timeline })
  const b = new Axis(branch.timeline, 'order', { other: run.timeline })
  expect(a.end).toBe(b.end)
  for (const time of [ms(300), at, at + ms(700)])
    expect(a.timePosition(time)).toBe(b.timePosition(time))
})
