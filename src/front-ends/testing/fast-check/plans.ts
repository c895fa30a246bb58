import * as fc from 'fast-check'
import { formatScript } from '../../../failures/plans/script.ts'
import { fromKeys, mapValues } from '../../../simulator/data/collections.ts'
import type { TimedFault } from '../../../simulator/faults/fault.ts'
import { isRecovery } from '../../../simulator/faults/recovery.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import { parseName } from '../../../simulator/kernel/nearest.ts'
import type { NodeOperation } from '../../../simulator/node/definition.ts'
import * as is from '../../../simulator/options/checks.ts'
import { type Plan, planOf } from '../../../simulator/simulation/scenario/plan.ts'
import type { Nodes, Scenario } from '../../../simulator/simulation/scenario/scenario.ts'
import { selectVariant } from '../../../simulator/simulation/scenario/swarm.ts'
import type { PinnedNetwork } from '../../../simulator/simulation/transport/pinned-network.ts'
import { generatedPlans } from '../history-samples.ts'
import { largeSubsequences, withShrinks } from './lists.ts'
import { checkArbitrary, drawnOperations, fullOperationLists } from './operations.ts'
import { seeds } from './seeds.ts'

/** For each node, an arbitrary of lists of its own type of operation. */
type OperationsOfNodes<N extends Nodes> = {
  readonly [Id in keyof N]?: fc.Arbitrary<readonly NodeOperation<N[Id]>[]>
}

/** Arbitraries for the parts of a plan: all inputs of a run. */
export interface PlanConstraints<N extends Nodes = Nodes> {
  /**
   * Fault schedules, such as `faultSchedules`. The default is the scenario's own faults or a
   * subset, because its properties may not tolerate any others.
   */
  readonly faults?: fc.Arbitrary<readonly TimedFault[]>
  /**
   * Operations by client. Other clients get the scenario's own operations or a subsequence. With
   * liveness properties they get all of them, because dropping operations could prevent the
   * required progress. A list must have the type of operation that its client declares.
   */
  readonly operations?: OperationsOfNodes<N>
  /**
   * Deterministic networks, such as `pinnedNetworks`. The default is the scenario's network, driven
   * by the plan's seed.
   */
  readonly network?: fc.Arbitrary<PinnedNetwork>
}

const checkConstraints = is.options<PlanConstraints>({
  faults: checkArbitrary,
  operations: is.record(is.optional(checkArbitrary)),
  network: checkArbitrary,
})

/** The arguments of one call of `plans`. */
interface PlanSource {
  readonly scenario: Scenario
  readonly constraints: PlanConstraints
}

/** By the arbitrary, and by the `conditions` of each of its plans. */
const sources = new WeakMap<object, PlanSource>()

/** Returns `undefined` unless the arbitrary is itself a result of `plans`. */
export function findPlanSource(arbitrary: fc.Arbitrary<Plan>): PlanSource | undefined {
  return sources.get(arbitrary)
}

/** Returns the source of one plan, which stays known when its arbitrary is mapped or filtered. */
export function findSourceOfPlan(plan: Plan): PlanSource | undefined {
  return sources.get(plan?.conditions)
}

/** Returns the scenario for which `plans` generated a plan. */
export function findPlanScenario(plan: Plan): Scenario | undefined {
  return generatedPlans.get(plan?.conditions)
}

/**
 * An arbitrary of complete plans for a scenario: a seed, faults, operations, the enabled
 * conditional faults, and the parameters if the scenario lists candidate values (`swarm`). Plans
 * print as readable scripts.
 *
 * @example
 * ```ts
 * const passes = (plan: Plan) => simulate(lock, { plan }).verdict === 'passed'
 * await fc.assert(fc.property(plans(lock), passes))
 * ```
 */
export function plans<S extends Scenario>(
  scenario: S,
  constraints?: PlanConstraints<S['nodes']>,
): fc.Arbitrary<Plan>
export function plans(scenario: Scenario, constraints: PlanConstraints = {}): fc.Arbitrary<Plan> {
  checkConstraints(constraints, 'plans()')
  const { swarm = {} } = scenario
  const choices = mapValues(swarm, (values) => fc.constantFrom(...values))
  const rawPlans =
    Object.keys(choices).length === 0
      ? createPlans(scenario, constraints)
      : fc.record(choices, { noNullPrototype: true }).chain((parameters) => {
          // A variant is the scenario rebuilt with particular values of its parameters.
          const variant = { ...selectVariant(scenario, { parameters }), swarm: {} }
          return createPlans(variant, constraints).map((plan) => ({ ...plan, parameters }))
        })
  const source = { scenario, constraints }
  const arbitrary = rawPlans.map((plan) => {
    sources.set(plan.conditions, source)
    generatedPlans.set(plan.conditions, scenario)
    return Object.defineProperty({ ...plan }, fc.toStringMethod, {
      value: () => formatScript(scenario, plan).join('\n'),
    })
  })
  sources.set(arbitrary, source)
  return arbitrary
}

/** The plans of a scenario whose parameters are fixed. */
function createPlans(scenario: Scenario, constraints: PlanConstraints): fc.Arbitrary<Plan> {
  const { conditions, operations } = planOf(scenario, 0)
  const clients = Object.keys(operations)
  for (const id of Object.keys(constraints.operations ?? {})) {
    if (Object.hasOwn(scenario.nodes, id) && scenario.nodes[id]!.definition.operations === null)
      throw new UsageError(
        `plans({ operations }) names '${id}', whose definition takes no operations. Add operations: () => [] to the definition of '${scenario.nodes[id]!.kind}', and read the generated list from ctx.operations.`,
      )
    parseName(
      id,
      clients,
      `plans({ operations }) to name clients with planned operations (${clients.join(', ') || 'there are none'})`,
    )
  }
  const isLiveness = [...scenario.holds, ...scenario.violates].some(
    ({ type }) => type === 'eventually',
  )
  const defaultOperations = isLiveness ? fullOperationLists : drawnOperations
  const byClient = fromKeys(clients, (id) => {
    const given = constraints.operations?.[id]
    return given ? withShrinks(given) : defaultOperations(scenario, id)
  })
  const parts = {
    seed: seeds().map(String),
    faults: constraints.faults ?? drawnFaults(scenario),
    // The indexes of the scenario's conditional faults that are enabled.
    conditions: drawnConditions(scenario, conditions),
    operations: fc.record(byClient),
  }
  const { network } = constraints
  return network === undefined ? fc.record(parts) : fc.record({ ...parts, network })
}

/**
 * An arbitrary of the timed faults that a scenario lists or draws from a seed, or a subset of them.
 * It shrinks by dropping faults. Recovery actions are never dropped, because a permanent failure
 * may exceed what the scenario tolerates. Parameters keep their current values: their candidate
 * values (`swarm`) are ignored here.
 */
export function drawnFaults(scenario: Scenario): fc.Arbitrary<readonly TimedFault[]> {
  return fc.nat({ max: 1_000_000 }).chain((seed) => {
    const { faults } = planOf({ ...scenario, swarm: {} }, seed)
    const injections = faults.filter(({ fault }) => !isRecovery(fault))
    return largeSubsequences(injections).map((selected) =>
      faults.filter((timed) => isRecovery(timed.fault) || selected.includes(timed)),
    )
  })
}

/**
 * Subsets of a scenario's enabled conditional faults, given as indexes into its `faults`. Those
 * that end other faults are always included.
 */
function drawnConditions({ faults }: Scenario, enabled: readonly number[]): fc.Arbitrary<number[]> {
  const isRequired = (index: number) => {
    const source = faults[index]!
    return 'when' in source && isRecovery(source.fault)
  }
  return largeSubsequences(enabled.filter((index) => !isRequired(index))).map((selected) =>
    enabled.filter((index) => isRequired(index) || selected.includes(index)),
  )
}
