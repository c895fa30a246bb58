import { Games } from '../../src/explore/adversary/games-to-play.ts'
import type { StrategyName } from '../../src/explore/search/strategy-names.ts'
import type { Plan } from '../../src/simulation/plan.ts'
import type { Scenario } from '../../src/simulation/scenario.ts'
import { simulate } from '../../src/simulation/simulate.ts'
import type { Violation } from '../../src/simulation/violation.ts'

/** What came of a hunt. */
export interface Hunt {
  /** How many seeds were run, those of the find included. */
  readonly seeds: number
  /** In all runs, games included. */
  readonly events: number
  /** What was violated first, and by which plan; `null` when nothing was. */
  readonly found: { readonly plan: Plan; readonly violation: Violation } | null
}

/** Runs seeds from `first` on, and the games that they earn, until something is violated: at most `seeds` of them. */
export function hunt(
  scenario: Scenario,
  strategy: StrategyName,
  options: { readonly first: number; readonly seeds: number; readonly stop: () => boolean },
): Hunt {
  const { first, seeds, stop } = options
  const games = new Games(scenario)
  let events = 0
  let count = 0
  while (count < seeds && !stop()) {
    const run = simulate(scenario, { seed: first + count })
    events += run.events
    count++
    games.count(run)
    const failing = run.violations.length > 0 ? run : strategy === 'adversary' ? games.play(first) : null
    if (failing !== null)
      return {
        seeds: count,
        events: events + games.events,
        found: { plan: failing.plan, violation: failing.violations[0]! },
      }
  }
  return { seeds: count, events: events + games.events, found: null }
}
