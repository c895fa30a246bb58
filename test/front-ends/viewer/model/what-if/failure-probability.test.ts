import { expect, it } from 'vitest'
import raftWorld from '../../../../../scenarios/raft/bugs/forgets-its-vote.ts'
import { liveScenario } from '../../../../../src/failures/recording/live-scenario.ts'
import { createShownRun } from '../../../../../src/front-ends/viewer/model/shown-run.ts'
import {
  describeTurningPoint,
  type FailureSample,
  findSteepestRise,
  findTurningPoint,
  futuresPerSample,
  sampleFailureProbability,
} from '../../../../../src/front-ends/viewer/model/what-if/failure-probability.ts'
import { createFuturePlan } from '../../../../../src/front-ends/viewer/model/what-if/future.ts'
import { planOf } from '../../../../../src/simulator/simulation/scenario/plan.ts'

const live = liveScenario(raftWorld, null)
const run = createShownRun('', live.record(planOf(raftWorld, 1)), live)
const [violation] = run.recording.violations

it('checks any property, even if the page opens on another', { tags: 'slow' }, () => {
  expect(live.restrictTo('no-crash').fails(run.recording.plan, violation!.property)).toBe(true)
})

it('finds when the failure became inevitable, and the most decisive event', {
  tags: 'slow',
}, async () => {
  let known: readonly FailureSample[] = []
  for await (const samples of sampleFailureProbability(run, live, async (plans) =>
    plans.map((plan) => live.fails(plan, violation!.property)),
  ))
    known = samples
  expect(known.map(({ at }) => at)).toEqual(known.map(({ at }) => at).sort((a, b) => a - b))
  const { at, passingSeed } = findTurningPoint(known).before!
  const plan = createFuturePlan(run.recording, at, live.plan(passingSeed!))
  expect(live.fails(plan, violation!.property)).toBe(false)
  expect(describeTurningPoint(run, known)).toBe(
    'From 249.755 ms on, 19 of 20 futures fail. Most decisive event: n2 crashes: votedFor: "n1" → null (1 of 20 fail before it, 9 after it).',
  )
})

it('handles failures that are inevitable from the start or avoidable until the end', async () => {
  const describe = async (fails: boolean) => {
    let known: readonly FailureSample[] = []
    for await (const samples of sampleFailureProbability(run, live, async (plans) =>
      plans.map(() => fails),
    ))
      known = samples
    return known
  }
  const [lost, open] = [await describe(true), await describe(false)]
  expect(describeTurningPoint(run, lost)).toMatch(
    /^It was inevitable from the beginning: 20 of 20 futures fail/,
  )
  expect(describeTurningPoint(run, open)).toMatch(
    /^It was avoidable until the last event\. Most decisive event: n3 notes: an election is won/,
  )
  expect(findTurningPoint(open)).toEqual(findSteepestRise(open))
  expect(findTurningPoint(open)).toEqual({
    before: { ...open.at(-1), passingSeed: 'future 1' },
    failed: futuresPerSample,
  })
})

it('blames no event for a difference that may be noise, or that spans several instants', () => {
  const describe = (...counts: number[]) =>
    describeTurningPoint(
      run,
      counts.map((failed, index) => ({
        entry: 4 * index,
        at: run.timeline.times[4 * index]!,
        failed,
      })),
    )
  expect(describe(16, 19, 17, 20)).toMatch(/^No turning point stands out: at least 16 of 20/)
  expect(describe(2, 7, 13, 19)).toMatch(/No single event stands out/)
  expect(describe(1, 1, 1, 20)).toMatch(/No single event stands out/)
})
