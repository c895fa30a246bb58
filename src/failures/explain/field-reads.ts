// Finds which fields handlers and properties read, by rerunning a plan with proxies in place of the
// states. A rerun that differs from the original, because some code noticed the proxies, is
// discarded: the explanation then has less detail, but none that is wrong.

import { getOrCreate } from '../../simulator/data/collections.ts'
import type { NodeSpec } from '../../simulator/node/definition.ts'
import { findFailingNodes } from '../../simulator/properties/failing-nodes.ts'
import { watchClocks } from '../../simulator/properties/guards/clock-reads.ts'
import { overrideFields } from '../../simulator/properties/guards/node-view-fields.ts'
import { listOriginals } from '../../simulator/properties/parts/part-properties.ts'
import {
  MemoryMonitor,
  type Monitor,
  type NodeView,
  type Property,
  type WatchedNodes,
} from '../../simulator/properties/property.ts'
import type { TraceMonitor } from '../../simulator/properties/trace-monitor.ts'
import type { Interceptor } from '../../simulator/simulation/interceptor.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import {
  type Run,
  Simulation,
  type SimulationOptions,
} from '../../simulator/simulation/simulation.ts'
import { hasOwnMessage } from '../../simulator/trace/violation-text.ts'
import { findCurrentEvent } from './causal-trace.ts'
import { type Reads, ReadTracker } from './read-tracker.ts'

/** What a property read: fields by node, and events. */
export interface PropertyReads {
  /** The fields read in the evaluation that failed. */
  readonly last: ReadonlyMap<string, Reads>
  /** What that evaluation read of the property's own memory. */
  readonly memory?: Reads | undefined
  /** The fields read in any evaluation. */
  readonly ever: ReadonlyMap<string, Reads>
  /** The indexes of the events whose outputs or messages it checked. */
  readonly events: readonly number[]
  /** For liveness: the nodes that miss the goal, if their peers meet it. */
  readonly stuckNodes: readonly string[]
  /**
   * For a property of `committedState`: what its predicate read, of groups and of nodes. The other
   * fields then describe the replicas from which the groups' states were taken.
   */
  readonly derived?: PropertyReads
  /** In `derived`: the last state of each group, by the name that `last` uses. */
  readonly groups?: ReadonlyMap<string, unknown>
}

/** The options of both reruns. */
interface ReadOptions {
  /** Returning true abandons the rerun. */
  readonly stop: () => boolean
}

/** Events between two calls of `stop`. */
const eventsPerCheck = 64

/** Generator nodes (with a `run` coroutine) and programs keep their data in variables. */
function isTracked({ definition: { run, isReal, isExternal } }: NodeSpec): boolean {
  return run === null && !isReal && !isExternal
}

/** Returns what each handler read, by event index. */
export function findHandlerReads(
  scenario: Scenario,
  run: Run,
  options: ReadOptions,
): ReadonlyMap<number, Reads> {
  if (!Object.values(scenario.nodes).some(isTracked)) return new Map()
  const tracker = new ReadTracker()
  const found = new Map<number, Reads>()
  const interceptor: Interceptor = {
    handle(instance, _event, proceed) {
      const { id, state, spec } = instance
      if (!isTracked(spec)) return proceed()
      const reads: Reads = new Map()
      found.set(simulation.journal!.length - 1, reads)
      instance.state = tracker.watch(id, state, spec.definition)
      try {
        tracker.record(new Map([[id, reads]]), proceed)
      } finally {
        instance.state = state
      }
    },
    send: (_from, _to, _type, message) => message,
  }
  const simulation = createRerun(scenario, run, { interceptor, record: true })
  return isReproduced(simulation, run, options) ? found : new Map()
}

/**
 * The hooks in which a monitor (the evaluator of a property during a run) may read a node's state:
 * the node changed, it joined or left, or it changed while its writes were not yet durable.
 */
const stateHooks = ['changed', 'regrouped', 'missed'] as const
/** The most paths to remember of one node. */
const pathsMax = 1_000
/** The entry that a predicate objects to may come late in a long log. */
const predicateReadsMax = 10_000
/** Takes the place of a node's id for the reads of a memory. */
const memoryId = ''

/** A property of derived kinds has read their states, and not those of the nodes behind them. */
export function unbindDerived(property: Property): Property {
  const [original, ...others] = listOriginals(property)
  return original!.derivedKinds && others.length === 0 ? original! : property
}

/** @param scenario The scenario, restricted to the violated property. */
export function findPropertyReads(
  scenario: Scenario,
  run: Run,
  options: ReadOptions,
): PropertyReads {
  const reads = trackProperty(scenario, run, options)
  const [property] = scenario.holds
  const original = property && unbindDerived(property)
  if (original === undefined || original === property) return reads
  const derived = trackProperty({ ...scenario, holds: [original] }, run, options)
  return derived.groups ? { ...reads, derived } : reads
}

function trackProperty(scenario: Scenario, run: Run, options: ReadOptions): PropertyReads {
  const none = { last: new Map(), ever: new Map(), events: [], stuckNodes: [] }
  const [property] = scenario.holds
  if (property === undefined || property.type === 'history') return none
  if (property.kinds.length === 0 && property.type === 'eventually' && !property.readsTrace)
    return none
  const arePrinted = property.type === 'eventually' || !hasOwnMessage(run.violations[0]!)
  const tracker = new ReadTracker(arePrinted ? predicateReadsMax : undefined)
  const ever = new Map<string, Reads>()
  const events: number[] = []
  let last = new Map<string, Reads>()
  let memory: Reads | undefined
  let plainNodes: WatchedNodes = []
  let watchedNodes: WatchedNodes[number][] = []
  // An upgrade replaces a node's spec, but a monitor may read states before the rerun exists.
  let hosts: Simulation['hosts'] = []
  const getSpec = ({ id, index }: NodeView) => hosts[index]?.spec ?? scenario.nodes[id]!
  const groups = new Map<string, NodeView>()
  /** A group may be added to the nodes during the run. */
  const watchNewNodes = () => {
    for (const node of plainNodes.slice(watchedNodes.length)) {
      const isGroup = property.derivedKinds?.some(({ kind }) => kind === node.kind)
      const isTaken = groups.get(`group ${node.id}`)?.isThere
      const name = isGroup ? `group ${node.id}${isTaken ? ` (${node.kind})` : ''}` : node.id
      if (isGroup) groups.set(name, node)
      const get = () =>
        tracker.watch(name, node.state, isGroup ? undefined : getSpec(node).definition)
      const clocked = watchClocks(node, (clock, time) => tracker.addClockRead(name, clock, time))
      watchedNodes.push(overrideFields(clocked, { state: get }))
    }
  }
  const record = <Result>(evaluate: () => Result): Result => {
    watchNewNodes()
    const reads = new Map<string, Reads>()
    const result = tracker.record(reads, evaluate)
    if (reads.size > 0) memory = reads.get(memoryId)
    reads.delete(memoryId)
    if (reads.size > 0) last = reads
    for (const [node, fields] of reads) {
      const known = getOrCreate(ever, node, () => new Map())
      if (known.size < pathsMax) for (const [path, value] of fields) known.set(path, value)
    }
    return result
  }
  /** Notes the current event if it raises `exercised`, the count of checks that could fail. */
  const recordEvent = <Result>(inner: Monitor, evaluate: () => Result): Result => {
    const checks = inner.exercised()
    const result = evaluate()
    if (inner.exercised() > checks) events.push(findCurrentEvent(simulation.journal!).index)
    return result
  }
  // `rule` is the property's declarative form; its `begin` binds the predicate to the nodes.
  const { rule } = property
  const isStateless = rule?.type === 'state' || rule?.type === 'progress'
  const monitor: Property['monitor'] = (nodes) => {
    plainNodes = nodes
    watchedNodes = []
    watchNewNodes()
    // A predicate on one state is evaluated once, at the end.
    if (isStateless) return property.monitor(nodes)
    const inner: TraceMonitor = property.monitor(watchedNodes)
    if (arePrinted && rule?.type === 'memory' && rule.hasUserMemory) watchMemory(inner, tracker)
    for (const name of stateHooks) {
      const notify = inner[name]?.bind(inner)
      if (notify === undefined) continue
      const probe = ({ index }: NodeView, argument: never) =>
        record(() => notify(watchedNodes[index]!, argument))
      Object.assign(inner, { [name]: probe })
    }
    const { ended, onOutput, onSend, onDeliver } = inner
    if (ended) inner.ended = (ending) => record(() => ended.call(inner, ending))
    if (onOutput)
      inner.onOutput = (output) => recordEvent(inner, () => onOutput.call(inner, output))
    if (onSend) inner.onSend = (send) => recordEvent(inner, () => onSend.call(inner, send))
    if (onDeliver)
      inner.onDeliver = (delivery) => recordEvent(inner, () => onDeliver.call(inner, delivery))
    return inner
  }
  const probed = { ...scenario, holds: [{ ...property, monitor }] }
  const simulation = createRerun(probed, run, { record: property.readsTrace === true })
  hosts = simulation.hosts
  if (!isReproduced(simulation, run, options)) return none
  const isGoal = isStateless && property.type === 'eventually' && !property.derivedKinds
  const stuckNodes = isGoal ? findFailingNodes(plainNodes, rule.begin) : []
  try {
    if (isStateless) record(() => rule.begin(watchedNodes)())
  } catch {
    // The predicate does not accept proxies, as with `structuredClone`.
    return { ...none, stuckNodes }
  }
  const states = [...groups].flatMap(([name, { isThere, state }]) =>
    isThere ? [[name, state] as const] : [],
  )
  const derived = property.derivedKinds && { groups: new Map(states) }
  return { last, memory, ever, events, stuckNodes, ...derived }
}

function watchMemory(monitor: Monitor, tracker: ReadTracker): void {
  if (monitor instanceof MemoryMonitor) monitor.memory = tracker.watch(memoryId, monitor.memory)
}

function createRerun(scenario: Scenario, { plan }: Run, options: SimulationOptions): Simulation {
  return new Simulation(scenario, {
    plan,
    // Skips copying messages and checking them for mutation.
    messages: 'trusted',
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
