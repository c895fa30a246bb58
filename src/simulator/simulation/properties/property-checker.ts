import { describeErrorOrigin } from '../../kernel/error-origin.ts'
import { UsageError } from '../../kernel/errors.ts'
import { mapPacked } from '../../kernel/map-packed.ts'
import type { Micros } from '../../kernel/time.ts'
import { UnknownNodeError } from '../../node/argument-checks.ts'
import type { Delivery, Output, Send } from '../../node/effects.ts'
import type { DirtyTracker } from '../../node/instance/dirty-tracker.ts'
import type { NodeInstance } from '../../node/instance/node-instance.ts'
import { describeCrash } from '../../node/step.ts'
import {
  type Ending,
  type Monitor,
  type Property,
  readsEveryStep,
  undecided,
} from '../../properties/property.ts'
import { isFrozenWriteError } from '../isolation/message-mutation.ts'
import type { ConditionFailure } from '../loop/driver-control.ts'
import type { Scenario } from '../scenario/scenario.ts'
import { InstanceView } from './instance-view.ts'
import {
  allDirty,
  alwaysDirty,
  groupSubscribers,
  type SubscriberGroup,
  selectTracker,
} from './subscriber-groups.ts'
import { type SimulationClock, TimedPredicate } from './timed-predicate.ts'
import {
  callMonitor,
  needsUpdates,
  notifyMonitor,
  type TrackedProperty,
  toPropertyError,
} from './tracked-property.ts'
import { type Violation, withHints, withLazyMessage } from './violation.ts'

/**
 * The property that no handler throws. It is always checked, and may be listed among a scenario's
 * expected violations (`violates`).
 */
export const noCrash: Property = {
  name: 'no-crash',
  type: 'always',
  // The node kinds whose state changes it observes: none.
  kinds: [],
  monitor: () => ({ exercised: () => 0 }),
}

/** The result of one property in a run. */
export interface PropertyReport {
  readonly name: string
  readonly type: Property['type']
  readonly violated: boolean
  /**
   * How often it was evaluated and could have failed; for `sometimes`, how often it was reached.
   */
  readonly exercised: number
  /** For statistical properties, this run's measurement. */
  readonly measured?: { readonly value: number; readonly unit: string }
  /** @internal Set if the check of the history ran out of budget. */
  readonly isOverBudget?: true
}

export interface UnmetGoal {
  readonly property: Property
  /** Counts it as violated. */
  readonly report: () => void
}

/**
 * Checks a scenario's properties incrementally. A property is evaluated only when a node of a kind
 * that it reads has changed, and only if that change overlaps its read mask. Each property is
 * reported at most once per run, and an unexpected violation stops the run.
 */
export class PropertyChecker {
  readonly violations: Violation[] = []
  /** Whether the run must end: a required property was violated, or `complete` was called. */
  stopped = false
  /** Whether `complete` was called, and no required property has been violated. */
  isCompletedEarly = false
  /** Whether some property could not be decided within its budget. */
  undecided = false
  private readonly overBudget = new Set<string>()
  /** Whether a predicate has read a node's clock, so that the run must call `passTime`. */
  isClockRead = false
  /** The error behind the violation that has `thrownBy`. */
  conditionError: unknown
  /** Set by `continueForErrors`, until the final checks. */
  private countsErrorsOf: ((instance: NodeInstance) => boolean) | null = null
  private readonly properties: TrackedProperty[]
  private readonly groups: readonly SubscriberGroup[]
  /** Indexed by node. */
  readonly views: readonly InstanceView[]
  private readonly crashExpected: boolean
  private readonly prefixChecks: Scenario['prefixChecks']
  private readonly isLastOutput: ((output: Output) => boolean) | undefined

  constructor(
    scenario: Pick<Scenario, 'holds' | 'violates' | 'reaches' | 'endCondition' | 'prefixChecks'>,
    instances: readonly NodeInstance[],
  ) {
    const nodes = mapPacked(instances, (instance) => new InstanceView(instance, this))
    this.views = nodes
    this.isLastOutput = scenario.endCondition?.(nodes)
    this.prefixChecks = scenario.prefixChecks
    const track = (property: Property, expected: boolean): TrackedProperty => {
      const isUnchecked = this.prefixChecks !== undefined && needsWholeRun.has(property.type)
      // A monitor may evaluate a view of the initial states.
      const monitor = isUnchecked
        ? idleMonitor
        : callMonitor({ property }, () => property.monitor(nodes))
      const { reads: readMask = allDirty } = property
      const exercisedPerSkip = property.unread === 'nothing at risk' ? 0 : 1
      // `isAttentive` reports whether the monitor still needs state changes.
      const mayDeactivate = monitor.isAttentive !== undefined
      return {
        property,
        monitor,
        expected,
        readMask,
        exercisedPerSkip,
        skipped: 0,
        violated: false,
        isActive: true,
        mayDeactivate,
        readsClock: false,
        timedPredicate: null,
      }
    }
    this.properties = [
      ...mapPacked(scenario.holds, (property) => track(property, false)),
      ...mapPacked(scenario.violates, (property) => track(property, true)),
      ...mapPacked(scenario.reaches, (property) => track(property, true)),
    ]
    this.crashExpected = scenario.violates.some(({ name }) => name === noCrash.name)
    const groupsByKind = new Map<string, readonly SubscriberGroup[]>()
    const defaultTrackers = new Map<string, readonly DirtyTracker[]>()
    for (const { kind } of nodes)
      if (!groupsByKind.has(kind)) {
        const kindGroups = groupSubscribers(kind, this.properties)
        groupsByKind.set(kind, kindGroups)
        defaultTrackers.set(
          kind,
          mapPacked(kindGroups, () => alwaysDirty),
        )
      }
    this.groups = [...groupsByKind.values()].flat()
    for (const view of nodes) {
      view.groups = groupsByKind.get(view.kind)!
      // Share one array where possible, to avoid a cache miss per node in large clusters.
      const needsNoTracking = view.groups.every(({ createTracker }) => createTracker === null)
      view.trackers = needsNoTracking
        ? defaultTrackers.get(view.kind)!
        : mapPacked(view.groups, ({ createTracker }) => createTracker?.(view.id) ?? alwaysDirty)
    }
    this.refreshActive()
  }

  /** Returns the dirty mask of a node that has handled an event, crashed or started. */
  getDirtyMask(instance: NodeInstance, tracker: DirtyTracker): number {
    // Keeps the call below monomorphic, so that V8 inlines it.
    if (tracker === alwaysDirty) return allDirty
    try {
      return tracker.of(instance.state)
    } catch (error) {
      const view = this.views[instance.index]!
      throw toPropertyError(view.groups[view.trackers.indexOf(tracker)]!.properties[0]!, error)
    }
  }

  /**
   * Evaluates the properties that read the changed parts of a node. Returns true if one was
   * violated.
   */
  onStateChange(instance: NodeInstance, dirtyMask: number, now: Micros, event: number): boolean {
    const view = this.views[instance.index]!
    const { groups, trackers } = view
    const instanceTracker = instance.dirtyTracker
    const before = this.violations.length
    let needsRefresh = false
    for (let i = 0; i < groups.length; i++) {
      const group = groups[i]!
      if (group.isActive === false) continue
      const groupMask =
        trackers[i] === instanceTracker ? dirtyMask : this.getDirtyMask(instance, trackers[i]!)
      if (groupMask === 0) continue
      for (const tracked of group.properties) {
        if (tracked.isActive === false) continue
        if ((groupMask & tracked.readMask) === 0) {
          tracked.skipped += tracked.exercisedPerSkip
          continue
        }
        const message = notifyMonitor(view, tracked, now)
        if (message !== null) {
          this.addViolation(tracked, instance.id, now, event, message)
          needsRefresh = true
        } else if (tracked.mayDeactivate === true && !needsUpdates(tracked)) needsRefresh = true
      }
    }
    if (needsRefresh) this.refreshActive()
    return this.violations.length > before
  }

  /**
   * Tells monitors, through `missed`, of a change that is not checked now, such as one that is not
   * yet durable.
   */
  onUncheckedChange(instance: NodeInstance, now?: Micros): void {
    const view = this.views[instance.index]
    // A copy of a run checks no properties, and has no views.
    if (view === undefined) return
    for (const tracked of this.properties)
      if (tracked.isActive && tracked.monitor.missed)
        callMonitor(tracked, () =>
          tracked.monitor.missed!(view, readsEveryStep(tracked.property, view) ? now : undefined),
        )
  }

  /**
   * Notifies the properties that read a node's kind that it was added or removed. Returns true if
   * one was violated.
   */
  onMembershipChange(instance: NodeInstance, now: Micros, event: number): boolean {
    const before = this.violations.length
    const view = this.views[instance.index]
    if (view === undefined) return false
    for (const tracked of this.properties) {
      if (tracked.violated || !tracked.property.kinds.includes(view.kind)) continue
      const message = callMonitor(tracked, () => tracked.monitor.regrouped?.(view, now) ?? null)
      if (message !== null) this.addViolation(tracked, instance.id, now, event, message)
    }
    this.refreshActive()
    return this.violations.length > before
  }

  /**
   * Checks the predicates that time alone changes from now to `end`, an interval without events. The
   * clock advances to each such change.
   */
  passTime(clock: SimulationClock, end: Micros, event: number, onViolation: () => void): void {
    while (!this.stopped) {
      const times = this.properties.map(
        (tracked) => this.getTimedPredicate(tracked)?.findChange(clock, end) ?? Infinity,
      )
      const earliest = Math.min(...times)
      if (earliest === Infinity) return
      clock.now = earliest
      const tracked = this.properties[times.indexOf(earliest)]!
      tracked.timedPredicate!.acceptValue()
      let message: string | null = null
      for (const view of this.listNodesRead(tracked))
        message ??= notifyMonitor(view, tracked, earliest)
      if (message !== null) {
        this.addViolation(tracked, null, earliest, event, message)
        onViolation()
      }
      this.refreshActive()
    }
  }

  private getTimedPredicate(tracked: TrackedProperty): TimedPredicate | null {
    const { rule } = tracked.property
    if (!tracked.readsClock || !tracked.isActive || rule?.type !== 'state') return null
    // A state counts only once it is durable, and is checked then.
    if (this.listNodesRead(tracked).some(({ instance }) => instance.pendingWriteCount > 0))
      return null
    tracked.timedPredicate ??= new TimedPredicate(rule, this.views)
    return tracked.timedPredicate
  }

  private listNodesRead({ property }: TrackedProperty): InstanceView[] {
    return this.views.filter(({ kind, isThere }) => isThere && property.kinds.includes(kind))
  }

  /** Whether some property has the given callback for outputs or messages. */
  reads(callback: 'onOutput' | 'onSend' | 'onDeliver'): boolean {
    if (callback === 'onOutput' && this.isLastOutput !== undefined) return true
    return this.properties.some(({ monitor }) => monitor[callback] !== undefined)
  }

  onOutput(output: Output, event: number): void {
    for (const tracked of this.properties) {
      const { monitor } = tracked
      if (tracked.violated || monitor.onOutput === undefined) continue
      const message = callMonitor(tracked, () => monitor.onOutput!(output))
      if (message !== null) this.addViolation(tracked, output.node, output.at, event, message)
    }
    if (this.isLastOutput?.(output)) this.complete()
  }

  onSend(send: Send, event: number): void {
    for (const tracked of this.properties) {
      const { monitor } = tracked
      if (tracked.violated || monitor.onSend === undefined) continue
      const message = callMonitor(tracked, () => monitor.onSend!(send))
      if (message !== null) this.addViolation(tracked, send.from, send.at, event, message)
    }
  }

  onDeliver(delivery: Delivery, event: number): void {
    for (const tracked of this.properties) {
      const { monitor } = tracked
      if (tracked.violated || monitor.onDeliver === undefined) continue
      const message = callMonitor(tracked, () => monitor.onDeliver!(delivery))
      if (message !== null) this.addViolation(tracked, delivery.to, delivery.at, event, message)
    }
  }

  onHandlerError(instance: NodeInstance, error: unknown, at: Micros, event: number): void {
    this.addError(instance, error, { node: instance.id, at, event })
  }

  /** Counts as an error of the driver, which the step of `instance` has revealed. */
  onConditionFailure(
    instance: NodeInstance,
    { driver, method, error }: ConditionFailure,
    at: Micros,
    event: number,
  ): void {
    // A property has already failed in this step.
    if (this.stopped && !this.isCompletedEarly) return
    this.conditionError = error
    this.addError(driver, error, { node: instance.id, at, event, thrownBy: method })
  }

  /** Records a violation of `no-crash`. */
  private addError(
    instance: NodeInstance,
    error: unknown,
    step: Pick<Violation, 'node' | 'at' | 'event' | 'thrownBy'>,
  ): void {
    if (this.countsErrorsOf?.(instance) === false) return
    // A limit of the simulator says nothing about the program, so it is no result to save.
    if (error instanceof UsageError && error.code === 'unsupported-feature') throw error
    const isReported = this.violations.some(({ property }) => property === noCrash.name)
    if (!this.crashExpected) this.stopAtViolation()
    if (isReported) return
    for (const tracked of this.properties)
      if (tracked.property.name === noCrash.name) tracked.violated = true
    const { message, ...details } = describeCrash(instance.id, instance.spec.kind, error)
    const hint = isFrozenWriteError(message)
      ? ' (messages may be frozen, and entries of persistent fields: change a copy, such as [...entries])'
      : ''
    const violation = {
      property: noCrash.name,
      ...step,
      message: message + hint,
      ...details,
      origin: describeErrorOrigin(error),
      ...(error instanceof UnknownNodeError &&
        typeof error.node === 'string' && { unknownNode: error.node }),
    }
    this.violations.push(withHints(violation))
  }

  /** Ends the run after the current event, with the same final checks as at its end time. */
  complete(): void {
    if (this.stopped) return
    this.stopped = true
    this.isCompletedEarly = true
  }

  /** See `DriverControl.continueForErrors`. */
  continueForErrors(isWatched: (instance: NodeInstance) => boolean): void {
    if (this.stopped) return
    this.countsErrorsOf = isWatched
    this.isCompletedEarly = true
  }

  private stopAtViolation(): void {
    this.stopped = true
    this.isCompletedEarly = false
  }

  /** Called once all nodes have booted. */
  onStart(): void {
    for (const tracked of this.properties) callMonitor(tracked, () => tracked.monitor.started?.())
    this.refreshActive()
  }

  /** Called when all faults have ended, from which point liveness properties count. */
  onHeal(now: Micros, event: number): void {
    for (const tracked of this.properties) {
      if (tracked.violated) continue
      const message = callMonitor(tracked, () => tracked.monitor.healed?.(now) ?? null)
      if (message !== null) this.addViolation(tracked, null, now, event, message)
    }
    this.refreshActive()
  }

  /**
   * Runs the final checks. Liveness and statistical properties are skipped if the run was cut
   * short.
   * @param unmetGoals If given, receives the failing liveness properties, which do not count yet.
   */
  onEnd(ending: Ending, event: number, unmetGoals?: UnmetGoal[]): void {
    this.countsErrorsOf = null
    for (const tracked of this.properties) {
      if (tracked.violated || (ending.isCutShort && needsWholeRun.has(tracked.property.type)))
        continue
      if (this.stopped && !this.isCompletedEarly && tracked.property.type !== 'sometimes') continue
      // A user's final check may expect progress, whatever its type says.
      const { name, type } = tracked.property
      if (type === 'always' && this.prefixChecks?.includes(name) === false) continue
      const message = callMonitor(tracked, () => tracked.monitor.ended?.(ending) ?? null)
      if (message === undecided) {
        this.undecided = true
        if (type === 'history') this.overBudget.add(name)
      } else if (message !== null) {
        const { monitor } = tracked
        // `explained` computes a fuller message, which is costly and so deferred.
        const explain =
          monitor.explained && (() => callMonitor(tracked, () => monitor.explained!()))
        const report = () => this.addViolation(tracked, null, ending.at, event, message, explain)
        const { property } = tracked
        if (unmetGoals && property.type === 'eventually') unmetGoals.push({ property, report })
        else report()
      }
    }
  }

  /** @param events Number of events handled; each one exercises `no-crash`. */
  report(events: number): PropertyReport[] {
    return this.properties.map(({ property, monitor, skipped, violated }) => {
      const measured = callMonitor({ property }, () => monitor.measured?.())
      return {
        name: property.name,
        type: property.type,
        violated,
        exercised: property.name === noCrash.name ? events : monitor.exercised() + skipped,
        ...(measured && { measured }),
        ...(this.overBudget.has(property.name) && { isOverBudget: true }),
      }
    })
  }

  /** Recomputes which properties need state changes, and each node's dirty tracker. */
  private refreshActive(): void {
    for (const tracked of this.properties) tracked.isActive = needsUpdates(tracked)
    for (const group of this.groups)
      group.isActive = group.properties.some((tracked) => tracked.isActive)
    for (const { instance, groups, trackers } of this.views)
      instance.dirtyTracker = selectTracker(groups, trackers)
  }

  private addViolation(
    tracked: TrackedProperty,
    node: string | null,
    at: Micros,
    event: number,
    description: string,
    explain?: () => string,
  ): void {
    if (this.countsErrorsOf !== null) return
    tracked.violated = true
    if (!tracked.expected) this.stopAtViolation()
    const message = description === '' ? `${tracked.property.name} does not hold` : description
    const violation = { property: tracked.property.name, node, at, event, message }
    this.violations.push(
      withHints(explain === undefined ? violation : withLazyMessage(violation, explain)),
    )
  }
}

/** Property types that cannot be decided on a partial run. */
const needsWholeRun: ReadonlySet<Property['type']> = new Set(['eventually', 'distribution'])

const idleMonitor: Monitor = { exercised: () => 0 }
