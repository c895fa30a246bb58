// Helpers for the value that a matcher receives from `expect(…)`. A run's `plan` is its inputs.

import { isObject } from '../../../simulator/data/kind.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import type { Scenario } from '../../../simulator/simulation/scenario/scenario.ts'
import {
  findScenario,
  type Run,
  runsWithInjectedFaults,
  type SimulationOptions,
} from '../../../simulator/simulation/simulation.ts'

/** Whether a value is what `simulate` returns. */
export function isRun(value: unknown): value is Run {
  const candidate = value as Partial<Run>
  return (
    isObject(candidate) &&
    Array.isArray(candidate.violations) &&
    Array.isArray(candidate.properties) &&
    typeof candidate.hash === 'string' &&
    typeof candidate.plan === 'object'
  )
}

/** @throws UsageError for a copy of a run. */
export function getScenario(run: Run): Scenario {
  const scenario = findScenario(run)
  if (scenario === undefined)
    throw new UsageError(
      'Expected a run as simulate(…) returned it, got a copy of one, which is not linked to its scenario.',
    )
  return scenario
}

/** Whether it is the scenario of an inline test, which cannot run outside `simulated`. */
export function isInlineTest({ nodes }: Scenario): boolean {
  return nodes.test?.definition.isDriver === true
}

/**
 * The options that repeat a run, including its early end if it was cut short.
 * @throws UsageError for a run with manually injected faults, or of an inline test.
 */
export function getReplayOptions(run: Run, scenario: Scenario): SimulationOptions {
  if (isInlineTest(scenario))
    throw new UsageError(
      'Expected a run of simulate(…), got one of simulated(…), which no matcher can repeat. simulated checks determinism itself, and the properties in its option holds.',
    )
  if (runsWithInjectedFaults.has(run))
    throw new UsageError(
      'Expected a run that its plan can reproduce, got one with manually injected faults; list the faults or the property in the scenario.',
    )
  const { plan, verdict, endedAt } = run
  const endedEarly = verdict === 'undecided' && endedAt < scenario.until
  return { plan, ...(endedEarly && { until: endedAt }) }
}
