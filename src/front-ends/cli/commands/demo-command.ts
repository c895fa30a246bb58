import { resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import type { Explanation } from '../../../failures/explain/explain.ts'
import { formatSummary } from '../../../failures/explain/summary/summary-text.ts'
import { findSingleScenarioFile } from '../../../platform/runner/loader/scenario-files.ts'
import { runInWorker } from '../../../platform/runner/threads/thread-task.ts'
import type { DemoProgress, DemoTask } from '../../../platform/runner/workers/demo-worker.ts'
import type { ReportResult } from '../../../platform/runner/workers/report-worker.ts'
import { formatCommand } from '../../../platform/shell-command.ts'
import { assertNever } from '../../../simulator/kernel/errors.ts'
import { formatCount, pluralize } from '../../../simulator/kernel/number-format.ts'
import { createInterruptSignal, type ExitCode, exitCodes } from '../exit-codes.ts'
import { colorize } from '../output/colors.ts'
import { console } from '../output/console.ts'
import { ProgressLine } from '../output/progress-line.ts'
import { openInBrowser } from '../pages/browser.ts'
import { describeWrittenReport, requireWritableReport } from '../pages/html-report.ts'

interface DemoCommandOptions {
  readonly report: string
  readonly open: boolean
}

const DEMO_SCENARIO = 'raft/old-leader-answers-reads'
/** The watchdog timeout, in ms. */
const STALL_TIMEOUT_MS = 60_000
const DEMO_SEEDS = 100

/** `lightcone demo`: finds, shrinks and explains a planted Raft bug, step by step. */
export async function demoCommand({ report, open }: DemoCommandOptions): Promise<ExitCode> {
  requireWritableReport(report)
  const progressLine = new ProgressLine()
  const signal = createInterruptSignal()
  // The demo has no state to save, so exit immediately.
  signal.addEventListener('abort', () => {
    progressLine.clear()
    process.exit(exitCodes.interrupted)
  })
  console.log('Five Raft servers store x for two clients. One bug is planted:')
  console.log('a leader answers reads without confirming that it still leads.')

  printStep(1, `Run ${DEMO_SEEDS} seeds, each with its own delays and partitions.`)
  const problem = await runInWorker<DemoTask, DemoProgress, ReportResult>(
    'demo-worker',
    { file: findSingleScenarioFile(DEMO_SCENARIO), seeds: DEMO_SEEDS, target: resolve(report) },
    {
      stall: STALL_TIMEOUT_MS,
      nodes: [],
      onProgress: (progress) => printProgress(progress, progressLine),
    },
  )

  printStep(4, 'Inspect every node and event in the trace viewer.')
  printIndented(`Viewer: ${describeWrittenReport(report, problem)}`)
  if (open && (await openInBrowser(pathToFileURL(report).href)))
    printIndented('It opens in your browser.')

  console.log(
    [
      '',
      `${formatCommand('new', 'lock')}  creates a first protocol with its test.`,
      `${formatCommand('list')}      lists the scenarios.`,
    ].join('\n'),
  )
  return exitCodes.ok
}

function printProgress(progress: DemoProgress, line: ProgressLine): void {
  switch (progress.type) {
    case 'searched': {
      const { seed, failing, events, seconds } = progress
      printIndented(
        `${formatCount(events)} events in ${seconds.toFixed(1)} s. ${failing} runs are not linearizable.`,
      )
      printStep(2, `Shrink the first failure, seed ${seed}.`)
      break
    }
    case 'shrinking':
      line.show(() => `   ${progress.trials} smaller runs tried`)
      break
    case 'explained':
      line.clear()
      printExplanation(progress.explanation)
      break
    default:
      assertNever(progress)
  }
}

function printExplanation(explanation: Explanation): void {
  const { before, after } = explanation
  printIndented(
    `${pluralize(before.faults, 'partition')} → ${after.faults}, ${before.operations} operations → ${after.operations}, ${before.pins} random delays → ${after.pins}`,
  )

  printStep(3, 'Explain the minimal counterexample.')
  const { steps, introduction = [] } = explanation.overview
  // The demo fits on one screen, so it has only the last marked step, without its effects.
  const marked = steps.filter(({ departure }) => departure !== undefined).slice(-1)
  const [headline, ...lines] = formatSummary({
    ...explanation.overview,
    departures: [],
    introduction: [`${introduction[0]} Last difference from correct Raft:`],
    steps: marked.map((step) => ({
      ...step,
      clauses: step.arrows.map(({ from, to, label }) => `${to} gets ${label} from ${from}`),
    })),
  })
  console.log([colorize('red', headline!), ...lines].join('\n'))
}

function printStep(number: number, text: string): void {
  console.log(`\n${colorize('bold', `${number}. ${text}`)}`)
}

function printIndented(...lines: readonly string[]): void {
  console.log(lines.map((line) => line.replace(/^/gm, '   ')).join('\n'))
}
