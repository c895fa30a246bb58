import { expect, it } from 'vitest'
import cutWorld from '../../../../scenarios/raft/old-leader-answers-reads.ts'
import { recordRun } from '../../../../src/failures/recording/recording.ts'
import { findNextPlaybackStep } from '../../../../src/front-ends/viewer/model/playback-steps.ts'
import { Timeline } from '../../../../src/front-ends/viewer/model/timeline.ts'
import { planOf } from '../../../../src/simulator/simulation/scenario/plan.ts'

const timeline = new Timeline(recordRun(cutWorld, planOf(cutWorld, 4)))

/** The entries at which playback stops. */
function stops(folded: Uint8Array | null): number[] {
  const visited = [0]
  for (;;) {
    const next = findNextPlaybackStep(timeline, visited.at(-1)!, folded)
    if (next === visited.at(-1)) return visited
    visited.push(next)
  }
}

it('stops once at every instant that has an event', () => {
  const times = stops(null).map((entry) => timeline.times[entry])
  expect(times).toEqual([...new Set(timeline.times)])
})

it('stops only once for a fold', () => {
  const folded = new Uint8Array(timeline.length)
  folded.fill(1, 50, 150)
  folded[50] = 2
  const within = stops(folded).filter((entry) => entry >= 50 && entry < 150)
  expect(within).toEqual([50])
})
