import type { Scenario } from 'lightcone'
import { requireBounds } from '../../../src/verify/requirements.ts'
import { actions } from '../../../src/verify/states/action.ts'
import type { NextState, Successors } from '../../../src/verify/states/next-state.ts'
import { TransitionSystem } from '../../../src/verify/states/transition-system.ts'
import { type NodeStates, nodeStates } from '../../../src/verify/visited-state.ts'

interface Place {
  readonly vector: Int32Array
  readonly high: number
  readonly low: number
}

interface Choice {
  readonly name: string
  readonly isFair: boolean
  readonly place: Place
}

/** A place that a walk has come to, what is possible there, and how it went on. */
interface Passed {
  readonly place: Place
  readonly possible: ReadonlySet<string>
  readonly taken: Choice
}

export interface LassoLength {
  /** Of stem and cycle together. */
  readonly steps: number
  readonly cycle: number
}

/**
 * How long the shortest run is that never comes to what must hold though it is weakly fair, and of those the shortest
 * cycle: looked for in the plainest way, among all walks of at most so many steps. `null` when none is so short.
 */
export function shortestLasso(
  scenario: Scenario,
  holds: (states: NodeStates) => boolean,
  most: number,
  type: 'reach' | 'stay' | 'progress' = 'reach',
): LassoLength | null {
  const places = new Places(scenario, type === 'progress')
  const isOnceEnough = type === 'reach' && scenario.healAt === null
  let cycle = Number.POSITIVE_INFINITY
  const walk = (passed: readonly Passed[], place: Place, left: number) => {
    const choices = places.after(place)
    if (left === 0) {
      const truth = [...passed, { place }].map((one) => holds(places.statesOf(one.place)))
      if (truth.at(-1)) return
      // The stretch at the start in which it holds does not count.
      if (isOnceEnough && truth.includes(true, truth.indexOf(false))) return
      const possible = fairOf(choices)
      for (const [begin, { place: other }] of [...passed, { place }].entries()) {
        if (other.high !== place.high || other.low !== place.low) continue
        if (type !== 'stay' && truth.includes(true, begin)) continue
        const round = passed.slice(begin)
        const isDone = (name: string) =>
          round.some((one) => one.taken.name === name || !one.possible.has(name))
        if ([...possible].every(isDone)) cycle = Math.min(cycle, round.length)
      }
      return
    }
    for (const taken of choices)
      walk([...passed, { place, possible: fairOf(choices), taken }], taken.place, left - 1)
  }
  for (let steps = 0; steps <= most; steps++) {
    walk([], places.first, steps)
    if (cycle < Number.POSITIVE_INFINITY) return { steps, cycle }
  }
  return null
}

function fairOf(choices: readonly Choice[]): ReadonlySet<string> {
  return new Set(choices.filter(({ isFair }) => isFair).map(({ name }) => name))
}

class Places implements Successors {
  readonly first: Place
  private readonly system: TransitionSystem
  private readonly isLasting: boolean
  private choices: Choice[] = []

  constructor(scenario: Scenario, isLasting: boolean) {
    this.isLasting = isLasting
    this.system = new TransitionSystem(scenario, requireBounds(scenario), {}, scenario.holds)
    this.system.initial(this)
    this.first = this.choices[0]!.place
  }

  after({ vector, high, low }: Place): readonly Choice[] {
    this.choices = []
    this.system.expand(vector, 0, high, low, this)
    return this.choices
  }

  statesOf({ vector }: Place): NodeStates {
    return nodeStates(this.system, vector)
  }

  found({ vector, length, high, low }: NextState): void {
    const { type, node, detail } = this.system.action
    const isRestart = type === actions.restart
    const isFailure = !isRestart && type !== actions.deliver && type !== actions.timeout
    this.choices.push({
      name: `${type} ${node} ${detail}`,
      isFair: !isFailure && !(isRestart && this.isLasting),
      place: { vector: vector.slice(0, length), high, low },
    })
  }

  /** What leads back to the same state is done there as often as one likes. */
  stayed(): void {}
}
