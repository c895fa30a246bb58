// Lists the steps of a run that violates no property, but fails a test's own assertion. That can be
// evaluated only on a whole run, so there is no slice: the run is printed whole, or else folded.

import { getErrorMessage } from '../../simulator/kernel/errors.ts'
import { traceProperty } from '../../simulator/properties/trace-property.ts'
import type { Plan } from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { selectVariant } from '../../simulator/simulation/scenario/swarm.ts'
import { simulate } from '../../simulator/simulation/simulate.ts'
import { type Explanation, explain } from './explain.ts'
import type { SourceLocator } from './step-sources.ts'

export interface ExplainedAssertion {
  /** The scenario with one property, which stands for the assertion. */
  readonly scenario: Scenario
  readonly explanation: Explanation
}

/**
 * Explains the run like that of a property, without shrinking it; `null` if it is undecided.
 * @param cause What the assertion threw.
 */
export function explainAssertion(
  scenario: Scenario,
  plan: Plan,
  cause: unknown,
  sourceOf?: SourceLocator,
): ExplainedAssertion | null {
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
  if (simulate(failing, { plan: ended }).violations.length === 0) return null
  const explanation = explain(failing, ended, assertion.name, {
    ...(sourceOf && { sourceOf }),
    thrown: cause,
    isShrunk: true,
    stop: () => true,
    stopSlicing: () => true,
  })
  const [message, ...lines] = getErrorMessage(cause).split('\n') as [string]
  // No run has tested which faults the assertion needs.
  const overview = {
    ...explanation.overview,
    headline: 'The assertion fails',
    message,
    messageLines: [message, ...lines],
    introduction: [],
  }
  return { scenario: failing, explanation: { ...explanation, overview, summary: [] } }
}
