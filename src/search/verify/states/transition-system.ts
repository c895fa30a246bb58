import { cloneAsTree } from '../../../simulator/data/clone.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import { formatCount } from '../../../simulator/kernel/number-format.ts'
import { resolveLocations } from '../../../simulator/node/machine.ts'
import { HandlerCoverage } from '../../../simulator/node/own-handlers.ts'
import type { Property } from '../../../simulator/properties/property.ts'
import type { Plan } from '../../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../../simulator/simulation/scenario/scenario.ts'
import {
  redelivers,
  type VerifyBounds,
} from '../../../simulator/simulation/scenario/verify-bounds.ts'
import { GrowingInts } from '../order/growing-ints.ts'
import { type Action, actions, isFault } from './action.ts'
import { Budgets } from './budgets.ts'
import { Configurations, none } from './configurations.ts'
import type { Interned } from './interned.ts'
import { NextState, type SuccessorVisitor } from './next-state.ts'
import {
  effects,
  NodeSteps,
  spanBeginOffset,
  spanEndOffset,
  spanLength,
  spanNodeStepsOffset,
  spanNoOpCountOffset,
  stepDeltaHighOffset,
  stepDeltaLowOffset,
  stepEffectsOffset,
  stepLength,
  stepNextOffset,
} from './node-steps.ts'
import { findNextResults } from './nodes/draws.ts'
import { bootInput, type Fields, type StepViolation, tickInput } from './nodes/local-state.ts'
import { LocalStates } from './nodes/local-states.ts'
import { observesBacklogs } from './nodes/model-connections.ts'
import { Histories } from './properties/histories.ts'
import { PropertyMemory } from './properties/memories.ts'
import { computeIncrementDelta, deriveLowHalf, hashCounter } from './state-hash.ts'

/** What to search. */
export interface SearchSetup extends Pick<Plan, 'operations'> {
  readonly scenario: Scenario
  readonly bounds: VerifyBounds
}

/**
 * State-space reductions, which save states or steps without changing the verdict. All are on by
 * default.
 */
export interface Reductions {
  /** Merge states that differ only by a permutation of the nodes in the `symmetry` bound. */
  readonly symmetry?: boolean
  /**
   * Drop messages for which the receiver has no handler. In an `ordered` network this can shorten
   * counterexamples, because other messages need not wait behind them.
   */
  readonly unheard?: boolean
  /**
   * Leave a message in flight if its delivery would change nothing or its receiver is down. Not
   * applied with liveness properties or `mayEnd`, which may depend on such a message being
   * consumed.
   */
  readonly idle?: boolean
  /**
   * Sleep sets, a partial-order reduction: explore commuting steps in one order only. It visits the
   * same states at the same depths. It applies to the order `breadth` without symmetry, `within` (a
   * state constraint), `synchronous`, connections or liveness properties.
   *
   * By default it is used at depths with at least 4,096 states, and skipped steps still count in
   * `generated`. With `true` it is used at every depth, and they do not.
   */
  readonly sleep?: boolean
}

/** The reductions of one search, including the one that `verify` turns off by itself. */
export interface SearchReductions extends Reductions {
  /** Merge states and messages that differ only in key order or aliasing (see `layouts.ts`). */
  readonly layout?: boolean
}

/** Overridden fields of the nodes' initial states, by node name. */
export type InitialOverrides = Readonly<Record<string, Fields>>

/** Initial states are generated in one go, without a check of the bounds or of the time. */
const bootCombinationsMax = 1_000_000

/**
 * A scenario as a graph of states and steps. A state is a vector of small integers, one per slot:
 * the id of each node's configuration (its local state plus its pending messages), the budget
 * counters, the id of each property's memory (its history variable), and the client history id. Its
 * 64-bit hash, kept in `high` and `low` halves, is the sum of the hashes of its slots, so a step
 * updates it incrementally.
 */
export class TransitionSystem {
  /** The interned per-node states, messages and transitions. */
  readonly local: LocalStates
  readonly configurations: Configurations
  readonly memories: readonly PropertyMemory[]
  readonly histories: Histories | null
  readonly budgets: Budgets
  readonly steps: NodeSteps
  /** The length of a state vector. */
  readonly length: number
  /** The slot of the first property memory. */
  readonly firstMemorySlot: number
  /** The slot of the client history and the outputs' monitors; -1 if no property reads either. */
  readonly historySlot: number
  /** Whether delivery removes a message from the network. */
  readonly consumes: boolean
  readonly hasClock: boolean
  /** The violations of the last step. */
  readonly violations: (StepViolation & { readonly node: number })[] = []

  /** Whether steps report violations and update the history and the properties' memories. */
  isObserving = true

  /** The overrides of the initial state that was last reported. */
  overrides: InitialOverrides = {}

  /** Per node, the transition of its boot, while an initial state is reported; otherwise empty. */
  boots: readonly number[] = []

  /** Which outcome of its action the last step was. */
  outcome = 0

  /** Called after each node boots, except the last, with the intermediate state. */
  onBoot: ((node: number, vector: Int32Array) => void) | null = null

  readonly handlerCoverage = new HandlerCoverage()
  private readonly initialVariants: readonly InitialOverrides[]
  private readonly nodeCount: number
  /** The reductions in use. */
  readonly reductions: readonly ('unheard' | 'idle')[]
  private readonly isSynchronous: boolean
  private readonly next: NextState
  /**
   * The enabled message steps and other steps of the state being expanded, and the sort keys of the
   * message steps.
   */
  private readonly messageSteps = new GrowingInts(64)
  private readonly nodeSteps = new GrowingInts(64)
  private readonly sortKeys = new GrowingInts(64)
  private readonly lastAction: Action = { type: 0, node: 0, detail: 0 }
  /** The fingerprint of the state being expanded. */
  private fromHigh = 0
  private fromLow = 0
  /** In a synchronous system, only timers with at most this duration may fire. */
  private dueDuration = Infinity

  constructor(
    { scenario, bounds, operations }: SearchSetup,
    properties: readonly Property[],
    reductions: SearchReductions = {},
  ) {
    const { synchronous = false, network = 'unordered', receives, clock } = bounds
    const dropsUnhandled = reductions.unheard ?? true
    this.consumes = !redelivers(bounds)
    const isOrdered = network === 'ordered'
    const isSet = !this.consumes
    const hasConnections = bounds.breaks !== undefined
    const hasLiveness = properties.some(({ type }) => type === 'eventually')
    this.local = new LocalStates(scenario.nodes, operations, properties, {
      dropsUnhandled,
      keepsDurations: synchronous,
      observesPostponement: hasLiveness,
      isSet,
      isOrdered,
      mayDuplicate: isSet || (bounds.duplicates ?? 0) > 0,
      keepsLayouts: reductions.layout === false,
      targets: scenario.reaches,
      receives,
      clock,
      hasConnections,
      hasDisks: !synchronous && clock === undefined && (bounds.symmetry ?? []).length === 0,
      locations: resolveLocations(
        Object.keys(scenario.nodes),
        scenario.machines,
        scenario.network.topology ?? null,
      ),
    })
    this.handlerCoverage.declare({ nodes: scenario.nodes, versions: {} })
    this.hasClock = clock !== undefined
    // A saved plan cannot express that two fields hold one object, so no initial state does.
    this.initialVariants = cloneAsTree(bounds.initial ?? [{}]) as readonly InitialOverrides[]
    const hasBacklogs = observesBacklogs(bounds, properties)
    this.configurations = new Configurations(this.local, {
      isOrdered,
      isSet,
      hasConnections,
      hasBacklogs,
    })
    this.isSynchronous = synchronous
    const { ids } = this.local
    this.nodeCount = ids.length
    // The idle reduction needs an unordered network: in a queue a delivery unblocks the next
    // message, and in a set nothing is removed anyway. Liveness and deadlocks may depend on an
    // early message being consumed, and synchronous timers wait for its delivery.
    const needsEveryDelivery = synchronous || bounds.mayEnd || hasLiveness
    const keepsIdleMessagesInFlight =
      network === 'unordered' && !hasConnections && !needsEveryDelivery && (reductions.idle ?? true)
    this.reductions = [
      ...(dropsUnhandled ? ['unheard' as const] : []),
      ...(keepsIdleMessagesInFlight ? ['idle' as const] : []),
    ]
    this.budgets = new Budgets(bounds, this.local)
    let nextSlot = this.budgets.end
    this.firstMemorySlot = nextSlot
    this.memories = properties.flatMap((property) => {
      const rule = property.rule?.guard || property.rule
      return rule?.type === 'memory'
        ? [new PropertyMemory(property, rule, this.configurations)]
        : []
    })
    nextSlot += this.memories.length
    const historyProperties = properties.filter(
      ({ rule }) => rule?.type === 'history' || rule?.type === 'outputs',
    )
    this.historySlot = historyProperties.length > 0 ? nextSlot++ : -1
    this.histories =
      historyProperties.length > 0 ? new Histories(this.local, historyProperties) : null
    this.length = nextSlot
    this.steps = new NodeSteps(this.local, this.configurations, this.budgets, {
      consumes: this.consumes,
      keepsIdleMessagesInFlight,
      firesEarly: !this.hasClock,
      // In a queue a delivery unblocks the next message, and a memory may change even if the node
      // does not.
      prunesNoOpDeliveries:
        !isOrdered && this.memories.length === 0 && (isSet || keepsIdleMessagesInFlight),
      observedNodes: ids.map((_, node) => this.memories.some((memory) => memory.reads(node))),
    })
    this.next = new NextState(nextSlot, this.configurations, this.steps)
  }

  /** Memory use of local states, configurations and steps, in bytes, partly estimated. */
  get bytes(): number {
    return this.local.bytes + this.configurations.bytes + this.steps.bytes
  }

  /** The last step. The object is reused. */
  get action(): Action {
    const { next, steps, lastAction } = this
    const { step } = next
    lastAction.type = step < 0 ? actions.tick : steps.getType(step)
    lastAction.node = step < 0 ? none : steps.getNode(step)
    lastAction.detail = step < 0 ? none : steps.getDetail(step)
    return lastAction
  }

  /** The local transition of the last step, or -1. */
  get transition(): number {
    const { step } = this.next
    return step < 0 ? none : this.steps.getTransition(step)
  }

  /** Whether the last step passed the name of a target in `reaches` to `ctx.note`. */
  hasNoted(label: string): boolean {
    const notes = (transition: number) =>
      transition !== none && this.local.transitionEffects[transition]!.notes.includes(label)
    return notes(this.transition) || this.boots.some(notes)
  }

  /**
   * Reports each initial state to the visitor.
   * @throws UsageError if the boots have too many combinations of outcomes.
   */
  visitInitial(visitor: SuccessorVisitor): void {
    for (const overrides of this.initialVariants) {
      this.overrides = overrides
      const sources = this.local.ids.map((id, node) =>
        this.local.getInitialState(node, overrides[id]),
      )
      const firsts = sources.map((source) => this.local.transition(source, bootInput))
      const counts = firsts.map((first) => this.local.transitions.countOutcomes(first))
      if (counts.reduce((product, count) => product * count, 1) > bootCombinationsMax)
        throw new UsageError(
          `Expected at most ${formatCount(bootCombinationsMax)} combinations of the draws that the nodes make when they boot, as each is an initial state, got ${counts.join(' × ')}; draw from fewer values, or later.`,
        )
      for (let outcomes: number[] | null = []; outcomes !== null;) {
        const choices = counts.map((count, node) => ({ index: outcomes![node] ?? 0, count }))
        this.boots = firsts.map((first, node) => first + choices[node]!.index)
        this.boot(sources, visitor)
        outcomes = findNextResults(choices)
      }
    }
    this.boots = []
  }

  /** Boots all nodes in declaration order, letting properties observe each boot. */
  private boot(sources: readonly number[], visitor: SuccessorVisitor): void {
    const { configurations, next, memories, firstMemorySlot, histories, historySlot } = this
    next.setParent(new Int32Array(this.length), 0)
    next.beginStep(none, 0, 0, true)
    for (let node = 0; node < this.nodeCount; node++) {
      const initialConfiguration = configurations.internWith(sources[node]!)
      next.set(
        node,
        initialConfiguration,
        configurations.high(initialConfiguration),
        configurations.low(initialConfiguration),
      )
    }
    for (let slot = this.nodeCount; slot < firstMemorySlot; slot++)
      next.set(slot, 0, hashCounter(slot, 0), deriveLowHalf(hashCounter(slot, 0)))
    for (const [index, { initial, values }] of memories.entries())
      next.set(
        firstMemorySlot + index,
        initial,
        values.high.items[initial]!,
        values.low.items[initial]!,
      )
    if (histories !== null) {
      const { initial, values } = histories
      next.set(historySlot, initial, values.high.items[initial]!, values.low.items[initial]!)
    }
    if (this.violations.length > 0) this.violations.length = 0
    // A slot may change only once per step, so each boot is a separate one.
    const beginStep = () => {
      next.setParent(next.vector.slice(), 0)
      next.beginStep(none, next.high, next.low, true)
    }
    beginStep()
    for (const [index, memory] of memories.entries()) {
      const node = sources.findIndex((_, candidate) => memory.reads(candidate))
      if (memory.observesUnbooted && node >= 0) this.updateMemory(index, node, sources[node]!)
    }
    for (let node = 0; node < this.nodeCount; node++) {
      beginStep()
      const boot = this.boots[node]!
      this.applyTransition(node, boot)
      next.send(node, boot)
      this.observe(node, boot)
      if (node < this.nodeCount - 1) this.onBoot?.(node, next.vector)
    }
    // A final check may fail before anything has happened.
    if (histories !== null && next.vector[historySlot] === histories.initial)
      for (const violation of histories.getViolations(histories.initial))
        this.violations.push({ ...violation, node: 0 })
    visitor.found(next)
  }

  /** Reports every successor of a state, in a deterministic order. */
  expand(
    vector: Int32Array,
    start: number,
    high: number,
    low: number,
    visitor: SuccessorVisitor,
  ): void {
    this.begin(vector, start, high, low)
    const idleCount = this.collectSteps(vector, start)
    if (idleCount > 0 && !this.consumes) visitor.stayed(idleCount)
    const { messageSteps, nodeSteps } = this
    for (let index = 0; index < messageSteps.length; index++)
      this.take(messageSteps.items[index]!, visitor)
    for (let index = 0; index < nodeSteps.length; index++)
      this.take(nodeSteps.items[index]!, visitor)
    if (this.hasClock) this.tick(visitor)
  }

  /**
   * Reports every successor node by node. Faster than `expand`, for when the order does not matter.
   */
  expandByNode(
    vector: Int32Array,
    start: number,
    high: number,
    low: number,
    visitor: SuccessorVisitor,
  ): void {
    const { steps, nodeCount } = this
    this.begin(vector, start, high, low)
    let idleCount = 0
    for (let node = 0; node < nodeCount; node++) {
      // A span is the record of where the steps of one node's configuration begin and end.
      const span = spanLength * vector[start + node]!
      const { items } = steps.spans
      const end = items[span + spanEndOffset]!
      idleCount += items[span + spanNoOpCountOffset]!
      for (let step = items[span + spanBeginOffset]!; step < end; step += stepLength)
        if (this.isAllowed(step, vector, start)) this.take(step, visitor)
    }
    if (idleCount > 0 && !this.consumes) visitor.stayed(idleCount)
    if (this.hasClock) this.tick(visitor)
  }

  /**
   * Whether an execution can end in a state that has just been expanded: no step changes a node or
   * the network, except faults, which need not happen. The properties' memories are ignored, so that
   * adding a property cannot hide a deadlock.
   */
  isStuck(vector: Int32Array, start: number): boolean {
    const { steps } = this
    this.begin(vector, start, 0, 0)
    for (let node = 0; node < this.nodeCount; node++) {
      const span = spanLength * vector[start + node]!
      const { items } = steps.spans
      const end = items[span + spanEndOffset]!
      for (let step = items[span + spanBeginOffset]!; step < end; step += stepLength) {
        if (isFault(steps.getType(step)) || !this.isAllowed(step, vector, start)) continue
        const configuration = vector[start + node]!
        for (let outcome = 0; outcome < steps.countOutcomes(step); outcome++) {
          const row = steps.findOutcome(step, configuration, outcome)
          if (steps.rows.items[row + stepNextOffset] !== configuration) return false
          // In a set of messages, sending one again changes nothing.
          const change = { high: 0, low: 0 }
          this.configurations.send(node, steps.getTransition(row), vector, start, change, true)
          if (change.high || change.low) return false
        }
      }
    }
    return true
  }

  /** Advances all clocks by a tick, unless one has reached its end or a timer must fire first. */
  private tick(visitor: SuccessorVisitor): void {
    const { local, configurations, next, nodeCount } = this
    for (let node = 0; node < nodeCount; node++)
      if (local.locals.isTickEnabled.items[configurations.getLocal(next.before(node))] !== 1) return
    next.beginStep(none, this.fromHigh, this.fromLow, true)
    if (this.violations.length > 0) this.violations.length = 0
    for (let node = 0; node < nodeCount; node++)
      this.applyTransition(
        node,
        local.transition(configurations.getLocal(next.before(node)), tickInput),
      )
    visitor.found(next)
  }

  /** Changes a node's configuration by the transition of a boot or a tick. */
  private applyTransition(node: number, transition: number): void {
    const { configurations, next } = this
    const before = next.before(node)
    const after = configurations.after(before, none, transition)
    const high = configurations.high(after) - configurations.high(before)
    next.set(node, after, high, configurations.low(after) - configurations.low(before))
  }

  /**
   * Fills `messageSteps` and `nodeSteps` with the enabled steps, in order. Returns the number of
   * known no-op deliveries.
   */
  private collectSteps(vector: Int32Array, start: number): number {
    const { steps, messageSteps, nodeSteps, nodeCount } = this
    messageSteps.length = 0
    this.sortKeys.length = 0
    nodeSteps.length = 0
    let idleCount = 0
    for (let node = 0; node < nodeCount; node++) {
      const span = spanLength * vector[start + node]!
      const { items } = steps.spans
      const nodeStepsStart = items[span + spanNodeStepsOffset]!
      const end = items[span + spanEndOffset]!
      idleCount += items[span + spanNoOpCountOffset]!
      for (let step = items[span + spanBeginOffset]!; step < nodeStepsStart; step += stepLength)
        if (this.isAllowed(step, vector, start)) this.insertMessageStep(step)
      for (let step = nodeStepsStart; step < end; step += stepLength)
        if (this.isAllowed(step, vector, start)) nodeSteps.push(step)
    }
    return idleCount
  }

  /** Inserts a step into `messageSteps`, keeping the list stably sorted. */
  private insertMessageStep(step: number): void {
    const { messageSteps, sortKeys } = this
    const key = this.configurations.sortKey(this.steps.getDetail(step))
    let position = messageSteps.length
    messageSteps.push(step)
    sortKeys.push(key)
    for (; position > 0; position--) {
      const other = sortKeys.items[position - 1]!
      if (
        other < key ||
        (other === key && !this.sortsAfter(messageSteps.items[position - 1]!, step))
      )
        break
      sortKeys.items[position] = other
      messageSteps.items[position] = messageSteps.items[position - 1]!
    }
    sortKeys.items[position] = key
    messageSteps.items[position] = step
  }

  /** Breaks a tie between equal sort keys: whether `step`'s message comes after `other`'s. */
  private sortsAfter(step: number, other: number): boolean {
    const { steps, configurations } = this
    return configurations.compare(steps.getDetail(step), steps.getDetail(other)) > 0
  }

  /** Whether a step is within its budget and, for a timer in a synchronous system, is due. */
  private isAllowed(step: number, vector: Int32Array, start: number): boolean {
    const { budgets, steps, dueDuration } = this
    const type = steps.getType(step)
    const node = steps.getNode(step)
    if (!budgets.allows(type, node, vector, start)) return false
    if (dueDuration === Infinity || type !== actions.timeout) return true
    return this.getDuration(vector[start + node]!, steps.getDetail(step)) <= dueDuration
  }

  private getDuration(configuration: number, timer: number): number {
    return this.local.locals.getDuration(this.configurations.getLocal(configuration), timer)
  }

  /** Prepares to expand a state. */
  private begin(vector: Int32Array, start: number, high: number, low: number): void {
    this.steps.refresh()
    this.enter(vector, start, high, low)
    this.dueDuration = this.isSynchronous ? this.findShortestDuration(vector, start) : Infinity
  }

  private enter(vector: Int32Array, start: number, high: number, low: number): void {
    this.next.setParent(vector, start)
    this.fromHigh = high
    this.fromLow = low
  }

  /** Takes one given step from a state; `none` is a tick. */
  takeFrom(
    vector: Int32Array,
    start: number,
    high: number,
    low: number,
    step: number,
    visitor: SuccessorVisitor,
  ): void {
    this.enter(vector, start, high, low)
    if (step === none) this.tick(visitor)
    else this.take(step, visitor)
  }

  /** Returns an upper bound on the number of steps from any state so far, each counted once. */
  getStepsMax(): number {
    this.steps.refresh()
    return this.nodeCount * this.steps.stepsMax + 1
  }

  /** Takes a step and reports the successor of each outcome, unless it is a no-op. */
  private take(step: number, visitor: SuccessorVisitor): void {
    const { steps } = this
    if (
      (steps.rows.items[step + stepEffectsOffset]! & effects.isUnresolved) !== 0 &&
      !this.resolve(step)
    ) {
      if (!this.consumes) visitor.stayed(1)
      return
    }
    this.takeOutcome(step, visitor)
    if ((steps.rows.items[step + stepEffectsOffset]! & effects.isChecked) === 0) return
    const configuration = this.next.before(steps.getNode(step))
    for (let outcome = 1; outcome < steps.countOutcomes(step); outcome++) {
      this.outcome = outcome
      this.takeOutcome(steps.findOutcome(step, configuration, outcome), visitor)
    }
    this.outcome = 0
  }

  private takeOutcome(step: number, visitor: SuccessorVisitor): void {
    const { steps, next, memories, configurations } = this
    const { items } = steps.rows
    const high = (this.fromHigh + items[step + stepDeltaHighOffset]!) | 0
    const low = (this.fromLow + items[step + stepDeltaLowOffset]!) | 0
    next.beginStep(step, high, low, false)
    if (this.violations.length > 0) this.violations.length = 0
    const flags = items[step + stepEffectsOffset]!
    if ((flags & effects.spendsBudget) !== 0) this.increment(this.getCounterSlot(step))
    // In a FIFO or set network a message's hash depends on the receiver's queue, so the vector is
    // needed now.
    if ((flags & effects.sends) !== 0 && !configurations.isAdditive) next.materialize()
    if (memories.length > 0 || (flags & effects.isChecked) !== 0) {
      const highBefore = next.high
      const lowBefore = next.low
      if (this.transition !== none) this.observe(steps.getNode(step), this.transition)
      const isUnchanged =
        highBefore === next.high && lowBefore === next.low && this.violations.length === 0
      if (isUnchanged && (flags & effects.isIdle) !== 0) return
    }
    visitor.found(next)
  }

  /** Computes a step's result. Returns false if it is a no-op. */
  private resolve(step: number): boolean {
    const { steps, next } = this
    return steps.resolve(step, next.before(steps.getNode(step)))
  }

  /**
   * Returns the shortest duration of any timer that is set, or -1 if a message must be delivered
   * first.
   */
  private findShortestDuration(vector: Int32Array, start: number): number {
    const { configurations, local } = this
    let shortest = Infinity
    for (let node = 0; node < this.nodeCount; node++) {
      const configuration = vector[start + node]!
      if (configurations.messageCount(configuration) > 0 && this.steps.hasDelivery(configuration))
        return -1
      for (const duration of local.locals.durationsByState[configurations.getLocal(configuration)]!)
        if (duration < shortest) shortest = duration
    }
    return shortest
  }

  /** Updates the violations, client history and property memories after a local transition. */
  private observe(node: number, transition: number): void {
    const { local, next, histories, historySlot, memories } = this
    const { violations, isUnobserved } = local.transitionEffects[transition]!
    if (isUnobserved || !this.isObserving) return
    if (violations.length > 0)
      for (const violation of violations) this.violations.push({ ...violation, node })
    if (histories !== null) {
      const history = local.transitions.history(transition)
      if (history !== 0) {
        const id = histories.next(next.before(historySlot), node, history)
        this.setInterned(historySlot, id, histories.values)
        for (const violation of histories.getViolations(id))
          this.violations.push({ ...violation, node })
      }
    }
    for (let index = 0; index < memories.length; index++)
      this.updateMemory(index, node, local.transitions.next(transition))
  }

  private updateMemory(index: number, node: number, local: number): void {
    const memories = this.memories[index]!
    if (!memories.reads(node)) return
    const slot = this.firstMemorySlot + index
    const after = memories.next(this.next.before(slot), local, this.next)
    this.setInterned(slot, after, memories.values)
    if (memories.message !== null)
      this.violations.push({ property: memories.name, message: memories.message, node })
  }

  /** Stores an interned id in a slot and updates the fingerprint. */
  private setInterned(slot: number, after: number, { high, low }: Interned<unknown>): void {
    const before = this.next.before(slot)
    if (after === before) return
    this.next.set(
      slot,
      after,
      high.items[after]! - high.items[before]!,
      low.items[after]! - low.items[before]!,
    )
  }

  private increment(slot: number): void {
    const value = this.next.before(slot)
    const { high, low } = computeIncrementDelta(slot, value)
    this.next.set(slot, value + 1, high, low)
  }

  private getCounterSlot(step: number): number {
    return this.budgets.getCounterSlot(this.steps.getType(step), this.steps.getNode(step))
  }
}
