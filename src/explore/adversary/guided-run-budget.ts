// Limits the CPU time of guided runs (adversarial runs that choose faults by observing the nodes)
// to a fraction of the time spent on ordinary seeds.

import type { Scenario } from '../../simulation/scenario/scenario.ts'
import type { Run } from '../../simulation/simulation.ts'
import type { Batch } from '../batch.ts'
import { Adversary } from './adversary.ts'
import { supportsGuidedSearch } from './allowed-faults.ts'

// CPU costs, in units of one event of an ordinary run. The overheads are per run. A guided event
// costs more because it is observed, and comes from the busy start of a run.
const seedOverhead = 1_700
const guidedRunOverhead = 1_100
const guidedEventCost = 3

/** Guided runs may cost this fraction of the ordinary runs. */
const budgetFraction = 0.35

/**
 * Number of guided runs before their cost is known, and the maximum before the budget is
 * recomputed.
 */
const firstBatchSize = 8
const batchSizeMax = 256

/** The work done so far. `games` counts guided runs, and `eventsOfGames` their events. */
type Tally = Pick<Batch, 'seeds' | 'events' | 'games' | 'eventsOfGames'>

/**
 * Returns how many more guided runs the budget allows. The budget depends only on event counts, so
 * a campaign gives the same results on any machine.
 */
export function countAffordableGuidedRuns(scenario: Scenario, tally: Tally): number {
  if (!supportsGuidedSearch(scenario)) return 0
  const { seeds, events, games, eventsOfGames } = tally
  const cost = guidedEventCost * eventsOfGames + guidedRunOverhead * games
  const remaining = budgetFraction * (events + seedOverhead * seeds) - cost
  if (remaining <= 0) return 0
  return games === 0
    ? firstBatchSize
    : Math.min(batchSizeMax, Math.floor((remaining * games) / cost))
}

/** Executes guided runs on this thread, within the budget that ordinary runs have accrued. */
export class GuidedRunScheduler {
  private readonly scenario: Scenario
  private readonly tally = { seeds: 0, events: 0, games: 0, eventsOfGames: 0 }
  private adversary: Adversary | null = null

  constructor(scenario: Scenario) {
    this.scenario = scenario
  }

  /** Total events of the guided runs. */
  get events(): number {
    return this.tally.eventsOfGames
  }

  /** Adds a passing run to the budget, weighted as `seeds` seeds. */
  recordRun({ events }: Run, seeds = 1): void {
    this.tally.seeds += seeds
    this.tally.events += seeds * events
  }

  /**
   * Executes guided runs until the budget is spent. Returns the first failing run, or `null`.
   * @param first The number of the first guided run.
   */
  runWithinBudget(first = 1): Run | null {
    const { scenario, tally } = this
    for (
      let remaining = countAffordableGuidedRuns(scenario, tally);
      remaining > 0;
      remaining = countAffordableGuidedRuns(scenario, tally)
    ) {
      this.adversary ??= new Adversary(scenario)
      for (; remaining > 0; remaining--) {
        const { events, failingRun } = this.adversary.run(first + tally.games)
        tally.games++
        tally.eventsOfGames += events
        if (failingRun !== null) return failingRun
      }
    }
    return null
  }
}
