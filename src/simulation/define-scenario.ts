import { ofParts } from '../checkers/parts/of-parts.ts'
import type { States } from '../faults/fault.ts'
import type { ClockOptions } from '../node/clock.ts'
import * as is from '../options/checks.ts'
import { withoutUndefined } from '../options/defaults.ts'
import type { FaultSource, Nodes, Parameters, Scenario, ScenarioParts, Variable } from './scenario.ts'
import { checkSwarm } from './swarm.ts'
import { validateParameters, validateParts } from './validate-scenario.ts'
import type { VerifyBounds } from './verify-bounds.ts'

/**
 * Describes a world: nodes, network, faults, and what is to be seen in it. A scenario and a seed are a run.
 *
 * With parameters, and the world as a function of them, it can be varied: `scenario({ servers: 4 }, ({ servers }) => ({ … }))`
 * has four servers, and `lightcone sweep` tries others.
 * @throws UsageError for an unknown key, a wrong value, or parts that do not fit together.
 */
export function scenario<const N extends Nodes>(parts: ScenarioParts<N>): Scenario

export function scenario<P extends Parameters, const N extends Nodes>(
  parameters: P,
  world: (parameters: P) => ScenarioParts<N>,
): Scenario

export function scenario<const N extends Nodes>(
  first: ScenarioParts<N> | Parameters,
  world?: (parameters: never) => ScenarioParts<N>,
): Scenario {
  if (world === undefined) return worldOf(first as ScenarioParts<N>, null)
  const parameters = first as Parameters
  validateParameters(parameters, world)
  const build = (values: Parameters): Scenario => {
    const built: Scenario = worldOf((world as (parameters: Parameters) => ScenarioParts<N>)(values), {
      parameters: values,
      build,
      get original() {
        return built
      },
    })
    return built
  }
  return build(parameters)
}

/** Lets a scenario be spread into another. A `Scenario` has `variable`, and `null` for unset parts. */
function omitUnset<Parts extends object>(given: Parts): Parts {
  if (!is.isObject(given)) return given
  const entries = Object.entries(given).filter(([key, value]) => value !== null && key !== 'variable')
  return Object.fromEntries(entries) as Parts
}

function worldOf<const N extends Nodes>(given: ScenarioParts<N>, variable: Variable | null): Scenario {
  const parts = omitUnset(given)
  validateParts(parts)
  const { healAt, swarm } = parts
  if (swarm !== undefined) checkSwarm(swarm, parts.title, variable)
  const faults = (parts.faults ?? []) as readonly FaultSource[]
  const verify = (parts.verify ?? null) as VerifyBounds | null
  return Object.freeze({
    title: parts.title,
    nodes: parts.nodes,
    machines: parts.machines ?? {},
    hardware: parts.hardware ?? {},
    network: parts.network ?? {},
    storage: { persist: 0, read: 0, write: 0, fsync: 0, ...withoutUndefined(parts.storage) },
    clocks: (parts.clocks ?? {}) as Readonly<Record<string, ClockOptions>>,
    handling: parts.handling ?? 0,
    measures: parts.measures ?? {},
    faults,
    versions: parts.versions ?? {},
    healAt: healAt ?? null,
    until: parts.until,
    events: parts.events ?? Number.POSITIVE_INFINITY,
    abstract: (parts.abstract as ((states: States) => string) | undefined) ?? null,
    holds: (parts.holds ?? []).map((property) => ofParts(property, parts.nodes)),
    violates: (parts.violates ?? []).map((property) => ofParts(property, parts.nodes)),
    reaches: (parts.reaches ?? []).map((property) => ofParts(property, parts.nodes)),
    verify,
    variable,
    ...(swarm && { swarm }),
  })
}
