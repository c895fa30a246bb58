/**
 * Swarm testing (Groce et al., ISSTA 2012): each seed draws its own values for a scenario's
 * parameters, so that one scenario covers many configurations. `scenario.swarm` lists the candidate
 * values, and `scenario.variable` holds the current values and the function that builds the
 * scenario. The drawn values are part of the plan (a run's inputs), and `selectVariant` gives the
 * scenario that a plan runs in.
 */

import { fromKeys, getOrCreate } from '../../data/collections.ts'
import { Random } from '../../kernel/random.ts'
import * as is from '../../options/checks.ts'
import { bindAddedProperties } from '../../properties/parts/part-properties.ts'
import type { Property } from '../../properties/property.ts'
import { findContestedSwarm } from './contested-runs.ts'
import { checkParameters, copyOverrides, listProperties } from './parameters.ts'
import { drawRoughParameters, findRoughSettings } from './rough-runs.ts'
import {
  expectsViolation,
  type Parameters,
  type Scenario,
  type Swarm,
  type Variable,
} from './scenario.ts'

/** How many variants of one scenario are cached. */
const cacheSize = 512
/** The seed labels of guided runs. */
export const guidedSeed = /^game \d+$/
const counterpartsByProperty = new WeakMap<Property, WeakSet<Property>>()
const caches = new WeakMap<Variable['build'], Map<string, Scenario>>()

/** @throws UsageError unless it lists valid values for parameters that the scenario declares. */
export function checkSwarm(
  swarm: Swarm,
  title: string,
  variable: Pick<Variable, 'parameters'> | null,
): void {
  is.record(is.list(is.anything, { min: 1 }))(swarm, `swarm of the scenario '${title}'`)
  for (const [name, values] of Object.entries(swarm))
    for (const value of values) checkParameters({ title, variable }, { [name]: value })
}

/** The parameters that a seed draws; `undefined` if it draws none. */
export function drawParameters(scenario: Scenario, seed: string): Parameters | undefined {
  const swarm = {
    ...scenario.swarm,
    ...(guidedSeed.test(seed) && scenario.guidedSwarm),
    ...findContestedSwarm(scenario, seed),
  }
  const names = Object.keys(swarm)
  const draw = (name: string) => new Random(`${seed}/parameters/${name}`).pick(swarm[name]!)
  const drawn =
    names.length === 0 ? undefined : { ...fromKeys(names, draw), ...scenario.fixParameters?.(seed) }
  const rough = findRoughSettings(scenario, seed)
  return rough ? drawRoughParameters(scenario, rough, seed, drawn) : drawn
}

/**
 * Whether a plan has another value for a parameter that `withParameters` has fixed, or that a copy
 * of the scenario no longer draws.
 */
export function contradictsFixedParameters(
  { swarm, guidedSwarm, variable }: Scenario,
  { parameters = {} }: { parameters?: Parameters },
): boolean {
  const { original, fixed } = variable ?? {}
  return Object.keys({ ...original?.swarm, ...original?.guidedSwarm, ...fixed }).some(
    (name) =>
      !Object.hasOwn({ ...swarm, ...guidedSwarm }, name) &&
      Object.hasOwn(parameters, name) &&
      parameters[name] !== variable!.parameters[name],
  )
}

/**
 * Returns the scenario built with a plan's parameters, and long enough for an interactive plan.
 * Caller overrides, as in `{ ...scenario, holds: [one] }`, are preserved. Idempotent.
 * @throws UsageError if the scenario lacks one of the parameters, or if they add a property.
 */
export function selectVariant(
  scenario: Scenario,
  plan: { parameters?: Parameters | undefined; until?: number; interactive?: boolean },
): Scenario {
  let variant = applyParameters(scenario, plan.parameters)
  for (const list of ['holds', 'violates', 'reaches'] as const) {
    const bound = bindAddedProperties(variant[list], variant.nodes)
    if (bound !== variant[list]) variant = { ...variant, [list]: bound }
  }
  if (!plan.interactive || plan.until === undefined) return variant
  // The scenario ends after the plan, so that the run counts as cut short.
  const until = Math.max(variant.until, plan.until + 1)
  return { ...variant, until, events: Infinity }
}

/** Whether the variant that a plan runs in lists this property under `violates`. */
export function isExpectedIn(
  scenario: Scenario,
  { parameters }: { parameters?: Parameters | undefined },
  property: string,
): boolean {
  return expectsViolation(applyParameters(scenario, parameters), property)
}

export function applyParameters(scenario: Scenario, parameters: Parameters | undefined): Scenario {
  if (parameters === undefined) return scenario
  checkParameters(scenario, parameters)
  const { variable } = scenario
  const hasChanges = Object.keys(parameters).some(
    (name) => parameters[name] !== variable!.parameters[name],
  )
  return hasChanges ? copyOverrides(scenario, buildVariant(scenario, parameters)) : scenario
}

/**
 * Whether the scenario's own runs never have these values, because a parameter is fixed to another.
 * A failure that was saved without fixing it may have them.
 */
function isOutsideFixedValues(
  { swarm, guidedSwarm, variable }: Scenario,
  parameters: Parameters,
): boolean {
  return Object.entries(variable!.fixed ?? {}).some(([name, fixed]) => {
    const own = [fixed, ...(swarm?.[name] ?? []), ...(guidedSwarm?.[name] ?? [])]
    return !own.includes(parameters[name]!)
  })
}

function buildVariant(scenario: Scenario, values: Parameters): Scenario {
  const { parameters: defaults, build, original } = scenario.variable!
  const parameters = { ...defaults, ...values }
  const key = JSON.stringify(parameters)
  const cache = getOrCreate(caches, build, () => new Map())
  if (cache.size >= cacheSize) cache.clear()
  const variant = getOrCreate(cache, key, () => build(parameters))

  // Reports list the properties of the default variant, so any other would go unchecked. The lists
  // are those that must hold, are expected to fail, and must be reached.
  for (const list of ['holds', 'violates', 'reaches'] as const)
    for (const property of variant[list]) {
      const { name } = property
      const listed = original[list].find((other) => other.name === name)!
      if (listed === undefined && isOutsideFixedValues(scenario, parameters)) continue
      is.ensure(
        listed !== undefined,
        `The scenario '${original.title}' has the property '${name}' in ${list} with the parameters ${key}, but not with its defaults. Choose defaults that have every property.`,
      )
      const counterparts = getOrCreate(counterpartsByProperty, listed, () => new WeakSet())
      counterparts.add(property)
    }
  return variant
}

/** Returns a variant's counterpart of a property that was built for the default parameters. */
export function findCounterpart(scenario: Scenario, property: Property): Property {
  const counterparts = counterpartsByProperty.get(property)
  return listProperties(scenario).find((other) => counterparts?.has(other)) ?? property
}
