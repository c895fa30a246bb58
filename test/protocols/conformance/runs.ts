import { type Parameters, type Scenario, simulate, withParameters } from '../../../src/engine.ts'

/** Returns the name of the first violated property in a suite's first seeds, or `null`. */
export function findViolation(suite: Scenario, seeds: number, fixed?: Parameters): string | null {
  const scenario = fixed === undefined ? suite : withParameters(suite, fixed)
  for (let seed = 1; seed <= seeds; seed++) {
    const { verdict, violations } = simulate(scenario, { seed })
    if (verdict !== 'passed') return violations[0]?.property ?? verdict
  }
  return null
}
