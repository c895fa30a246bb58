import { commandText } from '../../../corpus/command-text.ts'
import { readCorpus, type UnreadableFile } from '../../../corpus/corpus.ts'
import { isAsDeclared, isUnanswered, type SavedOutcome } from '../../../corpus/replay-saved.ts'
import { type Batch, verdictOf } from '../../../explore/batch.ts'
import type { Micros } from '../../../kernel/time.ts'
import { formatTime, parseTime } from '../../../kernel/time.ts'
import type { ScenarioOutcome } from '../../../runner/campaign/campaign.ts'
import { whyNotRepeated } from '../../../runner/campaign/failure-recheck.ts'
import { replaySavedFailures, saveFailures } from '../../../runner/campaign/saved-failures.ts'
import { countOf, type SeedRange } from '../../../runner/campaign/seed-range.ts'
import type { ScenarioFile } from '../../../runner/loader/scenario-files.ts'
import type { LoadedScenario } from '../../../runner/loader/scenario-loader.ts'
import { exportRun } from '../../../runner/reports/run-export.ts'
import { type Plan, planOf } from '../../../simulation/plan.ts'
import { type ExitCode, exitCodes } from '../../exit-codes.ts'
import { interruption, unread } from '../../interruption.ts'
import { exportTarget } from '../../options/export-target.ts'
import { console } from '../../output/console.ts'
import { measureReport, overviews } from '../../output/metrics-report.ts'
import { ProgressLine } from '../../output/progress-line.ts'
import { savedReport } from '../../output/saved-failures-report.ts'
import {
  failureReport,
  getStatus,
  ignoredReport,
  noveltyReport,
  strictReport,
  vacuityReport,
  verdictTable,
} from '../../output/verdict-table.ts'
import { requireReportName, writeReport } from '../../pages/html-report.ts'

/** How `run` and `merge` are told to judge and to report. */
export interface ReportingOptions {
  readonly json?: true
  readonly strict?: true
  readonly report?: string | undefined
  readonly export?: string
  readonly format?: string
  readonly stall: string
  /** The folder of saved failures; false for none. */
  readonly corpus: string | false
}

/** What a run was to do. */
interface Extent {
  readonly scenarios: number
  /** `null` where it went by time. */
  readonly seeds: SeedRange | null
  readonly until?: Micros
}

/** What is the same wherever the seeds are run: saved failures first, progress, and in the end the report and the exit code. */
export class RunSession {
  /** ms of real time. */
  readonly stall: number
  readonly replayed: SavedOutcome[] = []
  private readonly stop = new AbortController()
  readonly signal: AbortSignal = this.stop.signal
  private readonly options: ReportingOptions
  private readonly exportTo: ReturnType<typeof exportTarget>
  private readonly line = new ProgressLine(process.stderr)
  private unreadable: readonly UnreadableFile[] = []

  /** @throws UsageError for options that make no sense. */
  constructor(options: ReportingOptions) {
    this.options = options
    this.exportTo = exportTarget(options)
    this.stall = parseTime(options.stall) / 1000
    if (options.report !== undefined) requireReportName(options.report)
  }

  /** Replays the saved failures; from here on, Ctrl-C ends in a report. */
  async begin(scenarios: readonly LoadedScenario[]): Promise<void> {
    const { options } = this
    const corpus = options.corpus === false ? { saved: [], unreadable: [] } : readCorpus(options.corpus)
    this.unreadable = corpus.unreadable
    interruption(this.stop)
    for (const loaded of scenarios) {
      if (this.signal.aborted) break
      const saved = corpus.saved.filter(({ failure }) => failure.scenario === loaded.file.name)
      if (saved.length === 0) continue
      this.line.show(() => `${saved.length} saved failures first: ${loaded.file.name}`)
      const ofScenario = await replaySavedFailures(loaded, saved, this.stall)
      if (options.json) for (const outcome of ofScenario) print({ type: 'saved', ...outcome })
      this.replayed.push(...ofScenario)
    }
  }

  /** Ends the run with what is done, which is no success. */
  giveUp(why: string): void {
    this.note(why)
    this.stop.abort(givenUp)
  }

  /** Takes the request to end that schedulers send for Ctrl-C. */
  hearTermination(): void {
    process.once('SIGTERM', () => this.stop.abort())
  }

  /** Says at once what is no part of the report. */
  note(text: string): void {
    this.line.clear()
    console.error(text)
  }

  /** Prints a part of the report. */
  say(text: string): void {
    this.line.clear()
    if (this.options.json) console.error(text)
    else console.log(text)
  }

  /** Prints a line for programs, where that was asked for. */
  data(value: object): void {
    if (this.options.json) print(value)
  }

  /** What keeps a line of progress towards so many runs, or so many ms. */
  progress(
    goal: { readonly runs: number } | { readonly time: number },
  ): (more: Batch, file: ScenarioFile) => void {
    const begun = Date.now()
    let [done, failed, fired] = [0, 0, 0]
    return (more, file) => {
      done += more.seeds
      failed += more.failed
      fired += struck(more)
      this.line.show(() => {
        const spent = Math.max(1, Date.now() - begun)
        const rest = 'runs' in goal ? ((goal.runs - done) * spent) / Math.max(1, done) : goal.time - spent
        const left = formatTime(Math.round(Math.max(0, rest) / 1000) * 1_000_000)
        return `${done}${'runs' in goal ? `/${goal.runs}` : ''} runs, ${Math.round((done * 1000) / spent)}/s, ${failed} failed, ${fired} faults fired, ${left} left: ${file.name}`
      })
    }
  }

  /** Waits for the outcomes, saves what failed, and reports. */
  async conclude(
    coming: AsyncIterable<ScenarioOutcome>,
    { scenarios, seeds, until }: Extent,
  ): Promise<ExitCode> {
    const { options, stall, replayed, unreadable, exportTo, signal: interrupted } = this
    const outcomes: ScenarioOutcome[] = []
    for await (const arrived of coming) {
      // All its seeds may be done while its guided runs were cut short.
      const outcome = interrupted.aborted ? { ...arrived, complete: false } : arrived
      outcomes.push(outcome)
      if (options.json) printJson(outcome, replayed)
    }
    this.line.clear()
    const doubts = interrupted.aborted ? [] : await doubtsOf(outcomes, { until, stall })
    const saved = options.corpus === false ? [] : saveFailures(outcomes, replayed, options.corpus)
    const strict = options.strict ?? false
    const isWhole = outcomes.length === scenarios && outcomes.every(({ complete }) => complete)
    const judged = exitCodeOf(outcomes, replayed, unreadable, strict)
    const code = exitCodeOfPart(interrupted, judged, isWhole)
    const report = [
      verdictTable(outcomes, { scenarios, saved: replayed, strict }),
      ...measureReport(outcomes),
      ...savedReport(replayed, unreadable),
      ...vacuityReport(outcomes),
      ...ignoredReport(outcomes),
      ...noveltyReport(outcomes),
      ...failureReport(outcomes, doubts),
      ...saved,
      ...(strict && code === exitCodes.undecided ? strictReport(outcomes) : []),
    ].join('\n')
    this.say(report)
    if (options.report !== undefined && outcomes.length > 0) {
      const { file, scenario, seed, made } = worthSeeing(outcomes, seeds?.first ?? 1)
      const plan = { ...(made ?? planOf(scenario, seed)), ...(until !== undefined && { until }) }
      const commands = made ? [] : [commandText('replay', file.name, '--seed', `${seed}`)]
      const task = { file, plan, property: null, explanation: null, commands }
      this.say(await writeReport(task, options.report, { scenario, stall }))
    }
    if (exportTo !== null && outcomes.length > 0)
      console.error(await exportRun({ ...worthSeeing(outcomes, seeds?.first ?? 1), until, stall }, exportTo))
    const done = outcomes.reduce((sum, { batch }) => sum + batch.seeds, 0)
    if (interrupted.aborted && !isWhole)
      console.error(`Stopped: ${done}${seeds ? ` of ${scenarios * countOf(seeds)}` : ''} runs were done.`)
    return code
  }
}

/** Why a session's signal is aborted when the run can't go on. */
const givenUp = 'given up'

/** The run that a page shows, or that is exported: the first failure, or else a violation that was declared, or else the first run. */
function worthSeeing(
  outcomes: readonly ScenarioOutcome[],
  first: number,
): LoadedScenario & { readonly seed: string; readonly made: Plan | undefined } {
  const failed = outcomes.find(({ batch }) => batch.failures.length > 0)
  const { file, scenario, batch } = failed ?? outcomes[0]!
  const failure = batch.failures[0] ?? batch.shown[0]
  return { file, scenario, seed: failure?.seed ?? String(first), made: failure?.plan }
}

/** Of the first failure of each scenario: why it is another when run by itself, or `null` if it is the same. */
async function doubtsOf(
  outcomes: readonly ScenarioOutcome[],
  options: Parameters<typeof whyNotRepeated>[2],
): Promise<(string | null)[]> {
  const doubts = []
  for (const outcome of outcomes) {
    // Who asked whether runs differ has been told.
    const [first] = outcome.trouble === null ? outcome.batch.failures : []
    doubts.push(first === undefined ? null : await whyNotRepeated(outcome, first, options))
  }
  return doubts
}

/** How many faults struck in a batch. */
function struck({ faults }: Batch): number {
  return Object.values(faults).reduce((sum, count) => sum + count, 0)
}

/** Ctrl-C is told by its own code; whatever else ends a run early changes no finding, and makes no success of a part. */
function exitCodeOfPart({ aborted, reason }: AbortSignal, judged: ExitCode, isWhole: boolean): ExitCode {
  if (aborted && reason !== unread && reason !== givenUp) return exitCodes.interrupted
  return judged === exitCodes.ok && (!isWhole || reason === givenUp) ? exitCodes.undecided : judged
}

function exitCodeOf(
  outcomes: readonly ScenarioOutcome[],
  saved: readonly SavedOutcome[],
  unreadable: readonly UnreadableFile[],
  strict: boolean,
): ExitCode {
  if (outcomes.some(({ trouble }) => trouble?.type === 'difference')) return exitCodes.nondeterministic
  const verdicts = outcomes.map((outcome) => ({ ...outcome, ...verdictOf(outcome.scenario, outcome.batch) }))
  const isBad = outcomes.some(({ trouble }) => trouble !== null)
  const broken = verdicts.some(
    ({ violated, notShown, notReached, complete }) =>
      violated.length > 0 || (complete && notShown.length + notReached.length > 0),
  )
  const isBadStill = saved.some((one) => !isUnanswered(one) && !isAsDeclared(one))
  if (isBad || broken || isBadStill) return exitCodes.violated
  if (saved.some(isUnanswered) || unreadable.length > 0) return exitCodes.undecided
  if (verdicts.some(({ batch, open }) => batch.undecided + open.length > 0)) return exitCodes.undecided
  if (strict && verdicts.some(({ notExercised }) => notExercised.length > 0)) return exitCodes.undecided
  return exitCodes.ok
}

/** One object for the scenario and one for each failing seed, a line each. */
function printJson(outcome: ScenarioOutcome, saved: readonly SavedOutcome[]): void {
  const { file, scenario, batch, trouble, novelty } = outcome
  const { seeds, passed, failed, undecided, events, games, hash, faults, properties } = batch
  const verdict = verdictOf(scenario, batch)
  const asDeclared = getStatus(outcome, saved) === 'passed'
  const { notExercised, neverMet, judgements } = verdict
  const measures = overviews(batch)
  const summary = {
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
  }
  print({
    type: 'scenario',
    scenario: file.name,
    ...summary,
    ...(Object.keys(measures).length > 0 && { measures }),
    ...(Object.keys(judgements).length > 0 && { judgements }),
    ...(novelty && { situations: novelty.situations, probabilityOfNew: novelty.ofNext }),
    ...(trouble && { trouble }),
  })
  for (const { seed, property, node, at, message, hash: trace } of batch.failures)
    print({
      type: 'failure',
      scenario: file.name,
      seed: asNumber(seed),
      property,
      node,
      at,
      message,
      hash: trace,
    })
}

function asNumber(seed: string): number | string {
  return /^-?\d+$/.test(seed) ? Number(seed) : seed
}

function print(value: unknown): void {
  process.stdout.write(`${JSON.stringify(value)}\n`)
}
