import { describe, expect, it } from 'vitest'
import { GuidedRunScheduler } from '../../explore/guided/guided-run-budget.ts'
import * as is from '../../simulator/options/checks.ts'
import { pinParameters } from '../../simulator/simulation/scenario/parameters.ts'
import { isScenario, type Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { simulate } from '../../simulator/simulation/simulate.ts'
import type { Run } from '../../simulator/simulation/simulation.ts'
import { corpusChecks } from '../failure-options.ts'
import { findFailingSavedFailure, formatUndecided } from '../saved-plans.ts'
import { locateScenario } from '../scenario-file.ts'

/** The options of {@link testSuite}. */
export interface TestSuiteOptions {
  /**
   * The number of seeds, which are divided among the tests.
   * @defaultValue the scenario's `seeds`, or else 100
   */
  readonly seeds?: number
  /**
   * The folder of saved failures, which are replayed before any seed; `false` for none.
   * @defaultValue `corpus` in the project
   */
  readonly corpus?: string | false
}

const checkOptions = is.options<TestSuiteOptions>({
  seeds: is.integer(),
  corpus: corpusChecks.corpus,
})

/** A test's work is bounded by its seeds, so a slow machine must not fail it. */
const noTimeout = { timeout: 0 }

/**
 * Registers a conformance suite as vitest tests, one for each fault profile. Each checks all
 * properties, and a failure is shrunk and explained.
 * @throws UsageError for invalid arguments.
 * @example
 * testSuite(replicatedLogSuite(raft))
 */
export function testSuite(suite: Scenario, options: TestSuiteOptions = {}): void {
  const { corpus, ...given } = checkOptions(options, 'testSuite()')
  is.satisfying('a suite, such as replicatedLogSuite(raft)', isScenario)(suite, 'testSuite(suite)')
  is.ensure(
    // `violates` are expected to fail, and `reaches` must occur in some run.
    suite.violates.length + suite.reaches.length === 0,
    'Expected testSuite() with a scenario whose properties are all under holds; check the others with toUphold and toHaveExercised.',
  )
  const seeds = given.seeds ?? suite.seeds ?? 100
  // `swarm` lists the values that seeds pick from; a suite's `faults` parameter is its profile.
  const profiles = suite.swarm?.faults ?? []
  describe(suite.title, () => {
    if (profiles.length === 0) it('upholds its properties', noTimeout, () => check(suite, seeds))
    for (const profile of new Set(profiles)) {
      const share = profiles.filter((other) => other === profile).length / profiles.length
      it(`with faults=${profile}`, noTimeout, () =>
        check(pinParameters(suite, { faults: profile }), Math.ceil(share * seeds)),
      )
    }
  })

  function check(scenario: Scenario, seedCount: number): void {
    const location = locateScenario(suite, { test: expect.getState().testPath })
    const saved = findFailingSavedFailure(scenario, location, corpus)
    if (saved !== null && 'message' in saved) throw new Error(saved.message)
    const failing = saved?.run ?? findFailingRun(scenario, seedCount)
    if (failing === null) return
    const [violation] = failing.violations
    if (violation === undefined)
      throw new Error(formatUndecided(suite.title, `The run of seed ${failing.plan.seed}`))
    expect(simulate(suite, { plan: failing.plan })).toUphold(violation.property)
    throw new Error(`'${violation.property}' failed, but not when repeated: ${violation.message}`)
  }
}

/**
 * Runs the seeds, and then guided runs, in which a search picks the faults. Returns the first run
 * that does not pass.
 */
function findFailingRun(scenario: Scenario, seedCount: number): Run | null {
  const guidedRuns = new GuidedRunScheduler(scenario)
  for (let seed = 1; seed <= seedCount; seed++) {
    const run = simulate(scenario, { seed })
    if (run.verdict !== 'passed') return run
    guidedRuns.recordRun(run)
  }
  return guidedRuns.runWithinBudget()
}
