import type { LiveScenario } from '../../../failures/recording/live-scenario.ts'
import type { Recording } from '../../../failures/recording/recording.ts'
import type { Rewinder } from '../../../failures/recording/rewinder.ts'
import { type Band, computeBands } from './fault-bands.ts'
import { createFlightIndex, type FlightIndex } from './flight-index.ts'
import { type Flight, reconstructFlights } from './flights.ts'
import { listOperations, type ShownOperation } from './operations.ts'
import { findRecordedState, listNodesWithFields, type State } from './recorded-states.ts'
import { Timeline } from './timeline.ts'

/** A recording with the derived data that the viewer draws. */
export interface ShownRun {
  readonly name: string
  readonly recording: Recording
  /** The recording's events, indexed for look-up. */
  readonly timeline: Timeline
  /** Each copy of a message, from sending to delivery or loss. */
  readonly flights: Flight[]
  readonly flightIndex: FlightIndex
  /** The intervals during which faults last. */
  readonly bands: Band[]
  readonly operations: ShownOperation[]
  /** The scenario that reruns it; `null` if the page does not embed the code. */
  readonly live: LiveScenario | null
  /** Recomputes node states at any step; `null` without the scenario's code. */
  readonly rewinder: Rewinder | null
  /** The nodes whose fields the page can show. */
  readonly nodesWithFields: ReadonlySet<string>
}

/**
 * @param live the scenario with its code, or `null` if only the recording is available
 * @param cited for the explained run: the indexes of the operations that the checker names
 */
export function createShownRun(
  name: string,
  recording: Recording,
  live: LiveScenario | null,
  cited?: readonly number[],
): ShownRun {
  const timeline = new Timeline(recording)
  const flights = reconstructFlights(timeline)
  return {
    name,
    recording,
    timeline,
    flights,
    flightIndex: createFlightIndex(flights),
    bands: computeBands(timeline),
    operations: listOperations(timeline, cited),
    live,
    rewinder: live?.rewinder(recording.plan) ?? null,
    nodesWithFields: live
      ? new Set(recording.nodes.map(({ id }) => id))
      : listNodesWithFields(recording.annotations),
  }
}

/** Returns a node's state after an event, or before it if `back` is 1. A page with code reruns. */
export function findState(run: ShownRun, node: string, event: number, back: 0 | 1 = 0): State {
  const { rewinder, recording, timeline } = run
  if (rewinder === null) return findRecordedState(recording.annotations!, node, event - back)
  const step = (timeline.entrySteps[event] ?? 0) - back
  return step < 0 ? undefined : rewinder.getSnapshots(step).find(({ id }) => id === node)
}
