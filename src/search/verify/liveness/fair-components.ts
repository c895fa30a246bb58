import { BitSet } from '../order/bit-set.ts'
import type { Fairness } from './fairness.ts'
import type { StemPaths } from './stem-paths.ts'
import { blockedBy, type StepGraph } from './step-graph.ts'

/**
 * A bound that kept the search from taking a step that fairness requires. Unlike an
 * `ExhaustedBound`, it does not end the search.
 */
export type BlockingBound = keyof typeof blockedBy

/**
 * Finds the strongly connected components (Tarjan 1972) of the states in which a run can avoid the
 * goal, and decides in which a tour of all steps is fair. If a tour neglects an action that only
 * some steps require, as under strong fairness, a fair run may still avoid those steps. They are
 * then excluded, and the rest of the component is split into components again.
 */
export class FairComponents {
  /** The component of each state; -1 for states that were not considered. */
  readonly componentByState: Int32Array
  /** The components in which a fair run can stay forever. */
  readonly fair = new Set<number>()
  /**
   * A bound that blocked all exits that fairness requires from some component; `null` if there is
   * none.
   */
  blockingBound: BlockingBound | null = null
  /** By bound, a state at which it cuts off each component in which the goal could hold for ever. */
  readonly cutOffStates = { within: [] as number[], timeouts: [] as number[] }

  private readonly graph: StepGraph
  /** The shortest paths to the states in which a cycle that avoids the goal can begin. */
  private readonly stems: StemPaths
  readonly fairness: Fairness
  private readonly heartbeat: () => void
  /** The steps that no fair run repeats for ever while it avoids the goal. */
  private readonly excludedSteps = new BitSet()
  /** The states that have yet to be split into components. */
  private pending: number[]
  private componentCount = 0

  /** @param heartbeat called periodically, to tell the watchdog that the search is alive */
  constructor(graph: StepGraph, stems: StemPaths, fairness: Fairness, heartbeat: () => void) {
    this.graph = graph
    this.stems = stems
    this.fairness = fairness
    this.heartbeat = heartbeat
    this.componentByState = new Int32Array(graph.size).fill(-1)
    this.pending = stems.states.concat(stems.stableStates)
    while (this.pending.length > 0) this.splitPending()
  }

  /** Whether a step stays in its component. */
  staysInside(step: number, component: number): boolean {
    return (
      this.canBeInCycle(step) &&
      this.componentByState[this.graph.targets.items[step]!] === component
    )
  }

  /** Lists the steps from some states that stay in their components. */
  listInnerSteps(states: Iterable<number>): number[] {
    const { graph, componentByState } = this
    const steps: number[] = []
    for (const state of states)
      for (let step = graph.getFirstStep(state); step < graph.getStepsEnd(state); step++)
        if (this.staysInside(step, componentByState[state]!)) steps.push(step)
    return steps
  }

  private canBeInCycle(step: number): boolean {
    return this.stems.canBeInCycle(step) && !this.excludedSteps.has(step)
  }

  /** Tarjan's algorithm, with an explicit stack. */
  private splitPending(): void {
    const { graph, componentByState, pending } = this
    this.pending = []
    for (const state of pending) componentByState[state] = -1
    // A state that keeps its component counts as discovered, and its index is never read.
    const discoveryIndices = componentByState.slice()
    const lowLinks = new Int32Array(graph.size)
    const nextStep = new Int32Array(graph.size)
    const path: number[] = []
    const stack: number[] = []
    let index = 0
    const enter = (state: number) => {
      if ((index & 0xffff) === 0) this.heartbeat()
      discoveryIndices[state] = index
      lowLinks[state] = index++
      nextStep[state] = Math.max(0, graph.getFirstStep(state))
      path.push(state)
      stack.push(state)
    }
    for (const start of pending) {
      if (discoveryIndices[start]! >= 0) continue
      enter(start)
      while (path.length > 0) {
        const state = path.at(-1)!
        const step = nextStep[state]!
        if (step < graph.getStepsEnd(state)) {
          nextStep[state] = step + 1
          if (!this.canBeInCycle(step)) continue
          const target = graph.targets.items[step]!
          if (discoveryIndices[target]! < 0) enter(target)
          else if (componentByState[target]! < 0)
            lowLinks[state] = Math.min(lowLinks[state]!, discoveryIndices[target]!)
          continue
        }
        path.pop()
        const parent = path.at(-1)
        if (parent !== undefined) lowLinks[parent] = Math.min(lowLinks[parent]!, lowLinks[state]!)
        if (lowLinks[state] !== discoveryIndices[state]) continue
        const members: number[] = []
        let member: number
        do {
          member = stack.pop()!
          componentByState[member] = this.componentCount
          members.push(member)
        } while (member !== state)
        this.checkFairness(this.componentCount++, members)
      }
    }
  }

  /** Decides whether a component is fair, and whether only a bound prevents leaving it. */
  private checkFairness(component: number, members: readonly number[]): void {
    const { graph, stems, fairness } = this
    // An unexpanded state has unknown steps; the bound that cut it off is reported separately.
    if (members.some((state) => graph.getFirstStep(state) < 0)) return
    const steps = this.listInnerSteps(members)
    const { unavoidable, avoidable } = fairness.findNeglected(members, steps)
    const isUnblocked = (action: number) => this.hasStep(members, action, (target) => target >= 0)
    if (unavoidable.some(isUnblocked)) return
    const exits = avoidable.filter(isUnblocked)
    if (exits.length > 0) {
      this.splitWithout(exits, members, steps)
      return
    }
    if (!members.some((state) => stems.fails(state))) {
      this.recordCutOff(members)
      return
    }
    // The user's state constraint (`within`), the timeout limit, or a timer that is not yet due.
    const bound = (['within', 'timeouts', 'synchronous'] as const).find((name) =>
      [...unavoidable, ...avoidable].some((action) =>
        this.hasStep(members, action, (target) => target === blockedBy[name]),
      ),
    )
    if (bound) {
      this.blockingBound ??= bound
      // A run that never needs the blocked actions is a counterexample, whatever the bound.
      if (unavoidable.length === 0) this.splitWithout(avoidable, members, steps)
    } else this.fair.add(component)
  }

  /** A blocked action may undo the goal, even if it need not be taken, like a postponed timeout. */
  private recordCutOff(members: readonly number[]): void {
    for (const bound of ['within', 'timeouts'] as const) {
      const isBlocked = (target: number) => target === blockedBy[bound]
      const cutOff = members.find((state) =>
        [...this.fairness.listEnabled(state)].some((action) =>
          this.hasStep([state], action, isBlocked),
        ),
      )
      if (cutOff !== undefined) this.cutOffStates[bound].push(cutOff)
    }
  }

  /** Queues a component to be split again, without the steps that require one of the actions. */
  private splitWithout(
    actions: readonly number[],
    members: readonly number[],
    steps: readonly number[],
  ): void {
    for (const step of steps)
      if (this.fairness.requires(step, actions)) this.excludedSteps.add(step)
    for (const state of members) this.pending.push(state)
  }

  /** Whether an action leads from one of the states to a matching state or `blockedBy` code. */
  private hasStep(
    states: readonly number[],
    action: number,
    isMatch: (target: number) => boolean,
  ): boolean {
    const { graph } = this
    for (const state of states)
      for (let step = graph.getFirstStep(state); step < graph.getStepsEnd(state); step++)
        if (graph.actions.items[step] === action && isMatch(graph.targets.items[step]!)) return true
    return false
  }
}
