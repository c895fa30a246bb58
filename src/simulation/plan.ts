import type { Fault, TimedFault } from '../faults/fault.ts'
import type { FaultGenerator, FaultOutlook } from '../faults/generator.ts'
import { validateFault } from '../faults/validate.ts'
import { activities, during } from '../kernel/activity.ts'
import { Random } from '../kernel/random.ts'
import { formatTime, type Micros } from '../kernel/time.ts'
import * as is from '../options/checks.ts'
import { invalid } from '../options/messages.ts'
import type { Pin, PinnedNetwork } from './pinned-network.ts'
import type { Parameters, Scenario } from './scenario.ts'
import { drawParameters, selectVariant } from './swarm.ts'
import { TimerFates, type TimerPin } from './timer-pins.ts'
import { whereabouts } from './whereabouts.ts'

/** A seed as users give it: a whole number, or any text. */
export type Seed = number | string

/** A source of random numbers that somebody else seeds, as vitest (5.2) does `context.random` for each test. */
export interface RandomSource {
  /** A whole number from `min` to `max`, both included. */
  int(min: number, max: number): number
}

/** All that a run depends on besides the scenario's code: plain JSON. Running a plan needs no generator. */
export interface Plan {
  readonly seed: string
  /** The values that the seed drew from the scenario's `swarm`. */
  readonly parameters?: Parameters
  /** The faults with a time, in order of time. */
  readonly faults: readonly TimedFault[]
  /** Which of the scenario's conditional faults are armed, by their index in its `faults`. */
  readonly conditions: readonly number[]
  /** What clients will do, by node. */
  readonly operations: Readonly<Record<string, readonly unknown[]>>
  /** What is different in the first states of nodes from what their definitions say, by node. */
  readonly initial?: Readonly<Record<string, Readonly<Record<string, unknown>>>>
  /** Of the scenario's nodes, those that are there; all unless told. */
  readonly nodes?: readonly string[]
  /** End the run earlier than the scenario does, µs; what must come to hold by its end is not asked then. */
  readonly until?: Micros
  /** Instead of the scenario's network, one without chance. */
  readonly network?: PinnedNetwork
  /** Fates of single messages on the scenario's own network, which draws for all others what it would have drawn. */
  readonly pins?: readonly Pin[]
  /** Timers that run for another time than their node asked for. */
  readonly timers?: readonly TimerPin[]
  /** From when on what is left to chance is drawn from another seed: until then, the run is as it was. */
  readonly chances?: readonly OtherChance[]
}

/** A moment from which on chance is another. */
export interface OtherChance {
  /** µs. */
  readonly at: Micros
  readonly seed: string
}

/**
 * The plan that a scenario draws from a seed, or from one that it takes out of a source.
 * @throws UsageError when the seed is missing or no seed.
 */
export function planOf(scenario: Scenario, seed: Seed | RandomSource): Plan {
  const chosen = isSource(seed) ? seed.int(0, 4_294_967_295) : seed
  return during(activities.planning, () => planWithout([], scenario, chosen))
}

function isSource(seed: Seed | RandomSource): seed is RandomSource {
  return typeof seed === 'object' && typeof seed?.int === 'function'
}

/** The same without what some of the scenario's generators draw. */
export function planWithout(omitted: readonly FaultGenerator[], declared: Scenario, seed: Seed): Plan {
  const label = seedLabel(seed)
  const parameters = drawParameters(declared, label)
  const drawn = parameters && { parameters }
  const scenario = drawn ? selectVariant(declared, drawn) : declared
  const ids = Object.keys(scenario.nodes)
  const faults = drawFaults(scenario, label, omitted)
  const conditions = scenario.faults.flatMap((source, index) => ('when' in source ? index : []))
  const first = ids.filter((id) => !scenario.nodes[id]!.isLater)
  const operations: Record<string, readonly unknown[]> = {}
  for (const id of ids) {
    const { definition, options } = scenario.nodes[id]!
    if (definition.operations === null) continue
    const random = new Random(`${label}/operations/${id}`)
    operations[id] = definition.operations(options, random, { self: id, nodes: first, until: scenario.until })
  }
  return { seed: label, ...drawn, faults, conditions, operations }
}

/** The timed faults of a seed in order of time: those that the scenario lists, and those it draws. */
export function drawFaults(
  scenario: Scenario,
  seed: string,
  omitted: readonly FaultGenerator[] = [],
): TimedFault[] {
  const ids = Object.keys(scenario.nodes)
  const outlook = outlookOf(scenario)
  const faults: TimedFault[] = []
  for (const [index, source] of scenario.faults.entries()) {
    if ('generate' in source) {
      if (omitted.includes(source)) continue
      const generated = source.generate(new Random(`${seed}/faults/${index}`), outlook)
      for (const { at, fault } of generated)
        validateTimed(scenario, ids, at, fault, `faults[${index}], drawn by ${source.name}`)
      faults.push(...generated)
    } else if ('at' in source) {
      const { at, fault } = source
      const hasPredicate = fault.type === 'delay' && fault.where !== undefined
      faults.push(hasPredicate ? { at, fault: { ...fault, where: index } } : source)
    }
  }
  return inOrder(faults)
}

/** What the generators of a scenario's faults go by. */
export function outlookOf(scenario: Scenario): FaultOutlook {
  const { nodes, healAt, until } = scenario
  const system = Object.keys(nodes).filter((id) => !nodes[id]!.definition.client)
  return {
    nodes: system,
    later: system.filter((id) => nodes[id]!.isLater),
    until: healAt ?? until,
    locate: (node) => whereabouts(scenario)[node]!,
  }
}

const checkPlanFields = is.options<Plan>({
  seed: is.anything,
  faults: is.anything,
  conditions: is.anything,
  operations: is.record(is.satisfying('a list', Array.isArray)),
  initial: is.record(is.anything),
  nodes: is.list(is.name()),
  until: is.number(undefined, 0),
  network: is.anything,
  pins: is.anything,
  timers: is.anything,
  chances: is.anything,
  parameters: is.anything,
})

/**
 * Holds a plan, which may come from hand-written JSON, against its scenario.
 * @throws UsageError when they do not fit together.
 */
export function validatePlan(declared: Scenario, plan: Plan): void {
  checkPlanFields(plan, 'plan')
  seedLabel(plan.seed)
  const scenario = selectVariant(declared, plan)
  const ids = Object.keys(scenario.nodes)
  for (const list of ['faults', 'conditions'] as const)
    if (!Array.isArray(plan[list]))
      throw invalid(
        `Expected plan.${list} to be a list, as planOf(scenario, seed) gives it, got ${JSON.stringify(plan[list])}.`,
      )
  const nodes = plan.nodes ?? ids
  for (const id of [...nodes, ...Object.keys(plan.operations ?? {}), ...Object.keys(plan.initial ?? {})])
    if (!ids.includes(id))
      throw invalid(`Expected the plan to name nodes of its scenario (${ids.join(', ')}), got '${id}'.`)
  for (const [index, { at, fault }] of plan.faults.entries())
    validateTimed(scenario, nodes, at, fault, `plan.faults[${index}]`)
  if (plan.timers !== undefined) new TimerFates(plan.timers, nodes)
  for (const chance of plan.chances ?? []) {
    seedLabel(chance?.seed)
    if (!Number.isSafeInteger(chance.at) || chance.at < 0)
      throw invalid(
        `Expected plan.chances to be like { at: 1000, seed: '7' } with at in whole µs, got ${JSON.stringify(chance)}.`,
      )
  }
  for (const index of plan.conditions) {
    const source = scenario.faults[index]
    if (source === undefined || !('when' in source))
      throw invalid(
        `Expected plan.conditions to be indexes of conditional faults in the scenario's faults, got ${JSON.stringify(index)}.`,
      )
  }
}

function validateTimed(
  scenario: Scenario,
  nodes: readonly string[],
  time: Micros,
  fault: Fault,
  where: string,
): void {
  const { versions, healAt } = scenario
  validateFault(fault, nodes, Object.keys(versions), where, () => Object.values(whereabouts(scenario)))
  if (fault.type === 'delay' && typeof fault.where === 'function')
    throw invalid(
      `The fault in ${where} has a predicate, which a plan cannot store. List it in the scenario's faults.`,
    )
  if (!Number.isSafeInteger(time) || time < 0)
    throw invalid(`Expected the time of ${where} to be whole µs, 0 or more, got ${time}.`)
  if (healAt !== null && time >= healAt)
    throw invalid(
      `Expected ${where} to strike before the scenario heals, at ${formatTime(healAt)}, got ${formatTime(time)}.`,
    )
}

/** @throws UsageError when the seed is missing or no seed. */
export function seedLabel(seed: Seed): string {
  const valid =
    (typeof seed === 'number' && Number.isSafeInteger(seed)) || (typeof seed === 'string' && seed !== '')
  if (!valid)
    throw invalid(`Expected a seed: a whole number or a non-empty string, got ${JSON.stringify(seed)}.`)
  return String(seed)
}

/** By time; those of one time stay in the order given (sorting is stable). */
function inOrder(faults: readonly TimedFault[]): TimedFault[] {
  return [...faults].sort((a, b) => a.at - b.at)
}
