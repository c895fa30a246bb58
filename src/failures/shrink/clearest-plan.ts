// Cuts and steering shorten a run, but each fault and pin that they add is one more thing for the
// reader to understand. This module alone decides whether that pays.

import { sortBy } from '../../simulator/data/collections.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { selectVariant } from '../../simulator/simulation/scenario/swarm.ts'
import { listFaultEntries } from '../trials/necessity.ts'
import type { Shrunk } from './shrink-session.ts'

/** Further pins pay only if less than this fraction of the printed steps remains. */
const remainingFractionMax = 2 / 3
/** Each further needed fault must save more than this many printed steps. */
const stepsPerFault = 3

/**
 * Returns the result whose report is the easiest to read.
 * @param countSteps Counts the steps that the report prints, which takes many runs.
 * @param stop Whether the budget for that is spent. A count that it has cut short is not used, and
 * without any count the shortest run wins.
 */
export function selectClearest(
  scenario: Scenario,
  results: readonly Shrunk[],
  countSteps: (result: Shrunk) => number,
  stop: () => boolean,
): Shrunk {
  const all = results.map((result) => {
    const { plan, steering, run, after } = result
    const entries = listFaultEntries(selectVariant(scenario, plan), plan)
    const faults = entries.filter((name) => steering?.necessary.has(name) ?? true).length
    return { result, faults, pins: after.pins, events: run.events }
  })
  const isNoWorse = (a: (typeof all)[number], b: typeof a) =>
    a.faults <= b.faults && a.pins <= b.pins && a.events <= b.events
  const rivals = sortBy(all, ({ events }) => events).filter(
    (each) => !all.some((other) => isNoWorse(other, each) && !isNoWorse(each, other)),
  )
  if (rivals.length === 1) return rivals[0]!.result
  const counted = rivals.flatMap((each) => {
    const steps = stop() ? Infinity : countSteps(each.result)
    return stop() ? [] : { ...each, steps }
  })
  if (counted.length === 0) return rivals[0]!.result
  return sortBy(counted, ({ pins }) => pins).reduce((best, next) => {
    const addedFaults = next.faults - best.faults
    const isWorthFaults = best.steps - next.steps > stepsPerFault * addedFaults
    const isWorthPins =
      next.pins === best.pins || addedFaults < 0 || next.steps < remainingFractionMax * best.steps
    return isWorthFaults && isWorthPins ? next : best
  }).result
}
