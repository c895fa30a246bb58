// Finds the properties of states whose passes say nothing: one that reads a field which no state
// has and no handler assigns, and one whose fields never change because each run ends before its
// first timer, with its work unfinished.
//
// After a campaign's first seed, each such property is evaluated once more on the final states, to
// see which fields it reads. Usually that is all. While a suspicion remains, each seed is repeated
// to see all its states. One seed refutes a suspicion, so the verdict needs it to hold in all.

import { fromKeys } from '../../simulator/data/collections.ts'
import { isRecord } from '../../simulator/data/kind.ts'
import { ValueHash } from '../../simulator/data/value-hash.ts'
import { type Diagnostic, withoutDiagnostics } from '../../simulator/kernel/diagnostics.ts'
import { pluralize } from '../../simulator/kernel/number-format.ts'
import { ms } from '../../simulator/kernel/time.ts'
import type { NodeDefinition } from '../../simulator/node/definition.ts'
import { unwrapHandler } from '../../simulator/node/parts/compose-definition.ts'
import type { Property, WatchedNodes } from '../../simulator/properties/property.ts'
import { noCrash } from '../../simulator/simulation/properties/property-checker.ts'
import {
  hasOnlyModelledNodes,
  type Scenario,
} from '../../simulator/simulation/scenario/scenario.ts'
import { selectVariant } from '../../simulator/simulation/scenario/swarm.ts'
import { type Run, Simulation } from '../../simulator/simulation/simulation.ts'

/** Below this, `until` may have been meant in ms, and a greeting at boot looks like finished work. */
const shortUntil = ms(100)
const unitAdvice = '; times are in microseconds, so write ms(5000) or seconds(5) for 5 s'

/** A property's name and its missing field, or `null` if the run ends before any timer. */
type Suspicion = readonly [property: string, field: string | null]

/** By suspicion, as JSON: the number of seeds that confirmed it. */
export type IdleStates = Readonly<Record<string, number>>

export class IdleStateWatcher {
  /** The suspicions that all seeds so far have confirmed; `null` before the first. */
  private remaining: readonly string[] | null = null

  /** Returns the suspicions that this seed and all before it confirm, if there are any. */
  observe(declared: Scenario, run: Run): IdleStates | undefined {
    const { remaining } = this
    if (remaining?.length === 0) return undefined
    const scenario = selectVariant(declared, run.plan)
    let found: string[] = []
    if (run.verdict === 'passed' && hasOnlyModelledNodes(scenario))
      withoutDiagnostics(() => {
        found = scenario.holds
          .flatMap((property) => findSuspicions(scenario, run, property))
          .map((suspicion) => JSON.stringify(suspicion))
      })
    this.remaining = found.filter((key) => remaining?.includes(key) ?? true)
    return this.remaining.length > 0 ? fromKeys(this.remaining, () => 1) : undefined
  }
}

function findSuspicions(scenario: Scenario, run: Run, property: Property): Suspicion[] {
  const { name, kinds } = property
  const specs = Object.values(scenario.nodes).filter(({ kind }) => kinds.includes(kind))
  // The optional fields of a shipped protocol are not the user's to initialize.
  if (!specs.every(({ definition }) => definition.isUserKind)) return []
  const fields = listFinalReads(scenario, run, property)
  const isInAny = (states: readonly unknown[], field: string) =>
    states.some((state) => isRecord(state) && field in state)
  const finalStates = Object.keys(scenario.nodes)
    .filter((id) => specs.includes(scenario.nodes[id]!))
    .map((id) => run.states[id])
  const unset = fields.filter((field) => !isInAny(finalStates, field))
  let missing = unset.filter((field) => !specs.some((spec) => assignsField(spec.definition, field)))
  // The timer of any node may lead to the handler that sets an optional field.
  const timed = missing.length < unset.length ? Object.values(scenario.nodes) : specs
  const mayAwaitTimer =
    fields.length > 0 &&
    property.type === 'always' &&
    run.stats.timeouts === 0 &&
    timed.some(({ definition }) => definition.timeout.size > 0 || definition.run !== null)
  if (missing.length === 0 && !mayAwaitTimer) return []

  const { hosts, hasChanged } = repeatRun(scenario, run, kinds, fields, (states) => {
    missing = missing.filter((field) => !isInAny(states, field))
  })
  if (missing.length > 0) return missing.map((field) => [name, field])
  const awaitsTimer = hosts.some(
    ({ spec, timers }) => timers.isAnySet && timed.some(({ kind }) => kind === spec.kind),
  )
  const isStalled = mayAwaitTimer && awaitsTimer && !hasChanged && !hasFinished(scenario, run)
  return isStalled ? [[name, null]] : []
}

/**
 * Whether the source of a handler assigns to that field of its first parameter. The name alone would
 * not do: a message often keeps the name of a renamed field.
 */
function assignsField({ boot, run, on, timeout, disk }: NodeDefinition, field: string): boolean {
  return [boot, run, ...on.values(), ...timeout.values(), ...disk.values()].some((handler) => {
    const source = String(unwrapHandler(handler))
    const parameter = /^(?:[^(=]*\(\s*)?([\w$]+)/.exec(source)?.[1] ?? ''
    const [state, key] = [parameter, field].map(RegExp.escape)
    const assignment = `${state}\\.${key}\\s*(\\?\\?|\\|\\|)?=(?!=)`
    const merge = `Object\\.assign\\(${state},\\s*\\{([^{}]*,)?\\s*${key}\\s*[:,}]`
    return new RegExp(`(?<![\\w$.])(${assignment}|${merge})`).test(source)
  })
}

/** Whether no message is left in flight, and some property or goal has seen its state change. */
function hasFinished(scenario: Scenario, run: Run): boolean {
  if (scenario.until < shortUntil) return false
  if (Object.values(run.stats.messages).some(({ inFlight }) => inFlight > 0)) return false
  const allKinds = Object.values(scenario.nodes).map(({ kind }) => kind)
  return [...scenario.holds, ...scenario.reaches].some((property) => {
    const { name, kinds } = property
    const isExercised = run.properties.some((it) => it.name === name && it.exercised > 0)
    if (!isExercised || name === noCrash.name) return false
    const fields = listFinalReads(scenario, run, property)
    return repeatRun(scenario, run, kinds.length > 0 ? kinds : allKinds, fields).hasChanged
  })
}

/** Lists the fields that a predicate reads of the final states; none if that cannot be told. */
function listFinalReads({ nodes }: Scenario, { states }: Run, property: Property): string[] {
  const { rule, watchedView } = property
  // A view that never has a value has its own diagnostic.
  if (rule?.type !== 'state' || watchedView !== undefined) return []
  const fields = new Set<string>()
  // Code that takes any value, such as a matcher or `JSON.stringify`, probes for fields.
  let isGeneric = false
  const traps: ProxyHandler<object> = {
    get(state, field) {
      if (typeof field === 'symbol') isGeneric = true
      else fields.add(field)
      return Reflect.get(state, field)
    },
    ownKeys(state) {
      isGeneric = true
      return Reflect.ownKeys(state)
    },
  }
  const views = Object.entries(nodes).map(([id, { kind, options }], index) => {
    const state = states[id]
    const watched = isRecord(state) ? new Proxy(state, traps) : state
    return { id, index, kind, options, up: true, isHealthy: true, state: watched }
  })
  try {
    rule.begin(views as WatchedNodes)()
  } catch {
    // The predicate does not accept proxies, as with `structuredClone`.
    return []
  }
  return isGeneric ? [] : [...fields]
}

/**
 * Shows the states of some kinds after each of their steps. Returns the nodes at the end, and
 * whether `fields` changed after the start. An empty list stands for the whole state.
 */
function repeatRun(
  scenario: Scenario,
  { plan }: Run,
  kinds: readonly string[],
  fields: readonly string[],
  visit?: (states: readonly unknown[]) => void,
): { hosts: Simulation['hosts']; hasChanged: boolean } {
  const hashes = new Set<number>()
  const select = (state: unknown) =>
    fields.length > 0 ? fields.map((field) => Object(state)[field]) : state
  const monitor: Property['monitor'] = (nodes) => {
    let hasBooted = false
    const changed = () => {
      const states = nodes.filter(({ kind }) => kinds.includes(kind)).map(({ state }) => state)
      visit?.(states)
      if (hasBooted && hashes.size < 2) hashes.add(new ValueHash(true).hash(states.map(select)))
      return null
    }
    const started = () => {
      hasBooted = true
      changed()
    }
    return { started, changed, missed: changed, exercised: () => 0 }
  }
  const observer: Property = { name: 'idle states', type: 'always', kinds, monitor }
  const observed = { ...scenario, holds: [...scenario.holds, observer] }
  const simulation = new Simulation(observed, { plan, messages: 'trusted' })
  simulation.run()
  return { hosts: simulation.hosts, hasChanged: hashes.size > 1 }
}

/** Returns a diagnostic for each suspicion that all seeds have confirmed. */
export function describeIdleStates(
  { holds, until }: Scenario,
  { seeds, idleStates = {} }: { readonly seeds: number; readonly idleStates?: IdleStates },
  hasOtherCheck: boolean,
): Diagnostic[] {
  const confirmed = Object.keys(idleStates)
    .filter((key) => idleStates[key] === seeds)
    .map((key): Suspicion => JSON.parse(key))
    .filter(([name]) => holds.some((property) => property.name === name))
  const where = pluralize(seeds, 'seed')
  const hasCheckedNothing =
    !hasOtherCheck &&
    holds.every(({ name }) => confirmed.some(([other, field]) => other === name && field === null))
  return confirmed.map(([name, field]) =>
    field === null
      ? {
          code: 'not-exercised',
          case: hasCheckedNothing ? 'idle-property' : 'partly-idle',
          subject: `${name}/until`,
          message: `the fields that '${name}' reads never changed in ${where}, and each run ended before its first timer was due. Raise until${until < shortUntil ? unitAdvice : ', or add a property for the work that ends before that timer'}.`,
        }
      : {
          code: 'suspicious-code',
          case: 'missing-field',
          subject: `${name}/${field}`,
          message: `'${name}' reads the field '${field}', which no state had in ${where}. It may be misspelt or renamed. If it is optional, give it a value in initial, such as undefined.`,
        },
  )
}
