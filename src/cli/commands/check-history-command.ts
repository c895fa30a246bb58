import { MessageChannel } from 'node:worker_threads'
import { formatTime, parseTime } from '../../kernel/time.ts'
import type { HistoryQuestion } from '../../runner/history/history-models.ts'
import { inThread } from '../../runner/threads/thread-task.ts'
import type { CheckHistoryTask, JudgedHistory } from '../../runner/workers/check-history-worker.ts'
import { type ExitCode, exitCodes } from '../exit-codes.ts'
import { console } from '../output/console.ts'

export interface CheckHistoryCommandOptions extends HistoryQuestion {
  readonly format?: string
  readonly keys?: string
  readonly order?: string
  readonly budget: string
  readonly json?: true
}

/** How much longer than the budget an answer may take that is about to come, ms. */
const grace = 500

/** `lightcone check-history`: judges a history that another tool recorded. */
export async function checkHistoryCommand(
  path: string,
  options: CheckHistoryCommandOptions,
): Promise<ExitCode> {
  const { verdict, operations, explanation, details } = await judged(path, options)
  const { model } = options
  if (options.json)
    console.log(JSON.stringify({ type: 'history', file: path, model, operations, verdict, ...details }))
  else
    console.log(
      `${path}: ${operations === null ? '' : `${operations} operations, `}${verdict}\n${explanation}`.trimEnd(),
    )
  if (verdict === 'valid') return exitCodes.ok
  return verdict === 'invalid' ? exitCodes.violated : exitCodes.undecided
}

/** Reads and judges in a thread that is ended when the time is over, whatever it is busy with. */
async function judged(
  path: string,
  { budget, json: _json, ...question }: CheckHistoryCommandOptions,
): Promise<Omit<JudgedHistory, 'operations'> & { readonly operations: number | null }> {
  const time = parseTime(budget)
  const input = path === '-' ? standardInput() : null
  const task: CheckHistoryTask = { ...question, path, input, end: Date.now() + time / 1000 }
  let certain: JudgedHistory | undefined
  const killer = new AbortController()
  const timer = setTimeout(() => killer.abort(), time / 1000 + grace)
  try {
    return await inThread<CheckHistoryTask, JudgedHistory, JudgedHistory>('check-history-worker', task, {
      stall: Number.POSITIVE_INFINITY,
      nodes: [],
      onNote: (judgement) => (certain = judgement),
      kill: killer.signal,
      ...(input && { transfer: [input] }),
    })
  } catch (error) {
    if (!killer.signal.aborted) throw error
    const explanation = `Not decided within ${formatTime(time)}, reading included; a larger --budget may help.`
    return certain ?? { verdict: 'unknown', explanation, details: {}, operations: null }
  } finally {
    clearTimeout(timer)
    if (input) process.stdin.destroy()
  }
}

/** A port through which the thread gets what comes by standard input. */
function standardInput() {
  const { port1, port2 } = new MessageChannel()
  process.stdin.on('data', (piece: Buffer) => port1.postMessage(piece))
  process.stdin.on('end', () => {
    port1.postMessage(null)
    port1.close()
  })
  return port2
}
