// Reruns a plan (the inputs of a run) and annotates each event with what the journal (the run's
// event log) leaves out: its state changes, the messages that it sent, the timers that it set, and
// its source location.

import { indexById } from '../../problems/node-lists.ts'
import type { Change } from '../../simulator/data/change.ts'
import { cloneGraph } from '../../simulator/data/clone.ts'
import { mayHideState, withDeclaredContents } from '../../simulator/data/hidden-state.ts'
import type { AnyMessage } from '../../simulator/node/context.ts'
import type { NodeDefinition } from '../../simulator/node/definition.ts'
import type {
  CommandLog,
  EventDescriber,
  EventDescription,
  Handles,
  Notice,
  Wait,
} from '../../simulator/node/event-describer.ts'
import { getMonotonicOrigin } from '../../simulator/node/instance/clock.ts'
import type { NodeInstance } from '../../simulator/node/instance/node-instance.ts'
import { findCalledRule } from '../../simulator/node/variants/named-rules.ts'
import type {
  InterceptedEvent,
  Interceptor,
  SendArguments,
  StepInput,
} from '../../simulator/simulation/interceptor.ts'
import { noCrash } from '../../simulator/simulation/properties/property-checker.ts'
import type { Violation } from '../../simulator/simulation/properties/violation.ts'
import type { Plan } from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { type Run, Simulation } from '../../simulator/simulation/simulation.ts'
import { type Call, isLocal } from '../../simulator/trace/calls/call.ts'
import { hideChangedCredentials } from '../../simulator/trace/credentials.ts'
import type { Journal, TraceEvent } from '../../simulator/trace/journal.ts'
import { describeRole } from '../../simulator/trace/node-status.ts'
import { listStateChanges } from '../../simulator/trace/state-changes.ts'
import { describeThrow } from '../../simulator/trace/violation-text.ts'
import type { BaseFinder } from '../departures/base.ts'
import { type Comparison, RunComparer } from '../departures/compare-step.ts'
import { type DescribedCall, describeCalls } from './described-calls.ts'
import {
  EffectRecorder,
  type Effects,
  getMessage,
  listPendingTimers,
  type Send,
} from './effect-recorder.ts'
import { findHandler } from './event-handler.ts'
import { attributeScriptEntries } from './script-attribution.ts'
import { type GeneratorCall, type SourceLocator, StepSources } from './step-sources.ts'
import { detailedMessages } from './timeline/byte-text.ts'

/** A trace event with its state changes and its origin. */
export interface AnnotatedEvent {
  readonly event: TraceEvent
  /** The changes to the node's state. */
  readonly changes: readonly Change[]
  /**
   * The handler's source location, such as `lock.ts:12`; `null` if unknown or if no handler ran.
   */
  readonly source: string | null
  /**
   * The entry of the plan's listing (its script) that caused or delayed the event, such as
   * `fault#2` or `pin#1` (a message with a fixed delay); otherwise `null`.
   */
  readonly scriptEntry: string | null
  /** The node's own account of the event, if it is a Node.js program. */
  readonly description?: EventDescription | undefined
}

/** An event of an annotated run. */
export interface RecordedEvent extends AnnotatedEvent, Effects {
  /** All script entries that concern the event; `scriptEntry` is the first. */
  readonly scriptEntries: readonly string[]
  /** The sending of the message that the event concerns. */
  readonly origin: Send | undefined
  /** False if the run was too long to compare the states before and after this event. */
  readonly hasKnownChanges: boolean
  /** Whether the node may have state that `changes` cannot show, such as private fields. */
  readonly mayHideChanges: boolean
  /** How far the node's clock was ahead of the simulation's, in µs. */
  readonly clockOffset: number
  /** The node's role afterwards, such as `leader of term 2`, if its state shows one. */
  readonly role: string | null
  /** How it compares with what its node's base would do; `undefined` if there is no base. */
  readonly comparison: Comparison | undefined
}

/** A node at the end of a run. */
export interface FinalNode {
  readonly id: string
  readonly status: 'up' | 'down' | 'paused' | 'absent'
  readonly definition: NodeDefinition
  readonly state: object
  /** The time that each pending timer has left, in µs. */
  readonly timers: ReadonlyMap<string, number>
  /** What its monotonic clock (`ctx.steadyNow`) read at the start of the run, in µs. */
  readonly clockOrigin: number
  /** The call without a timeout that a generator waits in. */
  readonly pendingCall?: { readonly to: string; readonly type: string } | undefined
  /** What a Node.js program is waiting for; `null` for other nodes. */
  readonly pending: readonly Wait[] | null
  /** The sockets and timers of real code; `null` for other nodes. */
  readonly handles: Handles | null
  readonly notices: readonly Notice[]
}

export interface AnnotatedRun {
  readonly calls: readonly DescribedCall[]
  /** The calls of processes to their own machines, under `races()`. */
  readonly localCalls: readonly Call[]
  readonly commandLogs: readonly CommandLog[]
  readonly run: Run
  readonly events: readonly RecordedEvent[]
  readonly nodes: readonly FinalNode[]
  /** The first error that a handler threw. */
  readonly thrown: unknown
}

interface AnnotateOptions {
  readonly locateSource?: SourceLocator | undefined
  /** Progress counters shared with a watchdog thread. */
  readonly vitals?: Int32Array | undefined
  /** The only events after which to take a snapshot of the state. By default, all. */
  readonly snapshotsAfter?: ReadonlySet<number> | undefined
  /** The hash of the run to reproduce. */
  readonly hash?: string
  /** If given, steps are compared with those of their bases. */
  readonly findBase?: BaseFinder | undefined
  /** Whether the caller reads only fields and logs from the describers. */
  readonly skipsDescriptions?: boolean
  /** Called after each event in which a node ran, before any node runs again. */
  readonly afterEvent?: (
    event: number,
    instances: readonly NodeInstance[],
    describers: ReadonlyMap<string, EventDescriber | undefined>,
  ) => void
}

/**
 * The kinds of events that can change a node's state. `synced` ends a disk sync, and `worked` ends
 * simulated CPU work.
 */
export const handlerKinds: ReadonlySet<string> = new Set([
  'boot',
  'deliver',
  'corrupted',
  'timeout',
  'synced',
  'worked',
  'crash',
])

/** Returns the event that a node is handling. */
export function findCurrentEvent(journal: Journal, node: string): TraceEvent {
  for (let index = journal.length - 1; ; index--) {
    const event = journal.at(index)!
    if (event.node === node && handlerKinds.has(event.kind)) return event
  }
}

/** Runs a plan step by step, recording the state changes and effects of each event. */
export function annotateRun(
  scenario: Scenario,
  plan: Plan,
  options: AnnotateOptions = {},
): AnnotatedRun {
  const isReproduced = ({ run: { violations, hash } }: AnnotatedRun) =>
    violations.length > 0 && hash === (options.hash ?? hash)
  const withCopies = new Annotator(scenario, plan, options, true).run()
  if (isReproduced(withCopies)) return withCopies
  // A bug caused by mutating a shared message shows only when messages are shared.
  const shared = new Annotator(scenario, plan, options, false).run()
  if (isReproduced(shared) || !shared.events.some(({ comparison }) => comparison)) return shared
  const plain = annotateRun(scenario, plan, { ...options, findBase: undefined })
  const changed = new Set(shared.events.map(({ event, comparison }) => comparison && event.node))
  const events = plain.events.map((each) =>
    changed.has(each.event.node) && handlerKinds.has(each.event.kind)
      ? { ...each, comparison: unknownComparisons.outsideData }
      : each,
  )
  return { ...plain, events }
}

const unknownComparisons = {
  outsideData: { type: 'unknown', reason: 'the handlers change data outside their state' },
  longRun: { type: 'unknown', reason: 'the run is too long' },
  generator: { type: 'unknown', reason: 'the node is a generator' },
} as const

/** Runs a plan once, and annotates its events. */
class Annotator implements Interceptor {
  private readonly stepSources: StepSources
  private readonly sources = new Map<number, string | null>()
  private readonly changes = new Map<number, Change[]>()
  private readonly eventsWithHiddenState = new Set<number>()
  private readonly clockOffsets = new Map<number, number>()
  private readonly roles = new Map<number, string | null>()
  private readonly descriptions = new Map<number, EventDescription | undefined>()
  private readonly comparisons = new Map<number, Comparison | undefined>()
  private readonly comparer: RunComparer
  /** The node whose handler threw, as it was before the crash that this causes. */
  private nodeAtError: FinalNode | null = null
  private thrown: unknown
  /** For a generator's step: its first send, or else the wait that it ended, or else began. */
  private readonly generatorCalls = new Map<number, GeneratorCall | undefined>()
  private readonly lastWaits = new Map<string, GeneratorCall | undefined>()
  /** The journal entries that have been annotated. */
  private readonly events: TraceEvent[] = []
  private readonly options: AnnotateOptions
  private readonly copiesMessages: boolean
  private readonly effects: EffectRecorder
  private readonly simulation: Simulation
  private readonly instances: ReadonlyMap<string, NodeInstance>
  /** By node. Only real code has one; it describes events as requests and file calls. */
  private readonly describers: ReadonlyMap<string, EventDescriber | undefined>
  /** Each node's state after its latest event; absent if no snapshot was taken then. */
  private readonly snapshots: Map<string, unknown>

  /** @param copiesMessages Whether each recipient gets its own copy of a message. */
  constructor(scenario: Scenario, plan: Plan, options: AnnotateOptions, copiesMessages: boolean) {
    this.options = options
    this.copiesMessages = copiesMessages
    this.stepSources = new StepSources(options.locateSource)
    this.comparer = new RunComparer(options.findBase ?? (() => null))
    const nodes = plan.nodes ?? Object.keys(scenario.nodes)
    this.effects = new EffectRecorder(plan, nodes, (node) => this.findCurrentEvent(node))
    this.simulation = new Simulation(scenario, {
      plan,
      record: true,
      recordSent: true,
      recordCalls: true,
      states: 'immutable',
      // Both modes pass messages by reference; `shared` also looks for a mutated one.
      messages: copiesMessages ? 'trusted' : 'shared',
      interceptor: this,
      timers: this.effects,
      ...(options.vitals && { vitals: options.vitals }),
    })
    this.simulation.components.workScheduler.onSubmit = ({ id }, item) =>
      this.effects.getEffects(this.findCurrentEvent(id).index).workStarted.push(item)
    // `hosts` are the running nodes.
    const { hosts, states } = this.simulation
    this.instances = indexById(hosts)
    this.describers = new Map(
      hosts.map((instance) => [instance.id, instance.spec.definition.createDescriber?.(instance)]),
    )
    if (options.skipsDescriptions)
      for (const describer of this.describers.values()) describer?.skipDescriptions?.()
    this.snapshots = new Map(hosts.map(({ id }) => [id, withDeclaredContents(states[id])]))
  }

  run(): AnnotatedRun {
    const journal = this.simulation.journal!
    // Boots the nodes.
    this.simulation.steps(0)
    do this.annotateUpTo(journal.length)
    while (this.simulation.step())
    const run = this.simulation.run()
    this.annotateUpTo(journal.length)
    if (run.violations.length === 0) this.reviseDescriptions()

    this.effects.recordHits(run.calls!)
    const entries = attributeScriptEntries(
      this.simulation.scenario,
      this.simulation.plan,
      this.events,
      run.sent!,
      this.effects,
    )
    const recordedEvents = this.events.map((event) =>
      this.toRecordedEvent(event, entries.get(event.index) ?? [], run),
    )
    const nodes = this.simulation.hosts.map((instance) =>
      instance.id === this.nodeAtError?.id ? this.nodeAtError : this.describeNode(instance),
    )
    const commandLogs = [...this.describers.values()].flatMap(
      (describer) => describer?.listCommands?.() ?? [],
    )
    return {
      run,
      events: recordedEvents,
      nodes,
      thrown: this.simulation.components.checker.conditionError ?? this.thrown,
      localCalls: run.calls!.filter(isLocal),
      calls: describeCalls(run.calls!, this.describers, commandLogs, this.effects),
      commandLogs,
    }
  }

  handle(instance: NodeInstance, _event: InterceptedEvent, proceed: () => void): void {
    const event = this.findCurrentEvent(instance.id)
    this.annotateUpTo(event.index)
    if (instance.clock !== null) this.clockOffsets.set(event.index, instance.localNow - event.at)
    if (event.kind === 'timeout') this.effects.recordTimeout(instance, event)
    if (instance.generator !== null)
      this.generatorCalls.set(event.index, this.lastWaits.get(instance.id))
    try {
      const rule = findCalledRule(proceed)
      if (rule !== null)
        this.sources.set(
          event.index,
          this.stepSources.locateHandler(rule, instance.spec.definition),
        )
    } catch (error) {
      this.nodeAtError ??= this.describeNode(instance)
      this.thrown ??= error
      throw error
    } finally {
      this.annotateUpTo(this.simulation.journal!.length)
    }
  }

  beforeStep(instance: NodeInstance, input: StepInput): void {
    if (input.type === 'crash') this.recordLostWork(instance)
    if (!this.comparer.hasBase(instance)) return
    const { index } = this.findCurrentEvent(instance.id)
    const isAffordable = this.options.snapshotsAfter?.has(index) !== false
    this.comparisons.set(
      index,
      isAffordable || this.comparer.runsSameCode(instance, input)
        ? this.comparer.compare(instance, input)
        : unknownComparisons.longRun,
    )
  }

  send(...[sender, to, , original, call]: SendArguments): AnyMessage {
    const message = this.copiesMessages ? cloneGraph(original).copy : original
    if (detailedMessages.has(original))
      detailedMessages.set(message, detailedMessages.get(original))
    const source =
      call > 0 || to in sender.environment.nodes
        ? this.describers.get(sender.id)?.locateSend?.()
        : null
    const { step } = this.effects.recordSend(sender, to, message, call, source)
    // A call that times out is located where it waited, even if the generator then sends again.
    const isTimedOutCall = this.effects.getEffects(step).timerFired?.wait !== undefined
    if (
      sender.generator !== null &&
      this.effects.getEffects(step).sends.length === 1 &&
      !isTimedOutCall
    )
      this.generatorCalls.set(step, this.stepSources.captureCall(sender.spec.definition))
    return message
  }

  onWait({ id, spec }: NodeInstance): void {
    const wait = this.stepSources.captureCall(spec.definition)
    const { index } = this.findCurrentEvent(id)
    this.lastWaits.set(id, wait)
    if (!this.generatorCalls.has(index)) this.generatorCalls.set(index, wait)
  }

  private recordLostWork(instance: NodeInstance): void {
    for (const { item, sync } of this.simulation.components.workScheduler.listJobs(instance))
      if (sync === null)
        this.effects.getEffects(this.findCurrentEvent(instance.id).index).workLost.push(item)
  }

  private toRecordedEvent(
    event: TraceEvent,
    scriptEntries: readonly string[],
    run: Run,
  ): RecordedEvent {
    const { index, kind, node, peer, detail } = event
    const origin = this.effects.findSend(getMessage(event), peer, node)
    const ownEffects = this.effects.getEffects(index)
    const isThrow = kind === 'violation' && (detail as Violation).property === noCrash.name
    const description = isThrow
      ? {
          label: describeThrow(run.violations.find(({ property }) => property === noCrash.name)!),
        }
      : this.descriptions.get(index)
    const call = this.generatorCalls.get(index)
    // The recipient may have changed the message since.
    const sent =
      kind === 'lost' ? { ...(detail as object), message: origin?.message } : origin?.message
    return {
      event: origin === undefined ? event : { ...event, detail: sent },
      changes: description?.hidesState
        ? []
        : [...(this.changes.get(index) ?? []), ...(description?.changes ?? [])],
      hasKnownChanges: this.changes.has(index) || !handlerKinds.has(kind),
      mayHideChanges: this.eventsWithHiddenState.has(index),
      source:
        description?.source ??
        (call && this.stepSources.locateCall(call)) ??
        this.sources.get(index) ??
        null,
      clockOffset: this.clockOffsets.get(index) ?? 0,
      role: this.roles.get(index) ?? null,
      comparison: this.comparisons.get(index),
      scriptEntry: scriptEntries[0] ?? null,
      scriptEntries,
      description,
      origin,
      ...ownEffects,
    }
  }

  private describeNode(instance: NodeInstance): FinalNode {
    const { id, isMember, up, paused, state } = instance
    return {
      id,
      status: !isMember ? 'absent' : !up ? 'down' : paused ? 'paused' : 'up',
      definition: instance.spec.definition,
      state: instance.spec.definition.database === undefined ? state : {},
      timers: listPendingTimers(instance),
      clockOrigin: getMonotonicOrigin(instance.environment.locate(instance, id).machine),
      pendingCall: instance.generator?.pendingCall,
      pending: this.describers.get(id)?.listPending() ?? null,
      handles: this.describers.get(id)?.listHandles?.() ?? null,
      notices: this.describers.get(id)?.listNotices?.() ?? [],
    }
  }

  private describe(event: TraceEvent): EventDescription | undefined {
    const { kind, node, peer, detail } = event
    const sender = kind === 'deliver' ? this.describers.get(peer!) : undefined
    return (
      this.describers.get(node!)?.describe(event) ?? sender?.describeDeliveryAt?.(node!, detail)
    )
  }

  private reviseDescriptions(): void {
    for (const describer of this.describers.values())
      for (const [index, description] of describer?.listRevisions?.() ?? [])
        this.descriptions.set(index, description)
  }

  private findCurrentEvent(node: string): TraceEvent {
    return findCurrentEvent(this.simulation.journal!, node)
  }

  /** Annotates the new journal entries before `end`, whose handlers have all finished. */
  private annotateUpTo(end: number): void {
    const lastHandled = new Map<string, number>()
    while (this.events.length < end) {
      const event = this.simulation.journal!.at(this.events.length)!
      this.events.push(event)
      const { index, kind, node } = event
      // The crash of a node whose handler threw comes later, and must not change the report.
      if (kind === 'violation') this.reviseDescriptions()
      if (node === null) continue
      if (handlerKinds.has(kind) || kind === 'lost')
        this.descriptions.set(index, this.describe(event))
      // The messages that wait for a paused or busy node are lost within its crash.
      const handled = this.events[lastHandled.get(node) ?? -1]
      if (kind === 'lost' && handled?.kind === 'crash')
        this.effects
          .getEffects(handled.index)
          .unread.push({ from: event.peer!, message: getMessage(event)! })
      if (!handlerKinds.has(kind)) continue
      lastHandled.set(node, index)
      const instance = this.instances.get(node)!
      const { definition } = instance.spec
      this.effects.recordMailbox(instance, event)
      this.sources.set(
        index,
        this.sources.get(index) ??
          definition.locateStep?.(instance.state) ??
          this.stepSources.locateHandler(findHandler(definition, event), definition),
      )
      if (definition.run !== null && kind !== 'crash' && this.comparer.hasBase(instance))
        this.comparisons.set(index, unknownComparisons.generator)
    }
    for (const [node, index] of lastHandled) {
      this.options.afterEvent?.(index, this.simulation.hosts, this.describers)
      const before = this.snapshots.get(node)
      const { state, spec } = this.instances.get(node)!
      this.roles.set(index, describeRole(node, state, spec.definition.lane))
      if (this.options.snapshotsAfter?.has(index) === false) {
        this.snapshots.delete(node)
        continue
      }
      let after: unknown = this.simulation.states[node]
      if (mayHideState(after)) {
        this.eventsWithHiddenState.add(index)
        after = withDeclaredContents(after)
      }
      // An external node reports its fields again when it restarts, which shows what it has lost.
      if (spec.definition.isExternal && this.events[index]!.kind === 'crash')
        after = { ...(before as object), ...(after as object) }
      this.snapshots.set(node, after)
      this.effects.recordCancellations(this.instances.get(node)!, index, before !== undefined)
      if (before === undefined) continue
      // A field that an external node has not yet reported again is unknown, not lost.
      const isKnown = (change: Change) =>
        change.kind !== 'set' || change.path.length > 1 || change.after !== undefined
      const isRealCode = this.describers.get(node) !== undefined
      const rawChanges = listStateChanges(before, after)
      const changes = isRealCode ? rawChanges.map(hideChangedCredentials) : rawChanges
      this.changes.set(index, spec.definition.isExternal ? changes.filter(isKnown) : changes)
    }
  }
}
