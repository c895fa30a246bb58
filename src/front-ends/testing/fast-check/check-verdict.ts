// The end of a `check` in which no plan has failed.

import { listSkippedDistributions } from '../../../search/campaign/batch-diagnostics.ts'
import { hasFewSeeds } from '../../../search/campaign/idle-checks.ts'
import { describeMissingProperties, describeReasons } from '../../../search/campaign/reason-text.ts'
import {
  decideCampaign,
  hasReason,
  type TolerableReason,
} from '../../../search/campaign/verdict.ts'
import type { Diagnostic } from '../../../simulator/kernel/diagnostics.ts'
import { pluralize } from '../../../simulator/kernel/number-format.ts'
import { hasProperties, type Scenario } from '../../../simulator/simulation/scenario/scenario.ts'
import { describeEmptyHistory, type HistorySamples } from '../history-samples.ts'
import { reportDecision } from '../report-diagnostics.ts'
import { printPass } from '../scenario-test.ts'
import type { CheckContext, PlanResults } from './plan-runs.ts'
import { findPlanSource } from './plans.ts'
import { findSearchObstacle } from './search-scope.ts'

interface Findings {
  readonly results: PlanResults
  readonly histories: HistorySamples
  readonly diagnostics: readonly Diagnostic[]
}

/**
 * Returns `too few plans` if they have missed a goal, and only more could tell whether it is rare.
 * @throws Error unless the plans together pass.
 */
export function concludeCheck(
  context: CheckContext,
  findings: Findings,
): 'passed' | 'too few plans' {
  const { scenario, campaign, options } = context
  const { plan, path, assert } = options
  const { batch } = campaign
  const hasAssertion = typeof assert === 'function'
  // Other faults, or plans of unknown origin, need not exercise all that the scenario's own do.
  const hasOtherFaults =
    plan !== undefined && findSearchObstacle(scenario, plan, undefined) !== null
  const isConstrained =
    hasOtherFaults ||
    (plan !== undefined && findPlanSource(plan)?.constraints.operations !== undefined)
  const isOfOneProperty = assert !== undefined && !hasAssertion
  const needsGoals = !isConstrained && path === undefined && !isOfOneProperty
  const checked: Scenario = {
    ...withoutDistributions(scenario),
    ...(!needsGoals && { violates: [], reaches: [] }),
  }
  // Any violation was in a run that the function skipped.
  const tolerates: TolerableReason[] = hasAssertion ? ['violated', 'undecided-runs'] : []
  if (findings.results.interrupted || batch.seeds < (scenario.seeds ?? 0))
    tolerates.push('not-shown', 'not-reached')
  const decision = decideCampaign(checked, batch, {
    extent: path !== undefined ? 'sample' : hasOtherFaults ? 'part' : 'whole',
    hasOtherCheck: hasAssertion,
    isOfOneProperty: assert !== undefined,
    tolerates,
    diagnostics: [...findings.diagnostics, ...listUncheckedParts(context, findings)],
  })
  if (
    hasReason(decision, 'not-shown', 'not-reached') &&
    hasFewSeeds(scenario, options.runs) &&
    scenario.seeds === undefined
  )
    return 'too few plans'
  const error = reportDecision(decision, describeReasons(checked, batch, decision))
  if (error !== null) throw error
  printPass(scenario, batch, {
    seedOption: 'runs',
    seeds: pluralize(batch.passed, 'generated run'),
  })
  return 'passed'
}

/** fast-check's plans are not a fair sample, so they decide no statistic. */
function withoutDistributions(scenario: Scenario): Scenario {
  const [holds, violates] = [scenario.holds, scenario.violates].map((properties) =>
    properties.filter(({ judge }) => judge === undefined),
  )
  return { ...scenario, holds: holds!, violates: violates! }
}

function listUncheckedParts(
  { scenario, options }: CheckContext,
  { histories }: Findings,
): Diagnostic[] {
  if (typeof options.assert === 'function')
    return histories.areAllVacuous && options.path === undefined
      ? [
          describeEmptyHistory(
            'no plan had a completed operation that the model could have rejected',
          ),
        ]
      : []
  if (hasProperties(scenario)) return listSkippedDistributions(scenario)
  return [
    { code: 'not-checked', subject: 'properties', message: describeMissingProperties(scenario) },
  ]
}
