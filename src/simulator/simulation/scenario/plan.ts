import { getOrCreate } from '../../data/collections.ts'
import { markFaultEntry, restoreDrawnFaults } from '../../faults/early-timers.ts'
import type { Fault, TimedFault } from '../../faults/fault.ts'
import { type FaultGenerator, type GeneratorContext, sortByTime } from '../../faults/generator.ts'
import { validateFault } from '../../faults/validate.ts'
import { activities, runAsActivity } from '../../kernel/activity.ts'
import { Random } from '../../kernel/random.ts'
import { formatTime, type Micros } from '../../kernel/time.ts'
import type { Location } from '../../network/topology.ts'
import { resolveLocations } from '../../node/machine.ts'
import * as is from '../../options/checks.ts'
import { invalid } from '../../options/messages.ts'
import {
  createPinnedDeliveries,
  type Pin,
  type PinnedNetwork,
} from '../transport/pinned-network.ts'
import { drawLongest, isDenseSeed, longListSamples } from './dense-runs.ts'
import { isJitterSeed, listJitterFaults } from './jitter.ts'
import type { FaultSource, Parameters, Scenario } from './scenario.ts'
import { listShortWriteFaults } from './short-write-runs.ts'
import { drawParameters, guidedSeed, selectVariant } from './swarm.ts'
import { PinnedTimers, type TimerPin } from './timer-pins.ts'
import { checkScenarioCopy } from './validate-scenario.ts'

/** A seed: an integer or a non-empty string. */
export type Seed = number | string

/** An externally seeded random source. */
export interface RandomSource {
  /** Returns an integer in [min, max]. */
  int(min: number, max: number): number
}

export const planFormat = 'lightcone-plan/1'

/**
 * All inputs of a run other than the scenario's code, as plain JSON. Running a plan does not invoke
 * fault or workload generators.
 */
export interface Plan {
  /**
   * The format of a plan that is saved in a file of its own.
   * @defaultValue 'lightcone-plan/1'
   */
  readonly format?: string
  /**
   * @internal In a plan that the viewer copies: the scenario's name, and the only property that the
   * page checks. `replay` reads them.
   */
  readonly source?: { readonly scenario: string; readonly property?: string }
  readonly seed: string
  /**
   * The scenario parameters that the seed drew from `swarm`, the scenario's lists of candidate
   * values.
   */
  readonly parameters?: Parameters
  /** The timed faults, sorted by time. */
  readonly faults: readonly TimedFault[]
  /** The enabled conditional faults and fault triggers, as indexes into the scenario's `faults`. */
  readonly conditions: readonly number[]
  /** Each client's workload, by node id. */
  readonly operations: Readonly<Record<string, readonly unknown[]>>
  /** Overrides for fields of initial states, by node id. */
  readonly initial?: Readonly<Record<string, Readonly<Record<string, unknown>>>>
  /**
   * The subset of the scenario's nodes that take part.
   * @defaultValue all
   */
  readonly nodes?: readonly string[]
  /** Nodes that take no part, such as those that shrinking has removed. */
  readonly omittedNodes?: readonly string[]
  /** An earlier end time in µs. Liveness properties are then not evaluated. */
  readonly until?: Micros
  /** A deterministic network that replaces the scenario's. */
  readonly network?: PinnedNetwork
  /**
   * Fixed outcomes for individual messages on the scenario's own network. They do not affect the
   * draws of other messages.
   */
  readonly pins?: readonly Pin[]
  /** Overrides for the delays of individual timers. */
  readonly timers?: readonly TimerPin[]
  /** @internal The first draws of a node's random stream, by node id. */
  readonly draws?: Readonly<Record<string, readonly number[]>>
  /** @internal Set if shrinking has added pins to shorten the run. It does not affect the run. */
  readonly steering?: SteeringNote
  /** @internal After how many iterations a loop of `setImmediate` slows down; by default never. */
  readonly throttleLoopsAfter?: number
  /** Times at which all random streams switch to another seed. The run is unchanged before then. */
  readonly chances?: readonly OtherChance[]
  /**
   * Set on a plan that was made in the viewer or the playground. Its faults may start after the
   * scenario's `healAt`, and its `until` may exceed the scenario's end and event limit.
   */
  readonly interactive?: boolean
}

/** See `failures/steps/steering.ts`. */
interface SteeringNote {
  readonly digest: string
  readonly necessary: readonly string[]
  readonly shorteningLosses: number
  readonly isComplete: boolean
  readonly isMinimal: boolean
  /** Whether it was tested on its own plan. Those in failures that 0.5.0 saved were not. */
  readonly isTested?: boolean
}

/** A switch to another seed during a run. */
export interface OtherChance {
  /** Virtual time in µs. */
  readonly at: Micros
  readonly seed: string
}

/**
 * Generates a scenario's plan from a seed, or from a seed drawn from a random source.
 * @throws UsageError if the seed is missing or invalid.
 */
export function planOf(scenario: Scenario, seed: Seed | RandomSource): Plan {
  const chosen = isRandomSource(seed) ? seed.int(0, 4_294_967_295) : seed
  return runAsActivity(activities.planning, () => createPlanWithout([], scenario, chosen))
}

/** @param scenario The variant for the plan. */
export function listPlanNodes(
  scenario: Scenario,
  { nodes = Object.keys(scenario.nodes), omittedNodes }: Plan,
): readonly string[] {
  return omittedNodes === undefined ? nodes : nodes.filter((id) => !omittedNodes.includes(id))
}

/**
 * Returns the plan without the other nodes of its variant. It names those, and not the ones that
 * remain, so that a node which the scenario gains later takes part.
 */
export function keepOnlyNodes(
  scenario: Scenario,
  { nodes: _nodes, ...plan }: Plan,
  remaining: readonly string[],
): Plan {
  const omittedNodes = Object.keys(scenario.nodes).filter((id) => !remaining.includes(id))
  return { ...plan, omittedNodes }
}

/** Returns the plan that the seed of a saved plan gives. */
export function redrawPlan(scenario: Scenario, saved: Pick<Plan, 'seed' | 'parameters'>): Plan {
  const { fixParameters: fix } = scenario
  const fixed = fix && { ...scenario, fixParameters: (seed: string) => fix(seed, saved.parameters) }
  return planOf(fixed ?? scenario, saved.seed)
}

/** Like `redrawPlan`, but early timers have the form in which the saved plan holds them. */
export function restoreDrawnPlan(scenario: Scenario, saved: Plan): Plan {
  const plan = redrawPlan(scenario, saved)
  const faults = restoreDrawnFaults(plan.faults, saved.faults, isJitterSeed(saved.seed))
  return { ...plan, faults }
}

function isRandomSource(seed: Seed | RandomSource): seed is RandomSource {
  return typeof seed === 'object' && typeof seed?.int === 'function'
}

/** Like `planOf`, but skips the given fault generators. */
export function createPlanWithout(
  omitted: readonly FaultGenerator[],
  declared: Scenario,
  seed: Seed,
): Plan {
  checkScenarioCopy(declared, [])
  const label = toSeedLabel(seed)
  const parameters = drawParameters(declared, label)
  const drawn = parameters && { parameters }
  // A variant is the scenario rebuilt with particular values of its parameters.
  const scenario = drawn ? selectVariant(declared, drawn) : declared
  const ids = Object.keys(scenario.nodes)
  const faults = [
    ...listJitterFaults(scenario, label),
    ...listShortWriteFaults(scenario, label),
    ...drawFaults(scenario, label, omitted),
  ]
  const conditions = scenario.faults.flatMap((source, index) =>
    isConditional(source) ? index : [],
  )
  const initialNodes = ids.filter((id) => !scenario.nodes[id]!.isLater)
  const operations: Record<string, readonly unknown[]> = {}
  for (const id of ids) {
    const { definition, options } = scenario.nodes[id]!
    const generate = definition.operations
    if (generate === null) continue
    const random = new Random(`${label}/operations/${id}`)
    operations[id] =
      scenario.drawOperations?.(label, id) ??
      drawLongest(isDenseSeed(label) ? longListSamples : 1, () =>
        generate(options, random, { self: id, nodes: initialNodes, until: scenario.until }),
      )
  }
  return { seed: label, ...drawn, faults, conditions, operations }
}

/** Whether some node takes operations, but the plan gives none to any. */
export function hasEmptyWorkload({ operations }: Plan): boolean {
  const lists = Object.values(operations)
  return lists.length > 0 && lists.every(({ length }) => length === 0)
}

/** Whether a source decides during the run when to inject its faults. */
function isConditional(source: FaultSource): boolean {
  return 'when' in source || 'trigger' in source
}

/** Returns a seed's timed faults, both explicit and generated, sorted by time. */
export function drawFaults(
  scenario: Scenario,
  seed: string,
  omitted: readonly FaultGenerator[] = [],
): TimedFault[] {
  const ids = Object.keys(scenario.nodes)
  const context = { ...getFaultContext(scenario), isGuided: guidedSeed.test(seed) }
  const faults: TimedFault[] = []
  for (const [index, source] of scenario.faults.entries()) {
    if ('generate' in source) {
      if (omitted.includes(source)) continue
      const generated = source.generate(new Random(`${seed}/faults/${index}`), context)
      for (const { at, fault } of generated)
        validateTimedFault(scenario, ids, at, fault, `faults[${index}], drawn by ${source.name}`)
      faults.push(...generated)
    } else if ('at' in source) {
      const { at, fault } = source
      const hasPredicate = fault.type === 'delay' && fault.where !== undefined
      // A plan is JSON, so the predicate `where` is replaced by its index in the scenario.
      faults.push(hasPredicate ? { at, fault: { ...fault, where: index } } : source)
    }
  }
  return sortByTime(faults.map(markFaultEntry))
}

/**
 * Returns the context for a scenario's fault generators. Faults must end by `healAt`, if it is set.
 */
export function getFaultContext(scenario: Scenario): GeneratorContext {
  const { nodes, healAt, until } = scenario
  const servers = Object.keys(nodes).filter((id) => !nodes[id]!.definition.client)
  return {
    nodes: servers,
    clients: Object.keys(nodes).filter((id) => nodes[id]!.definition.client),
    // The nodes that are absent at the start, and may join later.
    later: servers.filter((id) => nodes[id]!.isLater),
    until: healAt ?? until,
    locate: (node) => getNodeLocations(scenario)[node]!,
  }
}

const checkPlanFields = is.options<Plan>({
  format: is.anything,
  source: is.anything,
  seed: is.anything,
  faults: is.anything,
  conditions: is.anything,
  operations: is.record(is.satisfying('a list', Array.isArray)),
  initial: is.record(is.anything),
  nodes: is.list(is.name()),
  omittedNodes: is.list(is.name()),
  until: is.number({ min: 0 }),
  network: is.anything,
  pins: is.anything,
  timers: is.anything,
  draws: is.record(is.list(is.signedInteger())),
  steering: is.options<SteeringNote>({
    digest: is.name(),
    necessary: is.list(is.name()),
    shorteningLosses: is.integer({ min: 0 }),
    isComplete: is.boolean(),
    isMinimal: is.boolean(),
    isTested: is.boolean(),
  }),
  chances: is.anything,
  parameters: is.anything,
  interactive: is.boolean(),
  throttleLoopsAfter: is.integer(),
})

/**
 * Validates a plan, which may be hand-written JSON, against its scenario.
 * @throws UsageError if they are inconsistent.
 */
export function validatePlan(declared: Scenario, plan: Plan): void {
  // Checked first, because a later format may have other fields.
  if ((plan?.format ?? planFormat) !== planFormat)
    throw invalid(
      `Expected plan.format to be '${planFormat}', got '${plan.format}'. Pass a plan, or upgrade lightcone if a newer version saved this one.`,
    )
  checkPlanFields(plan, 'plan')
  toSeedLabel(plan.seed)
  const scenario = selectVariant(declared, plan)
  const ids = Object.keys(scenario.nodes)
  for (const list of ['faults', 'conditions'] as const)
    if (!Array.isArray(plan[list]))
      throw invalid(
        `Expected plan.${list} to be a list, as planOf(scenario, seed) gives it, got ${JSON.stringify(plan[list])}.`,
      )
  const nodes = listPlanNodes(scenario, plan)
  for (const id of [
    ...nodes,
    ...Object.keys(plan.operations ?? {}),
    ...Object.keys(plan.initial ?? {}),
  ])
    if (!ids.includes(id))
      throw invalid(
        `Expected the plan to name nodes of its scenario (${ids.join(', ')}), got '${id}'.`,
      )
  const limits = plan.interactive ? { ...scenario, healAt: null } : scenario
  for (const [index, { at, fault }] of plan.faults.entries())
    validateTimedFault(limits, nodes, at, fault, `plan.faults[${index}]`)
  createPinnedDeliveries(plan, nodes)
  if (plan.timers !== undefined) new PinnedTimers(plan.timers, nodes)
  for (const reseed of plan.chances ?? []) {
    toSeedLabel(reseed?.seed)
    if (!Number.isSafeInteger(reseed.at) || reseed.at < 0)
      throw invalid(
        `Expected plan.chances to be like { at: 1000, seed: '7' } with at in whole µs, got ${JSON.stringify(reseed)}.`,
      )
  }
  for (const index of plan.conditions) {
    const source = scenario.faults[index]
    if (source === undefined || !isConditional(source))
      throw invalid(
        `Expected plan.conditions to be indexes of conditional faults in the scenario's faults, got ${JSON.stringify(index)}. The plan was made with faults, such as serviceFaults() or races(), that are no longer allowed or have moved in the list.`,
      )
  }
}

function validateTimedFault(
  scenario: Scenario,
  nodes: readonly string[],
  time: Micros,
  fault: Fault,
  where: string,
): void {
  const { versions, healAt } = scenario
  validateFault(fault, nodes, Object.keys(versions), where, () =>
    Object.values(getNodeLocations(scenario)),
  )
  if (fault.type === 'delay' && typeof fault.where === 'function')
    throw invalid(
      `The fault in ${where} has a predicate, which a plan cannot store. List it in the scenario's faults.`,
    )
  if (!Number.isSafeInteger(time) || time < 0)
    throw invalid(`Expected the time of ${where} to be whole µs, 0 or more, got ${time}.`)
  if (healAt !== null && time >= healAt)
    throw invalid(
      `Expected ${where} to start before the scenario heals, at ${formatTime(healAt)}, got ${formatTime(time)}.`,
    )
}

/** @throws UsageError if the seed is missing or invalid. */
function toSeedLabel(seed: Seed): string {
  const valid =
    (typeof seed === 'number' && Number.isSafeInteger(seed)) ||
    (typeof seed === 'string' && seed !== '')
  if (!valid)
    throw invalid(
      `Expected a seed: a whole number or a non-empty string, got ${JSON.stringify(seed)}.`,
    )
  return String(seed)
}

const cache = new WeakMap<Scenario, Readonly<Record<string, Location>>>()

/** Returns the location of each of a scenario's nodes, by id. */
export function getNodeLocations(scenario: Scenario): Readonly<Record<string, Location>> {
  return getOrCreate(cache, scenario, () => {
    const nodes = Object.keys(scenario.nodes)
    const locations = resolveLocations(nodes, scenario.machines, scenario.network.topology ?? null)
    return Object.fromEntries(nodes.map((node, index) => [node, locations[index]!]))
  })
}
