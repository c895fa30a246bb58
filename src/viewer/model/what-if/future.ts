import type { Recording } from '../../../explore/recording/recording.ts'
import type { Micros } from '../../../kernel/time.ts'
import type { Plan } from '../../../simulation/scenario/plan.ts'
import { pinMessagesUntil } from './pins.ts'

/**
 * A plan that repeats `past` up to time `at` (µs) and then takes its faults and random choices from
 * `alternative`. Pinned timers stay pinned.
 */
export function createFuturePlan(past: Recording, at: Micros, alternative: Plan): Plan {
  const { until: _until, network, pins, ...plan } = past.plan
  const later = plan.nodes === undefined ? alternative : past.plan
  return {
    ...plan,
    faults: [
      ...plan.faults.filter((timed) => timed.at <= at),
      ...later.faults.filter((timed) => timed.at > at),
    ],
    chances: [
      ...(plan.chances ?? []).filter((reseed) => reseed.at <= at),
      { at: at + 1, seed: alternative.seed },
    ],
    ...((network ?? pins) && { pins: pinMessagesUntil(past, at) }),
  }
}
