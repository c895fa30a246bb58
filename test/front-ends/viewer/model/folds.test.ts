import { expect, it } from 'vitest'
import cutWorld from '../../../../scenarios/raft/old-leader-answers-reads.ts'
import { recordRun } from '../../../../src/failures/recording/recording.ts'
import { Axis } from '../../../../src/front-ends/viewer/model/axis.ts'
import { reconstructFlights } from '../../../../src/front-ends/viewer/model/flights.ts'
import { type Folding, foldFlights } from '../../../../src/front-ends/viewer/model/folds.ts'
import { Timeline } from '../../../../src/front-ends/viewer/model/timeline.ts'
import { planOf } from '../../../../src/simulator/simulation/scenario/plan.ts'

const timeline = new Timeline(recordRun(cutWorld, planOf(cutWorld, 4)))
const axis = new Axis(timeline, 'time')
const flights = reconstructFlights(timeline)
/** The folding when `span` µs fill the diagram's width. */
const foldedAt = (span: number): Folding => foldFlights(timeline, axis, flights, 900 / span)

it('folds contain each folded message once, and no other', () => {
  for (const span of [20_000, 200_000, timeline.end]) {
    const { folds, isFolded } = foldedAt(span)
    const inFolds = folds.flatMap((fold) => fold.flights)
    expect(new Set(inFolds).size).toBe(inFolds.length)
    expect(new Set(inFolds)).toEqual(new Set(flights.filter(isFolded)))
  }
})

it("one sender's folds do not overlap, and expand on zooming in", () => {
  const sizes = [timeline.end * 10, timeline.end, 200_000, 20_000].map((span) => {
    const { folds } = foldedAt(span)
    for (const { id } of timeline.recording.nodes) {
      const own = folds.filter(({ from }) => timeline.recording.nodes[from]!.id === id)
      own.sort((a, b) => a.start - b.start)
      for (const [place, fold] of own.entries())
        expect(fold.start).toBeGreaterThanOrEqual(own[place - 1]?.end ?? 0)
    }
    return folds.reduce((sum, fold) => sum + fold.flights.length, 0)
  })
  expect(sizes).toEqual(sizes.toSorted((a, b) => b - a))
  expect(sizes[0]).toBeGreaterThan(flights.length * 0.9)
  expect(sizes.at(-1)).toBe(0)
})

it('a fold ends where messages start being lost, and counts the losses', () => {
  const { folds } = foldedAt(timeline.end)
  const counted = folds.map(({ types, lost, flights: own }) => [
    types.reduce((sum, [, count]) => sum + count, 0),
    lost,
    own.length,
  ])
  for (const [messages, lost, all] of counted) {
    expect(messages).toBe(all)
    expect(lost).toBeLessThanOrEqual(all!)
  }
  expect(counted.some(([, lost]) => lost! > 0)).toBe(true)
})

it('an event that also sends an unfolded message is not folded', () => {
  const { entries, isFolded } = foldedAt(300_000)
  for (const flight of flights)
    if (!isFolded(flight) && flight.origin >= 0) expect(entries[flight.origin]).toBe(0)
})
