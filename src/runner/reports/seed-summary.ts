// Runs the seeds of `lightcone ui`, and sums up their result for the terminal.

import { Campaign, forbidViolations, listSeeds } from '../../explore/campaign.ts'
import { describeReasons } from '../../explore/reason-text.ts'
import { decideCampaign, hasReason } from '../../explore/verdict.ts'
import { formatDiagnostic, isErrorLevel } from '../../simulator/kernel/diagnostics.ts'
import { hasProperties, type Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { simulate } from '../../simulator/simulation/simulate.ts'
import type { Run } from '../../simulator/simulation/simulation.ts'
import { countSeeds, type SeedRange } from '../campaign/generations.ts'

export interface SeedRequest {
  readonly seeds: SeedRange
  readonly namesOneSeed: boolean
  /** The seed currently shown. It stays selected as long as it fails. */
  readonly shownSeed: number | null
}

interface SeedSummary {
  /** The first run that violates a property, expectedly or not. */
  readonly failing: Run | undefined
  readonly summary: string
}

const marks = { passed: '✓', failed: '✗', undecided: '?' } as const

export function summarizeSeeds(
  scenario: Scenario,
  request: SeedRequest,
  vitals?: Int32Array,
): SeedSummary {
  const { seeds, shownSeed, namesOneSeed } = request
  const { failing, undecided, batch } = runSeeds(scenario, seeds, shownSeed, vitals)
  const count = countSeeds(seeds)
  // By default, the command runs 100 seeds, whatever the scenario declares.
  const mayMissGoals = namesOneSeed || count < (scenario.seeds ?? 0)
  const decision = decideCampaign(scenario, batch, {
    extent: namesOneSeed ? 'sample' : 'whole',
    tolerates: mayMissGoals ? ['not-shown', 'not-reached'] : [],
    // The command shows an expected violation like any other.
    reasons: failing ? ['violated'] : [],
  })
  function describe(): string {
    if (decision.verdict === 'passed') {
      const passes = count === 1 ? `seed ${seeds.first} passes` : `${count} seeds pass`
      return `${passes}${hasProperties(scenario) ? '' : ', but no property is checked'}`
    }
    if (failing) return `${failing.violations[0]!.property}, with seed ${failing.plan.seed}`
    if (decision.verdict === 'undecided' && hasReason(decision, 'undecided-runs'))
      return `${undecided.size} undecided, such as seed ${[...undecided][0]}`
    return [
      ...describeReasons(scenario, batch, decision),
      ...decision.diagnostics.filter(isErrorLevel).map(formatDiagnostic),
    ].join('\n  ')
  }
  return { failing, summary: `${marks[decision.verdict]} ${describe()}` }
}

/** Runs the seeds, the shown one first, until one violates a property, expectedly or not. */
function runSeeds(
  scenario: Scenario,
  { first, last }: SeedRange,
  shownSeed: number | null,
  vitals: Int32Array | undefined,
) {
  const undecided = new Set<string>()
  const campaign = new Campaign(forbidViolations(scenario), (options) => {
    const run = simulate(scenario, { ...options, ...(vitals && { vitals }) })
    if (run.verdict === 'undecided') undecided.add(run.plan.seed)
    return run
  })
  if (shownSeed !== null) campaign.runSeeds([shownSeed])
  const others = [...listSeeds(first, last)].filter((seed) => seed !== shownSeed)
  if (campaign.failures.length === 0) campaign.runSeeds(others, 1)
  return { failing: campaign.failures[0]?.runs[0], undecided, batch: campaign.batch }
}
