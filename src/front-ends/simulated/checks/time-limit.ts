// A test that needs more time than the option `until` gives it ends just like one that hangs. One
// more run, without that limit, tells the two apart.

import type { TestRun } from '../../../real-code/inline/body/test-run.ts'
import {
  type RunSettings,
  terminationName,
  testNodeName,
} from '../../../real-code/inline/run/run-state.ts'
import { isServiceFaults } from '../../../simulator/faults/service-faults.ts'
import { formatTime, type Micros, minutes } from '../../../simulator/kernel/time.ts'
import {
  type EndedRun,
  furtherEventsMax,
} from '../../../simulator/simulation/properties/late-goals.ts'
import type { Scenario } from '../../../simulator/simulation/scenario/scenario.ts'
import { selectVariant } from '../../../simulator/simulation/scenario/swarm.ts'
import { type Run, Simulation } from '../../../simulator/simulation/simulation.ts'

/** Ten years. Idle time costs little, so the events limit the run. */
const extension = minutes(10 * 365 * 24 * 60)

/** For this long, keep-alive probes and fault triggers keep their intervals. */
const exactTime = minutes(180)

/** The part of `InlineScenario` that repeats a run. */
interface RepeatableTest {
  readonly scenario: Scenario
  withRunSettings<Result>(settings: RunSettings, body: () => Result): Result
  captureRun<Result>(body: () => Result): [Result, TestRun]
  withoutObservation<Result>(body: () => Result): Result
}

/** A run that was still waiting at its time limit, but does not hang. */
export interface Overrun {
  readonly advice: string
  /** False if `serviceFaults()` had extended the limit, so that the code is slow to recover. */
  readonly isLimitTooLow: boolean
}

/** Returns `null` if the run fails in another way, or is not known to end with more time. */
export function findOverrun(inline: RepeatableTest, run: Run): Overrun | null {
  if (run.violations[0]!.property !== terminationName) return null
  return findOverrunWithin(furtherEventsMax, inline, run)
}

/** Whether a long run has failed only because `until` ended it before its body was done. */
export function needsMoreTime(inline: RepeatableTest, run: EndedRun, eventsMax: number): boolean {
  return findOverrunWithin(eventsMax, inline, run) !== null
}

function findOverrunWithin(
  eventsMax: number,
  inline: RepeatableTest,
  run: EndedRun,
): Overrun | null {
  try {
    return inline.withRunSettings({ longerWait: { wait: 'body', by: extension } }, () =>
      inline.withoutObservation(() => runWithoutLimit(inline, run, eventsMax)),
    )
  } catch {
    // Code that only this run reaches may be refused, which must not hide the failure.
    return null
  }
}

function runWithoutLimit(inline: RepeatableTest, run: EndedRun, eventsMax: number): Overrun | null {
  const { until: _end, ...plan } = run.plan
  const variant = selectVariant(inline.scenario, plan)
  const simulation = new Simulation({ ...variant, until: variant.until + extension }, { plan })
  simulation.components.eventList.backoffFrom = run.endedAt + exactTime
  const [, { state, control, incarnations }] = inline.captureRun(() =>
    simulation.runUntil(run.endedAt),
  )
  const isExtended =
    variant.faults.some(isServiceFaults) && (control.getCallFaults()?.endsBy ?? null) !== null
  const sleepEnd = incarnations.get(testNodeName)!.findSleepEnd()
  let eventsLeft = eventsMax
  while (!state.isFinished && eventsLeft > 0 && simulation.step()) eventsLeft--
  const { now } = simulation
  const [violation] = simulation.finish().violations
  const createOverrun = (finding: string, time: Micros) => ({
    advice: `${finding} ${formatTime(time)}. If the test may take that long, raise the option until, as in { until: minutes(${Math.ceil((2 * time) / minutes(1))}) }.`,
    isLimitTooLow: !isExtended,
  })
  if (state.isFinished) return createOverrun('With more time, the body returns at', now)
  if (state.failure !== null && violation?.node === testNodeName)
    return createOverrun('With more time, the body goes on, and throws at', now)
  // A shorter sleep may be one turn of a loop that polls for ever.
  return sleepEnd > Math.max(now, 2 * run.endedAt)
    ? createOverrun('The body is in a sim.sleep that ends at', sleepEnd)
    : null
}
