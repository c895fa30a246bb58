import { expect, it } from 'vitest'
import cutWorld from '../../../../scenarios/raft/old-leader-answers-reads.ts'
import { liveScenario } from '../../../../src/failures/recording/live-scenario.ts'
import { countMessages } from '../../../../src/front-ends/viewer/model/message-counts.ts'
import { createShownRun } from '../../../../src/front-ends/viewer/model/shown-run.ts'
import { planOf } from '../../../../src/simulator/simulation/scenario/plan.ts'

const live = liveScenario(cutWorld, null)
const run = createShownRun('original', live.record(planOf(cutWorld, 4)), null)

it('counts every message once, including the lost ones', () => {
  const { sent, lost } = countMessages(run, 40)
  const sum = (counts: readonly number[]) => counts.reduce((a, b) => a + b, 0)
  expect(sum(sent)).toBe(run.flights.length)
  expect(sum(lost)).toBe(run.flights.filter(({ status }) => status === 'lost').length)
})

it('matches a brute-force count of the messages in flight', () => {
  const { inFlight, bucketWidth } = countMessages(run, 40)
  const moments = run.flights.map(({ sentAt }) => sentAt)
  for (const [bucket, peak] of inFlight.entries()) {
    const [from, to] = [bucket * bucketWidth, (bucket + 1) * bucketWidth]
    const within = [from, ...moments.filter((at) => at >= from && at < to)]
    expect(peak).toBe(Math.max(...within.map((at) => run.flightIndex.at(at).length)))
  }
})
