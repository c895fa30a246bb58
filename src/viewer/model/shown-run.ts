import type { LiveScenario } from '../../explore/recording/live-scenario.ts'
import type { Recording } from '../../explore/recording/recording.ts'
import { computeBands } from './fault-bands.ts'
import { createFlightIndex } from './flight-index.ts'
import { reconstructFlights } from './flights.ts'
import { listOperations } from './operations.ts'
import { Timeline } from './timeline.ts'

/** A recording with the derived data that the viewer draws. */
export type ShownRun = Readonly<ReturnType<typeof createShownRun>>

/** @param live the scenario with its code, or `null` if only the recording is available */
export function createShownRun(name: string, recording: Recording, live: LiveScenario | null) {
  const timeline = new Timeline(recording)
  const flights = reconstructFlights(timeline)
  return {
    name,
    recording,
    /** The recording's events, indexed for look-up. */
    timeline,
    /** Each copy of a message, from sending to delivery or loss. */
    flights,
    flightIndex: createFlightIndex(flights),
    /** The intervals during which faults last. */
    bands: computeBands(timeline),
    operations: listOperations(timeline),
    /** The scenario that reruns it; `null` if the page does not embed the code. */
    live,
    /** Recomputes node states at any step; `null` without the scenario's code. */
    rewinder: live?.rewinder(recording.plan) ?? null,
  }
}
