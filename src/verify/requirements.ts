// Checks that a scenario can be model-checked. Its properties are listed in `holds` (must hold),
// `violates` (expected to fail) and `reaches` (coverage goals). A definition with `run` is a
// generator node: a coroutine instead of handlers.

import { isCombined } from '../simulator/checkers/parts/part-properties.ts'
import type { Property } from '../simulator/checkers/property.ts'
import { UsageError } from '../simulator/kernel/errors.ts'
import { didYouMean } from '../simulator/kernel/nearest.ts'
import { formatTime } from '../simulator/kernel/time.ts'
import { wakeUpTimer } from '../simulator/node/generator/generator-run.ts'
import { withoutUndefined } from '../simulator/options/defaults.ts'
import { noCrash } from '../simulator/simulation/properties/property-checker.ts'
import { hasExternalNodes } from '../simulator/simulation/scenario/event-cost.ts'
import { listProperties } from '../simulator/simulation/scenario/parameters.ts'
import { planOf, type Seed } from '../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../simulator/simulation/scenario/scenario.ts'
import { selectVariant } from '../simulator/simulation/scenario/swarm.ts'
import type { VerifyBounds } from '../simulator/simulation/scenario/verify-bounds.ts'
import type { SearchSetup } from './states/transition-system.ts'

/** Returns the scenario that is model-checked: the one built with `verify.parameters`, if any. */
export function selectCheckedVariant(scenario: Scenario): Scenario {
  return selectVariant(scenario, scenario.verify ?? {})
}

/** @throws UsageError for a scenario without bounds. */
export function requireBounds({ verify: bounds, title }: Scenario): VerifyBounds {
  if (bounds === null)
    throw new UsageError(
      `Expected the scenario '${title}' to declare bounds for verification, such as verify: { crashes: 1, timeouts: 2 }, got none. If it cannot have bounds, like the suites for logs and placement, use lightcone run.`,
    )
  return bounds
}

/** Comes before the check of the bounds, which would be written in vain. */
function requireModelledNodes({ title, nodes }: Scenario): void {
  for (const [id, { kind, definition }] of Object.entries(nodes))
    if (definition.isReal)
      throw new UsageError(
        `Expected the nodes of '${title}' to be made by defineNode, defineProgram or external when it is verified, but ${id} (${kind}) is a real ${definition.database ? 'database' : 'program'}, whose memory can't be copied; use lightcone run instead.`,
      )
}

/** @throws UsageError if the scenario uses a feature that the model checker cannot explore. */
function requireSearchable(scenario: Scenario, bounds: VerifyBounds): void {
  requireClockSupport(scenario, bounds)
  requireConnectionSupport(scenario, bounds)
  requireKnownTimers(scenario, bounds)
  const { title, nodes, machines, storage, handling, clocks } = scenario
  for (const [id, { kind, definition, isLater }] of Object.entries(nodes)) {
    if (isLater)
      throw new UsageError(
        `Expected the nodes of '${title}' to be there from the beginning when it is verified, because the model checker cannot add or remove nodes, but ${id} is declared with later(…); leave it out, or declare it without.`,
      )
    if (definition.run !== null && (bounds.symmetry ?? []).length > 0)
      throw new UsageError(
        `Expected no symmetry where '${title}' is verified, because ${id} (${kind}) is a generator, whose requests are numbered in the order of the nodes; leave symmetry out.`,
      )
  }
  const sharedMachine = Object.entries(machines).find(
    ([, { nodes: colocated }]) => colocated.length > 1,
  )
  if (sharedMachine)
    throw new UsageError(
      `Expected each node of '${title}' to have a machine of its own when it is verified, because the model checker explores faults for each node separately, but ${sharedMachine[1].nodes.join(' and ')} share '${sharedMachine[0]}'; leave that machine out.`,
    )
  // Disk latencies, the time that a handler takes (`handling`), and clock skew.
  for (const [name, isSet] of [
    ['storage', Object.values(storage).some((time) => time > 0)],
    ['handling', handling > 0],
    ['clocks', Object.keys(clocks).length > 0],
  ] as const)
    if (isSet)
      throw new UsageError(
        `Expected the scenario '${title}' not to use ${name} when it is verified, because the model checker assumes instant handlers and exact clocks; leave ${name} out.`,
      )
  for (const property of listProperties(scenario)) requireRule(property, title)
}

/**
 * `mayFire` lists the timers that are allowed to fire. A misspelt name would silently disable one.
 */
function requireKnownTimers({ title, nodes }: Scenario, { mayFire = [] }: VerifyBounds): void {
  if (mayFire.length > 0 && hasExternalNodes({ nodes }))
    throw new UsageError(
      `Expected no verify.mayFire in '${title}', because an external program does not declare its timers; give it an option with which it sets fewer.`,
    )
  const timers = [
    ...new Set(
      Object.values(nodes).flatMap(({ definition }) =>
        definition.run === null ? [...definition.timeout.keys()] : wakeUpTimer,
      ),
    ),
  ]
  const unknownTimer: unknown = Array.isArray(mayFire)
    ? mayFire.find((name) => !timers.includes(name))
    : mayFire
  if (unknownTimer !== undefined)
    throw new UsageError(
      `Expected verify.mayFire of '${title}' to be a list of its timers (${timers.join(', ')}), got '${String(unknownTimer)}'.${Array.isArray(mayFire) ? didYouMean(String(unknownTimer), timers) : ''}`,
    )
}

/**
 * Connections (explored if `breaks` is set) need at-most-once delivery, and their names break
 * symmetry.
 */
function requireConnectionSupport(
  { title }: Scenario,
  { breaks, network, symmetry = [] }: VerifyBounds,
): void {
  if (breaks === undefined) return
  if (network === 'set' || network === 'duplicating')
    throw new UsageError(
      `Expected a network that delivers each message once where the connections of '${title}' are verified, got '${network}'; write network: 'unordered' or 'ordered', with duplicates if need be.`,
    )
  if (symmetry.length > 0)
    throw new UsageError(
      `Expected no symmetry where the connections of '${title}' are verified, as their names tell nodes apart; leave symmetry out.`,
    )
}

/** A bounded clock cuts runs short, so liveness and deadlock (`mayEnd`) cannot be checked. */
function requireClockSupport(scenario: Scenario, { clock, mayEnd }: VerifyBounds): void {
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
    throw new UsageError(
      `Expected no ${subject} where '${title}' is verified with a clock, because the clock cuts runs short; leave one of them out.`,
    )
  const end = healAt ?? until
  if (clock.until + clock.tick > end)
    throw new UsageError(
      `Expected the clock of '${title}' to stop a tick before ${healAt === null ? 'the scenario ends' : 'faults do'} (${formatTime(end)}), got ${formatTime(clock.until)}; stop the clock sooner, or move that time later.`,
    )
}

/**
 * The model checker needs a property's `rule`: its declarative form, which keeps no private state.
 */
function requireRule(property: Property, title: string): void {
  const { name, rule, readsTrace } = property
  if (name === noCrash.name) return
  if (isCombined(property))
    throw new UsageError(
      `Expected the properties of '${title}' to have distinct names when it is verified, got several named '${name}'; rename them, or verify one system at a time.`,
    )
  if (readsTrace && rule === undefined)
    throw new UsageError(
      `Expected no property over messages, and no liveness property over outputs, where '${title}' is verified, got '${name}'; check it with run, or write it with onOutput, alwaysWithMemory or eventually.`,
    )
  if (rule === undefined)
    throw new UsageError(
      `Expected the properties of '${title}' to be made by always, alwaysStep, alwaysWithMemory, eventually, sometimes, traceProperty, linearizable or serializable when it is verified, but '${name}' keeps private state that the model checker cannot track; leave it out, or write it with alwaysWithMemory.`,
    )
}

/** Resolves the bounds, seed and operations. The returned scenario has the effective bounds. */
export function prepareSearch(
  original: Scenario,
  givenSeed: Seed,
  overrides?: VerifyBounds,
): SearchSetup & { readonly seed: string } {
  const scenario = selectCheckedVariant(original)
  requireModelledNodes(scenario)
  const bounds = { ...requireBounds(scenario), ...withoutUndefined(overrides) }
  requireSearchable(scenario, bounds)
  // Draw the clients' operations from the seed. An empty `swarm` keeps the seed from drawing
  // scenario parameters.
  const { seed, operations } = planOf({ ...scenario, swarm: {} }, givenSeed)
  return { scenario: { ...scenario, verify: bounds }, bounds, seed, operations }
}
