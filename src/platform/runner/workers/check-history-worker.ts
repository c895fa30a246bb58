import { on } from 'node:events'
import { createReadStream } from 'node:fs'
import type { MessagePort } from 'node:worker_threads'
import { HistoryReader } from '../../../simulator/checkers/formats/history-reader.ts'
import {
  AmbiguousOrderError,
  relaxedHistories,
} from '../../../simulator/checkers/formats/operation-pairing.ts'
import { shortenLongLines } from '../../../simulator/checkers/long-text.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import type { HistoryVerdict } from '../../../simulator/properties/history/history-property.ts'
import type { ParsedHistory } from '../history/history-checker.ts'
import {
  createHistoryChecker,
  type HistoryCheckOptions,
  parseChoice,
} from '../history/history-models.ts'
import { decodeText } from '../text-stream.ts'
import { watchdogLayout } from '../threads/watchdog.ts'
import { defineWorker } from '../threads/worker-task.ts'

export interface CheckHistoryTask extends HistoryCheckOptions {
  /** Path of the history file. Used only in messages if `input` is set. */
  readonly path: string
  /** Delivers standard input in chunks, followed by `null`. */
  readonly input: MessagePort | null
}

export interface HistoryCheckResult extends HistoryVerdict {
  readonly operations: number
}

const equalTimesReason =
  'That may be no violation: several processes complete an operation and invoke the next at one time, and the times do not show their order. Record finer times, or use --order file if the lines are in the true order.'

/** Reads and checks a history. Posts the verdict early if it is known before its explanation. */
export default defineWorker<CheckHistoryTask, HistoryCheckResult>(async (task) => {
  const { path, vitals, port } = task
  const checker = createHistoryChecker(task)
  const stop = () => Atomics.load(vitals, watchdogLayout.stopOffset) === 1
  const checkOneOrder = (history: ParsedHistory, reportsEarly: boolean): HistoryCheckResult => {
    const operations = history.length
    if (operations === 0) {
      const explanation = 'The history has no client operations to check.'
      return { verdict: 'unknown', explanation, details: {}, operations }
    }
    const complete = (result: HistoryVerdict): HistoryCheckResult => ({
      ...result,
      explanation: shortenLongLines(result.explanation),
      operations,
    })
    const onEarlyVerdict = (result: HistoryVerdict) => {
      if (reportsEarly) port.postMessage(complete(result))
    }
    try {
      return complete(checker(history, { stop, onEarlyVerdict }))
    } catch (error) {
      throw error instanceof UsageError ? prefixWithPath(path, error) : error
    }
  }
  const check: typeof checkOneOrder = (history, reportsEarly) => {
    const relax = relaxedHistories.get(history)
    if (relax === undefined) return checkOneOrder(history, reportsEarly)
    const result = checkOneOrder(history, false)
    if (result.verdict !== 'invalid') return result
    const relaxed = checkOneOrder(relax(), reportsEarly)
    if (relaxed.verdict === 'invalid') return relaxed
    const explanation = `${result.explanation}\n${equalTimesReason}`
    return { ...result, verdict: 'unknown', explanation }
  }
  const parsed = await readHistoryFile(task)
  if (!(parsed instanceof AmbiguousOrderError)) return check(parsed, true)
  // Slightly out-of-order timestamps rarely matter, so require `--order` only if the two orders
  // give different verdicts.
  const byFile = check(parsed.byFile, false)
  if (parsed.byTime !== null && check(parsed.byTime, false).verdict === byFile.verdict)
    return byFile
  throw prefixWithPath(path, parsed)
})

/** Streams the file, so that the whole text is never in memory. */
async function readHistoryFile(
  task: CheckHistoryTask,
): Promise<ParsedHistory | AmbiguousOrderError> {
  const { path, input } = task
  const format = task.format && parseChoice('--format', task.format, ['edn', 'json', 'log'])
  const keys = task.keys && parseChoice('--keys', task.keys, ['independent', 'single'])
  const order = task.order && parseChoice('--order', task.order, ['file', 'time'])
  const reader = new HistoryReader({
    ...(format && { format }),
    ...(keys && { keys }),
    ...(order && { order }),
  })
  const chunks = decodeText(input === null ? createReadStream(path) : receiveChunks(input))
  try {
    for await (const text of chunks) reader.push(text)
    return reader.finish()
  } catch (error) {
    if (error instanceof AmbiguousOrderError) return error
    if (error instanceof UsageError) throw prefixWithPath(path, error)
    const { code } = error as NodeJS.ErrnoException
    if (code === undefined) throw error
    const reason = code === 'ENOENT' ? 'there is none' : code === 'EISDIR' ? 'it is a folder' : code
    throw new UsageError(`Expected a file with a history at '${path}', but ${reason}.`)
  }
}

async function* receiveChunks(port: MessagePort): AsyncGenerator<Uint8Array> {
  for await (const [chunk] of on(port, 'message')) {
    if (chunk === null) return port.close()
    yield chunk
  }
}

function prefixWithPath(path: string, { message }: UsageError): UsageError {
  return new UsageError(`${path === '-' ? 'standard input' : path}: ${shortenLongLines(message)}`)
}
