import { resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import { commandText } from '../../corpus/command-text.ts'
import { requireWritable } from '../../corpus/whole-file.ts'
import type { Explanation } from '../../explore/explain/explain.ts'
import { UsageError } from '../../kernel/errors.ts'
import { runScenarios } from '../../runner/campaign/scenario-runner.ts'
import type { RunWorkers } from '../../runner/campaign/seed-pool.ts'
import type { SeedRange } from '../../runner/campaign/seed-range.ts'
import { type LoadedScenario, oneScenario } from '../../runner/loader/scenario-loader.ts'
import { inThread } from '../../runner/threads/thread-task.ts'
import type { ExplainNote, ExplainTask } from '../../runner/workers/explain-worker.ts'
import { type ExitCode, exitCodes } from '../exit-codes.ts'
import { interruption } from '../interruption.ts'
import { paint } from '../output/colors.ts'
import { console } from '../output/console.ts'
import { demoStory } from '../output/demo-trace.ts'
import { grouped } from '../output/number-format.ts'
import { ProgressLine } from '../output/progress-line.ts'
import { openInBrowser } from '../pages/browser.ts'
import { requireReportName, writeReport } from '../pages/html-report.ts'

export interface DemoCommandOptions {
  readonly report: string
  readonly open: boolean
}

const shown = 'raft/old-leader-answers-reads'
/** How long a handler may take, and how long the failure is shrunk at most, ms of real time. */
const stall = 60_000
const budget = 30_000

/** `lightcone demo`: a planted bug of Raft is found, shrunk and explained, step by step. */
export async function demoCommand(
  { report, open }: DemoCommandOptions,
  seeds: SeedRange,
  workers: RunWorkers,
): Promise<ExitCode> {
  requireReportName(report)
  requireWritable(report, '--report')
  const line = new ProgressLine(process.stderr)
  const signal = interruption()
  // There is nothing to be saved.
  signal.addEventListener('abort', () => {
    line.clear()
    process.exit(exitCodes.interrupted)
  })
  const loaded = await oneScenario(shown)
  const { file, scenario } = loaded
  console.log('Five Raft servers store x for two clients. One bug is planted:')
  console.log('a leader answers reads without confirming that it still leads.')

  step(1, 'Run 100 seeds, each with its own delays and partitions.')
  const { seed, failing, events, took } = await firstFailure(loaded, { seeds, workers, signal, line })
  tell(`${grouped(events)} events in ${took} s. ${failing} runs are not linearizable.`)

  step(2, `Shrink the first failure, seed ${seed}.`)
  const task: ExplainTask = { file, seed, failure: null, property: null, also: [], alone: true, budget }
  const explanation = await inThread<ExplainTask, ExplainNote, Explanation>('explain-worker', task, {
    stall,
    nodes: Object.keys(scenario.nodes),
    onNote: ({ trials }) => line.show(() => `   ${trials} smaller runs tried`),
  })
  line.clear()
  const { before, after, plan } = explanation
  tell(
    `${before.faults} partitions → ${after.faults}, ${before.operations} operations → ${after.operations}, ${before.pins} random delays → ${after.pins}`,
  )

  step(3, 'Explain the minimal counterexample.')
  tell(...demoStory(scenario, plan))
  tell(paint('red', '✗ Stale read: a deposed leader answered without confirming its leadership.'))

  step(4, 'Inspect every node and event in the trace viewer.')
  const commands = [commandText('replay', file.name, '--seed', seed)]
  tell(await writeReport({ file, plan, property: null, explanation, commands }, report, { scenario, stall }))
  if (open && (await openInBrowser(pathToFileURL(resolve(report)).href))) tell('It opens in your browser.')

  console.log(
    [
      '',
      `${commandText('new', 'lock')}  creates a first protocol with its test.`,
      `${commandText('list')}      lists the scenarios.`,
    ].join('\n'),
  )
  return exitCodes.ok
}

interface Search {
  readonly seeds: SeedRange
  readonly workers: RunWorkers
  readonly signal: AbortSignal
  readonly line: ProgressLine
}

async function firstFailure(loaded: LoadedScenario, { line, ...search }: Search) {
  const begun = Date.now()
  let runs = 0
  const outcomes = runScenarios([loaded], {
    ...{ ...search, stall, strategy: 'random', untilQuiet: null, checkDeterminism: false },
    progress: ({ seeds }) => {
      runs += seeds
      line.show(() => `   ${runs} runs`)
    },
  })
  for await (const { batch } of outcomes) {
    line.clear()
    const seed = batch.shown[0]?.seed
    if (seed === undefined) break
    const failing = Object.values(batch.properties).reduce((sum, { violated }) => sum + violated, 0)
    return { seed, failing, events: batch.events, took: ((Date.now() - begun) / 1000).toFixed(1) }
  }
  throw new UsageError(`Expected some seed of ${shown} to show its bug, but none does.`)
}

function step(number: number, text: string): void {
  console.log(`\n${paint('bold', `${number}. ${text}`)}`)
}

function tell(...lines: readonly string[]): void {
  console.log(lines.map((line) => line.replace(/^/gm, '   ')).join('\n'))
}
