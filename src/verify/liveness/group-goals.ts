import type { GroupPredicate, WatchedNodes } from '../../simulator/checkers/property.ts'
import { BitSet } from '../order/bit-set.ts'
import { StateViews } from '../states/properties/state-views.ts'
import { callPredicate } from '../states/user-callback.ts'
import type { LivenessRequirement, StateSet } from './stem-paths.ts'
import type { StepGraph } from './step-graph.ts'

/** One condition that every fair run must meet. */
export interface Obligation {
  readonly requirement: LivenessRequirement
  readonly holds: StateSet
  /** If set, it applies from a run's first state among these. */
  readonly starts?: StateSet
  /** Returns why it does not hold in an encoded state, or `null`. */
  readonly check: (vector: Int32Array) => string | null
}

/**
 * Splits a goal of nested protocols as a run does. Each group must meet it from its creation on,
 * even after it has lost its members. If it is false without any group, one must be created.
 */
export function splitByGroup(
  graph: StepGraph,
  name: string,
  beginGroups: (nodes: WatchedNodes) => GroupPredicate,
  requirement: LivenessRequirement,
  heartbeat: () => void,
): Obligation[] {
  const views = new StateViews(graph.system.configurations)
  const predicate = beginGroups(views.nodes)
  const statesByGroup = new Map<string, BitSet>()
  const withGroup = new BitSet()
  let startsWithGroup = false
  for (let state = 0; state < graph.size; state++) {
    heartbeat()
    views.load(graph.getVector(state))
    for (const group of predicate.listPresent()) {
      if (!statesByGroup.has(group)) statesByGroup.set(group, new BitSet())
      statesByGroup.get(group)!.add(state)
      withGroup.add(state)
      startsWithGroup ||= state < graph.initialCount
    }
  }
  const obligations = [...statesByGroup].map(([group, starts]): Obligation => {
    const check = (vector: Int32Array) => {
      heartbeat()
      views.load(vector)
      return callPredicate(name, () => predicate.check(group))
    }
    // Evaluated on demand, since the predicate need not be defined before the group exists.
    const [evaluated, satisfying] = [new BitSet(), new BitSet()]
    const has = (state: number) => {
      if (evaluated.add(state) && check(graph.getVector(state)) === null) satisfying.add(state)
      return satisfying.has(state)
    }
    return { requirement, holds: { has }, starts, check }
  })
  const message = startsWithGroup ? null : predicate.checkWithoutGroups()
  if (message === null) return obligations
  return [...obligations, { requirement: 'once', holds: withGroup, check: () => message }]
}
