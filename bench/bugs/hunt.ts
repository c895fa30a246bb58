import { Campaign } from '../../src/search/campaign/campaign.ts'
import { listWork, scheduleCampaign } from '../../src/search/campaign/stages.ts'
import type { StrategyName } from '../../src/search/guided/strategy-names.ts'
import { runToEnd } from '../../src/search/runs/run-sequence.ts'
import type { Violation } from '../../src/simulator/simulation/properties/violation.ts'
import type { Plan } from '../../src/simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../src/simulator/simulation/scenario/scenario.ts'

/** The result of a search for a violation. */
export interface SearchResult {
  /** Number of seeds run, including the failing one. */
  readonly seeds: number
  /** Number of events in all runs, including guided runs. */
  readonly events: number
  /** The first violation and its plan, or `null` if there was none. */
  readonly found: { readonly plan: Plan; readonly violation: Violation } | null
}

/**
 * Runs up to `seeds` seeds from `first`, interleaved with guided runs, until a property is
 * violated.
 */
export function searchForViolation(
  scenario: Scenario,
  strategy: StrategyName,
  options: { readonly first: number; readonly seeds: number; readonly stop: () => boolean },
): SearchResult {
  const { first, seeds, stop } = options
  const campaign = new Campaign(scenario)
  const schedule = scheduleCampaign(scenario, {
    offered: strategy === 'adversary' ? ['guided'] : [],
    seedCount: seeds,
    firstNumber: first,
    effort: 'quick',
    turns: 'none',
  })
  // Each seed extends the campaign, and is followed by the guided runs that it adds to the budget.
  for (let count = 0; count < seeds && campaign.failures.length === 0 && !stop(); count++)
    for (const work of listWork(schedule, [first + count], () => campaign.tally))
      if (work.kind === 'seed') campaign.runSeeds([work.seeds])
      else runToEnd(campaign.iterateSearch(work, { seedCount: seeds }))
  const { batch, failures } = campaign
  const [failure] = failures
  return {
    seeds: batch.seeds,
    events: batch.events + batch.eventsOfGuidedRuns,
    found: failure ? { plan: failure.runs[0]!.plan, violation: failure.violation } : null,
  }
}
