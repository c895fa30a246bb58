import { describe, expect, it } from 'vitest'
import { searchForViolation } from '../../../bench/bugs/hunt.ts'
import { createPlainScenario } from '../../../bench/bugs/plain.ts'
import { bugZoo } from '../../../bench/bugs/zoo.ts'
import { check } from '../../../src/front-ends/testing/fast-check.ts'

/**
 * Two bugs cannot occur here: `commits-older-term-by-count` needs a follower that lacks more entries
 * than a message carries, and with three servers a vote counted twice makes no false majority.
 * `reuses-ballots` can need more seeds, and focused-tactics.test.ts finds it faster.
 */
const knownMisses = /^(commits-older-term-by-count|reuses-ballots|counts-votes-as-a-list among 3)/

const scenarios = bugZoo.flatMap((bug) =>
  [3, 5].flatMap((servers) => {
    const title = `${bug.name} among ${servers} servers`
    const world = createPlainScenario(bug, servers)
    return world === null || knownMisses.test(title) ? [] : [[title, world] as const]
  }),
)

/** Whether a search succeeds in most of nine seed ranges. */
function succeedsMostly(finds: (first: number) => boolean): boolean {
  let [found, missed] = [0, 0]
  while (found < 5 && missed < 5) {
    if (finds(1 + 10_000 * (found + missed))) found++
    else missed++
  }
  return found === 5
}

describe('in a scenario that is not tuned to the bug', { timeout: 900_000 }, () => {
  it.each(scenarios)('%s is found within 1,000 seeds in the median', (_title, world) => {
    expect(
      succeedsMostly(
        (first) =>
          searchForViolation(world, 'adversary', { first, seeds: 1_000, stop: () => false })
            .found !== null,
      ),
    ).toBe(true)
  })

  // Each failure is also explained, which takes longer than finding most bugs.
  const rarest = scenarios.filter(([title]) =>
    /(promise|older-terms|confirming) among 5/.test(title),
  )
  it.each(rarest)('%s is found within 500 plans in the median', (_title, world) => {
    const fails = (seed: number) => {
      try {
        check(world, { seed, runs: 500, budget: 1, corpus: false })
        return false
      } catch (error) {
        expect(`${error}`).toContain('Replay: ')
        return true
      }
    }
    expect(succeedsMostly(fails)).toBe(true)
  })
})
