// A suite that waits in vain for progress fails only at its deadline, and so does each trial that
// keeps the failure. So most of the shrinking uses a short deadline. A plan may then fail only
// because the system is slow, so each result counts once it has also failed with the full one.

import { identifyFailure } from '../../simulator/simulation/properties/failure-identity.ts'
import type { Plan } from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { selectVariant } from '../../simulator/simulation/scenario/swarm.ts'
import { TrialRunner } from '../trials/trial-runner.ts'
import { type ShrinkOptions, ShrinkSession, type Shrunk } from './shrink-session.ts'

/** The work between two confirmations, in events. No more than this is lost if one fails. */
const roundBudget = 100_000

/** A smaller plan with the same failure under the full deadline, from which shrinking goes on. */
export type Draft = Pick<Shrunk, 'plan' | 'before' | 'trials'>

/** Returns `null` unless the scenario has a short deadline, with which the plan fails sooner. */
export function shrinkWithShortDeadline(
  scenario: Scenario,
  original: Plan,
  property: string,
  options: ShrinkOptions,
): Draft | null {
  const { withShortDeadline } = scenario
  const { stop = () => false, cache } = options
  if (withShortDeadline === undefined || options.isShrunk || stop()) return null
  const findViolation = (plan: Plan, runs?: ShrinkOptions['cache']) =>
    new TrialRunner(selectVariant(scenario, plan), property).useCache(runs).findViolation(plan)
  const violation = findViolation(original, cache)
  const early = withShortDeadline(() => findViolation(original))
  if (violation === null || early === null || early.at >= violation.at) return null
  const identity = identifyFailure(violation)
  if (identifyFailure(early) !== identity) return null

  // The cache holds runs with the full deadline.
  const session = withShortDeadline(
    () => new ShrinkSession(scenario, original, property, { ...options, cache: undefined }),
  )
  let plan = original
  for (let budget = roundBudget; !session.isDone && !stop(); budget += roundBudget) {
    withShortDeadline(() => session.resume(budget))
    // An end time that fits the short deadline would cut the full one off.
    const { until: _, ...candidate } = session.plan
    const confirmed = findViolation(candidate, cache)
    if (confirmed === null || identifyFailure(confirmed) !== identity) break
    plan = candidate
  }
  return { plan, before: session.originalSize, trials: session.trialCount }
}
