/**
 * Decides whether a run that repeats some steps for ever is fair.
 *
 * A delivery, timeout, fsync or restart that is enabled throughout must be taken (weak fairness, or
 * justice: Lehmann, Pnueli & Stavi 1981). A timer that is set again starts a new delay, so a step
 * that postpones it counts like one that cancels it. The assumptions add to this:
 *
 * - `strong fairness`: a listed timer must fire if it is set in any of the states.
 * - `redelivery`: every message in a set must be delivered. Otherwise only those that the steps
 *   send must be, since the others may have arrived before the cycle.
 * - `timer expiry`: the delivery of a stale message, which the steps do not send, postpones nothing.
 * - `finite postponement`: a timer must fire even if a bound has stopped the steps that postpone it.
 */
import { actions as kinds } from '../states/action.ts'
import type { Assumption } from './assumptions.ts'
import type { StepGraph } from './step-graph.ts'

/** The actions that a run must take, but does not. It is fair if there are none. */
interface NeglectedActions {
  /** A run that repeats only some of the steps neglects these too. */
  readonly unavoidable: readonly number[]
  /** These are required only by certain steps; see `Fairness.requires`. */
  readonly avoidable: readonly number[]
}

export class Fairness {
  private readonly graph: StepGraph
  private readonly assumptions: readonly Assumption[]
  private readonly mustRestart: boolean
  private postponable: ReadonlySet<number> | undefined
  private taken: ReadonlySet<number> | undefined

  /** @param mustRestart Whether a crashed node eventually restarts. */
  constructor(graph: StepGraph, assumptions: readonly Assumption[], mustRestart: boolean) {
    this.graph = graph
    this.assumptions = assumptions
    this.mustRestart = mustRestart
  }

  /** Returns the fair actions that are enabled in a state, including those blocked by a bound. */
  listEnabled(state: number): Set<number> {
    const { graph } = this
    const enabled = new Set<number>()
    for (let step = graph.getFirstStep(state); step < graph.getStepsEnd(state); step++) {
      const action = graph.actions.items[step]!
      if (this.isFair(action)) enabled.add(action)
    }
    return enabled
  }

  isStrong(action: number): boolean {
    return this.assumptions.includes('strong fairness') && this.graph.isStronglyFair(action)
  }

  /** Checks a run that visits `states` and takes `steps` infinitely often. */
  findNeglected(states: readonly number[], steps: readonly number[]): NeglectedActions {
    const { graph } = this
    const starved = this.listEnabled(states[0]!)
    const avoidable = new Set<number>()
    for (const [index, state] of states.entries()) {
      const enabled = index === 0 ? starved : this.listEnabled(state)
      for (const action of enabled) if (this.isStrong(action)) avoidable.add(action)
      for (const action of starved) if (!enabled.has(action)) starved.delete(action)
    }
    for (const step of steps) {
      starved.delete(graph.actions.items[step]!)
      avoidable.delete(graph.actions.items[step]!)
    }
    if (starved.size === 0) return { unavoidable: [], avoidable: [...avoidable] }
    for (const step of this.omitStale(steps))
      for (const timeout of this.listPostponed(step)) starved.delete(timeout)
    if (!this.assumptions.includes('finite postponement')) this.omitPostponable(starved, states[0]!)
    if (!this.assumptions.includes('redelivery'))
      for (const action of starved) {
        if (!graph.isRedeliverable(action)) continue
        starved.delete(action)
        if (steps.some((step) => graph.listSent(step).includes(action))) avoidable.add(action)
      }
    return { unavoidable: [...starved], avoidable: [...avoidable] }
  }

  /** Lists the actions that a cycle from the state `entry` neglects. */
  listNeglectedByCycle(entry: number, cycle: readonly number[]): number[] {
    const states = [entry, ...cycle.map((step) => this.graph.targets.items[step]!)]
    const { unavoidable, avoidable } = this.findNeglected(states, cycle)
    return [...unavoidable, ...avoidable]
  }

  /** Whether a run that repeats a step must also take one of these avoidable actions. */
  requires(step: number, avoidable: readonly number[]): boolean {
    const { graph } = this
    return avoidable.some((action) =>
      this.isStrong(action)
        ? graph.isEnabled(graph.targets.items[step]!, action)
        : graph.listSent(step).includes(action),
    )
  }

  /** Lists the timeouts that need not happen if a step that is not stale is repeated. */
  listPostponed(step: number): number[] {
    return this.graph.listTimersSet(step).filter((timeout) => !this.isStrong(timeout))
  }

  /** Whether a step is stale unless the run keeps sending its message. */
  needsSender(step: number): boolean {
    const { graph, assumptions } = this
    const type = graph.getActionType(graph.actions.items[step]!)
    return type === kinds.deliver && assumptions.includes('timer expiry')
  }

  /** Omits the deliveries of stale messages. A message that only those send is stale too. */
  omitStale(steps: readonly number[]): readonly number[] {
    if (!steps.some((step) => this.needsSender(step))) return steps
    const { graph } = this
    const sent = new Set(steps.flatMap((step) => graph.listSent(step)))
    const rest = steps.filter(
      (step) => !this.needsSender(step) || sent.has(graph.actions.items[step]!),
    )
    return rest.length === steps.length ? steps : this.omitStale(rest)
  }

  /** If a bound blocks a starved action, removes the timeouts that it might go on postponing. */
  private omitPostponable(starved: Set<number>, state: number): void {
    const cutOff = this.graph.listCutOff(state)
    const blocked = cutOff.filter((action) => starved.has(action))
    if (blocked.length === 0) return
    const postponable = (this.postponable ??= this.findPostponable())
    const taken = (this.taken ??= this.findTaken())
    // An action that the search never took may postpone any timer.
    const hasUnknownEffect = blocked.some((action) => !taken.has(action))
    const mayBePostponed = (action: number) =>
      hasUnknownEffect
        ? this.graph.getActionType(action) === kinds.timeout && !this.isStrong(action)
        : postponable.has(action)
    for (const action of starved)
      if (mayBePostponed(action) && !cutOff.includes(action)) starved.delete(action)
  }

  /** Finds the actions that no bound blocks in at least one state. */
  private findTaken(): Set<number> {
    const { actions, targets } = this.graph
    const taken = new Set<number>()
    for (let step = 0; step < targets.length; step++)
      if (targets.items[step]! >= 0) taken.add(actions.items[step]!)
    return taken
  }

  /**
   * Finds the timeouts whose timers some step sets while they are pending. A bound of one timeout
   * may stop the second such step, so then the first suffices.
   */
  private findPostponable(): Set<number> {
    const { graph } = this
    const { timeouts } = graph.bounds
    const hidesRepeats = (
      typeof timeouts === 'object' ? Object.values(timeouts) : [timeouts]
    ).includes(1)
    const found = new Set<number>()
    for (let state = 0; state < graph.size; state++)
      for (let step = graph.getFirstStep(state); step < graph.getStepsEnd(state); step++)
        for (const timeout of this.listPostponed(step))
          if (
            timeout !== graph.actions.items[step] &&
            (hidesRepeats || graph.isEnabled(state, timeout))
          )
            found.add(timeout)
    return found
  }

  private isFair(action: number): boolean {
    const type = this.graph.getActionType(action)
    if (type === kinds.restart) return this.mustRestart
    return type === kinds.deliver || type === kinds.timeout || this.graph.isFsync(action)
  }
}
