// Lists the steps of a run that violates no property, but fails a test's own assertion. That can be
// evaluated only on a whole run, so there is no slice: the run is printed whole, or else folded.

import { traceProperty } from '../../simulator/checkers/trace-property.ts'
import type { Plan } from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { selectVariant } from '../../simulator/simulation/scenario/swarm.ts'
import { simulate } from '../../simulator/simulation/simulate.ts'
import { findBase } from '../departures/base.ts'
import { investigate } from './investigation.ts'
import type { SourceLocator } from './step-sources.ts'
import { createSummary } from './summary/summary.ts'
import type { FailureSummary } from './summary/summary-text.ts'

/**
 * Returns the steps, as the report of a property has them; `null` if the run is undecided.
 * @param cause What the assertion threw.
 */
export function summarizeAssertion(
  scenario: Scenario,
  plan: Plan,
  cause: unknown,
  sourceOf?: SourceLocator,
): FailureSummary | null {
  const { endedAt, violations } = simulate(scenario, { plan })
  // The analysis starts from a violation, so this one stands for the assertion. It has no message,
  // because steps are left out if they concern another key than the one that a message names, and
  // an assertion's message may abbreviate just the key that differs.
  const assertion = traceProperty('the assertion', {
    memory: () => ({}),
    atEnd: () => false,
  })
  const failing = {
    ...selectVariant(scenario, plan),
    holds: [assertion],
    violates: [],
    reaches: [],
  }
  // The assertion saw a run that the violation of another property had ended.
  const ended = violations.length > 0 ? { ...plan, until: endedAt } : plan
  const run = simulate(failing, { plan: ended, record: true })
  if (run.violations.length === 0) return null
  const { analysis, facts } = investigate(
    failing,
    { plan: ended, run },
    {
      sourceOf,
      findBase,
      thrown: cause,
      vitals: undefined,
      stop: () => false,
      stopTrials: () => true,
      stopSlicing: () => true,
    },
  )
  const { summary } = createSummary(analysis, facts)
  // No run has tested which faults the assertion needs.
  return { ...summary, introduction: [] }
}
