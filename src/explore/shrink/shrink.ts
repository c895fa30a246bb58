import * as is from '../../options/checks.ts'
import type { Plan } from '../../simulation/plan.ts'
import type { Scenario } from '../../simulation/scenario.ts'
import { Shrinking, type ShrinkOptions, type Shrunk } from './shrinking.ts'

export const shrinkShape: is.Shape<ShrinkOptions> = {
  stop: is.callback(),
  vitals: is.anything,
  progress: is.callback(),
  others: is.callback(),
}

/**
 * The smallest plan found that still violates the property: faults, operations and nodes are taken away, then the
 * network's chance, until nothing more can go by itself; what is left gets rounder times.
 * @throws UsageError when the plan does not violate the property.
 */
export function shrink(
  scenario: Scenario,
  plan: Plan,
  property: string,
  options: ShrinkOptions = {},
): Shrunk {
  is.options<ShrinkOptions>(shrinkShape)(options, 'shrink()')
  const { others = () => [], stop = () => false } = options
  const begun = (one: Plan) => new Shrinking(scenario, one, property, options)
  const own = begun(plan)
  own.goOn(firstRound)
  const all = own.length <= fewLines ? [own] : [own, ...others(stop).map(begun)]
  const shrunk = bestOf(all).outcome()
  return { ...shrunk, trials: all.reduce((sum, { count }) => sum + count, 0) }
}

/** So short a script needs no shorter one. */
const fewLines = 3

/** What the shrinking of each plan may cost before the better half of them go on, in events. */
const firstRound = 200_000

/** The shrinking that leaves least: after each round, which is twice as long as the one before, half of them are given up. */
function bestOf(all: readonly Shrinking[]): Shrinking {
  let left = all
  for (let most = firstRound; left.length > 1; most *= 2) {
    for (const one of left) one.goOn(most)
    left = [...left].sort((a, b) => a.length - b.length).slice(0, left.length >> 1)
  }
  const [best] = left as [Shrinking]
  best.goOn()
  return best
}
