// The contested runs of consensus are paid for by the guided and rough runs of their suite, so that a
// pass takes about as long as without them. Those of atomic commit are a number of additional runs.

import { getEventCost } from '../../simulator/simulation/scenario/event-cost.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { runOverheads } from '../runs/run-costs.ts'
import type { Tally } from './batch.ts'
import { defaultSeeds } from './guided-run-budget.ts'

export interface BudgetShares {
  /** A fraction of what guided and rough runs would cost together without contested runs. */
  readonly contested: number
  /** The fractions of their own budgets that those retain. */
  readonly guided: number
  readonly rough: number
}

export const unsharedBudgets: BudgetShares = { contested: 0, guided: 1, rough: 1 }
/** Guided runs retain most, because their long outages find the rare mistakes of progress. */
const completeShares: BudgetShares = { contested: 0.58, guided: 0.75, rough: 0.25 }
/** Without slow links or without the hidden decision, they find too little to replace any run. */
const incompleteShares: BudgetShares = { ...unsharedBudgets, contested: 0.1 }

/** For a scenario that has contested runs. */
export function getBudgetShares({ variable }: Scenario): BudgetShares {
  const { replacesRuns, runs } = variable!.rough!.contested!
  if (runs !== undefined) return unsharedBudgets
  return replacesRuns ? completeShares : incompleteShares
}

/**
 * Returns the number of contested runs for so many seeds; `null` if it follows from their share.
 * @param isTest Whether the campaign is that of a test runner. Those may default to 100 seeds
 *   whatever the suite declares, and then get all runs too.
 */
export function countContestedRuns(
  scenario: Scenario,
  seedCount: number,
  isTest: boolean,
): number | null {
  const { rough, original } = scenario.variable!
  const { runs } = rough!.contested!
  if (runs === undefined) return null
  const proportion = seedCount / (original.seeds ?? defaultSeeds)
  // Fewer seeds ask for a quick check, so the count falls steeply: half of them get a quarter.
  const ratio = Math.min(1, seedCount / defaultSeeds)
  const scale = isTest ? Math.max(proportion, ratio * ratio) : proportion
  return Math.floor((scale * runs) / getEventCost(scenario))
}

/** Until some have run, a contested run is taken to cost as much as this many seeds. */
const seedsPerContestedRun = 4

/** Returns the cost of one contested run, in events of an ordinary run. */
export function estimateContestedRunCost(scenario: Scenario, tally: Tally): number {
  const { seeds, events, contestedRuns = 0, eventsOfContestedRuns = 0 } = tally
  const seedCost = runOverheads.seed + events / seeds
  if (contestedRuns === 0) return seedsPerContestedRun * seedCost
  // A run's low overhead saves little if its events are those of external nodes.
  const eventCost = getEventCost(scenario)
  const weightedRun = runOverheads.contested + (eventCost * eventsOfContestedRuns) / contestedRuns
  const weightedSeed = runOverheads.seed + (eventCost * events) / seeds
  return (seedCost * weightedRun) / weightedSeed
}
