import type { Plan } from '../../simulation/plan.ts'
import type { Scenario } from '../../simulation/scenario.ts'
import { simulate } from '../../simulation/simulate.ts'
import { Adversary } from '../adversary/adversary.ts'
import type { ShrinkOptions } from './shrinking.ts'
import { judgedByOne } from './trials.ts'

/** So many are looked for, */
const enough = 4
/** as long as the runs cost no more, in events, of which each run takes some to begin. */
const mostCost = 1_000_000
const costOfRun = 1_000

/**
 * Plans that violate the property as well: those of the seeds after a plan's own, or where an adversary has won, of the games
 * after it.
 */
export function otherFailures(
  scenario: Scenario,
  { seed }: Plan,
  property: string,
  { stop = () => false, vitals }: Pick<ShrinkOptions, 'stop' | 'vitals'> = {},
): Plan[] {
  const judged = judgedByOne(scenario, property)
  const [, isGame, number] = /^(game )?(\d+)/.exec(seed) ?? []
  const options = { ...(vitals && { vitals }) }
  const adversary = isGame === undefined ? null : new Adversary(judged)
  const found: Plan[] = []
  let next = Number(number ?? 0) + 1
  for (let cost = 0; cost < mostCost && found.length < enough && !stop(); next++) {
    const game = adversary?.play(next, options)
    const run =
      game === undefined ? simulate(judged, { seed: next, messages: 'trusted', ...options }) : game.won
    cost += costOfRun + (game ?? run)!.events
    if (run?.violations.some((violation) => violation.property === property)) found.push(run.plan)
  }
  return found
}
