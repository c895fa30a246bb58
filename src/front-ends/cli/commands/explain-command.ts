import { explanationText } from '../../../failures/explain/explanation-text.ts'
import {
  createFailureRecord,
  createRecordFromExplanation,
} from '../../../failures/recording/create-failure-record.ts'
import { digestMessage, getOwnMessage } from '../../../failures/replay/message-summary.ts'
import { replay } from '../../../failures/replay/replay.ts'
import { isReplacedBy, locateFailure, removeFailure } from '../../../platform/corpus/corpus.ts'
import { appendHostDifferences, createFailureSource } from '../../../platform/corpus/host.ts'
import { createReplayArgument, tokenLengthMax } from '../../../platform/corpus/replay-argument.ts'
import { describeStaleFailure } from '../../../platform/corpus/replay-notes.ts'
import { assertionNote } from '../../../platform/corpus/replay-saved.ts'
import { formatWithVariables } from '../../../platform/corpus/test-command.ts'
import { encodeToken, isToken } from '../../../platform/corpus/token.ts'
import { encodeTokenWithOriginal, expandToken } from '../../../platform/corpus/token-original.ts'
import { UnshrunkFailure } from '../../../platform/corpus/unshrunk-failure.ts'
import { FailureSaver } from '../../../platform/runner/campaign/failure-saver.ts'
import { muteBreakpoints } from '../../../platform/runner/debugger/muting.ts'
import {
  describeStop,
  parseStepNumber,
  suggestStep,
} from '../../../platform/runner/debugger/step-request.ts'
import {
  describeOrigin,
  type EndingLines,
  formatEnding,
  formatFound,
} from '../../../platform/runner/reports/ending-text.ts'
import { exportFailure } from '../../../platform/runner/reports/run-export.ts'
import { explainWithoutEndlessRuns } from '../../../platform/runner/threads/explain-task.ts'
import { runWithFreshState } from '../../../platform/runner/threads/thread-task.ts'
import type {
  ExplainMessage,
  ExplainResult,
  ExplainTask,
  ShrinkProgress,
} from '../../../platform/runner/workers/explain-worker.ts'
import { formatCommand } from '../../../platform/shell-command.ts'
import { formatRunName, formatRunSubject } from '../../../search/runs/run-name.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import { pluralize } from '../../../simulator/kernel/number-format.ts'
import { parseTime } from '../../../simulator/kernel/time.ts'
import { noCrash } from '../../../simulator/simulation/properties/property-checker.ts'
import { planOf } from '../../../simulator/simulation/scenario/plan.ts'
import { createInterruptSignal, type ExitCode, exitCodes } from '../exit-codes.ts'
import { type ExportOptions, parseExportTarget } from '../options/export-target.ts'
import { inRegionOfFailure } from '../options/failure-region.ts'
import { type RunSelectionOptions, selectRun } from '../options/run-selection.ts'
import { wrapIndented } from '../output/columns.ts'
import { console } from '../output/console.ts'
import { describeShrunkSeed } from '../output/explained-run.ts'
import { ProgressLine } from '../output/progress-line.ts'
import { requireReportFile, writePage } from '../pages/html-report.ts'

interface ExplainCommandOptions extends RunSelectionOptions, ExportOptions {
  readonly property?: string
  /** Other failing seeds, comma-separated. */
  readonly also?: string
  /** Explain this failure even if another seed shrinks to a smaller counterexample. */
  readonly alone: boolean
  /** A wall-clock time limit, such as `60s`. */
  readonly budget?: string
  /** Print the full explanation without truncating it. */
  readonly full: boolean
  readonly report?: string
  /** The number of the step at which a debugger stops. */
  readonly step?: string
  /** The corpus directory, or false to disable saving. */
  readonly corpus: string | false
}

/**
 * `lightcone explain`: shrinks a failing seed or saved failure and explains the result. Ctrl-C
 * stops shrinking and uses the smallest counterexample so far.
 */
export async function explainCommand(
  name: string,
  args: readonly string[],
  options: ExplainCommandOptions,
): Promise<ExitCode> {
  return await inRegionOfFailure([name], () => explain(name, args, options))
}

async function explain(
  name: string,
  args: readonly string[],
  options: ExplainCommandOptions,
): Promise<ExitCode> {
  const budget = options.budget === undefined ? undefined : parseTime(options.budget)
  const step = options.step === undefined ? undefined : parseStepNumber(options.step, '--step')
  // A debugging session leaves the saved failures as they are.
  const corpus = step === undefined && options.corpus
  muteBreakpoints()
  requireReportFile(options.report)
  const exportTo = parseExportTarget(options)
  const selected = await selectRun(name, args, options)
  const { scenario, file, seed, failure: given, planned, stall } = selected
  const failure = given && isToken(name) ? expandToken(scenario, given) : given
  const signal = createInterruptSignal()
  const progressLine = new ProgressLine()
  progressLine.showIfSlow(() => 'repeating the run, and looking for similar failures')
  const task: ExplainTask = {
    file,
    seed,
    failure,
    planned,
    property: options.property ?? null,
    also: parseSeedList(options.also),
    alone: options.alone,
    postsUnshrunk: failure === null && corpus !== false,
    budget,
    step,
    includesPrograms: options.full,
  }
  const unshrunk = corpus === false ? undefined : new UnshrunkFailure(corpus)
  const onProgress = (message: ExplainMessage) => {
    if (!('unshrunk' in message)) progressLine.show(() => formatProgress(message))
    else if (unshrunk?.path === undefined) unshrunk?.save(message.unshrunk)
  }
  const execute = (each: ExplainTask) =>
    runWithFreshState<ExplainTask, ExplainMessage, ExplainResult>('explain-worker', each, {
      stall,
      signal,
      onProgress,
    })
  const explanation = await explainWithoutEndlessRuns(task, execute, signal).finally(() =>
    progressLine.clear(),
  )
  if (explanation.violation === null) {
    if (explanation.undecidedReason !== undefined) {
      console.log(`The saved failure could not be decided: ${explanation.undecidedReason}`)
      return exitCodes.undecided
    }
    if (failure === null)
      console.log(
        [
          `${planned ? 'The plan' : formatRunSubject(String(seed))} of ${file.name} violates nothing.`,
          ...describeShrunkSeed(seed),
        ].join('\n'),
      )
    else if (failure.failsAssertion) console.log(`Nothing to explain: this run ${assertionNote}.`)
    else if (explanation.staleReason !== undefined)
      console.log(
        `Nothing to explain: ${describeStaleFailure(name, explanation.staleReason).message}`,
      )
    else {
      const outcome = `'${failure.property}' holds now: the failure of ${file.name} recurs neither in its run nor near it${explanation.holdsReason ? `, and ${explanation.holdsReason}` : ''}`
      console.log(`${appendHostDifferences(outcome, failure)}.`)
    }
    return failure?.failsAssertion ? exitCodes.undecided : exitCodes.ok
  }
  const origin = createFailureSource(file.name)
  const record = createRecordFromExplanation(explanation, origin)
  const { property } = record
  const token = encodeTokenWithOriginal(scenario, record, tokenLengthMax)
  const { full } = options
  const width = process.stdout.isTTY ? process.stdout.columns : Infinity
  console.log(wrapIndented(explanationText(explanation, { full }), width))
  const usedOtherSeed = explanation.instead !== null
  const requested = seed === null ? 'the given failure' : formatRunName(seed)
  // The plan of a file or token may come from anywhere, such as `verify`, whatever its seed.
  const foundBy =
    seed === null && !usedOtherSeed
      ? { text: 'The given failure still fails.' }
      : describeOrigin(explanation.original.seed)
  const alone = usedOtherSeed ? ` It shrinks better than ${requested}, which --alone explains.` : ''
  const found = formatFound(
    { ...foundBy, text: foundBy.text + alone },
    { budget, full },
    'flags',
    explanation.advisesBudget,
  )
  const ending: EndingLines = { found }
  const printEnding = () => console.log(`\n${formatEnding(ending)}`)
  const located = { steps: explanation.overview.steps, stop: explanation.stop }
  if (step !== undefined) {
    const command = formatWithVariables({}, ['node', '--inspect-wait', ...process.argv.slice(1)])
    ending.debug = describeStop(step, located, command)
    if (located.stop === undefined) {
      printEnding()
      return exitCodes.usage
    }
  }
  const saver = new FailureSaver(stall)
  // A failure that is shrunk once more keeps its first original.
  const firstOriginal = usedOtherSeed ? undefined : failure?.original
  const request = { shrunk: { ...record, ...(firstOriginal && { original: firstOriginal }) } }
  const noteRefusal = (error: unknown): null => {
    if (!(error instanceof UsageError)) throw error
    ending.keep = `The shrunk failure is not saved: ${error.message}`
    return null
  }
  const shrunk =
    step === undefined ? await saver.prepare(selected, request).catch(noteRefusal) : null
  let path: string | undefined
  try {
    if (shrunk !== null && corpus !== false) {
      path = saver.save(selected, shrunk, (it) => unshrunk!.replace(it)).path
      ending.keep = `commit ${path}`
      const plan = failure?.plan ?? planned?.plan ?? planOf(scenario, seed!)
      const original = failure ?? createFailureRecord(scenario, plan, property, origin)
      const originalPath = locateFailure(corpus, original)
      // After a change to the code, a saved plan may throw another error than the one it recorded.
      const isSameError = () => {
        if (property !== noCrash.name) return true
        const [violation] = replay(scenario, original).run.violations
        return violation && digestMessage(getOwnMessage(violation)) === original.messageDigest
      }
      if (isReplacedBy(originalPath, path) && isSameError()) {
        removeFailure(originalPath)
        console.log(`\nRemoved ${originalPath}, which this failure replaces.`)
      }
    } else if (shrunk !== null) ending.keep = 'leave out --no-corpus, and commit the file'
    if (options.report !== undefined) {
      // The page adds the shrunk run, and its command, from the explanation.
      const plan = explanation.original
      const formatOriginalCommand = () =>
        formatCommand('replay', encodeToken(createFailureRecord(scenario, plan, property, origin)))
      const commands = shrunk ? [formatOriginalCommand()] : []
      const task = { file, plan, property, explanation, commands }
      ending.viewer = await writePage(task, options.report, { scenario, stall })
    }
    if (exportTo !== null) {
      const target = { ...exportTo, summary: explanation.overview }
      console.log(`\n${await exportFailure({ file, scenario, stall }, record, target)}`)
    }
  } finally {
    // The shrunk run must not be lost if a file cannot be written.
    if (shrunk !== null) {
      ending.replay = formatCommand('replay', path ?? createReplayArgument(token))
      ending.debug = `add --step ${suggestStep(located.steps)} to that command`
      ending.viewer ??= 'add --report run.html to that command'
    }
    printEnding()
  }
  await saver.addSteps(createInterruptSignal())
  return exitCodes.violated
}

function formatProgress({ size, faultList, trials, isAnalysing }: ShrinkProgress): string {
  const { faults, operations, nodes, pins } = size
  return isAnalysing
    ? 'Finding the faults and events that the failure needs'
    : `${pluralize(trials, 'plan')} tried: ${pluralize(faults, 'fault')}, ${pluralize(operations, 'operation')}, ${pluralize(nodes, 'node')}, ${pluralize(pins, 'message')} left${faultList && ` (${faultList})`}; Ctrl-C stops`
}

/** @throws UsageError if the list has an empty entry. */
function parseSeedList(also: string | undefined): string[] {
  const seeds = also?.split(',').map((seed) => seed.trim()) ?? []
  if (seeds.includes(''))
    throw new UsageError(
      `Expected --also with seeds and commas between them, such as 12,40, got '${also}'.`,
    )
  return seeds
}
