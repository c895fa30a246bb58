import { describe, expect, it } from 'vitest'
import { runQuietly } from '../../../platform/runner/campaign/quiet-runs.ts'
import { captureStack } from '../../../real-code/inline/stack-frames.ts'
import { type Batch, mergeBatches } from '../../../search/campaign/batch.ts'
import { listSeeds } from '../../../search/campaign/campaign.ts'
import {
  countContestedRuns,
  getBudgetShares,
} from '../../../search/campaign/contested-run-budget.ts'
import {
  describeOmittedSearches,
  selectSearches,
} from '../../../search/campaign/search-selection.ts'
import { decideCampaign } from '../../../search/campaign/verdict.ts'
import type { Extent } from '../../../simulator/kernel/diagnostic-codes.ts'
import * as is from '../../../simulator/options/checks.ts'
import { contestedParameters } from '../../../simulator/simulation/scenario/contested-runs.ts'
import { hasExternalNodes } from '../../../simulator/simulation/scenario/event-cost.ts'
import { pinParameters } from '../../../simulator/simulation/scenario/parameters.ts'
import {
  isScenario,
  type Parameters,
  type Scenario,
} from '../../../simulator/simulation/scenario/scenario.ts'
import { corpusChecks, explanationChecks } from '../failure-options.ts'
import { plainPalette } from '../palette.ts'
import { withOutputOfOneRun } from '../passing-output.ts'
import { reportDecision, reportDiagnostics } from '../report-diagnostics.ts'
import { ScenarioCall } from '../scenario-call.ts'
import { testScenario } from '../scenario-test.ts'
import type { ExplainedOptions } from './uphold.ts'

/** The options of {@link testSuite}. */
export interface TestSuiteOptions extends ExplainedOptions {
  /**
   * The number of seeds, which are divided among the tests.
   * @defaultValue the scenario's `seeds`, or else 100
   */
  readonly seeds?: number
  /**
   * The folder of saved failures, which are replayed before any seed; `false` for none.
   * @defaultValue `corpus` in the project, or `__failures__` beside the test if no file exports the scenario
   */
  readonly corpus?: string | false
  /**
   * Whether to save a new failure in the corpus, shrunk.
   * @defaultValue false
   */
  readonly save?: boolean
}

const checkOptions = is.options<TestSuiteOptions>({
  ...explanationChecks,
  ...corpusChecks,
  seeds: is.integer(),
})

/** The number of rough runs per seed, with which they add about a quarter to the time. */
const roughSeedShare = 0.25

/** Returns how many contested runs cost as much as the guided and rough runs of one seed. */
function getContestedRunsPerSeed(suite: Scenario): number {
  // The low overhead of these runs saves little beside the events of external nodes.
  return hasExternalNodes(suite) ? 0.75 : 2.25
}

function countContestedSeeds(suite: Scenario, seedCount: number): number {
  const count =
    countContestedRuns(suite, seedCount, true) ??
    Math.ceil(getBudgetShares(suite).contested * getContestedRunsPerSeed(suite) * seedCount)
  return Math.max(1, count)
}

/** A test's work is bounded by its seeds, so a slow machine must not fail it. */
const noTimeout = { timeout: 0 }

/**
 * Registers a conformance suite as vitest tests: one for each fault profile, one for rough runs and,
 * for consensus and commit, one for contested runs. A failure is shrunk and explained. If the suite
 * has goals under `reaches`, as with the option `admin`, a further test checks that some run reaches
 * each.
 * @throws UsageError for invalid arguments.
 * @example
 * testSuite(replicatedLogSuite(raft))
 */
export function testSuite(suite: Scenario, options: TestSuiteOptions = {}): void {
  checkOptions(options, 'testSuite()')
  is.satisfying('a suite, such as replicatedLogSuite(raft)', isScenario)(suite, 'testSuite(suite)')
  is.ensure(
    suite.violates.length === 0,
    'Expected testSuite() with a scenario that has no properties under violates; check those with toUphold.',
  )
  const seeds = options.seeds ?? suite.seeds ?? 100
  // `swarm` lists the values that seeds pick from; a suite's `faults` parameter is its profile.
  const profiles = suite.guidedSwarm?.faults ?? suite.swarm?.faults ?? []
  // One profile may never reach a goal, such as an accepted change of membership.
  const withoutGoals = { ...suite, reaches: [] }
  const { searches, omissions } = selectSearches(suite, {
    offered: ['rough', 'contested'],
    seedCount: seeds,
    firstNumber: 1,
  })
  const shares = searches.includes('contested') ? getBudgetShares(suite) : null
  const passedProfiles = new Map<unknown, Batch>()
  // Its tests have no frame in the user's file.
  const stack = captureStack()
  describe(suite.title, () => {
    if (profiles.length === 0)
      it('upholds its properties', noTimeout, () => {
        check(createCall(suite), seeds, 'whole')
      })
    else if (suite.reaches.length > 0) it('reaches its goals', noTimeout, checkGoals)
    for (const profile of new Set(profiles))
      it(`with faults=${profile}`, noTimeout, () => checkProfile(profile))
    if (omissions.length > 0)
      it('without rough runs', () => reportDiagnostics(suite, describeOmittedSearches(omissions)))
    // A limited number of rough runs is used up by the campaign of the first test.
    if (searches.includes('rough') && suite.variable?.rough?.runsMax === undefined)
      it('with rough runs', noTimeout, () => {
        const seedCount = Math.ceil((shares?.rough ?? 1) * roughSeedShare * seeds)
        check(createCall(pinParameters(withoutGoals, { rough: true })), seedCount, 'part', null)
      })
    if (shares)
      it('with contested runs', noTimeout, () => {
        const seedCount = countContestedSeeds(suite, seeds)
        check(createCall(pinParameters(withoutGoals, contestedParameters)), seedCount, 'part', null)
      })
  })

  /** One profile need not exercise each property, so the last to pass answers for all together. */
  function checkProfile(profile: Parameters[string]): void {
    const share = profiles.filter((other) => other === profile).length / profiles.length
    const scenario = pinParameters(withoutGoals, { faults: profile })
    const passed = check(createCall(scenario), Math.ceil(share * seeds), 'part')
    if (passed) passedProfiles.set(profile, passed)
    if (passedProfiles.size < new Set(profiles).size) return
    const batch = mergeBatches(...passedProfiles.values())
    const decision = decideCampaign(withoutGoals, batch, { hasOnlyGaps: true })
    const error = reportDecision(decision, [
      'All fault profiles together leave the suite undecided.',
    ])
    if (error !== null) throw error
  }

  /** A few seeds usually suffice. */
  function checkGoals(): void {
    const call = createCall(suite)
    for (let seedCount = 1; !call.request && seedCount < seeds; seedCount *= 4)
      if (runCampaign(call, seedCount, 'sample', null).verdict === 'passed') return
    check(call, seeds, 'part')
  }

  function createCall(variant: Scenario): ScenarioCall {
    const testFile = expect.getState().testPath
    return new ScenarioCall(suite, options, { kind: 'seeds', testFile, variant, stack })
  }

  function check(
    call: ScenarioCall,
    seedCount: number,
    extent: Extent,
    firstGuidedRun: number | null = 1,
  ): Batch | undefined {
    const { verdict, batch, text } = runCampaign(call, seedCount, extent, firstGuidedRun)
    if (verdict !== 'passed') throw call.createError(runQuietly(() => text(plainPalette)).result)
    return batch
  }

  function runCampaign(
    call: ScenarioCall,
    seedCount: number,
    extent: Extent,
    firstGuidedRun: number | null,
  ) {
    const test = () =>
      testScenario(
        { scenario: call.scenario, call, options },
        {
          seeds: listSeeds(1, seedCount),
          failuresMax: 1,
          firstGuidedRun,
          sharesBudget: shares !== null,
          scope: { extent, isShipped: true },
        },
      )
    return withOutputOfOneRun(test, ({ verdict }) => verdict === 'passed')
  }
}
