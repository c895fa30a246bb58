import { once } from 'node:events'
import { createReadStream } from 'node:fs'
import type { MessagePort } from 'node:worker_threads'
import type { ReadOperation } from '../../checkers/formats/drains.ts'
import { type HistoryFormat, HistoryReader } from '../../checkers/formats/history-reader.ts'
import { AmbiguousOrder } from '../../checkers/formats/operation-pairing.ts'
import type { History } from '../../checkers/history.ts'
import type { Judgement } from '../../checkers/judgement.ts'
import { UsageError } from '../../kernel/errors.ts'
import { type HistoryQuestion, judgeFor, oneOf } from '../history/history-models.ts'
import { textOf } from '../text-stream.ts'
import { type ThreadTask, threadWork } from '../threads/thread-task.ts'

export interface CheckHistoryTask extends HistoryQuestion {
  /** The file; standard input where there is a port that brings it. */
  readonly path: string
  /** Brings the bytes, piece by piece, and `null` at the end. */
  readonly input: MessagePort | null
  readonly format?: string
  readonly keys?: string
  readonly order?: string
  /** When to give up, ms of `Date.now()`. */
  readonly end: number
}

export interface JudgedHistory extends Judgement {
  readonly operations: number
}

/** Reads a history and judges it, saying on the way what is certain already. */
export default threadWork(async (task: CheckHistoryTask & ThreadTask): Promise<JudgedHistory> => {
  const { path, end, port } = task
  const judge = judgeFor(task)
  const stop = () => Date.now() > end
  const check = (history: History<ReadOperation, unknown>, reportsEarly: boolean): JudgedHistory => {
    const operations = history.length
    if (operations === 0) {
      const explanation = 'No client did anything in this history, so there was nothing to judge.'
      return { verdict: 'unknown', explanation, details: {}, operations }
    }
    const onCertain = (judgement: Judgement) => {
      if (reportsEarly) port.postMessage({ ...judgement, operations })
    }
    return { ...withPlace(path, () => judge(history, { stop, onCertain })), operations }
  }
  const read = await readHistoryFile(task)
  if (!(read instanceof AmbiguousOrder)) return check(read, true)
  // Timestamps that are slightly out of order rarely matter, so the user is asked only if they do.
  const byFile = check(read.byFile, false)
  if (read.byTime !== null && check(read.byTime, false).verdict === byFile.verdict) return byFile
  throw inFile(path, read)
})

/** Reads piece by piece, so that the text is never held as a whole. */
async function readHistoryFile(
  task: CheckHistoryTask,
): Promise<History<ReadOperation, unknown> | AmbiguousOrder> {
  const { path, input } = task
  const format = task.format && oneOf('--format', task.format, ['edn', 'json', 'log'] as const)
  const keys = task.keys && oneOf('--keys', task.keys, ['independent', 'single'] as const)
  const order = task.order && oneOf('--order', task.order, ['file', 'time'] as const)
  const reader = new HistoryReader({
    ...(format && { format: format satisfies HistoryFormat }),
    ...(keys && { keys }),
    ...(order && { order }),
  })
  const pieces = textOf(input === null ? createReadStream(path) : received(input))
  try {
    for await (const text of pieces) reader.push(text)
    return reader.finish()
  } catch (error) {
    if (error instanceof AmbiguousOrder) return error
    if (error instanceof UsageError) throw inFile(path, error)
    const { code } = error as NodeJS.ErrnoException
    if (code === undefined) throw error
    const why = code === 'ENOENT' ? 'there is none' : code === 'EISDIR' ? 'it is a folder' : code
    throw new UsageError(`Expected a file with a history at '${path}', but ${why}.`)
  }
}

async function* received(port: MessagePort): AsyncGenerator<Uint8Array> {
  const pieces: (Uint8Array | null)[] = []
  port.on('message', (piece: Uint8Array | null) => pieces.push(piece))
  for (;;) {
    if (pieces.length === 0) await once(port, 'message')
    const piece = pieces.shift()
    if (piece === null) return port.close()
    if (piece !== undefined) yield piece
  }
}

/** Puts the name of the file before what is wrong in it. */
function withPlace<Result>(path: string, read: () => Result): Result {
  try {
    return read()
  } catch (error) {
    throw error instanceof UsageError ? inFile(path, error) : error
  }
}

function inFile(path: string, { message }: UsageError): UsageError {
  return new UsageError(`${path === '-' ? 'standard input' : path}: ${message}`)
}
