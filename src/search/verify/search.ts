import { type Diagnostic, DiagnosticSet } from '../../simulator/kernel/diagnostics.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import type { VerifyBounds } from '../../simulator/simulation/scenario/verify-bounds.ts'
import { describeIdleTimers, listTimerUses } from './advice/idle-timers.ts'
import { blockedBy, StepGraph } from './liveness/step-graph.ts'
import { type Fingerprint, FingerprintSet } from './order/fingerprints.ts'
import { GrowingInts, sumBytes } from './order/growing-ints.ts'
import type { Order } from './order/order.ts'
import type { VerifyProgress } from './progress.ts'
import { CheckedModel, deadlock } from './states/checked-model.ts'
import type { NextState, SuccessorVisitor } from './states/next-state.ts'
import type { StepViolation } from './states/nodes/local-state.ts'
import type { StateProperty } from './states/properties/state-properties.ts'
import type { SearchReductions, SearchSetup, TransitionSystem } from './states/transition-system.ts'
import { type ExhaustedBound, isOutOfMemory, isVerdictCertain } from './termination.ts'
import { notePendingCalls } from './unanswered-calls.ts'
import { listVacuityWarnings } from './warnings.ts'

/**
 * A violation or a reached `sometimes` target, with the fingerprint of the state where it was
 * found.
 */
export interface Finding extends Fingerprint, StepViolation {
  /** The number of steps from the initial state. */
  readonly depth: number
  /** The id of the state before the step, or of the deadlocked state; -1 for an initial state. */
  readonly parent: number
}

/**
 * A single-threaded explicit-state search. It keeps the visited set and parent links and checks
 * properties, while an `Order` decides which state to expand next.
 */
export class Search implements SuccessorVisitor {
  readonly diagnostics = new DiagnosticSet()
  readonly system: TransitionSystem
  readonly order: Order
  readonly visited = new FingerprintSet()
  /** For each state, the state from which it was found. */
  readonly parents = new GrowingInts()
  readonly violations: Finding[] = []
  readonly reached: Finding[] = []
  /** The number of transitions examined, including those into initial states. */
  generated = 0
  /** How many of those are self-loops. */
  unchanged = 0
  /** The greatest depth reached. */
  depth = 0
  /** The number of terminal states, which have no successor but themselves. */
  ends = 0
  /** The limit that ended the search early, if any. */
  exhausted: ExhaustedBound | null = null
  /** The state graph; recorded only if there are liveness properties. */
  readonly graph: StepGraph | null
  /** Whether the search has ended, for any reason. */
  isOver = false
  /** Whether every state has been expanded. */
  isComplete = false
  /**
   * Called for every new state, encoded as a vector of integers. The vector is reused after the
   * call.
   */
  visit: ((vector: Int32Array) => void) | null = null

  private readonly bounds: VerifyBounds
  readonly model: CheckedModel
  private readonly scenario: Scenario
  private readonly violatedNames = new Set<string>()
  private readonly unreachedTargets: StateProperty[]
  /** The outstanding coverage goals that a handler reaches by calling `ctx.note`. */
  private readonly unreachedLabels: Set<string>
  /** The id of the state being expanded, or -1 while initial states are generated. */
  private parent = -1
  /** Set when the search is complete, before a liveness check fires timers beyond the bounds. */
  private idleTimers: Diagnostic[] = []
  private successorCount = 0
  private expandedCount = 0
  /** The graph that records the current state's steps; `null` if they need no recording. */
  private recordingGraph: StepGraph | null = null

  constructor(
    setup: SearchSetup,
    reductions: SearchReductions,
    createOrder: (search: Search) => Order,
  ) {
    const { scenario, bounds } = setup
    this.bounds = bounds
    this.model = this.diagnostics.collect(() => new CheckedModel(setup, reductions))
    this.system = this.model.system
    // The liveness properties.
    const { goals } = this.model
    this.graph = goals.length > 0 ? new StepGraph(this.system, goals, bounds) : null
    this.scenario = scenario
    this.unreachedTargets = [...this.model.reachTargets]
    this.unreachedLabels = new Set(this.model.labels)
    this.order = createOrder(this)
  }

  /** Visits the initial states. */
  begin(): void {
    this.system.visitInitial(this)
  }

  /** The number of states waiting to be expanded. */
  get queued(): number {
    return this.order.queued
  }

  /** Memory use in bytes, partly estimated. */
  get bytes(): number {
    const { model, visited, parents, order, graph } = this
    return sumBytes([model, visited, parents, order, graph])
  }

  /** The number of handler executions. */
  get handlerRuns(): number {
    return this.system.local.runner.runs
  }

  get vacuityWarnings(): Diagnostic[] {
    return [...listVacuityWarnings(this.scenario, this.system), ...this.idleTimers]
  }

  get progress(): VerifyProgress {
    const { generated, unchanged, visited, queued, depth, bytes, order } = this
    const { walks, levels } = order
    return { generated, unchanged, states: visited.size, queued, depth, bytes, walks, levels }
  }

  /** Expands up to `count` states. */
  advance(count: number): void {
    const { order, system, graph } = this
    for (let expanded = 0; expanded < count && !this.isOver; expanded++) {
      const hasNext = order.advance()
      this.depth = Math.max(this.depth, order.depth)
      if (!hasNext) {
        this.exhausted = order.exhaustedBound
        if (this.exhausted === 'depth') this.depth = this.bounds.depth!
        this.isComplete = this.exhausted === null
        if (this.isComplete)
          this.idleTimers = describeIdleTimers(
            listTimerUses(system.local, this.bounds),
            this.bounds,
          )
        this.isOver = true
        return
      }
      // The encoded state is in `chunk` at `start`; `high` and `low` are the halves of its hash.
      const { chunk, start, index, high, low } = order.current
      this.parent = index
      this.successorCount = 0
      this.recordingGraph = order.isRepeated ? null : graph
      this.recordingGraph?.beginState(index)
      system.expand(chunk, start, high, low, this)
      this.recordingGraph?.endState(index, chunk, start)
      if (!order.isRepeated) this.finishExpansion()
      if (isVerdictCertain(this.scenario, this.violations, this.reached.length)) this.isOver = true
      else this.checkBounds()
    }
  }

  /** Returns the id of a visited state, or -1. */
  findId(next: NextState): number {
    this.model.fingerprint(next)
    return this.visited.find(this.model.high, this.model.low)
  }

  /** Returns the states from the initial state to a finding. */
  traceToFinding({ property, parent, high, low }: Finding): readonly Fingerprint[] {
    const before = this.traceToState(parent)
    return property === deadlock ? before : [...before, { high, low }]
  }

  /** Returns the states from the initial state to a visited one; none for -1. */
  traceToState(id: number): readonly Fingerprint[] {
    const { visited, parents } = this
    const states: Fingerprint[] = []
    for (let current = id; current >= 0; current = parents.items[current]!)
      states.push({ high: visited.getHigh(current), low: visited.getLow(current) })
    return states.reverse()
  }

  /** Ends the search early. */
  stop(reason: 'time' | 'stopped'): void {
    if (this.isOver) return
    this.exhausted = reason
    this.isOver = true
  }

  /** Called by the transition system for `steps` self-loops of the state being expanded. */
  stayed(steps: number): void {
    this.generated += steps
    this.unchanged += steps
  }

  /**
   * Called by the transition system for each successor: checks its properties, and queues it if it
   * is new.
   */
  found(next: NextState): void {
    const { model, system, order } = this
    this.generated++
    if (next.high !== order.current.high || next.low !== order.current.low) this.successorCount++
    else this.unchanged++
    model.fingerprint(next)
    const { high: fingerprintHigh, low: fingerprintLow } = model
    if (system.violations.length > 0)
      for (const { property, message, stack } of system.violations)
        this.recordViolation(property, message, stack)
    if (this.unreachedLabels.size > 0) this.checkLabels()
    const knownId = this.visited.find(fingerprintHigh, fingerprintLow)
    // Two sets of initial overrides can give the same state.
    if (knownId >= 0 && this.parent < 0) return
    if (knownId >= 0) {
      this.recordingGraph?.addStep(knownId)
      if (order.revisit(next, knownId)) this.parents.items[knownId] = this.parent
      return
    }
    const { vector } = next
    const changedNode = this.parent < 0 ? -1 : system.action.node
    for (const property of model.invariants) {
      if (this.violatedNames.has(property.name)) continue
      const message = property.check(vector, changedNode)
      if (message !== null) this.recordViolation(property.name, message)
    }
    // States outside the user's `within` constraint are not explored.
    if (model.within !== null && model.within.check(vector, changedNode) !== null) {
      this.recordingGraph?.addStep(blockedBy.within)
      return
    }
    // -1 tells `check` that any node may have changed.
    for (const target of this.unreachedTargets)
      if (target.check(vector, -1) === null) this.recordReached(target.name)
    this.visited.add(fingerprintHigh, fingerprintLow)
    this.parents.push(this.parent)
    this.graph?.addState(vector)
    this.recordingGraph?.addStep(this.parents.length - 1)
    order.push(next, this.parents.length - 1)
    this.visit?.(vector)
  }

  /** Counts the state that was just expanded if it is terminal, and checks it for a deadlock. */
  private finishExpansion(): void {
    const { current, depth } = this.order
    if (this.successorCount === 0) {
      this.ends++
      notePendingCalls(this.system, current.chunk, current.start)
    }
    if (this.violatedNames.has(deadlock)) return
    const message = this.model.checkDeadlock(current.chunk, current.start)
    if (message === null) return
    this.violations.push({
      property: deadlock,
      message,
      depth,
      parent: this.parent,
      high: 0,
      low: 0,
    })
    this.violatedNames.add(deadlock)
  }

  private recordViolation(property: string, message: string, stack?: string): void {
    if (this.violatedNames.has(property)) return
    this.violatedNames.add(property)
    this.violations.push({
      ...this.createFinding(property, message || `${property} does not hold`),
      ...(stack !== undefined && { stack }),
    })
  }

  private createFinding(property: string, message: string): Finding {
    const { parent } = this
    const { high, low } = this.model
    const depth = parent < 0 ? 0 : this.order.depth + 1
    return { property, message, depth, parent, high, low }
  }

  private recordReached(name: string): void {
    this.reached.push(this.createFinding(name, ''))
    const index = this.unreachedTargets.findIndex((target) => target.name === name)
    if (index >= 0) this.unreachedTargets.splice(index, 1)
    this.unreachedLabels.delete(name)
  }

  private checkLabels(): void {
    for (const label of this.unreachedLabels)
      if (this.system.hasNoted(label)) this.recordReached(label)
  }

  private checkBounds(): void {
    const { states } = this.bounds
    if (states !== undefined && this.visited.size >= states) this.exhausted = 'states'
    else if ((++this.expandedCount & 255) === 0 && isOutOfMemory(this.bounds, this.bytes))
      this.exhausted = 'memory'
    else return
    this.isOver = true
  }
}
