import type { History } from '../../checkers/history.ts'
import type { ConditionalFault, States } from '../../faults/fault.ts'
import { UsageError } from '../../kernel/errors.ts'
import type { Micros } from '../../kernel/time.ts'
import { dropWarmUp } from '../../metrics/series.ts'
import type { Delivery, Output, Send } from '../../node/effects.ts'
import type { NodeInstance } from '../../node/instance/node-instance.ts'
import { evaluateFilter } from '../filter.ts'
import { PredicateGuard } from '../isolation/predicate-guard.ts'
import type { StateListener } from '../loop/driver-control.ts'
import { type EventList, entryKinds } from '../loop/event-list.ts'
import type { EffectFeed, EffectReader } from '../reactions/effect-feed.ts'
import { addOperationLatency } from '../recording/operation-latency.ts'
import type { RunRecorder } from '../recording/run-recorder.ts'
import type { Scenario } from '../scenario/scenario.ts'
import type { NodeWatcher } from '../simulation-options.ts'
import type { PropertyChecker, UnmetGoal } from './property-checker.ts'

/**
 * Forwards node state changes to the property checker, conditional faults (those injected once a
 * predicate of the states holds) and the `watch` hook of tools.
 */
export class Observer implements EffectReader {
  /** The nodes' outputs and sent messages; `null` unless they are read or recorded. */
  feed: EffectFeed | null = null
  driverListener: StateListener | null = null
  private readonly eventList: EventList
  private readonly recorder: RunRecorder
  private readonly checker: PropertyChecker
  private readonly scenario: Scenario
  private readonly states: States
  private readonly indexes: ReadonlyMap<string, number>
  /** The conditional faults that have not been triggered yet. */
  private conditions: readonly ConditionalFault[]
  /** Number of violations already written to the recorded trace. */
  private recordedCount = 0
  /** Used only in checked runs. */
  private readonly guard = new PredicateGuard()
  /** For steps whose write is pending. It has its own budget, so as not to use up that of `guard`. */
  private readonly pendingGuard = new PredicateGuard()
  private readonly listener: ReturnType<NodeWatcher> | null
  private isCheckingWithinEvent = false

  constructor(
    eventList: EventList,
    recorder: RunRecorder,
    checker: PropertyChecker,
    scenario: Scenario,
    conditions: readonly ConditionalFault[],
    states: States,
    indexes: ReadonlyMap<string, number>,
    watch?: NodeWatcher,
  ) {
    this.eventList = eventList
    this.recorder = recorder
    this.checker = checker
    this.scenario = scenario
    this.conditions = conditions
    this.states = states
    this.indexes = indexes
    this.listener = watch?.(checker.views) ?? null
  }

  /** Whether a conditional fault or a tool needs to see changes that no property reads. */
  get seesEveryChange(): boolean {
    return (
      this.conditions.length > 0 ||
      (this.listener ?? this.driverListener) !== null ||
      this.feed !== null
    )
  }

  onStateChange(instance: NodeInstance): void {
    this.checkDurableState(instance)
    this.notifyWatchers(instance)
  }

  /** Shows properties a node's state, outputs and sent messages. */
  checkDurableState(instance: NodeInstance): void {
    const { dirtyTracker } = instance
    // A bitmask of the parts of the state that changed; 0 if no property needs to know.
    const dirtyMask = dirtyTracker === null ? 0 : this.checker.getDirtyMask(instance, dirtyTracker)
    // Publish the node's outputs and sent messages, which the feed holds until its writes are
    // durable.
    if (this.feed !== null) this.feed.release(instance)
    if (dirtyMask === 0) return
    if (this.recorder.messageObserver?.isFullCheck !== true)
      this.checkProperties(instance, dirtyMask)
    else this.checkPropertiesGuarded(instance, dirtyMask)
  }

  // A method of its own, because its closure would cost every call of the caller an allocation.
  private checkPropertiesGuarded(instance: NodeInstance, dirtyMask: number): void {
    this.guard.run([instance], () => this.checkProperties(instance, dirtyMask))
  }

  /** Checks properties while a handler runs. Returns false if the run has stopped. */
  checkWithinEvent(instance: NodeInstance): boolean {
    const { checker } = this
    this.isCheckingWithinEvent = true
    if (instance.dirtyTracker !== null && !checker.stopped)
      this.checkProperties(instance, checker.getDirtyMask(instance, instance.dirtyTracker))
    this.notifyDriver(instance, true)
    this.isCheckingWithinEvent = false
    return !checker.stopped
  }

  /** Notifies tools and conditional faults of a node's change. */
  notifyWatchers(instance: NodeInstance): void {
    this.listener?.(this.checker.views[instance.index]!, this.eventList.now)
    this.notifyDriver(instance)
    if (this.conditions.length > 0) this.readStates(this.checkConditions.bind(this), this.guard)
  }

  private notifyDriver(instance: NodeInstance, isWithinEvent?: true): void {
    const failure = this.driverListener?.(isWithinEvent)
    if (failure === undefined) return
    this.checker.onConditionFailure(instance, failure, this.eventList.now, this.recorder.events)
    this.recordViolations()
  }

  private checkProperties(instance: NodeInstance, dirtyMask: number): void {
    if (this.checker.onStateChange(instance, dirtyMask, this.eventList.now, this.recorder.events))
      this.recordViolations()
  }

  /**
   * Reports a change for which properties are not evaluated now, such as one that is not yet
   * durable. `now` is given for a step, as opposed to an upgrade.
   */
  onUncheckedChange(instance: NodeInstance, now?: Micros): void {
    if (this.recorder.messageObserver?.isFullCheck !== true)
      this.checker.onUncheckedChange(instance, now)
    else this.pendingGuard.run([instance], () => this.checker.onUncheckedChange(instance, now))
    this.feed?.holdUntilDurable(instance)
  }

  onOutput(output: Output): void {
    this.checker.onOutput(output, this.recorder.events)
    this.recordViolations()
  }

  onSend(send: Send): void {
    this.checker.onSend(send, this.recorder.events)
    this.recordViolations()
  }

  onDeliver(delivery: Delivery): void {
    this.checker.onDeliver(delivery, this.recorder.events)
    this.recordViolations()
  }

  onMembershipChange(instance: NodeInstance): void {
    if (this.checker.onMembershipChange(instance, this.eventList.now, this.recorder.events))
      this.recordViolations()
  }

  onHandlerError(instance: NodeInstance, error: unknown): void {
    // The error is that of a property, not of the node.
    if (this.isCheckingWithinEvent) throw error
    this.checker.onHandlerError(instance, error, this.eventList.now, this.recorder.events)
    this.recordViolations()
    // A program's event is not atomic, so its state counts even if the event ends in a crash.
    if (instance.spec.definition.isReal) this.checkWithinEvent(instance)
  }

  /** Checks predicates that read a clock, up to `end`. Returns false if the run has stopped. */
  passTime(end: Micros): boolean {
    const { checker, eventList, recorder } = this
    if (end >= eventList.now)
      checker.passTime(eventList, end, recorder.events, () => this.recordViolations())
    return !checker.stopped
  }

  /** Disables all remaining conditional faults. */
  cancelConditionalFaults(): void {
    this.conditions = []
  }

  /** Called when all faults have ended, from which point liveness properties count. */
  onHeal(): void {
    this.checker.onHeal(this.eventList.now, this.recorder.events)
  }

  /** At the end of a run, evaluates the invariants that a database's lock has kept waiting. */
  checkLockedTables(instances: readonly NodeInstance[]): void {
    const { checker } = this
    for (const instance of instances) {
      if (checker.stopped && !checker.isCompletedEarly) return
      if (!instance.spec.definition.database?.releaseLocks(instance)) continue
      this.checkDurableState(instance)
      this.notifyDriver(instance, true)
    }
  }

  /** Runs the final checks. */
  onEnd(history: History, isComplete: boolean, unmetGoals?: UnmetGoal[]): void {
    const { eventList, recorder, scenario } = this
    const { notes } = recorder.counters
    const all = addOperationLatency(recorder.measures, history, scenario.measures)
    const measures = dropWarmUp(all, scenario.measures.warmUp)
    this.readStates(
      () =>
        this.checker.onEnd(
          { at: eventList.now, history, notes, measures, isCutShort: !isComplete },
          recorder.events,
          unmetGoals,
        ),
      new PredicateGuard(),
    )
    this.recordViolations()
  }

  private readStates(read: () => void, guard: PredicateGuard): void {
    if (this.recorder.messageObserver?.isFullCheck !== true) read()
    else guard.run(this.checker.views, read)
  }

  private checkConditions(): void {
    const met = this.conditions.filter((condition) => this.isMet(condition))
    if (met.length === 0) return
    this.conditions = this.conditions.filter((condition) => !met.includes(condition))
    for (const { when, fault, delay } of met) {
      this.recorder.counters.matched.add(when)
      this.eventList.schedule(this.eventList.now + (delay ?? 0), entryKinds.fault, -1, fault)
    }
  }

  private isMet(condition: ConditionalFault): boolean {
    try {
      return evaluateFilter('when', () => condition.when(this.states))
    } catch (error) {
      const index = this.scenario.faults.indexOf(condition)
      throw new UsageError(
        `Expected when of faults[${index}] of the scenario '${this.scenario.title}' to return a result for every state, but it threw ${String(error)}.`,
        { cause: error },
      )
    }
  }

  recordViolations(): void {
    const { violations } = this.checker
    for (; this.recordedCount < violations.length; this.recordedCount++) {
      const violation = violations[this.recordedCount]!
      this.recorder.recordViolation(this.indexes.get(violation.node ?? '') ?? -1, violation)
    }
  }
}
