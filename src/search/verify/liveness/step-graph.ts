import { fsyncTimer } from '../../../simulator/simulation/scenario/timer-pins.ts'
import type { VerifyBounds } from '../../../simulator/simulation/scenario/verify-bounds.ts'
import { BitSet } from '../order/bit-set.ts'
import { GrowingInts, sumBytes } from '../order/growing-ints.ts'
import { type Action, actions, type Move } from '../states/action.ts'
import { none } from '../states/configurations.ts'
import { PairTable } from '../states/pair-table.ts'
import type { Goal } from '../states/properties/state-properties.ts'
import type { TransitionSystem } from '../states/transition-system.ts'

/**
 * Pseudo-targets of steps that the search does not follow: the successor is outside the user's
 * `within` constraint, the timeout bound is used up, or, in a synchronous system, the timer must
 * wait for messages or a shorter timer.
 */
export const blockedBy = { within: -1, timeouts: -2, synchronous: -3 } as const

/**
 * The explored state graph, recorded for liveness checking. A step is an edge, and its action says
 * what happens: a type, a node, and a message or timer id (`detail`).
 */
export class StepGraph {
  /** The liveness properties, each with the set of states in which it holds. */
  readonly goals: readonly (Goal & { readonly holds: BitSet })[]
  /** Per step: its target state or `blockedBy` code, and the id of its action. */
  readonly targets = new GrowingInts()
  readonly actions = new GrowingInts()
  /** Per step: the transition of its node, or `none`. */
  private readonly transitions = new GrowingInts()
  readonly actionsById: Action[] = []
  private readonly actionIds = new PairTable()
  private readonly stronglyFairActions = new Set<number>()
  /** Per state, the range of its steps; both -1 until it has been expanded. */
  private readonly stepStarts = new GrowingInts()
  private readonly stepEnds = new GrowingInts()
  /** The number of initial states, which have the lowest ids. */
  initialCount = 0
  readonly system: TransitionSystem
  /** The nodes' entries of each state; kept only for goals of nested protocols or that must last. */
  private readonly vectors = new GrowingInts()
  private readonly nodeCount: number
  readonly bounds: VerifyBounds

  constructor(system: TransitionSystem, goals: readonly Goal[], bounds: VerifyBounds) {
    this.bounds = bounds
    this.system = system
    this.nodeCount = system.local.ids.length
    this.goals = goals.map((goal) => ({ ...goal, holds: new BitSet() }))
  }

  /** The number of states. */
  get size(): number {
    return this.stepStarts.length
  }

  /** Memory use in bytes. */
  get bytes(): number {
    return sumBytes([
      this.targets,
      this.actions,
      this.transitions,
      this.stepStarts,
      this.stepEnds,
      this.vectors,
    ])
  }

  /** Adds a state, encoded as a vector of integers, and records which goals hold in it. */
  addState(vector: Int32Array): void {
    const id = this.stepStarts.length
    this.stepStarts.push(-1)
    this.stepEnds.push(-1)
    for (const { check, holds } of this.goals) if (check(vector) === null) holds.add(id)
    if (this.goals.some(({ type, beginGroups }) => type === 'stay' || beginGroups))
      for (let node = 0; node < this.nodeCount; node++) this.vectors.push(vector[node]!)
  }

  getVector(state: number): Int32Array {
    return this.vectors.items.subarray(state * this.nodeCount, (state + 1) * this.nodeCount)
  }

  /** Starts recording the steps of a state. */
  beginState(state: number): void {
    if (this.targets.length === 0 && this.initialCount === 0) this.initialCount = this.size
    this.stepStarts.items[state] = this.targets.length
  }

  /** Adds the step that was just found. */
  addStep(target: number): void {
    const { type, node, detail } = this.system.action
    this.appendStep(target, type, node, detail, this.system.transition)
  }

  /** Finishes a state by adding a blocked step for each timer that is set but may not fire. */
  endState(state: number, vector: Int32Array, start: number): void {
    // `local.locals` holds the interned node states; `budgets` the limits on timeouts and faults.
    const { local, configurations, budgets } = this.system
    for (let node = 0; node < this.nodeCount; node++) {
      // A node's vector entry is a configuration id: its local state plus the messages in flight to
      // it.
      const id = configurations.getLocal(vector[start + node]!)
      if (local.locals.isUp.items[id] !== 1) continue
      const isAllowed = budgets.allows(actions.timeout, node, vector, start)
      const isTimeout = (timer: number) => local.timers.types[timer] === actions.timeout
      for (const timer of local.locals.timersByState[id]!.filter(isTimeout))
        if (!isAllowed || !budgets.mayFire(timer))
          this.appendStep(blockedBy.timeouts, actions.timeout, node, timer)
        else if (
          this.bounds.synchronous &&
          !this.hasTimeoutStep(this.stepStarts.items[state]!, node, timer)
        )
          this.appendStep(blockedBy.synchronous, actions.timeout, node, timer)
    }
    this.stepEnds.items[state] = this.targets.length
  }

  /** Returns a state's first step, or -1 if it was not expanded. */
  getFirstStep(state: number): number {
    return this.stepStarts.items[state]!
  }

  getStepsEnd(state: number): number {
    return this.stepEnds.items[state]!
  }

  /** Returns a step's action, and which outcome it is: those of one action are adjacent. */
  getMove(state: number, step: number): Move {
    const action = this.actions.items[step]!
    const outcome = step - this.actions.items.indexOf(action, this.getFirstStep(state))
    return { ...this.actionsById[action]!, outcome }
  }

  /** Whether an action is enabled in a state, even if a bound blocks it. */
  isEnabled(state: number, action: number): boolean {
    for (let step = this.getFirstStep(state); step < this.getStepsEnd(state); step++)
      if (this.actions.items[step] === action) return true
    return false
  }

  getActionType(action: number): number {
    return this.actionsById[action]!.type
  }

  /** Whether an action is the completion of an fsync. */
  isFsync(action: number): boolean {
    const { type, detail } = this.actionsById[action]!
    return type === actions.disk && this.system.local.timers.values[detail]!.startsWith(fsyncTimer)
  }

  /** Whether an action is the timeout of a timer in the bound `stronglyFair`. */
  isStronglyFair(action: number): boolean {
    return this.stronglyFairActions.has(action)
  }

  /** Whether an action is a delivery that leaves its message in the network. */
  isRedeliverable(action: number): boolean {
    const { type, detail } = this.actionsById[action]!
    const { consumes, local } = this.system
    return type === actions.deliver && !consumes && !local.envelopes.isLoopback(detail)
  }

  /** Lists the actions that `timeouts`, `mayFire` or `within` blocks in a state. */
  listCutOff(state: number): number[] {
    const cutOff: number[] = []
    for (let step = this.getFirstStep(state); step < this.getStepsEnd(state); step++) {
      const target = this.targets.items[step]!
      if (target === blockedBy.timeouts || target === blockedBy.within)
        cutOff.push(this.actions.items[step]!)
    }
    return cutOff
  }

  /** Lists the timeouts whose timers a step sets, as actions. */
  listTimersSet(step: number): number[] {
    const { timers, transitionEffects } = this.system.local
    const { node } = this.actionsById[this.actions.items[step]!]!
    const labels = transitionEffects[this.transitions.items[step]!]?.settings ?? []
    return labels.map((label) => this.internAction(actions.timeout, node, timers.intern(label)))
  }

  /** Lists the deliveries of the messages that a step sends, as actions. */
  listSent(step: number): number[] {
    const { envelopes, transitionEffects } = this.system.local
    const sent = transitionEffects[this.transitions.items[step]!]?.sent ?? []
    return sent.map((id) => this.internAction(actions.deliver, envelopes.receivers.items[id]!, id))
  }

  /** Whether the timer fires in one of the steps from `begin` on. */
  private hasTimeoutStep(begin: number, node: number, timer: number): boolean {
    for (let step = begin; step < this.targets.length; step++) {
      const action = this.actionsById[this.actions.items[step]!]!
      if (action.type === actions.timeout && action.node === node && action.detail === timer)
        return true
    }
    return false
  }

  private appendStep(
    target: number,
    type: number,
    node: number,
    detail: number,
    transition: number = none,
  ): void {
    this.targets.push(target)
    this.actions.push(this.internAction(type, node, detail))
    this.transitions.push(transition)
  }

  private internAction(type: number, node: number, detail: number): number {
    const key = type * this.nodeCount + node
    const known = this.actionIds.get(key, detail)
    if (known >= 0) return known
    const id = this.actionsById.push({ type, node, detail }) - 1
    this.actionIds.add(key, detail, id)
    const { timers } = this.system.local
    if (type === actions.timeout && this.bounds.stronglyFair?.includes(timers.getName(detail)))
      this.stronglyFairActions.add(id)
    return id
  }
}
