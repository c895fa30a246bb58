import { getHeapStatistics } from 'node:v8'
import { MessageChannel } from 'node:worker_threads'
import type { Command } from 'commander'
import type { HistoryCheckOptions } from '../../../platform/runner/history/history-models.ts'
import { runInWorker } from '../../../platform/runner/threads/thread-task.ts'
import { startWorkTimer } from '../../../platform/runner/threads/work-clock.ts'
import type {
  CheckHistoryTask,
  HistoryCheckResult,
} from '../../../platform/runner/workers/check-history-worker.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import { pluralize } from '../../../simulator/kernel/number-format.ts'
import { formatTime, parseTime } from '../../../simulator/kernel/time.ts'
import { type ExitCode, exitCodes } from '../exit-codes.ts'
import { console, writeJsonLine } from '../output/console.ts'

interface CheckHistoryCommandOptions extends HistoryCheckOptions {
  /** The time limit, such as `30s`. */
  readonly budget: string
  readonly json?: true
}

/** Extra time allowed past the budget for a result that is about to arrive. */
const GRACE_PERIOD_MS = 500

/** `lightcone check-history`: checks a history recorded by another tool. */
export async function checkHistoryCommand(
  path: string,
  options: CheckHistoryCommandOptions,
  command: Command,
): Promise<ExitCode> {
  const isBudgetGiven = command.getOptionValueSource('budget') === 'cli'
  const startTimer = isBudgetGiven ? startRealTimer : startWorkTimer
  const { verdict, operations, explanation, details } = await checkInWorker(
    path,
    options,
    startTimer,
  )
  const { model } = options
  if (options.json)
    writeJsonLine({ type: 'history', file: path, model, operations, verdict, ...details })
  else
    console.log(
      `${path}: ${operations === null ? '' : `${pluralize(operations, 'operation')}, `}${verdict}\n${explanation}`.trimEnd(),
    )
  if (verdict === 'valid') return exitCodes.ok
  return verdict === 'invalid' ? exitCodes.violated : exitCodes.undecided
}

/** Reads and checks the history in a worker thread, which is terminated when the budget expires. */
async function checkInWorker(
  path: string,
  { budget, json: _json, ...request }: CheckHistoryCommandOptions,
  startTimer: typeof startWorkTimer,
): Promise<Omit<HistoryCheckResult, 'operations'> & { readonly operations: number | null }> {
  const budgetMicros = parseTime(budget)
  const input = path === '-' ? createStdinPort() : null
  const task: CheckHistoryTask = { ...request, path, input }
  let earlyResult: HistoryCheckResult | undefined
  const killController = new AbortController()
  const stopController = new AbortController()
  const cancellers = [
    startTimer(() => stopController.abort(), budgetMicros / 1000),
    startTimer(() => killController.abort(), budgetMicros / 1000 + GRACE_PERIOD_MS),
  ]
  try {
    return await runInWorker<CheckHistoryTask, HistoryCheckResult, HistoryCheckResult>(
      'check-history-worker',
      task,
      {
        // Disable the watchdog: the budget's timer stops the worker instead.
        stall: Infinity,
        nodes: [],
        onProgress: (result) => (earlyResult = result),
        signal: stopController.signal,
        kill: killController.signal,
        ...(input && { transfer: [input] }),
      },
    )
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ERR_WORKER_OUT_OF_MEMORY') {
      if (earlyResult?.verdict === 'invalid') return earlyResult
      throw createMemoryError(path)
    }
    if (!killController.signal.aborted) throw error
    const explanation = `Not decided within ${formatTime(budgetMicros)}, reading included; a larger --budget may help.`
    return earlyResult ?? { verdict: 'unknown', explanation, details: {}, operations: null }
  } finally {
    for (const cancel of cancellers) cancel()
    if (input) process.stdin.destroy()
  }
}

function createMemoryError(path: string): UsageError {
  const gibibytes = getHeapStatistics().heap_size_limit / 2 ** 30
  const megabytes = 1_024 * Math.ceil(2 * gibibytes)
  return new UsageError(
    `The history in ${path === '-' ? 'standard input' : path} needs more memory than Node's heap has. Give it more, in MB, as with the environment variable NODE_OPTIONS=--max-old-space-size=${megabytes}.`,
  )
}

function startRealTimer(onEnd: () => void, delayMs: number): () => void {
  const timer = setTimeout(onEnd, delayMs)
  return () => clearTimeout(timer)
}

/** Returns a port that forwards standard input to the worker. */
function createStdinPort() {
  const { port1, port2 } = new MessageChannel()
  process.stdin.on('data', (chunk: Buffer) => port1.postMessage(chunk))
  process.stdin.on('end', () => {
    port1.postMessage(null)
    port1.close()
  })
  return port2
}
