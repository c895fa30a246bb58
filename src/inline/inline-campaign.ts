// Runs an inline test (a `simulated()` call): saved failures first, then the seeds, then guided
// runs, which choose faults by observing the nodes. The first failure ends it. Nodes share their
// modules with all other runs, so the first run is repeated before and after the others, and a
// failing run before it is reported. A plan is all inputs of a run: seed, faults and workload.

import { batchFromRun, emptyBatch, evaluateBatch, mergeBatches } from '../explore/batch.ts'
import { hasAimableFaults } from '../explore/guided/allowed-faults.ts'
import { GuidedRunScheduler } from '../explore/guided/guided-run-budget.ts'
import { formatRunName } from '../explore/guided/run-name.ts'
import { UsageError } from '../simulator/kernel/errors.ts'
import { seconds } from '../simulator/kernel/time.ts'
import { type Plan, planOf, validatePlan } from '../simulator/simulation/scenario/plan.ts'
import { type Run, Simulation } from '../simulator/simulation/simulation.ts'
import { requireSameRun } from './determinism-check.ts'
import type { FailureFiles } from './failure-files.ts'
import { printOutput, reportFailure } from './failure-report.ts'
import { detectSavedReferences } from './globals/saved-references.ts'
import { type InlineScenario, terminationName } from './inline-scenario.ts'
import type { SimulatedOptions } from './simulated-options.ts'

export class InlineCampaign {
  private readonly inline: InlineScenario
  private readonly files: FailureFiles
  private readonly options: SimulatedOptions

  constructor(inline: InlineScenario, files: FailureFiles, options: SimulatedOptions) {
    this.inline = inline
    this.files = files
    this.options = options
  }

  /**
   * Returns the run of each seed.
   * @throws the error of the first failure, or a UsageError.
   */
  run(): Run[] {
    const { inline } = this
    const { scenario } = inline
    const { seed, plan, seeds = 100 } = this.options
    const [firstSeed, lastSeed] = typeof seeds === 'number' ? [1, seeds] : seeds
    const isSingleRun = seed !== undefined || plan !== undefined
    if (!isSingleRun) this.replaySavedFailures()

    const firstPlan = plan ?? planOf(scenario, seed ?? firstSeed)
    inline.keepsOutput = true
    const first = this.execute(firstPlan, true)
    const { output } = inline.latestRun.state
    inline.keepsOutput = false
    this.requirePass(first, plan === undefined ? describeSeed(first) : 'The given plan fails.')
    this.requireRepeatable(first)
    const { trace: _, ...firstWithoutTrace } = first
    const runs: Run[] = [firstWithoutTrace]
    if (!isSingleRun) {
      for (let next = firstSeed + 1; next <= lastSeed; next++) {
        const run = this.execute(planOf(scenario, next))
        this.requirePass(run, describeSeed(run))
        runs.push(run)
      }
      if (runs.length > 1) {
        requireSameRun(first, this.execute(firstPlan, true))
        this.searchWithGuidance(runs, firstSeed)
      }
      this.requireMeaningfulPass(runs)
    }
    printOutput(output)
    return runs
  }

  /** @throws UsageError if a node misused the API or reached the real world. */
  private execute(plan: Plan, record = false): Run {
    const { inline, options } = this
    const deepHash = options.deepHash === false ? false : 'exact'
    const run = new Simulation(inline.scenario, { plan, record, deepHash }).run()
    // `refusal` is a usage error, such as real I/O; `failure` is an error that the test threw.
    const { refusal, failure } = inline.latestRun.state
    if (refusal !== null) throw refusal
    // The run may have ended before an event could report the error.
    if (failure !== null && run.verdict !== 'violated') throw failure.error
    return run
  }

  private requireRepeatable(run: Run): void {
    requireSameRun(
      run,
      detectSavedReferences(() => this.execute(run.plan, true)),
    )
  }

  /** @param origin A sentence that says which run this is, for the report. */
  private requirePass(run: Run, origin: string, isSaved = false): void {
    const { save = true, budget = seconds(5) } = this.options
    // A shrunk plan may end at the time of its failure, which leaves liveness unchecked.
    const endsEarly = run.endedAt === run.plan.until && run.plan.until < this.inline.scenario.until
    if (run.verdict === 'passed' || (run.verdict === 'undecided' && endsEarly)) return
    if (run.verdict === 'undecided')
      throw new Error(
        `The run of ${formatRunName(run.plan.seed)} could not be decided: it reached the limit on events, or a checker ran out of budget or time.`,
      )
    this.requireRepeatable(run)
    const shouldSave = save && !isSaved
    throw reportFailure(this.inline, this.files, { run, origin, shouldSave, budget })
  }

  private replaySavedFailures(): void {
    for (const { path, failure } of this.files.readSaved()) {
      const { plan } = failure
      try {
        validatePlan(this.inline.scenario, plan)
      } catch (error) {
        if (!(error instanceof UsageError)) throw error
        throw new UsageError(
          `The saved failure ${path} no longer fits this test; delete it. ${error.message}`,
        )
      }
      this.requirePass(this.execute(plan), `The saved failure ${path} still fails.`, true)
    }
  }

  /** Follows the seeds with runs that choose faults by observing the nodes. */
  private searchWithGuidance(runs: readonly Run[], firstSeed: number): void {
    const { inline } = this
    // The faults that guided runs add for real programs do not affect async nodes.
    if (!hasAimableFaults(inline.scenario)) return
    const scheduler = new GuidedRunScheduler(inline.scenario)
    for (const run of runs) scheduler.recordRun(run)
    inline.exposesValues = true
    const failing = scheduler.runWithinBudget(firstSeed)
    inline.exposesValues = false
    if (failing === null) return
    const origin = `None of ${runs.length} seeds fails, but ${formatRunName(failing.plan.seed)} does.`
    const repeated = this.execute(failing.plan)
    // The summaries of values enter a deep hash only, so compare the outcomes alone.
    requireSameRun({ ...failing, hash: repeated.hash }, repeated)
    this.requirePass(repeated, origin)
  }

  /** Fails a test whose properties are unmet across all seeds, or whose runs checked nothing. */
  private requireMeaningfulPass(runs: readonly Run[]): void {
    const { scenario } = this.inline
    // A batch aggregates property results over runs. `open` properties are undecided, and a
    // judgement's `sentence` explains the result.
    const batches = runs.map((run) => batchFromRun(scenario, run))
    const verdict = evaluateBatch(scenario, mergeBatches(emptyBatch(scenario), ...batches))
    const seeds = runs.length === 1 ? '1 seed' : `${runs.length} seeds`
    const problems = [
      ...[...verdict.violated, ...verdict.open].map(
        (name) => `'${name}' is not met over ${seeds}: ${verdict.judgements[name]?.sentence}.`,
      ),
      ...verdict.notReached.map((name) => `'${name}' was not reached in ${seeds}.`),
    ]
    const declared = scenario.holds.filter(({ name }) => name !== terminationName)
    if (declared.length > 0 && declared.every(({ name }) => verdict.notExercised.includes(name)))
      problems.push(
        `No property under holds was exercised in ${seeds}, so they hold only vacuously.`,
      )
    const hasTimedFaults = scenario.faults.some((source) => !('when' in source))
    const meetsFault = ({ plan, endedAt }: Run) => plan.faults.some(({ at }) => at <= endedAt)
    if (hasTimedFaults && runs.length > 1 && !runs.some(meetsFault))
      problems.push(
        `The test finished before its first fault in all ${seeds}. Make faults more frequent, set healAt near the test's duration, or make the test longer.`,
      )
    if (problems.length > 0) throw new Error(problems.join('\n'))
  }
}

function describeSeed({ plan: { seed } }: Run): string {
  const literal = /^-?\d+$/.test(seed) ? seed : JSON.stringify(seed)
  return `Seed ${seed} fails. To run it alone, add the option seed: ${literal}.`
}
