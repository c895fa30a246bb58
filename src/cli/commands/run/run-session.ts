import { setImmediate } from 'node:timers/promises'
import { writeFileAtomically } from '../../../corpus/atomic-write.ts'
import { readCorpus, type SavedFailure, type UnreadableFile } from '../../../corpus/corpus.ts'
import { formatVitestCommand } from '../../../corpus/inline-failure.ts'
import {
  hasExpectedOutcome,
  isInconclusive,
  type SavedOutcome,
} from '../../../corpus/replay-saved.ts'
import { formatCommand } from '../../../corpus/shell-command.ts'
import type { Batch, Failure } from '../../../explore/batch.ts'
import { evaluateBatch, listGuidedWarnings } from '../../../explore/batch-verdict.ts'
import { describeCause } from '../../../explore/explain/states-read.ts'
import { describeFaultRate } from '../../../explore/guided/fault-rate.ts'
import { checkReproducible } from '../../../runner/campaign/failure-recheck.ts'
import { countSeeds, type SeedRange } from '../../../runner/campaign/generations.ts'
import type { ScenarioOutcome } from '../../../runner/campaign/parallel-campaign.ts'
import { replaySavedFailures, saveFailures } from '../../../runner/campaign/saved-failures.ts'
import { describeSlowProperty } from '../../../runner/campaign/slow-property.ts'
import { hasScenarioFile, type ScenarioFile } from '../../../runner/loader/scenario-files.ts'
import { type LoadedScenario, loadScenario } from '../../../runner/loader/scenario-loader.ts'
import { exportRun } from '../../../runner/reports/run-export.ts'
import { groupBy, sum, sumBy } from '../../../simulator/data/collections.ts'
import { pluralize } from '../../../simulator/kernel/number-format.ts'
import { formatTime, type Micros, parseTime } from '../../../simulator/kernel/time.ts'
import { planOf } from '../../../simulator/simulation/scenario/plan.ts'
import { getMessage, hasOwnMessage } from '../../../simulator/trace/violation-text.ts'
import { createInterruptSignal, type ExitCode, exitCodes, STDOUT_CLOSED } from '../../exit-codes.ts'
import { type ExportOptions, parseExportTarget } from '../../options/export-target.ts'
import { getSeedArgs } from '../../options/parameters.ts'
import { parseReporters, type ReporterOptions } from '../../options/reporters.ts'
import { console, writeJsonLine } from '../../output/console.ts'
import { summarizeMetrics } from '../../output/metrics-report.ts'
import { ProgressLine } from '../../output/progress-line.ts'
import {
  formatRunDetails,
  formatRunTotals,
  listTestResults,
  type RunReport,
} from '../../output/run-report.ts'
import { formatFailureReport, formatUnsavedHint, getStatus } from '../../output/verdict-table.ts'
import { requireReportName, writeReport } from '../../pages/html-report.ts'
import { formatAnnotations } from '../../reporters/github-actions.ts'
import { formatJunit } from '../../reporters/junit.ts'

/** The reporting options shared by `run` and `merge`. */
export interface ReportingOptions extends ReporterOptions, ExportOptions {
  readonly verbose?: true
  /** Exit as undecided if a fault was never injected or a property never evaluated. */
  readonly strict?: true
  readonly report?: string | undefined
  /** Watchdog timeout for one handler, such as `10s`. */
  readonly stall: string
  /** The folder of saved failures; false for none. */
  readonly corpus: string | false
  /** The results are stored ones of another build, so failures are not run again. */
  readonly runsNothing?: boolean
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
 * @throws UsageError for invalid options.
 */
export function createRunSession(options: ReportingOptions) {
  /** The outcomes of the saved failures that `begin` replayed. */
  const replayed: SavedOutcome[] = []
  const controller = new AbortController()
  const signal: AbortSignal = controller.signal
  const progressLine = new ProgressLine()
  const startTime = Date.now()
  let scenarios: readonly LoadedScenario[] = []
  let unreadable: readonly UnreadableFile[] = []

  const exportTo = parseExportTarget(options)
  /** Watchdog timeout, in wall-clock ms. */
  const stall = parseTime(options.stall) / 1000
  requireReportName(options.report)
  const reporters = parseReporters(options)

  /** Replays the saved failures. From this point on, Ctrl-C still produces a report. */
  async function begin(selected: readonly LoadedScenario[]): Promise<void> {
    const corpus =
      options.corpus === false ? { saved: [], unreadable: [] } : readCorpus(options.corpus)
    scenarios = selected
    unreadable = corpus.unreadable
    // Inline tests have no scenario file.
    for (const [name, [first]] of groupBy(corpus.saved, ({ failure }) => failure.scenario))
      if (!hasScenarioFile(name) && !formatVitestCommand(first!.failure, ''))
        warn(
          `Warning: the saved failures of '${name}' are not replayed, because no such scenario exists. If it was renamed, change "scenario" in their files; otherwise delete them.`,
        )
    createInterruptSignal(controller)
    for (const loaded of scenarios) {
      if (signal.aborted) break
      const saved = await selectSavedFailures(corpus.saved, loaded.file)
      if (saved.length === 0) continue
      progressLine.show(
        () => `${pluralize(saved.length, 'saved failure')} first: ${loaded.file.name}`,
      )
      const savedOutcomes = await replaySavedFailures(loaded, saved, stall)
      for (const outcome of savedOutcomes) printJsonLine({ type: 'saved', ...outcome })
      replayed.push(...savedOutcomes)
    }
  }

  /** Stops the run and reports the completed work. The exit code will not be 0. */
  function giveUp(reason: string): void {
    warn(reason)
    controller.abort(GAVE_UP)
  }

  /** Treats SIGTERM, which job schedulers send, like Ctrl-C. */
  function handleSigterm(): void {
    process.once('SIGTERM', () => controller.abort())
  }

  /** Prints a message to standard error immediately, outside the report. */
  function warn(text: string): void {
    progressLine.clear()
    console.error(text)
  }

  /** Prints report text, to standard error if standard output carries JSON or XML. */
  function printReport(text: string): void {
    progressLine.clear()
    if (options.json || reporters.junit?.path === null) console.error(text)
    else console.log(text)
  }

  /** Does nothing unless `--json` is set. */
  function printJsonLine(value: object): void {
    if (options.json) writeJsonLine(value)
  }

  /**
   * Returns a callback that updates the progress line toward a number of runs or a duration in ms.
   */
  function createProgressReporter(
    goal: { readonly runs: number } | { readonly time: number },
  ): (increment: Batch, file: ScenarioFile) => void {
    const startTime = Date.now()
    let done = 0
    let failed = 0
    let faultCount = 0
    return (increment, file) => {
      done += increment.seeds
      failed += increment.failed
      faultCount += sum(Object.values(increment.faults))
      progressLine.show(() => {
        const elapsedMs = Math.max(1, Date.now() - startTime)
        const remainingMs =
          'runs' in goal
            ? ((goal.runs - done) * elapsedMs) / Math.max(1, done)
            : goal.time - elapsedMs
        const left = formatTime(Math.round(Math.max(0, remainingMs) / 1000) * 1_000_000)
        return `${done}${'runs' in goal ? `/${goal.runs}` : ''} runs, ${Math.round((done * 1000) / elapsedMs)}/s, ${failed} failed, ${faultCount} faults fired, ${left} left: ${file.name}`
      })
    }
  }

  /** Waits for the outcomes, saves new failures, prints the report and returns the exit code. */
  async function conclude(
    pending: AsyncIterable<ScenarioOutcome>,
    { seeds, until }: RunScope,
  ): Promise<ExitCode> {
    const scenarioCount = scenarios.length
    const outcomes: ScenarioOutcome[] = []
    const elapsedMs: number[] = []
    let previousTime = Date.now()
    for await (const receivedOutcome of pending) {
      // An unhandled rejection ends the command, and must do so before any result is printed.
      await setImmediate()
      elapsedMs.push(Date.now() - previousTime)
      previousTime += elapsedMs.at(-1)!
      // After an interruption, a scenario may have finished its seeds but not the guided
      // runs that follow them.
      const outcome = signal.aborted ? { ...receivedOutcome, complete: false } : receivedOutcome
      outcomes.push(outcome)
      if (outcome.slowProperty) warn(describeSlowProperty(outcome.file.name, outcome.slowProperty))
      for (const warning of [...outcome.warnings, ...listGuidedWarnings(outcome.batch)])
        warn(`${outcome.file.name}: ${warning}`)
      if (options.json) printJson(outcome, replayed)
    }
    progressLine.clear()
    const mayRun = !signal.aborted && !options.runsNothing
    const replayWarnings = mayRun ? await checkFailuresReproduce(outcomes, { until, stall }) : []
    const failures = outcomes.map((outcome, index) => {
      const saved =
        options.corpus === false
          ? formatUnsavedHint(outcome)
          : saveFailures(outcome, replayed, options.corpus)
      const warning = replayWarnings[index] ?? null
      // Describing the cause reruns the plan (the run's inputs) without a watchdog. That is safe
      // only if the failure reproduces and no run hung or was nondeterministic.
      const canRerun = mayRun && outcome.runError === null && warning === null
      const describe = (failure: Failure) => {
        if (!canRerun) return getMessage(failure)
        const { scenario } = outcome
        const plan = {
          ...(failure.plan ?? planOf(scenario, failure.seed)),
          ...(until !== undefined && { until }),
        }
        const cause = hasOwnMessage(failure)
          ? getMessage(failure)
          : describeCause(scenario, plan, failure)
        return [cause, ...describeFaultRate(scenario, plan)].join('\n')
      }
      return [...formatFailureReport(outcome, warning, describe), ...saved]
    })
    const strict = options.strict ?? false
    const isComplete =
      outcomes.length === scenarioCount && outcomes.every(({ complete }) => complete)
    const verdictCode = computeExitCode(outcomes, replayed, unreadable, strict)
    const code = adjustExitCodeIfIncomplete(signal, verdictCode, isComplete)
    const report: RunReport = {
      scenarios,
      outcomes,
      failures,
      saved: replayed,
      unreadable,
      strict,
      verbose: options.verbose ?? false,
      elapsedMs,
      code,
    }
    // A pass is printed only once nothing can go wrong. A failure is printed first, so it is not lost.
    const writeFiles = () => writeRunFiles(outcomes, { seeds, until })
    const written = code === exitCodes.ok ? await writeFiles() : null
    runReporters(report)
    printReport(`${formatRunDetails(report)}\n\n${formatRunTotals(report)}`.trimStart())
    const { page, exported } = written ?? (await writeFiles())
    if (page !== undefined) printReport(page)
    if (exported !== undefined) console.error(exported)
    const done = sumBy(outcomes, ({ batch }) => batch.seeds)
    if (signal.aborted && !isComplete)
      console.error(
        `Stopped: ${done}${seeds ? ` of ${scenarioCount * countSeeds(seeds)}` : ''} runs were done.`,
      )
    return code
  }

  /** Writes the files of `--report` and `--export`, and returns the message about each. */
  async function writeRunFiles(outcomes: readonly ScenarioOutcome[], { seeds, until }: RunScope) {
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

  function runReporters(report: RunReport): void {
    const { junit, githubActions } = reporters
    if (junit === null && !githubActions) return
    const results = listTestResults(report)
    if (githubActions) for (const line of formatAnnotations(results)) printReport(line)
    if (junit === null) return
    const xml = formatJunit(results, Date.now() - startTime)
    if (junit.path === null) process.stdout.write(xml)
    else writeFileAtomically(junit.path, xml, 'the JUnit report')
  }

  return {
    stall,
    replayed,
    signal,
    begin,
    giveUp,
    handleSigterm,
    warn,
    printReport,
    printJsonLine,
    createProgressReporter,
    conclude,
  }
}

export type RunSession = ReturnType<typeof createRunSession>

/**
 * Returns a scenario's saved failures, except those found with other values than `--param` sets.
 */
async function selectSavedFailures(
  corpus: readonly SavedFailure[],
  { name, path, parameters }: ScenarioFile,
): Promise<SavedFailure[]> {
  const saved = corpus.filter(({ failure }) => failure.scenario === name)
  if (parameters === undefined) return saved
  const defaults = (await loadScenario({ name, path })).variable?.parameters
  return saved.filter(({ failure }) => {
    const values = { ...defaults, ...failure.plan.parameters }
    return Object.entries(parameters).every(([key, value]) => values[key] === value)
  })
}

/** The abort reason when the run cannot continue. */
const GAVE_UP = 'given up'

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

/**
 * Ctrl-C has its own exit code. Any other early stop keeps a failure's code, but turns success into
 * undecided.
 */
function adjustExitCodeIfIncomplete(
  { aborted, reason }: AbortSignal,
  verdictCode: ExitCode,
  isComplete: boolean,
): ExitCode {
  if (aborted && reason !== STDOUT_CLOSED && reason !== GAVE_UP) return exitCodes.interrupted
  return verdictCode === exitCodes.ok && (!isComplete || reason === GAVE_UP)
    ? exitCodes.undecided
    : verdictCode
}

function computeExitCode(
  outcomes: readonly ScenarioOutcome[],
  saved: readonly SavedOutcome[],
  unreadable: readonly UnreadableFile[],
  strict: boolean,
): ExitCode {
  if (outcomes.some(({ runError }) => runError?.type === 'difference'))
    return exitCodes.nondeterministic
  const verdicts = outcomes.map((outcome) => ({
    ...outcome,
    ...evaluateBatch(outcome.scenario, outcome.batch),
  }))
  const hasFailure = verdicts.some(
    ({ runError, violated, notShown, notReached, complete }) =>
      runError !== null ||
      violated.length > 0 ||
      (complete && notShown.length + notReached.length > 0),
  )
  const hasFailingSavedRun = saved.some(
    (entry) => !isInconclusive(entry) && !hasExpectedOutcome(entry),
  )
  if (hasFailure || hasFailingSavedRun) return exitCodes.violated
  const isUndecided =
    saved.some(isInconclusive) ||
    unreadable.length > 0 ||
    verdicts.some(
      ({ batch, open, notExercised }) =>
        batch.undecided + open.length > 0 || (strict && notExercised.length > 0),
    )
  return isUndecided ? exitCodes.undecided : exitCodes.ok
}

/**
 * Prints one JSON line for the scenario and one for each failing seed. In the output, `games`
 * counts guided runs, `neverMet` lists missed fault coverage points, `judgements` holds
 * the results of statistical properties, and `situations` counts abstract states.
 */
function printJson(outcome: ScenarioOutcome, saved: readonly SavedOutcome[]): void {
  const { file, scenario, batch, runError, novelty } = outcome
  const { seeds, passed, failed, undecided, events, games, hash, faults, properties } = batch
  const { notExercised, neverMet, judgements } = evaluateBatch(scenario, batch)
  // The JSON's name for "passed": the results match what the scenario declares.
  const asDeclared = getStatus(outcome, saved) === 'passed'
  const measures = summarizeMetrics(batch)
  writeJsonLine({
    type: 'scenario',
    scenario: file.name,
    seeds,
    passed,
    failed,
    undecided,
    asDeclared,
    events,
    games,
    hash,
    faults,
    properties,
    notExercised,
    neverMet,
    ...(Object.keys(measures).length > 0 && { measures }),
    ...(Object.keys(judgements).length > 0 && { judgements }),
    // `novelty` estimates how likely another seed is to add coverage.
    ...(novelty && {
      situations: novelty.stateCount,
      probabilityOfNew: novelty.nextRunProbability,
    }),
    ...(runError && { trouble: runError }),
  })
  for (const { seed, property, node, at, message, hash: trace } of batch.failures)
    writeJsonLine({
      type: 'failure',
      scenario: file.name,
      seed: toJsonSeed(seed),
      property,
      node,
      at,
      message,
      hash: trace,
    })
}

function toJsonSeed(seed: string): number | string {
  return /^-?\d+$/.test(seed) ? Number(seed) : seed
}
