import { getOrCreate } from '../../../simulator/data/collections.ts'
import type { FairComponents } from './fair-components.ts'
import type { StepGraph } from './step-graph.ts'

/** The total budget, about one second. After that, the best cycle so far is used. */
const edgeVisitsMax = 1_000_000

/** What fairness still requires of a path. Each field is a bit set of actions. */
interface Obligations {
  /** The fair actions that were always enabled, but neither taken nor postponed. */
  readonly starved: bigint
  /** The strongly fair actions that were enabled but not taken. */
  readonly strongPending: bigint
  readonly strongTaken: bigint
}

/** A state, and the path to it. */
interface SearchNode extends Obligations {
  readonly state: number
  readonly step: number
  readonly parent: SearchNode | null
}

/**
 * Finds the shortest fair cycle through a state, by breadth-first search over (state, obligations)
 * pairs. A pair is pruned if its state was already reached with no more obligations. (No efficient
 * algorithm is known in general: Clarke, Grumberg, McMillan & Zhao 1995.) Whether a message is
 * stale is known only once a cycle is closed, so a cycle that is rejected then may hide another.
 */
export function createFairCycleFinder(
  graph: StepGraph,
  components: FairComponents,
  heartbeat: () => void,
): (state: number, lengthMax: number) => readonly number[] | null {
  const { fairness } = components
  const strong = toBits([...graph.actionsById.keys()].filter((action) => fairness.isStrong(action)))
  /** The enabled fair actions of each state, as a bit set. */
  const enabledByState = new Map<number, bigint>()
  let edgeVisits = 0

  /**
   * Returns the shortest fair cycle of at most `lengthMax` steps; `null` if there is none or the
   * budget is spent.
   */
  function findCycle(state: number, lengthMax: number): readonly number[] | null {
    if (lengthMax < 0) return null
    const component = components.componentByState[state]!
    const root: SearchNode = {
      state,
      starved: getEnabled(state),
      strongPending: 0n,
      strongTaken: 0n,
      step: -1,
      parent: null,
    }
    if (root.starved === 0n) return []
    const seen = new Map<number, Obligations[]>()
    let frontier = [root]
    for (let length = 1; length <= lengthMax && frontier.length > 0; length++) {
      const next: SearchNode[] = []
      for (const node of frontier)
        for (
          let step = graph.getFirstStep(node.state);
          step < graph.getStepsEnd(node.state);
          step++
        ) {
          if (edgeVisits >= edgeVisitsMax) return null
          if ((++edgeVisits & 0xffff) === 0) heartbeat()
          if (!components.staysInside(step, component)) continue
          const child = extend(node, step)
          if (child.state === state && (child.starved | child.strongPending) === 0n) {
            const cycle = traceSteps(child)
            if (fairness.listNeglectedByCycle(state, cycle).length === 0) return cycle
          }
          if (addIfUndominated(seen, child)) next.push(child)
        }
      frontier = next
    }
    return null
  }

  function extend(parent: SearchNode, step: number): SearchNode {
    const state = graph.targets.items[step]!
    const enabled = getEnabled(state)
    const taken = 1n << BigInt(graph.actions.items[step]!)
    const starved = parent.starved & enabled & ~taken & ~toBits(fairness.listPostponed(step))
    const strongTaken = parent.strongTaken | (taken & strong)
    const strongPending = (parent.strongPending | (enabled & strong)) & ~strongTaken
    return { state, starved, strongPending, strongTaken, step, parent }
  }

  function getEnabled(state: number): bigint {
    return getOrCreate(enabledByState, state, () => toBits(fairness.listEnabled(state)))
  }

  return findCycle
}

function toBits(actions: Iterable<number>): bigint {
  let bits = 0n
  for (const action of actions) bits |= 1n << BigInt(action)
  return bits
}

/** Records a pair and returns true, unless its state was reached with no more obligations. */
function addIfUndominated(seen: Map<number, Obligations[]>, node: SearchNode): boolean {
  const isSubset = (part: bigint, whole: bigint) => (part & whole) === part
  const dominates = ({ starved, strongPending, strongTaken }: Obligations) =>
    isSubset(starved, node.starved) &&
    isSubset(strongPending, node.strongPending) &&
    isSubset(node.strongTaken, strongTaken)
  const known = getOrCreate(seen, node.state, () => [])
  if (known.some(dominates)) return false
  known.push(node)
  return true
}

function traceSteps(node: SearchNode): readonly number[] {
  const steps: number[] = []
  for (let current = node; current.parent !== null; current = current.parent)
    steps.push(current.step)
  return steps.reverse()
}
