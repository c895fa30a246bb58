// Reruns a plan (the inputs of a run) and annotates each event with what the journal (the run's
// event log) leaves out: its state changes, the messages that it sent, the timers that it set, and
// its source location.

import { indexById } from '../../protocols/problems/node-lists.ts'
import type { BaseFinder } from '../../search/departures/base.ts'
import { type Comparison, RunComparer } from '../../search/departures/compare-step.ts'
import type { Change } from '../../simulator/data/change.ts'
import { cloneGraph } from '../../simulator/data/clone.ts'
import { getOrCreate } from '../../simulator/data/collections.ts'
import { mayHideState, withDeclaredContents } from '../../simulator/data/hidden-state.ts'
import type { AnyMessage } from '../../simulator/node/context.ts'
import type { EventDescriber, EventDescription } from '../../simulator/node/event-describer.ts'
import { withFunctionWatcher } from '../../simulator/node/function-watcher.ts'
import { getMonotonicOrigin } from '../../simulator/node/instance/clock.ts'
import type { NodeInstance } from '../../simulator/node/instance/node-instance.ts'
import { findCalledRule } from '../../simulator/node/variants/named-rules.ts'
import type {
  InterceptedEvent,
  Interceptor,
  SendArguments,
  StepInput,
} from '../../simulator/simulation/interceptor.ts'
import { withLoopInterrupter } from '../../simulator/simulation/made-up-runs.ts'
import { noCrash } from '../../simulator/simulation/properties/property-checker.ts'
import type { Violation } from '../../simulator/simulation/properties/violation.ts'
import { listPlanNodes, type Plan } from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { type Run, Simulation } from '../../simulator/simulation/simulation.ts'
import { isLocal } from '../../simulator/trace/calls/call.ts'
import { hideChangedCredentials } from '../../simulator/trace/credentials.ts'
import type { TraceEvent } from '../../simulator/trace/journal.ts'
import { describeRole } from '../../simulator/trace/node-status.ts'
import { listStateChanges } from '../../simulator/trace/state-changes.ts'
import { describeThrow } from '../../simulator/trace/violation-text.ts'
import {
  type AnnotatedRun,
  type FinalNode,
  findCurrentEvent,
  handlerKinds,
  type RecordedEvent,
} from './causal-trace.ts'
import { describeCalls } from './described-calls.ts'
import { EffectRecorder, getMessage, listPendingTimers } from './effect-recorder.ts'
import { findHandler } from './event-handler.ts'
import { attributeScriptEntries } from './script-attribution.ts'
import { isUserSource, type UserFunction } from './step-locations.ts'
import { type GeneratorCall, type SourceLocator, StepSources } from './step-sources.ts'
import { detailedMessages } from './timeline/byte-text.ts'
import { UserFunctionRecorder } from './user-functions.ts'

interface AnnotateOptions {
  readonly locateSource?: SourceLocator | undefined
  /** Whether nodes keep their own options, so that the user's functions in them are not located. */
  readonly keepsOptions?: boolean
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
  if (isReproduced(shared)) return shared
  // The run may depend on the identity of an option.
  if (options.locateSource !== undefined && !options.keepsOptions)
    return annotateRun(scenario, plan, { ...options, keepsOptions: true })
  if (!shared.events.some(({ comparison }) => comparison)) return shared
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
  largeRun: { type: 'unknown', reason: 'the run is too long' },
  generator: { type: 'unknown', reason: 'the node is a generator' },
} as const

/** Runs a plan once, and annotates its events. */
class Annotator implements Interceptor {
  private readonly stepSources: StepSources
  private readonly sources = new Map<number, string | null>()
  private readonly functionRecorder: UserFunctionRecorder | null
  private readonly functions = new Map<number, UserFunction[]>()
  private readonly changes = new Map<number, Change[]>()
  private readonly eventsWithHiddenState = new Set<number>()
  private readonly clockOffsets = new Map<number, number>()
  private readonly clockReadings = new Map<string, Map<number, number>>()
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
    const { locateSource, keepsOptions } = options
    this.stepSources = new StepSources(locateSource)
    this.functionRecorder =
      locateSource && !keepsOptions ? new UserFunctionRecorder(locateSource) : null
    this.comparer = new RunComparer(options.findBase ?? (() => null))
    const nodes = listPlanNodes(scenario, plan)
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
    // The plan has been run before, so it ends. A timeout for each step would be slow.
    withLoopInterrupter(null, () => {
      do this.annotateUpTo(journal.length)
      while (this.simulation.step())
    })
    const run = this.simulation.run()
    this.annotateUpTo(journal.length)
    if (run.violations.length === 0) this.reviseDescriptions()

    this.effects.recordHits(run.calls!, this.simulation.components.recorder.hits!)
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
      const rule = findCalledRule(() => this.recordStep(instance, proceed))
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

  boot(instance: NodeInstance, proceed: () => void): void {
    const { definition, options } = instance.spec
    if (this.functionRecorder !== null && !definition.isUserKind && !definition.isReal)
      instance.ctx.options = this.functionRecorder.watch(options)
    try {
      this.recordStep(instance, proceed)
    } catch (error) {
      // The node crashes next, and what that does to its files is not a part of its start.
      this.annotateUpTo(this.simulation.journal!.length)
      throw error
    }
  }

  beforeStep(instance: NodeInstance, input: StepInput): void {
    if (input.type === 'crash') this.recordLostWork(instance)
    if (!this.comparer.hasBase(instance)) return
    const { index } = this.findCurrentEvent(instance.id)
    const isAffordable = this.options.snapshotsAfter?.has(index) !== false
    // What the base calls is not a part of the step.
    withFunctionWatcher(null, () =>
      this.comparisons.set(
        index,
        isAffordable || this.comparer.runsSameCode(instance, input)
          ? this.comparer.compare(instance, input)
          : unknownComparisons.largeRun,
      ),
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

  /** Runs a step, and records the user's functions that it calls, even if one of them throws. */
  private recordStep(instance: NodeInstance, proceed: () => void): void {
    const { id, environment } = instance
    const readings = getOrCreate(this.clockReadings, id, () => new Map<number, number>())
    readings.set(environment.steadyNow(instance), environment.now)
    try {
      withFunctionWatcher(this.functionRecorder, proceed)
    } finally {
      const called = this.functionRecorder?.takeCalls() ?? []
      if (called.length > 0) this.functions.set(this.findCurrentEvent(id).index, called)
    }
  }

  private locateEvent(
    index: number,
    description: EventDescription | undefined,
  ): Pick<RecordedEvent, 'source' | 'functions'> {
    const call = this.generatorCalls.get(index)
    const source =
      description?.source ??
      (call && this.stepSources.locateCall(call)) ??
      this.sources.get(index) ??
      null
    const called = this.functions.get(index)?.filter((each) => each.source !== source)
    if (!called?.length) return { source }
    const functions = isUserSource(source) ? [{ name: '', source }, ...called] : called
    return { source: functions[0]!.source, functions }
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
      ...this.locateEvent(index, description),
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
      clockReadings: this.clockReadings.get(id),
      hasClockDrift: (instance.clock?.driftMax ?? 0) > 0,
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
      // The filter of a report learns from all of them.
      const hidden = rawChanges.map(hideChangedCredentials)
      const changes = isRealCode ? hidden : rawChanges
      this.changes.set(index, spec.definition.isExternal ? changes.filter(isKnown) : changes)
    }
  }
}
