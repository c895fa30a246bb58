import type { Scenario } from 'lightcone'
import { actions } from '../../../../src/search/verify/states/action.ts'
import type {
  NextState,
  SuccessorVisitor,
} from '../../../../src/search/verify/states/next-state.ts'
import { TransitionSystem } from '../../../../src/search/verify/states/transition-system.ts'
import { decodeNodeStates, type NodeStates } from '../../../../src/search/verify/visited-state.ts'

interface GraphState {
  readonly vector: Int32Array
  readonly high: number
  readonly low: number
}

interface Choice {
  readonly name: string
  readonly isFair: boolean
  /** The names of the timeouts whose timers it sets. */
  readonly postponed: readonly string[]
  readonly state: GraphState
}

/** One step of a walk: its source state, the fair actions enabled there, and the step taken. */
interface WalkStep {
  readonly state: GraphState
  readonly possible: ReadonlySet<string>
  readonly taken: Choice
}

export interface LassoLength {
  /** Of stem and cycle together. */
  readonly steps: number
  readonly cycle: number
}

/**
 * Brute force over all walks of up to `stepsMax` steps: the length of the shortest weakly fair
 * lasso that violates the goal, preferring shorter cycles. Returns `null` if there is none.
 */
export function findShortestLassoByDefinition(
  scenario: Scenario,
  holds: (states: NodeStates) => boolean,
  stepsMax: number,
  type: 'reach' | 'stay' | 'progress' = 'reach',
): LassoLength | null {
  const graph = new StateGraph(scenario, type === 'progress')
  const isOnceEnough = type === 'reach' && scenario.healAt === null
  let cycle = Number.POSITIVE_INFINITY
  const walk = (path: readonly WalkStep[], state: GraphState, left: number) => {
    const choices = graph.after(state)
    if (left === 0) {
      const truth = [...path, { state }].map((one) => holds(graph.decodeStates(one.state)))
      if (truth.at(-1)) return
      // An initial stretch in which the goal holds does not count.
      if (isOnceEnough && truth.includes(true, truth.indexOf(false))) return
      const possible = listFairActions(choices)
      for (const [begin, { state: other }] of [...path, { state }].entries()) {
        if (other.high !== state.high || other.low !== state.low) continue
        if (type !== 'stay' && truth.includes(true, begin)) continue
        const cycleSteps = path.slice(begin)
        const isTreatedFairly = (name: string) =>
          cycleSteps.some(
            (one) =>
              one.taken.name === name ||
              one.taken.postponed.includes(name) ||
              !one.possible.has(name),
          )
        if ([...possible].every(isTreatedFairly)) cycle = Math.min(cycle, cycleSteps.length)
      }
      return
    }
    for (const taken of choices)
      walk([...path, { state, possible: listFairActions(choices), taken }], taken.state, left - 1)
  }
  for (let steps = 0; steps <= stepsMax; steps++) {
    for (const first of graph.initial) walk([], first, steps)
    if (cycle < Number.POSITIVE_INFINITY) return { steps, cycle }
  }
  return null
}

function listFairActions(choices: readonly Choice[]): ReadonlySet<string> {
  return new Set(choices.filter(({ isFair }) => isFair).map(({ name }) => name))
}

class StateGraph implements SuccessorVisitor {
  readonly initial: readonly GraphState[]
  private readonly system: TransitionSystem
  private readonly areCrashesPermanent: boolean
  private choices: Choice[] = []

  constructor(scenario: Scenario, areCrashesPermanent: boolean) {
    this.areCrashesPermanent = areCrashesPermanent
    this.system = new TransitionSystem(
      { scenario, bounds: scenario.verify!, operations: {} },
      scenario.holds,
    )
    this.system.visitInitial(this)
    this.initial = this.choices.map(({ state }) => state)
  }

  after({ vector, high, low }: GraphState): readonly Choice[] {
    this.choices = []
    this.system.expand(vector, 0, high, low, this)
    return this.choices
  }

  decodeStates({ vector }: GraphState): NodeStates {
    return decodeNodeStates(this.system, vector)
  }

  found({ vector, length, high, low }: NextState): void {
    const { type, node, detail } = this.system.action
    const isRestart = type === actions.restart
    const isFailure = !isRestart && type !== actions.deliver && type !== actions.timeout
    const { local, transition } = this.system
    // The tested protocols send finitely often, so any delivery in a cycle is of a stale message.
    const settings = type === actions.timeout ? local.transitionEffects[transition]!.settings : []
    this.choices.push({
      postponed: settings.map((label) => `${type} ${node} ${local.timers.intern(label)}`),
      name: `${type} ${node} ${detail}`,
      isFair: !isFailure && !(isRestart && this.areCrashesPermanent),
      state: { vector: vector.slice(0, length), high, low },
    })
  }

  /** Self-loops can be taken any number of times, so they are ignored. */
  stayed(): void {}
}
