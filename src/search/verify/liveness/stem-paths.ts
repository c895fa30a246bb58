import type { StepGraph } from './step-graph.ts'

/**
 * When a goal must hold.
 * - `once`: at some moment. An initial stretch in which it already holds does not count, unless it
 *   never ends.
 * - `recurring`: infinitely often.
 * - `progress`: infinitely often, even if crashed nodes never restart.
 * - `stable`: forever from some moment on.
 */
export type LivenessRequirement = 'once' | 'recurring' | 'progress' | 'stable'

/** A set of states, by id. */
export interface StateSet {
  has(state: number): boolean
}

/**
 * The shortest paths to the states in which a counterexample's cycle can begin; the goal is false
 * in all of them. A path has two phases: a prefix in which the goal may hold, and a suffix in which
 * it does not. The breadth-first search runs over vertices that are (state, phase) pairs.
 */
export class StemPaths {
  /** The candidate states, nearest first. */
  readonly states: number[] = []
  /** For a `stable` goal, all states in which it applies, whether it holds or not. */
  readonly stableStates: number[] = []

  private readonly graph: StepGraph
  private readonly goalStates: StateSet
  private readonly startStates: StateSet | undefined
  private readonly requirement: LivenessRequirement
  /** Per vertex: its distance (-1 if unreached), the step into it, and its parent. */
  private readonly distance: Int32Array
  private readonly parentStep: Int32Array
  private readonly parentVertex: Int32Array

  /** @param startStates if set, the goal applies from a path's first state among these */
  constructor(
    graph: StepGraph,
    goalStates: StateSet,
    requirement: LivenessRequirement,
    startStates?: StateSet,
  ) {
    this.startStates = startStates
    this.graph = graph
    this.goalStates = goalStates
    this.requirement = requirement
    // Vertex `state` is in the suffix phase, `size + state` in the prefix phase, and
    // `2 * size + state` before the goal applies.
    const vertexCount = (startStates === undefined ? 2 : 3) * graph.size
    this.distance = new Int32Array(vertexCount).fill(-1)
    this.parentStep = new Int32Array(vertexCount).fill(-1)
    this.parentVertex = new Int32Array(vertexCount).fill(-1)
    this.search()
  }

  getDistance(state: number): number {
    return this.distance[state]!
  }

  /** Returns the initial state of the shortest path to a state. */
  findInitialState(state: number): number {
    let vertex = state
    while (this.parentStep[vertex]! >= 0) vertex = this.parentVertex[vertex]!
    return vertex % this.graph.size
  }

  /** Returns the steps of the shortest path to a state. */
  traceSteps(state: number): readonly number[] {
    const steps: number[] = []
    for (let vertex = state; this.parentStep[vertex]! >= 0; vertex = this.parentVertex[vertex]!)
      steps.push(this.parentStep[vertex]!)
    return steps.reverse()
  }

  /** Whether a step can be part of a counterexample's cycle. */
  canBeInCycle(step: number): boolean {
    const target = this.graph.targets.items[step]!
    return target >= 0 && (this.requirement === 'stable' || !this.goalStates.has(target))
  }

  /** Whether the goal is false in a state. */
  fails(state: number): boolean {
    return !this.goalStates.has(state)
  }

  private search(): void {
    const { graph, goalStates, requirement, distance } = this
    const { size, targets } = graph
    const queue: number[] = []
    const enter = (vertex: number, from: number, step: number) => {
      if (distance[vertex]! >= 0) return
      distance[vertex] = from < 0 ? 0 : distance[from]! + 1
      this.parentStep[vertex] = step
      this.parentVertex[vertex] = from
      queue.push(vertex)
      if (vertex < size) this.states.push(vertex)
      else if (requirement === 'stable' && vertex < 2 * size) this.stableStates.push(vertex - size)
    }
    const reach = (state: number, from: number, step: number, isPrefix: boolean) => {
      if (!goalStates.has(state)) enter(state, from, step)
      if (isPrefix && (requirement !== 'once' || goalStates.has(state)))
        enter(size + state, from, step)
    }
    const approach = (state: number, from: number, step: number) => {
      if (this.startStates?.has(state) === false) enter(2 * size + state, from, step)
      else reach(state, from, step, true)
    }
    for (let state = 0; state < graph.initialCount; state++) approach(state, -1, -1)
    for (const vertex of queue) {
      const state = vertex % size
      for (
        let step = Math.max(0, graph.getFirstStep(state));
        step < graph.getStepsEnd(state);
        step++
      ) {
        const target = targets.items[step]!
        if (target < 0) continue
        if (vertex >= 2 * size) approach(target, vertex, step)
        else reach(target, vertex, step, vertex >= size)
      }
    }
  }
}
