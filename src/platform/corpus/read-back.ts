// What is saved must be what ran. So before a failure is saved, or printed as a token, it is written
// as text, read back and run.

import { type FailureRecord, parseFailure } from '../../failures/replay/failure-record.ts'
import { attemptTrial, restrictToProperty } from '../../failures/trials/trial-runner.ts'
import { prepareReport } from '../../simulator/kernel/report-runs.ts'
import type { Plan } from '../../simulator/simulation/scenario/plan.ts'
import { describeUnstorablePlan } from '../../simulator/simulation/scenario/plan-json.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { simulate } from '../../simulator/simulation/simulate.ts'
import { showSecretsVariable, showsSecrets } from '../../simulator/trace/credentials.ts'
import { findLeakedVariable } from './environment-credentials.ts'
import { formatFailureJson } from './failure-json.ts'

interface ReadBackOptions {
  /** Evaluates the failure of an `assert` function, which no property shows. */
  readonly failsAssertion?: ((plan: Plan) => boolean) | undefined
}

/**
 * Returns text that says why a stored failure would not repeat its run, or would reveal a
 * credential; `null` if it can be stored.
 */
export function findStorageProblem(
  scenario: Scenario,
  failure: FailureRecord,
  { failsAssertion }: ReadBackOptions = {},
): string | null {
  const { plan, original, property, hash } = failure
  const unstorable = findUnstorable(plan) ?? (original && findUnstorable(original))
  if (unstorable) return unstorable
  const checked = restrictToProperty(scenario, property)
  const execute = (each: Plan) =>
    prepareReport(() => attemptTrial(() => simulate(checked, { plan: each })))
  const stored = parseFailure(formatFailureJson(failure), 'the failure', Buffer).plan
  const run = execute(stored)
  const fails = failure.failsAssertion
    ? (failsAssertion?.(stored) ?? true)
    : run?.violations.some((violation) => violation.property === property)
  if (fails && run?.hash === hash) return null
  if (execute(plan)?.hash === hash)
    return `read back, its plan ${fails ? 'has another run' : 'passes'}. An operation depends on more than its contents, such as being the same object as a constant. ${advice}`
  // Storing has lost nothing. The code keeps something from run to run.
  return fails ? null : 'it does not fail when it is run again.'
}

const advice = 'Make the operations plain data.'

/** The part of {@link findStorageProblem} that needs no run. */
export function findUnstorable(plan: Plan): string | null {
  const reason = describeUnstorablePlan(plan)
  if (reason !== null) return `${reason}. ${advice}`
  const variable = showsSecrets() ? undefined : findLeakedVariable(plan)
  if (variable === undefined) return null
  return `its operations or parameters contain a credential from the environment variable ${variable}, which a file or token would reveal. Give the test a made-up value, or set ${showSecretsVariable}=1 if this is one.`
}
