import { readdirSync } from 'node:fs'
import { expect, it } from 'vitest'
import type { Scenario } from '../../src/simulator/simulation/scenario/scenario.ts'
import { simulate } from '../../src/simulator/simulation/simulate.ts'

const folder = new URL('../../course/naive/', import.meta.url)

/** How many of 40 runs violate something. */
function countFailures(scenario: Scenario): number {
  const seeds = Array.from({ length: 40 }, (_, index) => index + 1)
  return seeds.filter((seed) => simulate(scenario, { seed }).violations.length > 0).length
}

it.each(readdirSync(folder))(
  '%s: many runs violate the naive version, and none the fixed one',
  { tags: 'slow' },
  async (file) => {
    const program = (await import(new URL(file, folder).href)) as {
      default: Scenario
      mended: Scenario
    }
    expect(countFailures(program.default)).toBeGreaterThan(10)
    expect(countFailures(program.mended)).toBe(0)
  },
)
