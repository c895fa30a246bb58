// Runs an inline test (a `simulated()` call): its saved failures, and then the stages of a campaign.
// By default the first failure ends it. Nodes share their modules with all other runs, so the first
// run is repeated before and after the others, and a failing run before it is reported.

import { appendHostDifferences } from '../../platform/corpus/host.ts'
import { describeNameAsSeed, type NamedFailure } from '../../platform/corpus/named-replay.ts'
import { type Region, withRegion } from '../../platform/corpus/region/region.ts'
import { CredentialFilter } from '../../platform/credentials/credential-filter.ts'
import { runForDebugger } from '../../platform/runner/debugger/muting.ts'
import { describeOrigin, type FailureOrigin } from '../../platform/runner/reports/ending-text.ts'
import {
  type CheckedLists,
  getCheckedLists,
  grownList,
} from '../../real-code/inline/checks/checked-lists.ts'
import { getRunChecks } from '../../real-code/inline/checks/run-checks.ts'
import { recordTimerOrigins } from '../../real-code/inline/checks/timer-origins.ts'
import { recordDrawingPackages } from '../../real-code/inline/globals/random-pools.ts'
import { detectSavedReferences } from '../../real-code/inline/globals/saved-references.ts'
import type { OutputLine } from '../../real-code/inline/run/run-state.ts'
import type { Batch } from '../../search/campaign/batch.ts'
import { evaluateBatch } from '../../search/campaign/batch-verdict.ts'
import { Campaign, type RunExecutor } from '../../search/campaign/campaign.ts'
import { leaveLateRunUndecided } from '../../search/campaign/long-runs.ts'
import { formatPass, needsSummary } from '../../search/campaign/pass-summary.ts'
import { formatSeedCount } from '../../search/campaign/reason-text.ts'
import { findSearchedFailure } from '../../search/campaign/searched-failure.ts'
import {
  type CampaignSchedule,
  listWork,
  scheduleCampaign,
  type Work,
} from '../../search/campaign/stages.ts'
import { hasAimableFaults } from '../../search/fault-model/fault-templates.ts'
import { kindsBeforeSeeds, type SearchKind, searchStages } from '../../search/runs/run-kinds.ts'
import { formatRunName, namesSearch } from '../../search/runs/run-name.ts'
import type { RunSequence } from '../../search/runs/run-sequence.ts'
import {
  type CallCoverage,
  describeSystematicFailure,
} from '../../search/systematic/call-coverage.ts'
import { UsageError } from '../../simulator/kernel/errors.ts'
import { noCrash } from '../../simulator/simulation/properties/property-checker.ts'
import { type Plan, planOf } from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { selectVariant } from '../../simulator/simulation/scenario/swarm.ts'
import {
  findScenario,
  type Run,
  rememberScenario,
  runSimulation,
  type SimulationOptions,
} from '../../simulator/simulation/simulation.ts'
import { noteUnusedStep } from '../testing/step-debugging.ts'
import type { AssertionCoverage } from './checks/assertion-coverage.ts'
import { isSameRun, requireSameRun } from './checks/determinism-check.ts'
import { skippedCleanupNote, TestDiagnostics } from './diagnostics/test-diagnostics.ts'
import { describeIdleInputs, listProblemsOfPass } from './diagnostics/vacuous-pass.ts'
import type { OuterProperty } from './generated/outer-property.ts'
import type { InlineScenario } from './inline-scenario.ts'
import { EarlyRuns } from './jobs/early-runs.ts'
import { JobPool } from './jobs/job-pool.ts'
import type { JobSettings } from './jobs/job-settings.ts'
import { findMaskedFailure } from './known/masked-failures.ts'
import { FailureHandler } from './report/failure-handler.ts'
import { printOutput } from './report/failure-report.ts'
import { TestProgress } from './report/test-progress.ts'
import type { FailureFiles } from './saved/failure-files.ts'
import { runReplayStage } from './saved/replay-stage.ts'
import { describeLostOperation } from './saved/saved-operations.ts'
import { CampaignForecast } from './scheduling/campaign-forecast.ts'
import { CampaignLimits } from './scheduling/campaign-limits.ts'
import type { PausingSequence } from './scheduling/time-slices.ts'
import type { SimulatedOptions } from './simulated-options.ts'
import { mayHaveLoadedUserModules } from './vitest/vitest-state.ts'

/** An array with the `Run` of each seed, as in `result[0].hash`, and the counts of the whole test. */
export interface SimulatedResult extends ReadonlyArray<Run> {
  readonly seeds: number
  readonly guidedRuns: number
  /** @internal */
  readonly batch: Batch
  /** The further runs with long lists, which a test gets if `operations` is an arbitrary. */
  readonly longRuns: number
  /** What the systematic runs covered; `null` if the test has none. */
  readonly callCoverage: CallCoverage | null
  /** @internal The runs that failed as the option `fails` expects. */
  readonly failingRuns: readonly Run[]
  /** @internal For a conformance suite: the kinds of fault and request that some run has had. */
  readonly tried: ReadonlySet<string>
  /** The number of runs that failed as the option `fails` expects. */
  readonly failed: number
}

/** After this many runs, faults have usually left in modules whatever state they can. */
const earlyRecheck = 32

/** If the wrappers are installed first, no module can have saved an original. */
const isLoadedLate = mayHaveLoadedUserModules()

type RunOptions = Parameters<RunExecutor>[0]

export class InlineCampaign {
  readonly earlyRuns: EarlyRuns
  private readonly inline: InlineScenario
  private readonly scenario: Scenario
  private readonly files: FailureFiles
  private readonly options: SimulatedOptions
  private readonly diagnostics: TestDiagnostics
  private readonly outerProperty: OuterProperty | undefined
  private readonly campaign: Campaign
  private readonly limits: CampaignLimits
  private readonly failures: FailureHandler
  /** The run of each seed, without its trace. */
  private readonly runs: Run[] = []
  /** Those of each recorded run. */
  private readonly checkedLists = new WeakMap<Run, CheckedLists>()
  private progress: TestProgress | undefined
  private jobs: JobPool | undefined
  private runCount = 0
  private hasAimableRun = false
  /** Whether a long run was cut short, and has left state that would change all further runs. */
  private hasSkippedCleanup = false
  /** With its trace, for the determinism checks. */
  private firstRun: Run | undefined
  private firstOutput: OutputLine[] | null = null
  private givenPlan: Plan | undefined
  /** Set if the given plan is that of a failure from another region. */
  private givenRegion: Region | undefined

  constructor(
    inline: InlineScenario,
    files: FailureFiles,
    options: SimulatedOptions,
    coverage: AssertionCoverage,
    outerProperty?: OuterProperty,
  ) {
    this.outerProperty = outerProperty
    this.inline = inline
    this.scenario = inline.scenario
    this.files = files
    this.options = options
    // A property of fast-check calls `simulated` for each of its inputs, and has its own limits.
    this.limits = new CampaignLimits(options, outerProperty ? {} : process.env)
    this.diagnostics = new TestDiagnostics(inline, coverage)
    this.failures = new FailureHandler({
      inline,
      files,
      options,
      outerProperty,
      diagnostics: this.diagnostics,
      keptRunsMax: this.limits.keptRunsMax,
      searchOptions: this.limits.options,
      repeat: ({ plan }) => this.execute({ plan }),
      requireRepeatable: (run) => this.requireRepeatable(run),
      stopJobs: () => this.jobs?.stop(),
    })
    this.earlyRuns = new EarlyRuns(inline, coverage, (runOptions) => this.execute(runOptions))
    this.campaign = new Campaign(inline.scenario, (runOptions, kind) =>
      kind === 'seed' ? this.runAndCheck(runOptions) : this.runSearched(runOptions, kind),
    )
  }

  /** @throws the error of the first unexpected failure, or a UsageError. */
  *run(jobSettings: JobSettings | null): PausingSequence<SimulatedResult> {
    const { scenario, files, options, campaign } = this
    const { preflightSeed } = this.inline
    const preflight = preflightSeed ? this.execute({ plan: planOf(scenario, preflightSeed) }) : null
    const selected = files.readSelected(options.replay, scenario)
    this.givenPlan = selected?.failure.plan ?? options.plan ?? this.findGuidedPlan()
    const lost = this.givenPlan && describeLostOperation(this.givenPlan, this.inline.workload)
    if (lost) {
      const reason = selected ? appendHostDifferences(lost, selected.failure) : lost
      throw new UsageError(`${selected?.path ?? 'The given plan'} is stale: ${reason}.`)
    }
    const isSingleRun = options.seed !== undefined || this.givenPlan !== undefined
    try {
      if (selected || !isSingleRun) yield* this.checkSavedFailures(selected)
      if (preflight?.verdict === 'violated' && !isSingleRun)
        this.failures.requirePass(
          this.execute({ plan: preflight.plan, record: true }),
          describeOrigin(preflight.plan.seed),
        )
      if (isSingleRun)
        withRegion(this.givenRegion, () =>
          campaign.run(this.givenPlan ?? planOf(scenario, options.seed!)),
        )
      else yield* this.runStages(jobSettings)
    } catch (error) {
      this.failures.throwDeferred(error)
    }
    this.failures.throwDeferred()
    if (isSingleRun)
      withRegion(this.givenRegion, () => runForDebugger(scenario, this.firstRun!.plan))
    if (this.firstOutput?.length) printOutput(this.firstOutput, new CredentialFilter(scenario))
    this.diagnostics.addUnusedSelectors(campaign.batch, !isSingleRun && !this.limits.isSharded)
    this.diagnostics.report(campaign.batch, {
      isSingleRun,
      isSharded: this.limits.isSharded,
      outerProperty: this.outerProperty,
    })
    this.requireExpectedFailure()
    // A suite prints its own summary, after checks of its own.
    if (needsSummary(campaign.batch) && campaign.tally.failed === 0 && !this.inline.isSuite)
      console.log(formatPass(campaign.batch))
    for (const text of this.diagnostics.describeKnownFailures()) console.log(text)
    if (!this.outerProperty) noteUnusedStep(scenario.title)
    return this.createResult()
  }

  private *runStages(jobSettings: JobSettings | null): PausingSequence {
    const { scenario, campaign, limits } = this
    const schedule = this.createSchedule()
    const forecast = new CampaignForecast(schedule, limits, () => campaign.tally)
    this.progress = new TestProgress(scenario.title, forecast)
    const jobs = jobSettings ? new JobPool(jobSettings, this.earlyRuns, forecast) : undefined
    this.jobs = jobs
    try {
      for (const work of listWork(schedule, this.listSeedsAndRecheck(), () => campaign.tally)) {
        for (const _ of this.runWork(work, forecast)) {
          if (this.hasSkippedCleanup) break
          this.progress.show(jobs?.processCount)
          // A guided run has no plan in advance, so only this process executes it.
          if (jobs) yield* work.kind === 'guided' ? jobs.supplyJobs() : jobs.prepareNextRun()
          yield
        }
        if (this.hasSkippedCleanup) break
      }
      if (this.hasSkippedCleanup) this.diagnostics.found.add(skippedCleanupNote)
      else if (jobs) yield* jobs.recheckFirstRun()
    } finally {
      jobs?.stop()
    }
    const { closingSeed } = this.inline
    if (closingSeed !== undefined && !this.hasSkippedCleanup) {
      const run = this.execute({ plan: planOf(scenario, closingSeed), record: true })
      this.check(run, describeOrigin(run.plan.seed))
    }
    if (campaign.tally.failed > 0) return
    campaign.noteOmissions(schedule)
    this.requireMeaningfulPass(campaign.batch)
  }

  private createSchedule(): CampaignSchedule {
    const { scenario, limits, options } = this
    const { firstSeed, seedCount, firstSearchedRun } = limits
    const endsAtFailure = !(options.keepGoing || limits.isTimed || limits.isSharded)
    const turns = endsAtFailure ? 'all' : 'real-code'
    return scheduleCampaign(scenario, {
      offered: searchStages,
      seedCount: limits.isTimed ? Infinity : seedCount,
      firstNumber: firstSearchedRun,
      systematicNumber: firstSeed,
      withOneSeed: 'service',
      effort: 'quick',
      turns: options.fails === undefined ? turns : 'none',
      // An unexpected failure throws, and an expected one must not hide others.
      runsAllSeeds: true,
    })
  }

  private *runWork(work: Work<number>, forecast: CampaignForecast): RunSequence {
    const { scenario, campaign, limits } = this
    if (work.kind === 'seed') {
      yield
      campaign.run(planOf(scenario, work.seeds))
      return
    }
    const runs = campaign.iterateSearch(work, {
      ...limits.systematic,
      seedCount: limits.seedCount,
      failuresMax: Infinity,
      onForecast: (listRuns) => {
        forecast.systematic = listRuns
      },
    })
    if (work.kind === 'systematic') yield* runs
    else if (work.kind === 'guided') yield* this.runGuided(runs)
    else yield* limits.limit(runs)
    forecast.systematic = undefined
    // After the seeds, nothing else would notice what these runs have left in modules.
    if (work.kind === 'systematic' && this.runs.length > 0) this.requireSameFirstRun()
  }

  private *listSeedsAndRecheck(): Generator<number> {
    yield* this.limits.listSeeds()
    if (this.runs.length > 1) this.requireSameFirstRun()
  }

  /** Executes the run of a seed or of the given plan, and throws if it fails unexpectedly. */
  private runAndCheck(runOptions: RunOptions): Run {
    const run = this.unmask(this.executeObserved(runOptions, this.runs.length === 0))
    const isOfSeed = this.givenPlan === undefined || this.options.seed !== undefined
    const origin = isOfSeed ? describeOrigin(run.plan.seed) : { text: 'The given plan fails.' }
    const replacesSearch = this.givenPlan === undefined && namesSearch(run.plan.seed)
    this.check(
      run,
      replacesSearch
        ? { text: `'${run.plan.seed}' does not fail, but the ordinary seed of that name does.` }
        : origin,
    )
    if (replacesSearch)
      this.diagnostics.found.add(describeNameAsSeed(run.plan.seed, 'that run does not fail now'))
    const { trace, calls: _, ...withoutTrace } = run
    this.hasAimableRun ||= hasAimableFaults(selectVariant(this.scenario, run.plan))
    if (this.runs.length < this.limits.keptRunsMax)
      this.runs.push(trace ? rememberScenario(withoutTrace, findScenario(run)!) : run)
    return run
  }

  /** As with guided runs, one that cannot be decided does not count, and does not fail the test. */
  private runSearched(runOptions: RunOptions, kind: SearchKind): Run {
    const executed = this.executeObserved(runOptions, false)
    // Without its only fault, a systematic run is the first one again.
    const isSingleFault = kind === 'systematic' && executed.plan.faults.length === 1
    const run = leaveLateRunUndecided(isSingleFault ? executed : this.unmask(executed))
    if (run.verdict === 'undecided') {
      if (kind === 'long')
        this.hasSkippedCleanup = !isSameRun(this.firstRun!, this.repeatFirstRun())
      return run
    }
    const precedesSeeds = kindsBeforeSeeds.includes(kind)
    this.check(
      run,
      describeOrigin(
        run.plan.seed,
        precedesSeeds ? describeSystematicFailure(run.plan) : undefined,
      ),
    )
    if (kind === 'systematic') this.failures.addTrial(run)
    return run
  }

  /** Replaces a run that has accepted a failure, if it also fails without the accepted faults. */
  private unmask(run: Run): Run {
    const record = run.trace !== undefined
    return findMaskedFailure(this.scenario, run, (plan) => this.execute({ plan, record })) ?? run
  }

  private executeObserved(runOptions: RunOptions, keepsOutput: boolean): Run {
    const { inline } = this
    const execute = () => this.execute({ ...runOptions, record: this.firstRun === undefined })
    const executeHere = () => {
      const [run, testRun] = inline.captureRun(() =>
        inline.withRunSettings({ keepsOutput }, execute),
      )
      if (keepsOutput) this.firstOutput = testRun.state.output
      return { run, checks: getRunChecks(testRun.state) }
    }
    const { run, checks } = this.jobs?.takeRun(runOptions, executeHere) ?? executeHere()
    this.runCount++
    this.progress?.addCalls(run.calls)
    this.diagnostics.addRun(checks)
    return run
  }

  private check(run: Run, origin: FailureOrigin): void {
    const isFirst = this.firstRun === undefined
    // State that an earlier run left in a module can make every later run fail in the same way.
    if (!isFirst && this.failures.isNew(run)) this.requireSameFirstRun()
    this.failures.requirePass(run, origin)
    if (isFirst) this.requireRepeatable(run)
    else if (this.runCount === earlyRecheck) this.requireSameFirstRun()
    this.firstRun ??= run
  }

  private requireSameFirstRun(): void {
    requireSameRun(this.firstRun!, this.repeatFirstRun())
  }

  private repeatFirstRun(): Run {
    return this.execute({ plan: this.firstRun!.plan, record: true })
  }

  private requireExpectedFailure(): void {
    const { fails } = this.options
    const { batch } = this.campaign
    if (fails !== undefined && !this.failures.hasFailedAsExpected && !this.limits.isSharded)
      throw new Error(
        `Expected a run to fail with ${fails}, but ${formatSeedCount(batch.seeds)} and the searches passed. If the bug is fixed, remove the option fails.`,
      )
  }

  private createResult(): SimulatedResult {
    const { batch } = this.campaign
    // Not enumerable, so that the result still equals a plain array.
    return Object.defineProperties(this.runs as unknown as SimulatedResult, {
      seeds: { value: batch.seeds },
      guidedRuns: { value: batch.guidedRuns },
      batch: { value: batch },
      longRuns: { value: batch.longRuns ?? 0 },
      callCoverage: { value: batch.callCoverage ?? null },
      failingRuns: { value: this.failures.failingRuns },
      tried: { value: this.inline.getObservations().tried },
      failed: { value: batch.failed },
    })
  }

  /** @throws UsageError if a node misused the API or reached the real world. */
  private execute(runOptions: SimulationOptions): Run {
    const { scenario, inline, options } = this
    const deepHash = options.deepHash === false ? false : 'exact'
    // The determinism check names the call at which two recorded runs differ.
    const recordCalls = runOptions.record === true
    const simulate = () => runSimulation(scenario, { recordCalls, ...runOptions, deepHash })
    const record = () => recordTimerOrigins(() => recordDrawingPackages(simulate))
    const [run, { state }] = inline.captureRun(recordCalls ? record : simulate)
    // `refusal` is a usage error, such as real I/O; `failure` is an error that the test threw.
    const { refusal } = inline
    const { failure } = state
    if (refusal !== null) throw refusal
    const isAccepted = run.acceptedFailures?.some(({ property }) => property === noCrash.name)
    // The run may have ended before an event could report the error.
    if (failure !== null && run.verdict !== 'violated' && !isAccepted) throw failure.error
    if (recordCalls) this.checkedLists.set(run, getCheckedLists(state))
    return run
  }

  private requireRepeatable(run: Run): void {
    const repeat = () => this.execute({ plan: run.plan, record: true })
    const repeated = isLoadedLate ? detectSavedReferences(repeat) : repeat()
    requireSameRun(run, repeated)
    const lists = this.checkedLists.get(run)
    if (lists && this.checkedLists.get(repeated)!.hasGrownSince(lists))
      this.diagnostics.found.add(grownList)
  }

  private *checkSavedFailures(selected: NamedFailure | null): RunSequence {
    const selectedRun = yield* runReplayStage(selected, {
      inline: this.inline,
      files: this.files,
      failures: this.failures,
      hasBudget: this.options.budget !== undefined,
      seedCount: this.limits.seedCount,
      diagnostics: this.diagnostics.found,
      executeTest: (plan, record = false) => this.execute({ plan, record }),
    })
    if (selectedRun === null) return
    this.givenPlan = selectedRun.plan
    this.givenRegion = selectedRun.region
  }

  /** The `seed` of an error is the label of the guided, systematic or race runs, if they found it. */
  private findGuidedPlan(): Plan | undefined {
    const { scenario, inline, options } = this
    const search = () => findSearchedFailure(scenario, options.seed ?? '')
    return inline.withRunSettings({ exposesValues: true }, search)?.plan
  }

  private *runGuided(runs: RunSequence): RunSequence {
    const { inline, campaign } = this
    // The faults that guided runs add for real programs do not affect async nodes.
    if (!this.hasAimableRun) return
    const limited = this.limits.limit(runs)
    const advance = () => inline.withRunSettings({ exposesValues: true }, () => limited.next())
    try {
      while (true) {
        const [{ done }, { control }] = inline.captureRun(advance)
        this.diagnostics.addAccepted(control.faultLog.accepted.values())
        if (done) break
        yield
      }
    } finally {
      limited.return()
    }
    const failing = campaign.failures[0]?.runs[0]
    if (failing === undefined) return
    this.requireSameFirstRun()
    const details = `None of ${formatSeedCount(campaign.batch.seeds)} fails, but ${formatRunName(failing.plan.seed)} does.`
    const repeated = this.execute({ plan: failing.plan })
    // The summaries of values enter a deep hash only, so compare the outcomes alone.
    requireSameRun({ ...failing, hash: repeated.hash }, repeated)
    this.failures.requirePass(repeated, describeOrigin(failing.plan.seed, details))
  }

  /** Fails a test whose properties are unmet across all seeds, or whose runs checked nothing. */
  private requireMeaningfulPass(batch: Batch): void {
    const { scenario, inline, options, runs } = this
    const idle = describeIdleInputs(inline, options, batch, runs)
    for (const diagnostic of idle) this.diagnostics.found.add(diagnostic)
    const problems = listProblemsOfPass(scenario, batch, idle, this.outerProperty !== undefined)
    const isViolated = evaluateBatch(scenario, batch).violated.length > 0
    const fatal = isViolated ? problems : (this.outerProperty?.filterProblems(problems) ?? problems)
    if (fatal.length === 0) return
    if (isViolated || !this.limits.isSharded) throw new Error(fatal.join('\n'))
    // Another shard may have what this one lacks.
    const message = `in this shard: ${fatal.join(' ')}`
    this.diagnostics.found.add({ code: 'not-exercised', subject: 'shard', message })
  }
}
