// Checks that a scenario can be model-checked. Its properties are listed in `holds` (must hold),
// `violates` (expected to fail) and `reaches` (coverage goals). A definition with `run` is a
// generator node: a coroutine instead of handlers.

import { UsageError } from '../../simulator/kernel/errors.ts'
import { didYouMean } from '../../simulator/kernel/nearest.ts'
import { formatTime } from '../../simulator/kernel/time.ts'
import { wakeUpTimer } from '../../simulator/node/generator/generator-run.ts'
import { withoutUndefined } from '../../simulator/options/defaults.ts'
import { isCombined, listOriginals } from '../../simulator/properties/parts/part-properties.ts'
import type { Property } from '../../simulator/properties/property.ts'
import { noCrash } from '../../simulator/simulation/properties/property-checker.ts'
import { hasExternalNodes } from '../../simulator/simulation/scenario/event-cost.ts'
import { listProperties } from '../../simulator/simulation/scenario/parameters.ts'
import { planOf, type Seed } from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { selectVariant } from '../../simulator/simulation/scenario/swarm.ts'
import { redelivers, type VerifyBounds } from '../../simulator/simulation/scenario/verify-bounds.ts'
import { createRefusal } from './advice/refusal.ts'
import type { Reductions, SearchSetup } from './states/transition-system.ts'

/** Returns the scenario that is model-checked: the one built with `verify.parameters`, if any. */
export function selectCheckedVariant(scenario: Scenario): Scenario {
  return selectVariant(scenario, scenario.verify ?? {})
}

/** Comes before all other objections, which would be resolved in vain. */
function requireModelledNodes({ title, nodes }: Scenario): void {
  for (const [id, { kind, definition }] of Object.entries(nodes))
    if (definition.isReal)
      throw new UsageError(
        `Expected the nodes of '${title}' to be made by defineNode, defineProgram or external when it is verified, but ${id} (${kind}) is a real ${definition.database ? 'database' : 'program'}, whose memory can't be copied; use lightcone run instead.`,
      )
}

/** Advice that does not take a fault or a property away from runs. */
const keepForRuns = 'keep it for run, and switch it off with a parameter in verify.parameters'

/** Lists the features of the scenario that the model checker cannot explore. */
function* listObjections(scenario: Scenario, bounds: VerifyBounds): Generator<string> {
  if (scenario.verify === null)
    yield `Expected the scenario '${scenario.title}' to declare bounds for verification, such as verify: { crashes: 1, timeouts: 2 }, got none. If it cannot have bounds, like the suites for logs and placement, use lightcone run.`
  yield* checkClock(scenario, bounds)
  yield* checkConnections(scenario, bounds)
  yield* checkTimerNames(scenario, bounds)
  const { title, nodes, machines, storage, handling, clocks } = scenario
  const later = Object.keys(nodes).find((id) => nodes[id]!.isLater)
  if (later !== undefined)
    yield `Expected the nodes of '${title}' to be there from the beginning when it is verified, because the model checker cannot add or remove nodes, but ${later} is declared with later(…); ${keepForRuns}.`
  const generator = Object.keys(nodes).find((id) => nodes[id]!.definition.run !== null)
  if (generator !== undefined && bounds.symmetry?.length)
    yield `Expected no symmetry where '${title}' is verified, because ${generator} (${nodes[generator]!.kind}) is a generator, whose requests are numbered in the order of the nodes; leave symmetry out.`
  const sharedMachine = Object.entries(machines).find(
    ([, { nodes: colocated }]) => colocated.length > 1,
  )
  if (sharedMachine)
    yield `Expected each node of '${title}' to have a machine of its own when it is verified, because the model checker explores faults for each node separately, but ${sharedMachine[1].nodes.join(' and ')} share '${sharedMachine[0]}'; ${keepForRuns}.`
  // Disk latencies, the time that a handler takes (`handling`), and clock skew.
  for (const [name, isSet] of [
    ['storage', Object.values(storage).some((time) => time > 0)],
    ['handling', handling > 0],
    ['clocks', Object.keys(clocks).length > 0],
  ] as const)
    if (isSet)
      yield `Expected the scenario '${title}' not to use ${name} when it is verified, because the model checker assumes instant handlers and exact clocks; ${keepForRuns}.`
  for (const property of listProperties(scenario)) yield* checkRule(property, title)
}

/** A misspelt name would silently disable a timer, or its fairness. */
function* checkTimerNames({ title, nodes }: Scenario, bounds: VerifyBounds): Generator<string> {
  if (hasExternalNodes({ nodes })) {
    if (bounds.mayFire?.length)
      yield `Expected no verify.mayFire in '${title}', because an external program does not declare its timers; give it an option with which it sets fewer.`
    return
  }
  const timers = [
    ...new Set(
      Object.values(nodes).flatMap(({ definition }) =>
        definition.run === null ? [...definition.timeout.keys()] : wakeUpTimer,
      ),
    ),
  ]
  for (const bound of ['mayFire', 'stronglyFair'] as const)
    for (const name of bounds[bound] ?? [])
      if (!timers.includes(name))
        yield `Expected verify.${bound} of '${title}' to be a list of its timers (${timers.join(', ')}), got '${name}'.${didYouMean(name, timers)}`
}

/** Lists the properties that rule out the symmetry reduction. */
function* checkSymmetry({ holds, violates }: Scenario): Generator<string> {
  const properties = [...holds, ...violates]
  const goal = properties.find(({ type }) => type === 'eventually')
  if (goal !== undefined)
    yield `Expected no symmetry with a liveness property ('${goal.name}'), because fairness applies to each node separately; leave symmetry out.`
  if (properties.some(({ rule }) => rule?.type === 'history' || rule?.type === 'outputs'))
    yield 'Expected no symmetry with a history property or a property over outputs, because it distinguishes the nodes; leave symmetry out.'
}

/**
 * Connections (explored if `breaks` is set) need at-most-once delivery, and their names break
 * symmetry.
 */
function* checkConnections(
  { title }: Scenario,
  { breaks, network, symmetry = [] }: VerifyBounds,
): Generator<string> {
  if (breaks === undefined) return
  if (network && redelivers({ network }))
    yield `Expected a network that delivers each message once where the connections of '${title}' are verified, got '${network}'; write network: 'unordered' or 'ordered', with duplicates.`
  if (symmetry.length > 0)
    yield `Expected no symmetry where the connections of '${title}' are verified, as their names tell nodes apart; leave symmetry out.`
}

/** A bounded clock cuts runs short, so liveness and deadlock (`mayEnd`) cannot be checked. */
function* checkClock(scenario: Scenario, { clock, mayEnd }: VerifyBounds): Generator<string> {
  if (clock === undefined) return
  const { title, holds, violates, healAt, until } = scenario
  const livenessProperty = [...holds, ...violates].find(({ type }) => type === 'eventually')
  const subject =
    livenessProperty === undefined
      ? mayEnd === undefined
        ? null
        : 'mayEnd'
      : `'${livenessProperty.name}'`
  if (subject !== null)
    yield `Expected no ${subject} where '${title}' is verified with a clock, because the clock cuts runs short; leave the clock out, or if a node reads the time, check progress with run.`
  const end = healAt ?? until
  if (clock.until + clock.tick > end)
    yield `Expected the clock of '${title}' to stop a tick before ${healAt === null ? 'the scenario ends' : 'faults do'} (${formatTime(end)}), got ${formatTime(clock.until)}; stop the clock sooner, or move that time later.`
}

/**
 * The model checker needs a property's `rule`: its declarative form, which keeps no private state.
 */
function* checkRule(property: Property, title: string): Generator<string> {
  const { name, rule, readsTrace } = property
  if (name === noCrash.name) return
  if (isCombined(property))
    yield `Expected the properties of '${title}' to have distinct names when it is verified, got several named '${name}'; rename them, or verify one system at a time.`
  else if (listOriginals(property)[0]!.derivedKinds)
    yield `Expected no property of committedState(…) where '${title}' is verified, got '${name}'; check it with run.`
  else if (readsTrace && rule === undefined)
    yield `Expected no property over messages, and no liveness property over outputs, where '${title}' is verified, got '${name}'; check it with run, or write it with onOutput, alwaysWithMemory or eventually.`
  else if (rule === undefined)
    yield `Expected the properties of '${title}' to be made by always, alwaysStep, alwaysWithMemory, eventually, sometimes, traceProperty, linearizable or serializable when it is verified, but '${name}' keeps private state that the model checker cannot track; check it with run, or write it with alwaysWithMemory.`
}

/**
 * Resolves the bounds, seed and operations. The returned scenario has the effective bounds.
 * @throws UsageError with all objections, if the scenario cannot be model-checked.
 */
export function prepareSearch(
  original: Scenario,
  givenSeed: Seed,
  options: { readonly bounds?: VerifyBounds; readonly reductions?: Reductions } = {},
): SearchSetup & { readonly seed: string } {
  const scenario = selectCheckedVariant(original)
  requireModelledNodes(scenario)
  const bounds = { ...scenario.verify, ...withoutUndefined(options.bounds) }
  // Draw the clients' operations from the seed. An empty `swarm` keeps the seed from drawing
  // scenario parameters.
  const { seed, operations } = planOf({ ...scenario, swarm: {} }, givenSeed)
  const setup = { scenario: { ...scenario, verify: bounds }, bounds, seed, operations }
  const objections = [...listObjections(scenario, bounds)]
  if (bounds.symmetry?.length && options.reductions?.symmetry !== false)
    objections.push(...checkSymmetry(scenario))
  if (objections.length === 0) return setup
  throw createRefusal(
    objections.map((message) => new UsageError(message)),
    setup,
  )
}
