import { setImmediate } from 'node:timers/promises'
import { describeFaultRate } from '../../../../failures/explain/fault-rate.ts'
import { describeCause } from '../../../../failures/explain/states-read.ts'
import { writeFileAtomically } from '../../../../platform/corpus/atomic-write.ts'
import type { UnreadableFile } from '../../../../platform/corpus/corpus.ts'
import {
  isUnexpectedFailure,
  type SavedOutcome,
} from '../../../../platform/corpus/saved-outcome.ts'
import { commandFilter } from '../../../../platform/credentials/credential-filter.ts'
import { formatFailureLine } from '../../../../platform/runner/campaign/failure-line.ts'
import { checkReproducible } from '../../../../platform/runner/campaign/failure-recheck.ts'
import { FailureSaver } from '../../../../platform/runner/campaign/failure-saver.ts'
import { countSeeds, type SeedRange } from '../../../../platform/runner/campaign/generations.ts'
import type {
  CampaignOptions,
  ScenarioOutcome,
} from '../../../../platform/runner/campaign/parallel-campaign.ts'
import { formatRunOutput } from '../../../../platform/runner/campaign/quiet-runs.ts'
import {
  addReplayNotes,
  replayInThreads,
  type SaveResult,
  saveIfNew,
} from '../../../../platform/runner/campaign/saved-failures.ts'
import { describeSlowProperty } from '../../../../platform/runner/campaign/slow-property.ts'
import type { LoadedScenario } from '../../../../platform/runner/loader/scenario-loader.ts'
import type { ExportTarget } from '../../../../platform/runner/reports/export-file.ts'
import { exportRun } from '../../../../platform/runner/reports/run-export.ts'
import { formatCommand } from '../../../../platform/shell-command.ts'
import { type Failure, firstFailures } from '../../../../search/campaign/batch.ts'
import { sumBy } from '../../../../simulator/data/collections.ts'
import { pluralize } from '../../../../simulator/kernel/number-format.ts'
import { type Micros, parseTime } from '../../../../simulator/kernel/time.ts'
import { hasExternalNodes } from '../../../../simulator/simulation/scenario/event-cost.ts'
import { planOf } from '../../../../simulator/simulation/scenario/plan.ts'
import { runSimulation } from '../../../../simulator/simulation/simulation.ts'
import { addHiddenValuesNote } from '../../../../simulator/trace/credentials.ts'
import { getMessage } from '../../../../simulator/trace/violation-text.ts'
import { createInterruptSignal, type ExitCode, exitCodes } from '../../exit-codes.ts'
import { type ExportOptions, parseExportTarget } from '../../options/export-target.ts'
import { getSeedArgs } from '../../options/parameters.ts'
import { parseReporters, type ReporterOptions, type Reporters } from '../../options/reporters.ts'
import { namesOneSeed } from '../../options/seeds.ts'
import { console, unfilteredConsole, writeJsonLine } from '../../output/console.ts'
import {
  describeSavedViolation,
  formatRunDetails,
  formatRunTotals,
  listTestResults,
  type RunReport,
} from '../../output/run-report.ts'
import {
  type DecidedOutcome,
  formatFailureReport,
  formatStuckSeed,
} from '../../output/verdict-table.ts'
import { requireReportFile, writeReport } from '../../pages/html-report.ts'
import { formatAnnotations } from '../../reporters/github-actions.ts'
import { formatJunit } from '../../reporters/junit.ts'
import { printJson } from './run-json.ts'
import { type ProgressGoal, RunProgress } from './run-progress.ts'
import { decideOutcome, GAVE_UP, selectExitCode } from './run-verdict.ts'
import { describeOrphans, readCorpora, selectSavedFailures } from './saved-selection.ts'

/** The reporting options shared by `run` and `merge`. */
export interface ReportingOptions extends ReporterOptions, ExportOptions {
  readonly verbose?: true
  readonly seed?: string
  /** Exit as undecided if a fault was never injected or a property never evaluated. */
  readonly strict?: true
  readonly report?: string | undefined
  /** Watchdog timeout for one handler, such as `10s`. */
  readonly stall: string
  /** The folder of saved failures; false for none. */
  readonly corpus: string | false
  /** The results are stored ones of another build, so failures are not run again. */
  readonly runsNothing?: boolean
  /** For watch mode, whose code may be half edited: failures are replayed, but none is saved. */
  readonly savesNothing?: boolean
  readonly onReport?: (report: RunReport) => void
}

/** The amount of work that was requested. */
interface RunScope {
  /** `null` for a time-limited run. */
  readonly seeds: SeedRange | null
  /** An early end time for each run, in µs. */
  readonly until?: Micros | undefined
}

/**
 * The steps common to all run modes: replaying saved failures, showing progress, printing the
 * report and choosing the exit code.
 */
export class RunSession {
  /** The outcomes of the saved failures that `begin` replayed. */
  readonly replayed: SavedOutcome[] = []
  /** Watchdog timeout, in ms. */
  readonly stall: number
  readonly saver: FailureSaver
  private readonly controller = new AbortController()
  readonly signal: AbortSignal = this.controller.signal
  private readonly options: ReportingOptions
  private readonly exportTo: ExportTarget | null
  private readonly reporters: Reporters
  private readonly progress = new RunProgress()
  private readonly startTime = Date.now()
  /** Settles when the failures that were given to `saveAtOnce` are saved. */
  private saving: Promise<void> = Promise.resolve()
  private scenarios: readonly LoadedScenario[] = []
  private unreadable: readonly UnreadableFile[] = []

  /** @throws UsageError for invalid options. */
  constructor(options: ReportingOptions) {
    this.options = options
    this.exportTo = parseExportTarget(options)
    this.stall = parseTime(options.stall) / 1000
    this.saver = new FailureSaver(this.stall)
    requireReportFile(options.report)
    this.reporters = parseReporters(options)
  }

  /** Where new failures are saved; false for nowhere. */
  private get savingFolder(): string | false {
    return !this.options.savesNothing && this.options.corpus
  }

  /** Replays the saved failures. From this point on, Ctrl-C still produces a report. */
  async begin(selected: readonly LoadedScenario[]): Promise<void> {
    const { options, signal, replayed, stall } = this
    const corpus = readCorpora(selected, options.corpus)
    this.scenarios = selected
    this.unreadable = corpus.unreadable
    for (const warning of describeOrphans(corpus.saved)) this.warn(warning)
    createInterruptSignal(this.controller)
    for (const loaded of selected) {
      if (signal.aborted) break
      const saved = await selectSavedFailures(corpus.saved, loaded)
      if (saved.length === 0) continue
      this.progress.line.show(
        () => `${pluralize(saved.length, 'saved failure')} first: ${loaded.file.name}`,
      )
      const savedOutcomes = await replayInThreads(loaded, saved, stall)
      for (const { diagnostics: _, ...outcome } of savedOutcomes)
        this.printJsonLine({ type: 'saved', ...outcome })
      replayed.push(...savedOutcomes)
      for (const { scenario, path, property, savedProperty } of savedOutcomes.filter(
        isUnexpectedFailure,
      ))
        this.progress.announce(
          scenario,
          `✗ ${path}: ${describeSavedViolation(property, savedProperty)}`,
        )
    }
  }

  /** Stops the run and reports the completed work. The exit code will not be 0. */
  giveUp(reason: string): void {
    this.warn(reason)
    this.controller.abort(GAVE_UP)
  }

  /** Prints a message to standard error immediately, outside the report. */
  warn(text: string): void {
    this.progress.line.clear()
    console.error(text)
  }

  /** Prints a failure to standard error immediately, outside the report. */
  printFailure(scenario: string, failure: Failure): void {
    this.progress.skipAnnouncement(scenario)
    this.warn(formatFailureLine(scenario, failure))
  }

  /** Saves a failure while the campaign goes on. */
  saveAtOnce(loaded: LoadedScenario, failure: Failure): void {
    this.saving = this.saving.then(async () => {
      const { path, isNew, problem } = await this.save(loaded, failure, true)
      if (isNew) this.warn(`Saved as ${path}, to be replayed first from now on.`)
      if (problem) this.warn(problem)
    })
  }

  private async save(
    loaded: LoadedScenario,
    failure: Failure,
    needsNewThread: boolean,
  ): Promise<SaveResult> {
    const { savingFolder: folder, saver, replayed } = this
    if (folder === false) return {}
    return await saveIfNew(loaded, failure, { saver, folder, replayed, needsNewThread })
  }

  /** Prints report text, to standard error if standard output carries JSON or XML. */
  printReport(text: string, output = console): void {
    this.progress.end()
    if (this.options.json || this.reporters.junit?.path === null) output.error(text)
    else output.log(text)
  }

  /** Does nothing unless `--json` is set. */
  printJsonLine(value: object): void {
    if (this.options.json) writeJsonLine(value)
  }

  /**
   * Returns a callback that updates the progress line toward a number of runs or a duration in ms.
   */
  createProgressReporter(goal: ProgressGoal): CampaignOptions['progress'] {
    return this.progress.createReporter(goal)
  }

  /** Waits for the outcomes, saves new failures, prints the report and returns the exit code. */
  async conclude(
    pending: AsyncIterable<ScenarioOutcome>,
    { seeds, until }: RunScope,
  ): Promise<ExitCode> {
    const { options, signal, scenarios, replayed, unreadable } = this
    const scenarioCount = scenarios.length
    const { outcomes, elapsedMs } = await this.collect(pending, namesOneSeed(seeds, options))
    const status = this.progress.line
    status.showIfSlow(() => 'repeating and saving the failures')
    if (outcomes.some(({ scenario, batch }) => batch.failed > 0 && hasExternalNodes(scenario)))
      status.show(() => 'repeating the failure with fresh processes')
    const failures = await this.saveAndDescribeFailures(outcomes, until).finally(() =>
      status.clear(),
    )
    const isComplete =
      outcomes.length === scenarioCount && outcomes.every(({ complete }) => complete)
    const code = selectExitCode(signal, { outcomes, saved: replayed, unreadable, isComplete })
    const report: RunReport = {
      scenarios,
      outcomes,
      failures,
      saved: replayed,
      unreadable,
      verbose: options.verbose ?? false,
      elapsedMs,
      code,
    }
    // A pass is printed only once nothing can go wrong. A failure is printed first, so it is not lost.
    const writeFiles = () => this.writeRunFiles(outcomes, { seeds, until })
    const written = code === exitCodes.ok ? await writeFiles() : null
    this.runReporters(report)
    options.onReport?.(report)
    this.printReport(`${formatRunDetails(report)}\n\n${formatRunTotals(report)}`.trimStart())
    const { page, exported } = written ?? (await writeFiles())
    if (page !== undefined) this.printReport(page)
    if (exported !== undefined) console.error(exported)
    const done = sumBy(outcomes, ({ batch }) => batch.seeds)
    if (signal.aborted && !isComplete)
      console.error(
        `Stopped: ${done}${seeds ? ` of ${scenarioCount * countSeeds(seeds)}` : ''} runs were done.`,
      )
    await this.saver.addSteps(signal)
    return code
  }

  /** Prints each outcome's warnings and JSON as it arrives. */
  private async collect(
    pending: AsyncIterable<ScenarioOutcome>,
    isNamedSeed: boolean,
  ): Promise<{ outcomes: DecidedOutcome[]; elapsedMs: number[] }> {
    const { options, signal, replayed } = this
    const policy = { saved: replayed, isStrict: options.strict ?? false, namesOneSeed: isNamedSeed }
    const outcomes: DecidedOutcome[] = []
    const elapsedMs: number[] = []
    let previousTime = Date.now()
    for await (const receivedOutcome of pending) {
      // An unhandled rejection ends the command, and must do so before any result is printed.
      await setImmediate()
      elapsedMs.push(Date.now() - previousTime)
      previousTime += elapsedMs.at(-1)!
      // After an interruption, a scenario may have finished its seeds but not the guided
      // runs that follow them.
      const received = signal.aborted ? { ...receivedOutcome, complete: false } : receivedOutcome
      const outcome = decideOutcome(addReplayNotes(received, replayed), policy)
      outcomes.push(outcome)
      if (outcome.slowProperty)
        this.warn(describeSlowProperty(outcome.file.name, outcome.slowProperty))
      if (options.json) printJson(outcome)
    }
    this.progress.line.clear()
    return { outcomes, elapsedMs }
  }

  /** Returns the lines of the report for each outcome. */
  private async saveAndDescribeFailures(
    outcomes: readonly ScenarioOutcome[],
    until: Micros | undefined,
  ): Promise<string[][]> {
    const { options, signal, stall } = this
    const mayRun = !signal.aborted && !options.runsNothing
    const replayWarnings = mayRun ? await checkFailuresReproduce(outcomes, { until, stall }) : []
    await this.saving
    const reports: string[][] = []
    for (const [index, outcome] of outcomes.entries()) {
      const warning = replayWarnings[index] ?? null
      // Describing the cause reruns the plan (the run's inputs) without a watchdog. That is safe
      // only if the failure reproduces and no run hung or was nondeterministic.
      const canRerun = mayRun && outcome.runError === null && warning === null
      const saved: SaveResult[] = []
      for (const failure of firstFailures(outcome.batch))
        saved.push(await this.save(outcome, failure, !canRerun))
      const describe = (failure: Failure) => {
        if (!canRerun) return getMessage(failure)
        const { scenario } = outcome
        const plan = {
          ...(failure.plan ?? planOf(scenario, failure.seed)),
          ...(until !== undefined && { until }),
        }
        commandFilter.learnFromRun(scenario, runSimulation(scenario, { plan, record: true }))
        return [
          describeCause(scenario, plan, failure),
          ...describeFaultRate(scenario, plan),
          ...(outcome.printingPlan ? formatRunOutput(scenario, plan) : []),
        ].join('\n')
      }
      const { printingPlan, batch } = outcome
      const hasOtherOutput = canRerun && printingPlan !== undefined && batch.failures.length === 0
      reports.push([
        ...(hasOtherOutput
          ? commandFilter.collect(() => formatRunOutput(outcome.scenario, printingPlan))
          : []),
        ...formatFailureReport(outcome, warning, describe, saved, options.verbose),
        ...formatStuckSeed(outcome),
      ])
    }
    return reports
  }

  /** Writes the files of `--report` and `--export`, and returns the message about each. */
  private async writeRunFiles(outcomes: readonly ScenarioOutcome[], { seeds, until }: RunScope) {
    const { options, stall, exportTo } = this
    const messages: { page?: string; exported?: string } = {}
    if (outcomes.length === 0) return messages
    const shown = selectRunToShow(outcomes, seeds?.first ?? 1)
    if (options.report !== undefined) {
      const { file, scenario, seed, guidedPlan } = shown
      const plan = {
        ...(guidedPlan ?? planOf(scenario, seed)),
        ...(until !== undefined && { until }),
      }
      const commands = guidedPlan ? [] : [formatCommand('replay', ...getSeedArgs(file, seed))]
      const task = { file, plan, property: null, commands }
      messages.page = await writeReport(task, options.report, { scenario, stall })
    }
    if (exportTo !== null) messages.exported = await exportRun({ ...shown, until, stall }, exportTo)
    return messages
  }

  private runReporters(report: RunReport): void {
    const { junit, githubActions } = this.reporters
    if (junit === null && !githubActions) return
    const results = commandFilter
      .hide(listTestResults(report))
      .map((result) => ({ ...result, details: addHiddenValuesNote(result.details) }))
    if (githubActions)
      for (const line of formatAnnotations(results)) this.printReport(line, unfilteredConsole)
    if (junit === null) return
    const xml = formatJunit(results, Date.now() - this.startTime)
    if (junit.path === null) process.stdout.write(xml)
    else writeFileAtomically(junit.path, xml, 'the JUnit report')
  }
}

/**
 * Picks the run to report or export: the first failure, else an expected violation, else the first
 * run.
 */
function selectRunToShow(outcomes: readonly ScenarioOutcome[], first: number) {
  const failed = outcomes.find(({ batch }) => batch.failures.length > 0)
  const { file, scenario, batch } = failed ?? outcomes[0]!
  const failure = batch.failures[0] ?? batch.shown[0]
  return { file, scenario, seed: failure?.seed ?? String(first), guidedPlan: failure?.plan }
}

/**
 * Reruns each scenario's first failure in isolation. Returns one entry per scenario: a warning if
 * the failure does not reproduce, otherwise `null`.
 */
async function checkFailuresReproduce(
  outcomes: readonly ScenarioOutcome[],
  options: Parameters<typeof checkReproducible>[2],
): Promise<(string | null)[]> {
  const replayWarnings = []
  for (const outcome of outcomes) {
    // Nondeterminism or a hang has already been reported for this scenario.
    const [first] = outcome.runError === null ? outcome.batch.failures : []
    replayWarnings.push(first ? await checkReproducible(outcome, first, options) : null)
  }
  return replayWarnings
}
