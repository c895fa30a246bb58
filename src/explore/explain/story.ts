import type { SentMessage } from '../../simulation/pinned-network.ts'
import type { Plan } from '../../simulation/plan.ts'
import type { Scenario } from '../../simulation/scenario.ts'
import { type Run, Simulation } from '../../simulation/simulation.ts'
import type { TraceEvent } from '../../trace/journal.ts'
import { pathOf, stateChanges } from '../../trace/state-changes.ts'
import { handlerOf } from './handler-of.ts'
import { partsOf } from './parts-of.ts'

/** An event of a run with what it changed. */
export interface ToldEvent {
  readonly event: TraceEvent
  /** What became of the node's state, in words. */
  readonly changes: readonly string[]
  /** Where the handler that it ran is written, as `lock.ts:12`; `null` when it ran none, or nothing is known. */
  readonly source: string | null
  /** The part of the script that brought it about, as `fault#2`, or `pin#1` that has its message late; else `null`. */
  readonly part: string | null
}

/** Tells where a function is written; an engine in a browser cannot know. */
export type SourceOf = (handler: unknown) => string | null

/** A run with what every event changed. */
export interface ToldRun {
  readonly run: Run
  readonly events: readonly ToldEvent[]
}

/** Runs a plan step by step, to see what each event changes. */
export function tell(scenario: Scenario, plan: Plan, sourceOf: SourceOf = () => null): ToldRun {
  const told = tellBy('copied', scenario, plan, sourceOf)
  // What came of nodes that share their messages, and change them, shows only where they do.
  return told.run.violations.length > 0 ? told : tellBy('shared', scenario, plan, sourceOf)
}

function tellBy(messages: 'copied' | 'shared', scenario: Scenario, plan: Plan, sourceOf: SourceOf): ToldRun {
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
  for (let going = true; going; ) {
    const length = journal.length
    going = simulation.step()
    for (let index = length; index < journal.length; index++) {
      const event = journal.at(index)!
      const host = simulation.hosts.find(({ id }) => id === event.node)
      const source = host && sourceOf(handlerOf(host.spec.definition, event))
      if (source) sources.set(index, source)
    }
    for (const node of nodesActiveSince(length)) {
      const [before, after] = [latest[node], states[node]]
      latest[node] = after
      const at = before === after ? null : lastEventOf(node, length)
      if (at !== null) changes.set(at, stateChanges(before, after))
    }
  }
  const run = simulation.run()
  const partOf = partsOf(scenario, plan, run.sent!)
  const events = [...journal].map((event) => ({
    event,
    changes: changes.get(event.index) ?? [],
    source: sources.get(event.index) ?? null,
    part: partOf(event),
  }))
  return { run, events }

  /** Only the states of these nodes can have changed in this step. */
  function nodesActiveSince(since: number): Iterable<string> {
    const nodes = new Set<string>()
    for (let index = since; index < journal.length; index++) {
      const { kind, node } = journal.at(index)!
      if (kind === 'fault' || kind === 'fault-end' || kind === 'heal') return simulation.nodes
      if (node !== null) nodes.add(node)
    }
    return nodes
  }

  /** The latest event that the node handled in this step. */
  function lastEventOf(node: string, since: number): number | null {
    for (let index = journal.length - 1; index >= since; index--) {
      const event = journal.at(index)!
      if (event.node === node && handled.has(event.kind)) return index
    }
    return null
  }
}

const handled: ReadonlySet<string> = new Set([
  'boot',
  'deliver',
  'corrupted',
  'timeout',
  'synced',
  'worked',
  'crash',
])
const ofTheWorld: ReadonlySet<string> = new Set(['fault', 'heal', 'violation', 'invoke', 'return'])

/** A story: the few events that matter, and how many others there were. */
export interface Plot {
  readonly plot: readonly ToldEvent[]
  readonly omitted: number
}

/** What the faults did, what clients asked for, the events that are `needed` with who sent their messages, and the violation. */
export function plotOfNeeded({ events }: ToldRun, needed: ReadonlySet<number>): Plot {
  const matters = new Set<number>()
  for (const told of events) {
    const { index, kind, cause } = told.event
    if (happensInAnyCase(told) || needed.has(index)) matters.add(index)
    if ((kind === 'deliver' || kind === 'worked') && cause !== null && needed.has(index)) matters.add(cause)
  }
  for (const index of whatUndid(events, matters)) matters.add(index)
  return withOnly(events, matters)
}

/** Where a story has the same change twice, what undid the first: a lock that is lent again has been given back. */
function whatUndid(events: readonly ToldEvent[], plot: ReadonlySet<number>): number[] {
  const latest = new Map<string, number>()
  const told = new Set<string>()
  const found: number[] = []
  for (const { event, changes } of events)
    for (const change of changes) {
      const place = `${event.node} ${pathOf(change)}`
      const again = `${event.node} ${change}`
      if (plot.has(event.index)) {
        if (told.has(again)) found.push(latest.get(place)!)
        told.add(again)
      }
      latest.set(place, event.index)
    }
  return found
}

/**
 * What the faults did, what clients asked for, the deliveries of `necessary` messages (or, if that is unknown, all that
 * changed a state), where these were sent, and the violation.
 */
export function plotOfMessages(
  { run, events }: ToldRun,
  necessary: ReadonlySet<SentMessage> | undefined,
): Plot {
  const violation = run.violations[0]
  const matters = new Set<number>()
  for (const told of events) {
    const { event, changes } = told
    const { kind, index, cause } = event
    if (happensInAnyCase(told)) matters.add(index)
    if (kind === 'deliver' || kind === 'corrupted') {
      const isNecessary = necessary
        ? [...necessary].some(
            (sent) => sent.message === event.detail && sent.to === event.node && sent.from === event.peer,
          )
        : changes.length > 0
      if (!isNecessary) continue
      matters.add(index)
      if (cause !== null) matters.add(cause)
    }
  }
  const last = events.findLast(({ event }) => event.node === violation?.node && handled.has(event.kind))
  if (last && violation?.node) matters.add(last.event.index)
  for (const index of whatTheyChanged(events, matters, last)) matters.add(index)
  return withOnly(events, matters)
}

/** Whether it comes of the script, or ends the story. */
function happensInAnyCase({ event: { kind, at, detail }, part }: ToldEvent): boolean {
  if (kind === 'boot') return at > 0 || detail === 'added' || part !== null
  return ofTheWorld.has(kind) || part !== null || kind === 'crash'
}

function withOnly(events: readonly ToldEvent[], matters: ReadonlySet<number>): Plot {
  const plot = events.filter(({ event }) => matters.has(event.index))
  return { plot, omitted: events.length - plot.length }
}

/**
 * The events that had last set what events of the plot change, and, at other nodes, what the last of them sets alike
 * (a second leader asks for the first). Messages that would have been sent again are found this way: dropping a single
 * one does not show that they matter.
 */
function whatTheyChanged(
  events: readonly ToldEvent[],
  plot: ReadonlySet<number>,
  last: ToldEvent | undefined,
): number[] {
  const setters = new Map<string, { readonly index: number; readonly change: string }[]>()
  const found: number[] = []
  for (const { event, changes } of events) {
    for (const change of changes) {
      const place = `${event.node} ${pathOf(change)}`
      const before = setters.get(place) ?? []
      if (plot.has(event.index) && before.length > 0) found.push(before.at(-1)!.index)
      setters.set(place, [...before, { index: event.index, change }])
    }
  }
  for (const change of last?.changes ?? [])
    for (const [place, settings] of setters) {
      const latest = settings.at(-1)!
      const isAlike = place.endsWith(` ${pathOf(change)}`) && latest.change === change
      if (isAlike) found.push(latest.index)
    }
  return found
}
