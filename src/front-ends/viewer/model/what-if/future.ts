import type { Recording } from '../../../../failures/recording/recording.ts'
import type { Micros } from '../../../../simulator/kernel/time.ts'
import type { Plan } from '../../../../simulator/simulation/scenario/plan.ts'
import { pinMessagesUntil } from './pins.ts'

/**
 * Returns a plan (the inputs of a run) that repeats `past` up to time `at` (µs) and then takes its
 * faults and random choices from `alternative`. Pins, which script the delays of single messages
 * and timers, are kept for the messages sent by then and for all timers.
 */
export function createFuturePlan(past: Recording, at: Micros, alternative: Plan): Plan {
  const { until: _until, network, pins, ...plan } = past.plan
  // A plan with a subset of the nodes keeps its own faults, since the others may name absent nodes.
  const laterFaultSource = (plan.nodes ?? plan.omittedNodes) ? past.plan : alternative
  return {
    ...plan,
    faults: [
      ...plan.faults.filter((timed) => timed.at <= at),
      ...laterFaultSource.faults.filter((timed) => timed.at > at),
    ],
    // The times at which all random streams switch to another seed.
    chances: [
      ...(plan.chances ?? []).filter((reseed) => reseed.at <= at),
      { at: at + 1, seed: alternative.seed },
    ],
    ...((network ?? pins) && { pins: pinMessagesUntil(past, at) }),
  }
}
