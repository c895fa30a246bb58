import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { recordRun } from '../../../../src/failures/recording/recording.ts'
import { createFlightIndex } from '../../../../src/front-ends/viewer/model/flight-index.ts'
import { reconstructFlights } from '../../../../src/front-ends/viewer/model/flights.ts'
import { Timeline } from '../../../../src/front-ends/viewer/model/timeline.ts'
import { planOf } from '../../../../src/simulator/simulation/scenario/plan.ts'
import { rumourWorld } from '../../../environments/browser/rumour-world.ts'

const timeline = new Timeline(recordRun(rumourWorld, planOf(rumourWorld, 1)))
const flights = reconstructFlights(timeline)
const index = createFlightIndex(flights)
const aTime = fc.nat(timeline.end)

it('finds the same messages as a linear scan', async () => {
  expect(flights.length).toBeGreaterThan(300)
  await fc.assert(
    fc.property(aTime, aTime, (a, b) => {
      const [from, to] = [Math.min(a, b), Math.max(a, b)]
      expect(index.between(from, to)).toEqual(
        flights.filter(({ sentAt, endedAt }) => sentAt <= to && endedAt >= from),
      )
      expect(index.at(a)).toEqual(
        flights.filter(({ sentAt, endedAt }) => sentAt <= a && endedAt > a),
      )
    }),
  )
})

it('finds nothing in an empty index', () => {
  expect(createFlightIndex([]).at(0)).toEqual([])
})
