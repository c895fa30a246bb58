// Selects the one property that a test checks. A scenario lists its properties under `holds` (must
// hold), `violates` (expected to fail) and `reaches` (must occur in some run).

import { createNotExercised, type Diagnostic } from '../../simulator/kernel/diagnostics.ts'
import { UsageError } from '../../simulator/kernel/errors.ts'
import { parseName } from '../../simulator/kernel/nearest.ts'
import { bindProperties, listOriginals } from '../../simulator/properties/parts/part-properties.ts'
import type { Property } from '../../simulator/properties/property.ts'
import { noCrash } from '../../simulator/simulation/properties/property-checker.ts'
import { scriptPropertyName } from '../../simulator/simulation/reactions/script.ts'
import { listProperties } from '../../simulator/simulation/scenario/parameters.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { findCounterpart, selectVariant } from '../../simulator/simulation/scenario/swarm.ts'
import { simulate } from '../../simulator/simulation/simulate.ts'
import type { Run, SimulationOptions } from '../../simulator/simulation/simulation.ts'
import { reportDiagnostics } from './report-diagnostics.ts'

/**
 * Returns the given property, or the scenario's property with that name.
 * @throws UsageError if it is not a property that a single run can uphold.
 */
export function resolveProperty(scenario: Scenario, propertyOrName: Property | string): Property {
  const { title, nodes, holds, violates } = scenario
  if (typeof propertyOrName === 'string') {
    const declared = [...holds, ...violates, noCrash]
    const names = [...new Set(declared.map(({ name }) => name))]
    parseName(propertyOrName, names, `a property of the scenario '${title}' (${names.join(', ')})`)
    // A copy of a scenario may have several properties of one name.
    const namesakes = holds.filter(({ name }) => name === propertyOrName)
    return namesakes.length > 1
      ? bindProperties(namesakes, nodes)[0]!
      : declared.find(({ name }) => name === propertyOrName)!
  }
  if (typeof propertyOrName?.monitor !== 'function')
    throw new UsageError(
      `Expected a property, made by always(…), eventually(…), linearizable(…), …, or its name, got ${JSON.stringify(propertyOrName)}. To check all properties, name none.`,
    )
  if (propertyOrName.type === 'sometimes')
    throw new UsageError(
      `Expected a property that each run must uphold, got sometimes('${propertyOrName.name}'), which some run must reach; write toHaveExercised('${propertyOrName.name}').`,
    )
  warnIfNotRebuilt(scenario, propertyOrName)
  return propertyOrName
}

/** Warns if a test passes the base scenario's property for the result of `withParameters`. */
export function warnIfNotRebuilt(scenario: Scenario, property: Property): void {
  const namesakes = listProperties(scenario).filter(({ name }) => name === property.name)
  if (
    scenario.variable?.fixed &&
    namesakes.length > 0 &&
    !namesakes.flatMap(listOriginals).includes(property) &&
    !namesakes.includes(findCounterpart(scenario, property))
  )
    reportDiagnostics(scenario, [
      {
        code: 'ignored-input',
        subject: `${property.name}/parameters`,
        message: `the given '${property.name}' is not the property that withParameters rebuilt, so it does not see the new values. Pass its name if you meant that one.`,
      },
    ])
}

/**
 * Whether the scenario declares the property, so that the command line can check it too. `null`
 * stands for all of its properties.
 */
export function declaresProperty(
  { holds, violates }: Scenario,
  property: Property | null,
): boolean {
  return (
    property === null || [...holds, ...violates, noCrash].some(({ name }) => name === property.name)
  )
}

/**
 * A copy of the scenario that checks only this property. A handler that throws still fails the run,
 * unless the scenario expects that. For `null`, it is the scenario itself.
 */
export function withOnlyProperty(scenario: Scenario, property: Property | null): Scenario {
  if (property === null) return scenario
  const crashes = scenario.violates.filter(
    ({ name }) => name === noCrash.name && name !== property.name,
  )
  return { ...scenario, holds: [property], violates: crashes, reaches: [] }
}

/** Returns the name of the first violated property that the scenario does not expect to fail. */
export function findUnexpectedViolation(
  scenario: Scenario,
  { violations, plan }: Run,
): string | undefined {
  // A copy of a scenario may list a property under both.
  return violations.find(({ property }) => {
    const { holds, violates } = selectVariant(scenario, plan)
    const isViolated = ({ name }: Property) => name === property
    return holds.some(isViolated) || !violates.some(isViolated)
  })?.property
}

/** The result of a run that checked a single property. */
export type PropertyOutcome = 'upheld' | 'violated' | 'undecided'

export function getPropertyOutcome({ violations, verdict }: Run): PropertyOutcome {
  if (violations.length > 0) return 'violated'
  return verdict === 'passed' ? 'upheld' : 'undecided'
}

/** One run rarely exercises every property of a scenario, so any one of them is enough. */
export function describeVacuousRun({ holds }: Scenario, { properties }: Run): Diagnostic[] {
  // Every event exercises `noCrash`.
  const checked = holds.filter(({ name }) => name !== noCrash.name)
  if (properties.some((it) => it.exercised && checked.some(({ name }) => name === it.name)))
    return []
  return checked.map(({ name }) => createNotExercised(name, `'${name}' (in a single run)`))
}

/** How many seeds are repeated for `describeFailedScript`. */
export const scriptRunsMax = 10

/** A test of one property ignores a script's result, but a script that fails skips its later steps. */
export function describeFailedScript(
  scenario: Scenario,
  property: Property | null,
  runs: readonly SimulationOptions[],
): Diagnostic[] {
  const script = scenario.holds.find(({ name }) => name === scriptPropertyName)
  if (!script || !property || property === script) return []
  for (const options of runs) {
    const { violations, plan } = simulate(withOnlyProperty(scenario, script), options)
    const failure = violations.find((it) => it.property === script.name)
    if (failure) {
      const message = `the script fails with seed ${plan.seed}, so '${property.name}' was checked without its later steps: ${failure.message}`
      return [{ code: 'not-checked', subject: 'script', message }]
    }
  }
  return []
}
