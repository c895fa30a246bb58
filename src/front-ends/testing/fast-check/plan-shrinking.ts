// Shrinks a failing plan within its arbitrary.
//
// For `sizes.chain(…)`, fast-check tries each smaller size with a single new plan, which seldom
// fails. So the arbitrary is first searched for failures with smaller parameters. Changing the size
// in the failing plan would be cheaper, but could break a constraint, such as a budget of faults.

import type * as fc from 'fast-check'
import { attemptTrial } from '../../../failures/trials/trial-runner.ts'
import { createDefaultLimit } from '../../../platform/runner/reports/budgeted-explanation.ts'
import type { Micros } from '../../../simulator/kernel/time.ts'
import type { Plan } from '../../../simulator/simulation/scenario/plan.ts'
import { simulate } from '../../../simulator/simulation/simulate.ts'
import type { LoopLimit } from '../loop-limit.ts'
import { interruptProperty } from './compatibility.ts'
import { type CheckContext, type PlanResults, runPlans } from './plan-runs.ts'
import { findPlanScenario } from './plans.ts'

/** The search ends after this many generated plans without a smaller failure. */
const candidateCount = 500

/** Returns fast-check's next failure among the candidates, or `null`. */
type Search = (
  parameters: fc.Parameters<[Plan]>,
  isCandidate?: (plan: Plan) => boolean,
) => PlanResults | null

export function shrinkPlan(
  context: CheckContext,
  results: PlanResults,
  loopLimit: LoopLimit,
): PlanResults {
  const { budget } = context.options
  const names = listGeneratedNumbers(results.counterexample![0])
  if (names.length === 0) return shrinkInputs(createSearch(context, loopLimit, budget), results)
  const halfBudget = budget && budget / 2
  const smallest = shrinkParameters(createSearch(context, loopLimit, halfBudget), results, names)
  return shrinkInputs(createSearch(context, loopLimit, halfBudget), smallest)
}

function shrinkInputs(search: Search, results: PlanResults): PlanResults {
  return search({ seed: results.seed, path: results.counterexamplePath ?? '' }) ?? results
}

function shrinkParameters(search: Search, results: PlanResults, names: string[]): PlanResults {
  const smaller = search(
    { seed: results.seed + 1, numRuns: candidateCount, endOnFailure: true },
    (plan) => hasSmallerParameters(plan, results.counterexample![0], names),
  )
  return smaller === null ? results : shrinkParameters(search, smaller, names)
}

/** Names the numeric parameters that a plan has from `plans(withParameters(…))`. */
function listGeneratedNumbers(plan: Plan): string[] {
  const names = Object.keys(findPlanScenario(plan)?.variable?.fixed ?? {})
  return names.filter((name) => typeof plan.parameters?.[name] === 'number')
}

/** Whether one of the named parameters is nearer to zero, and none is further from it. */
function hasSmallerParameters(plan: Plan, other: Plan, names: string[]): boolean {
  const measure = ({ parameters }: Plan, name: string) => Math.abs(Number(parameters?.[name]))
  const changes = names.map((name) => measure(plan, name) - measure(other, name))
  return changes.some((change) => change < 0) && changes.every((change) => change <= 0)
}

/** All calls of the result share the budget of real time, or else the default limit on work. */
function createSearch(
  context: CheckContext,
  loopLimit: LoopLimit,
  budget: Micros | undefined,
): Search {
  const { scenario } = context
  const start = performance.now()
  const isOver =
    budget === undefined
      ? createDefaultLimit(scenario)
      : () => performance.now() - start >= budget / 1000
  let events = 0
  return (parameters, isCandidate = () => true) => {
    const results = runPlans(context, parameters, (plan) => {
      if (!isCandidate(plan)) return null
      if (isOver(events) || loopLimit.isExhausted) interruptProperty()
      const run = attemptTrial(() => loopLimit.apply(() => simulate(scenario, { plan })))
      events = run?.events ?? 1
      return run
    })
    return results.counterexample === null ? null : results
  }
}
