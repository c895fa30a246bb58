import { getOrCreate } from '../../../simulator/data/collections.ts'
import type { GroupPredicate, WatchedNodes } from '../../../simulator/properties/property.ts'
import { BitSet } from '../order/bit-set.ts'
import type { Goal } from '../states/properties/state-properties.ts'
import { StateViews } from '../states/properties/state-views.ts'
import { callPredicate } from '../states/user-callback.ts'
import { type Assumption, listAssumptions, minimizeAssumptions } from './assumptions.ts'
import { failsBeyondBounds } from './beyond-bounds.ts'
import { type BlockingBound, FairComponents } from './fair-components.ts'
import { Fairness } from './fairness.ts'
import { findShortestLasso, type Lasso } from './lasso.ts'
import { type LivenessRequirement, type StateSet, StemPaths } from './stem-paths.ts'
import type { StepGraph } from './step-graph.ts'

/** The result of checking one liveness property, or one group's part of it, on the state graph. */
interface LivenessResult extends Goal {
  /** A counterexample, or `null` if the explored graph has none. */
  readonly lasso: Lasso | null
  /** A bound that cut off some run before it reached the goal, or before it lost a lasting one. */
  readonly blockingBound: BlockingBound | null
  /** Whether the goal holds initially and a fair run can lose it for ever, perhaps after recovering. */
  readonly canRelapse: boolean
  /** If the goal holds, the assumptions without which it would not. */
  readonly assumptions: readonly Assumption[]
}

/**
 * Checks liveness properties on every fair execution (see `fairness.ts`). In a synchronous system,
 * a timer counts as enabled even while it has to wait. A counterexample is a lasso: a path to a
 * fair cycle that avoids the goal.
 *
 * A search has no clock to place `healAt` (the time at which all faults end), so it could be any
 * moment after the last fault. A goal that must hold after every such moment must hold infinitely
 * often.
 */
export function checkLiveness(
  graph: StepGraph,
  hasHealAt: boolean,
  heartbeat: () => void,
): readonly LivenessResult[] {
  const requirements = {
    reach: hasHealAt ? 'recurring' : 'once',
    stay: 'stable',
    progress: 'progress',
  } as const
  const { bytes } = graph.system
  const granted = listAssumptions(graph.bounds)
  return graph.goals.flatMap(({ property, type, holds, check, beginGroups }) => {
    const obligations: Obligation[] =
      beginGroups === undefined
        ? [{ requirement: requirements[type], holds, check }]
        : splitByGroup(graph, property.name, beginGroups, requirements[type], heartbeat)
    return obligations.map(({ requirement, holds, starts, check }) => {
      const stems = new StemPaths(graph, holds, requirement, starts)
      const findComponents = (paths: StemPaths, assumed: readonly Assumption[]) => {
        const fairness = new Fairness(graph, assumed, requirement !== 'progress')
        return new FairComponents(graph, paths, fairness, heartbeat)
      }
      const components = findComponents(stems, granted)
      const lasso = findShortestLasso(graph, stems, components, heartbeat)
      // Looking ahead runs handlers, so it is not repeated for each set of assumptions.
      const passedStates = new Set<number>()
      const failsBeyond = (cutOffStates: readonly number[]) => {
        const states = cutOffStates.filter((state) => !passedStates.has(state))
        if (failsBeyondBounds(graph, states, check, heartbeat, bytes)) return true
        for (const state of states) passedStates.add(state)
        return false
      }
      const findBlockingBound = (found: FairComponents) =>
        found.blockingBound ??
        (['within', 'timeouts'] as const).find((bound) => failsBeyond(found.cutOffStates[bound])) ??
        null
      const blockingBound = lasso ? null : findBlockingBound(components)
      const canRelapse =
        requirement === 'once' &&
        !starts &&
        holds.has(0) &&
        findComponents(new StemPaths(graph, holds, 'recurring'), granted).fair.size > 0
      const holdsUnder = (subset: readonly Assumption[]) => {
        const relaxed = findComponents(stems, subset)
        return relaxed.fair.size === 0 && findBlockingBound(relaxed) === null
      }
      const assumptions = lasso || blockingBound ? [] : minimizeAssumptions(granted, holdsUnder)
      return { property, type, check, lasso, blockingBound, canRelapse, assumptions }
    })
  })
}

/** One condition that every fair run must meet. */
interface Obligation extends Pick<Goal, 'check'> {
  readonly requirement: LivenessRequirement
  readonly holds: StateSet
  /** If set, it applies from a run's first state among these. */
  readonly starts?: StateSet
}

/**
 * Splits a goal of nested protocols as a run does. Each group must meet it from its creation on,
 * even after it has lost its members. If it is false without any group, one must be created.
 */
function splitByGroup(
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
      getOrCreate(statesByGroup, group, () => new BitSet()).add(state)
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
    const evaluated = new BitSet()
    const satisfying = new BitSet()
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
