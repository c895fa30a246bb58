// Builds the causal trace of a failure: reruns the plan, annotates each event with its state
// changes, and selects the events worth showing.

import type { Plan } from '../../simulation/scenario/plan.ts'
import type { Scenario } from '../../simulation/scenario/scenario.ts'
import { type Run, Simulation } from '../../simulation/simulation.ts'
import type { SentMessage } from '../../simulation/transport/pinned-network.ts'
import type { TraceEvent } from '../../trace/journal.ts'
import { describeStateChanges, getChangePath } from '../../trace/state-changes.ts'
import { findHandler } from './event-handler.ts'
import { createScriptAttributor } from './script-attribution.ts'

/** A trace event with its state changes and its origin. */
export interface AnnotatedEvent {
  readonly event: TraceEvent
  /** Descriptions of the changes to the node's state. */
  readonly changes: readonly string[]
  /**
   * The handler's source location, such as `lock.ts:12`; `null` if unknown or if no handler ran.
   */
  readonly source: string | null
  /**
   * The entry of the plan's listing (its script) that caused or delayed the event, such as
   * `fault#2` or `pin#1` (a message with a fixed delay); otherwise `null`.
   */
  readonly scriptEntry: string | null
}

/** Returns a function's source location, or `null` if it is unavailable, as in a browser. */
export type SourceLocator = (handler: unknown) => string | null

export interface AnnotatedRun {
  readonly run: Run
  readonly events: readonly AnnotatedEvent[]
}

/** Runs a plan step by step, recording the state changes of each event. */
export function annotateRun(
  scenario: Scenario,
  plan: Plan,
  locateSource: SourceLocator = () => null,
): AnnotatedRun {
  const annotated = annotateWithMessageMode('copied', scenario, plan, locateSource)
  // A bug caused by mutating a shared message shows only when messages are shared.
  return annotated.run.violations.length > 0
    ? annotated
    : annotateWithMessageMode('shared', scenario, plan, locateSource)
}

function annotateWithMessageMode(
  messages: 'copied' | 'shared',
  scenario: Scenario,
  plan: Plan,
  locateSource: SourceLocator,
): AnnotatedRun {
  const simulation = new Simulation(scenario, {
    plan,
    record: true,
    recordSent: true,
    states: 'immutable',
    messages,
  })
  const { states } = simulation
  const latest = { ...states }
  const journal = simulation.journal!
  const changes = new Map<number, string[]>()
  const sources = new Map<number, string>()
  for (let isRunning = true; isRunning; ) {
    const length = journal.length
    isRunning = simulation.step()
    for (let index = length; index < journal.length; index++) {
      const event = journal.at(index)!
      const instance = simulation.hosts.find(({ id }) => id === event.node)
      const source = instance && locateSource(findHandler(instance.spec.definition, event))
      if (source) sources.set(index, source)
    }
    for (const node of listNodesActiveSince(length)) {
      const [before, after] = [latest[node], states[node]]
      latest[node] = after
      const eventIndex = before === after ? null : findLastHandledEvent(node, length)
      if (eventIndex !== null) changes.set(eventIndex, describeStateChanges(before, after))
    }
  }
  const run = simulation.run()
  const findScriptEntry = createScriptAttributor(scenario, plan, run.sent!)
  const events = [...journal].map((event) => ({
    event,
    changes: changes.get(event.index) ?? [],
    source: sources.get(event.index) ?? null,
    scriptEntry: findScriptEntry(event),
  }))
  return { run, events }

  /** Only the states of these nodes can have changed in this step. */
  function listNodesActiveSince(since: number): Iterable<string> {
    const nodes = new Set<string>()
    for (let index = since; index < journal.length; index++) {
      const { kind, node } = journal.at(index)!
      if (kind === 'fault' || kind === 'fault-end' || kind === 'heal') return simulation.nodes
      if (node !== null) nodes.add(node)
    }
    return nodes
  }

  /** The latest event that the node handled in this step. */
  function findLastHandledEvent(node: string, since: number): number | null {
    for (let index = journal.length - 1; index >= since; index--) {
      const event = journal.at(index)!
      if (event.node === node && handlerKinds.has(event.kind)) return index
    }
    return null
  }
}

/**
 * The kinds of events that can change a node's state. `synced` ends a disk sync, and `worked` ends
 * simulated CPU work.
 */
const handlerKinds: ReadonlySet<string> = new Set([
  'boot',
  'deliver',
  'corrupted',
  'timeout',
  'synced',
  'worked',
  'crash',
])
const alwaysShownKinds: ReadonlySet<string> = new Set([
  'fault',
  'heal',
  'violation',
  'invoke',
  'return',
])

/** The events relevant to a failure, and the number of events omitted. */
export interface CausalTrace {
  readonly selected: readonly AnnotatedEvent[]
  readonly omitted: number
}

/**
 * Selects faults, client operations, the violation, the `needed` events, and the events that sent
 * their messages.
 */
export function selectTraceFromSlice(
  { events }: AnnotatedRun,
  needed: ReadonlySet<number>,
): CausalTrace {
  const relevant = new Set<number>()
  for (const annotated of events) {
    const { index, kind, cause } = annotated.event
    if (isAlwaysShown(annotated) || needed.has(index)) relevant.add(index)
    if ((kind === 'deliver' || kind === 'worked') && cause !== null && needed.has(index))
      relevant.add(cause)
  }
  for (const index of findUndoingEvents(events, relevant)) relevant.add(index)
  return selectEvents(events, relevant)
}

/**
 * Where the trace shows the same change twice, finds the event that undid the first: for example,
 * the release between two grants of a lock.
 */
function findUndoingEvents(
  events: readonly AnnotatedEvent[],
  relevant: ReadonlySet<number>,
): number[] {
  const latest = new Map<string, number>()
  const seenChanges = new Set<string>()
  const found: number[] = []
  for (const { event, changes } of events)
    for (const change of changes) {
      const field = `${event.node} ${getChangePath(change)}`
      const changeKey = `${event.node} ${change}`
      if (relevant.has(event.index)) {
        if (seenChanges.has(changeKey)) found.push(latest.get(field)!)
        seenChanges.add(changeKey)
      }
      latest.set(field, event.index)
    }
  return found
}

/**
 * Fallback for when there is no causal slice (a minimal set of events that reproduces the failure).
 * Selects faults, client operations, the violation, and the sends and deliveries of `necessary`
 * messages (if unknown, of all messages that changed a state).
 */
export function selectTraceFromMessages(
  { run, events }: AnnotatedRun,
  necessary: ReadonlySet<SentMessage> | undefined,
): CausalTrace {
  const violation = run.violations[0]
  const relevant = new Set<number>()
  for (const annotated of events) {
    const { event, changes } = annotated
    const { kind, index, cause } = event
    if (isAlwaysShown(annotated)) relevant.add(index)
    if (kind === 'deliver' || kind === 'corrupted') {
      const isNecessary = necessary
        ? [...necessary].some(
            (sent) =>
              sent.message === event.detail && sent.to === event.node && sent.from === event.peer,
          )
        : changes.length > 0
      if (!isNecessary) continue
      relevant.add(index)
      if (cause !== null) relevant.add(cause)
    }
  }
  const last = events.findLast(
    ({ event }) => event.node === violation?.node && handlerKinds.has(event.kind),
  )
  if (last && violation?.node) relevant.add(last.event.index)
  for (const index of findPreviousWriters(events, relevant, last)) relevant.add(index)
  return selectEvents(events, relevant)
}

/** Whether the event comes from the script or is the violation. */
function isAlwaysShown({ event: { kind, at, detail }, scriptEntry }: AnnotatedEvent): boolean {
  if (kind === 'boot') return at > 0 || detail === 'added' || scriptEntry !== null
  return alwaysShownKinds.has(kind) || scriptEntry !== null || kind === 'crash'
}

function selectEvents(
  events: readonly AnnotatedEvent[],
  relevant: ReadonlySet<number>,
): CausalTrace {
  const selected = events.filter(({ event }) => relevant.has(event.index))
  return { selected, omitted: events.length - selected.length }
}

/**
 * Finds the previous writers of the fields that relevant events change, and the events at other
 * nodes that made the same change as `last` (such as the election of the first of two leaders).
 * This also finds retransmitted messages, which dropping one message at a time cannot show to be
 * necessary.
 */
function findPreviousWriters(
  events: readonly AnnotatedEvent[],
  relevant: ReadonlySet<number>,
  last: AnnotatedEvent | undefined,
): number[] {
  const writers = new Map<string, { readonly index: number; readonly change: string }[]>()
  const found: number[] = []
  for (const { event, changes } of events) {
    for (const change of changes) {
      const field = `${event.node} ${getChangePath(change)}`
      const before = writers.get(field) ?? []
      if (relevant.has(event.index) && before.length > 0) found.push(before.at(-1)!.index)
      writers.set(field, [...before, { index: event.index, change }])
    }
  }
  for (const change of last?.changes ?? [])
    for (const [field, writes] of writers) {
      const latest = writes.at(-1)!
      const isSameWrite = field.endsWith(` ${getChangePath(change)}`) && latest.change === change
      if (isSameWrite) found.push(latest.index)
    }
  return found
}
