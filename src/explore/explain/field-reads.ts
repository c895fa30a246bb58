// Finds which fields handlers and properties read, by rerunning a plan with proxies in place of the
// states. A rerun that differs from the original, because some code noticed the proxies, is
// discarded: the explanation then has less detail, but none that is wrong.

import type { NodeView, Property, WatchedNodes } from '../../checkers/property.ts'
import type { Interceptor } from '../../simulation/interceptor.ts'
import type { Scenario } from '../../simulation/scenario/scenario.ts'
import { type Run, Simulation, type SimulationOptions } from '../../simulation/simulation.ts'
import { type Reads, ReadTracker } from './read-tracker.ts'

/** What a property read, by node. */
export interface PropertyReads {
  /** In the evaluation that failed. */
  readonly last: ReadonlyMap<string, Reads>
  /** In any evaluation. */
  readonly ever: ReadonlyMap<string, Reads>
}

/** The options of both reruns. */
export interface ReadOptions {
  readonly vitals: Int32Array | undefined
  readonly stop: () => boolean
}

/** Events between two calls of `stop`. */
const eventsPerCheck = 64

/**
 * Returns what each handler read, by journal index. Generator nodes and Node.js programs keep their
 * data in variables, and are not tracked.
 */
export function findHandlerReads(
  scenario: Scenario,
  run: Run,
  options: ReadOptions,
): ReadonlyMap<number, Reads> {
  const tracker = new ReadTracker()
  const found = new Map<number, Reads>()
  const interceptor: Interceptor = {
    handle(instance, _event, proceed) {
      const { id, state, spec } = instance
      if (spec.definition.run !== null || spec.definition.isReal) return proceed()
      const reads: Reads = new Map()
      found.set(simulation.journal!.length - 1, reads)
      instance.state = tracker.watch(id, state)
      try {
        tracker.record(new Map([[id, reads]]), proceed)
      } finally {
        instance.state = state
      }
    },
    send: (_from, _to, _type, message) => message,
  }
  const simulation = createRerun(scenario, run, options, { interceptor, record: true })
  return isReproduced(simulation, run, options) ? found : new Map()
}

/** @param scenario The scenario, restricted to the violated property. */
export function findPropertyReads(
  scenario: Scenario,
  run: Run,
  options: ReadOptions,
): PropertyReads {
  const none = { last: new Map(), ever: new Map() }
  const [property] = scenario.holds
  if (property === undefined || property.kinds.length === 0) return none
  const tracker = new ReadTracker()
  const ever = new Map<string, Reads>()
  let last = new Map<string, Reads>()
  let watchedNodes: WatchedNodes = []
  const capture = (nodes: WatchedNodes) => {
    watchedNodes = nodes.map((node) =>
      Object.create(node, { state: { get: () => tracker.watch(node.id, node.state) } }),
    )
  }
  const record = <Result>(evaluate: () => Result): Result => {
    const reads = new Map<string, Reads>()
    const result = tracker.record(reads, evaluate)
    if (reads.size > 0) last = reads
    for (const [node, fields] of reads)
      if (!ever.has(node) || ever.get(node)!.size < 1_000)
        ever.set(node, new Map([...(ever.get(node) ?? []), ...fields]))
    return result
  }
  const { rule } = property
  const isStateless = rule?.type === 'state' || rule?.type === 'progress'
  const monitor: Property['monitor'] = (nodes) => {
    capture(nodes)
    // A predicate on one state is evaluated once, at the end.
    if (isStateless) return property.monitor(nodes)
    const inner = property.monitor(watchedNodes)
    const probes = (['changed', 'regrouped', 'missed'] as const).flatMap((name) => {
      const notify = inner[name]?.bind(inner)
      const probe = (node: NodeView, now: number) =>
        record(() => notify!(watchedNodes[node.index]!, now))
      return notify === undefined ? [] : [[name, probe] as const]
    })
    return Object.assign(inner, Object.fromEntries(probes))
  }
  const probed = { ...scenario, holds: [{ ...property, monitor }] }
  if (!isReproduced(createRerun(probed, run, options), run, options)) return none
  try {
    if (isStateless) record(() => rule.begin(watchedNodes)())
  } catch {
    // The predicate does not accept proxies, as with `structuredClone`.
    return none
  }
  return { last, ever }
}

function createRerun(
  scenario: Scenario,
  { plan }: Run,
  { vitals }: ReadOptions,
  options: SimulationOptions = {},
): Simulation {
  return new Simulation(scenario, {
    plan,
    messages: 'trusted',
    ...(vitals && { vitals }),
    ...options,
  })
}

function isReproduced(simulation: Simulation, original: Run, { stop }: ReadOptions): boolean {
  try {
    while (simulation.steps(eventsPerCheck) === eventsPerCheck)
      if (simulation.events > original.events || stop()) return false
    const { hash, violations } = simulation.run()
    return hash === original.hash && violations[0]?.property === original.violations[0]?.property
  } catch {
    // A property that rejects proxies ends the run with an error.
    return false
  }
}
