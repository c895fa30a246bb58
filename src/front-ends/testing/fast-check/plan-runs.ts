// Runs the plans of `check` through fast-check, and evaluates the assertion on each.

import * as fc from 'fast-check'
import type { Campaign } from '../../../search/campaign/campaign.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import { isThenable } from '../../../simulator/node/step.ts'
import { formatValue } from '../../../simulator/options/messages.ts'
import type { Plan } from '../../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../../simulator/simulation/scenario/scenario.ts'
import { simulate } from '../../../simulator/simulation/simulate.ts'
import type { Run } from '../../../simulator/simulation/simulation.ts'
import { findUnexpectedViolation } from '../property-under-test.ts'
import type { ScenarioTest } from '../scenario-test.ts'
import type { AssertionOwner } from './assertion-owner.ts'
import type { CheckOptions } from './check-options.ts'
import { checkSynchronously } from './compatibility.ts'

export interface CheckContext extends ScenarioTest {
  readonly plans: fc.Arbitrary<Plan>
  readonly passes: (run: Run) => boolean
  readonly options: CheckOptions & { readonly runs: number; readonly seed: number }
  readonly campaign: Campaign
  /** Set if `assert` is a function. */
  readonly owner: AssertionOwner | undefined
}

export type PlanResults = fc.RunDetails<[Plan]>

export function runPlans(
  { plans, passes, campaign, options }: CheckContext,
  parameters: fc.Parameters<[Plan]>,
  execute = (plan: Plan): Run | null => campaign.run(plan),
): PlanResults {
  const { runs, seed } = options
  const predicate = (generated: Plan) => {
    const run = execute(generated)
    if (run !== null && !passes(run)) throw new ReturnedFalse()
  }
  const defaults = { numRuns: runs, seed }
  return checkSynchronously(plans, predicate, { ...defaults, ...parameters })
}

/** @throws Error if fast-check gave up without a counterexample, or before any plan passed. */
export function requireVerdict(results: PlanResults): void {
  const { failed, interrupted, counterexample, numRuns, numSkips, seed } = results
  if (counterexample !== null || !(failed || (interrupted && numRuns === 0))) return
  const advice =
    numSkips > numRuns
      ? `It had too many pre-condition failures (${numSkips}); constrain the plans, instead of rejecting them with fc.pre.`
      : 'It was interrupted; raise its time limit.'
  throw new Error(`fast-check gave up after ${numRuns} passing plans (seed ${seed}). ${advice}`)
}

export class ReturnedFalse extends Error {
  override message = 'it returned false.'
}

/** Thrown when an `assert` function returns something other than a boolean or nothing. */
export class InvalidAssertion extends UsageError {}

/**
 * Wraps an `assert` function. A violation that the scenario does not expect fails the run, even if
 * the function accepts it. A run that it skips with `fc.pre` is no part of the test.
 */
export function toPredicate(
  scenario: Scenario,
  assert: (run: Run) => unknown,
): (run: Run) => boolean {
  const accepts = requireBoolean(assert)
  return (run) => accepts(run) && findUnexpectedViolation(scenario, run) === undefined
}

/** Rejects promises and other values that would otherwise pass without checking anything. */
function requireBoolean(assert: (run: Run) => unknown): (run: Run) => boolean {
  return (run) => {
    const result = assert(run)
    if (result === undefined || typeof result === 'boolean') return result !== false
    if (isThenable(result)) {
      // Suppress the unhandled rejection, so that only the error below is reported.
      Promise.resolve(result).catch(() => undefined)
      throw new InvalidAssertion(
        'Expected check({ assert }) to be synchronous, got a promise. Remove async, or use await fc.assert(fc.asyncProperty(plans(scenario), …)).',
      )
    }
    // `(run) => expect(…).toBe(…)` returns a Chai assertion, which would have thrown had it failed.
    if (typeof result === 'object' && result !== null && '__flags' in result) return true
    throw new InvalidAssertion(
      `Expected check({ assert }) to return true, false or nothing, got ${formatValue(result)}.`,
    )
  }
}

export function fails(context: CheckContext, plan: Plan): boolean {
  return findFailure(context, plan) !== null
}

/** Runs a plan, and returns what the assertion throws; `null` if it passes. */
export function findFailure(
  { scenario, passes }: CheckContext,
  plan: Plan,
): { cause: unknown } | null {
  try {
    return passes(simulate(scenario, { plan })) ? null : { cause: new ReturnedFalse() }
  } catch (cause) {
    if (cause instanceof InvalidAssertion) throw cause
    // A plan that `fc.pre` rejects is no counterexample.
    return fc.PreconditionFailure.isFailure(cause) ? null : { cause }
  }
}
