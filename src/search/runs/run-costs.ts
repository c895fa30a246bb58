// Budgets are counted in events and never in time, so that results are the same on every machine.
// Starting a run costs as much as many events, and each budget charges that as an overhead.
//
// The overheads differ because each is in the events of its own kind of run: the dearer an event, the
// fewer of them a start is worth. A value decides how many runs a budget buys, and so which failure
// is found and how far it shrinks.

import { getEventCost } from '../../simulator/simulation/scenario/event-cost.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { isInlineTest } from './base-plan.ts'

/** The fixed cost of one run, in events. */
export const runOverheads = {
  /** A seed of a campaign, or a run near a saved failure, whose budget is a share of a campaign's. */
  seed: 1_700,
  /** A guided run. */
  guided: 1_100,
  /** A run of a given plan or seed while a failure is shrunk and explained. */
  trial: 1_000,
  /** A systematic run, in events of real code. */
  systematic: 500,
  /** A contested run, in events of the guided and rough runs that it replaces. */
  contested: 400,
  /** A run with a period cut out. */
  spliced: 100,
  /** A steered run or a slice, in events whose steps are named. */
  steered: 50,
} as const

/** Copying this many objects of a node's state costs as much as one event. */
export const objectsPerEvent = 25

/** Naming and steering the step of a handler costs about this many events of a plain run. */
const plainEventsPerSteeredEvent = 10
/** A steered event of async code costs this many of a handler. */
const asyncEventCost = 4

/**
 * Returns the factor by which the budgets of steering and slicing weight an event. They are counted in
 * steered events, beside which the round trip to an external node weighs less than in a plain run.
 */
export function getSteeredEventCost(scenario: Scenario): number {
  const costMin = isInlineTest(scenario) ? asyncEventCost : 1
  return Math.max(costMin, getEventCost(scenario) / plainEventsPerSteeredEvent)
}
