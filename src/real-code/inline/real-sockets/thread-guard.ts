// A thread has sockets of its own, which no guard sees. So in the hermetic mode, none starts or gets a
// message. One that is already running may also read shared memory, as the transports of pino do,
// so no run begins beside it.

import { normalize } from 'node:path'
import { setTimeout } from 'node:timers'
import workerThreads, { type Worker } from 'node:worker_threads'
import { captureFrames, toFilePath } from '../../../platform/corpus/caller.ts'
import { type FileScope, findFileScope } from '../../../platform/file-scope.ts'
import { libraryRoot } from '../../../platform/package-paths.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import { findCurrentNode, realWorldAdvice } from '../node/incarnation.ts'
import { type AnyFunction, wrap } from '../node/wrappers.ts'
import { describeOptOut, isHermetic, reportRefusal } from './hermetic-mode.ts'

/** Unaffected by fake timers that a test installs later. */
const realSetTimeout = setTimeout

/** Unaffected by a later mock of the class. */
const { prototype: workerPrototype } = workerThreads.Worker

/** Module loaders and test runners compile and format code by waiting for a thread. */
const toolFiles =
  /^node:internal[\\/]modules[\\/]|[\\/]node_modules[\\/](?:esbuild|synckit|@babel[\\/]register)[\\/]/

/** A thread that has delivered its result needs a moment to end. */
const pollIntervalMs = 10
const pollCountMax = 200

interface StartedThread {
  readonly worker: Worker
  /** The file that has started it. */
  readonly starter: string
  readonly scope: FileScope | undefined
}

const startedThreads = new Set<StartedThread>()

/** The ids of all threads that `construct` has started. A process numbers its threads from 1. */
const knownIds = new Set<number>()

const isForeign = (path: string) => !path.startsWith(libraryRoot) && !toolFiles.test(path)

/** Returns the file that has called `callee`; `null` if it is lightcone's or a tool's. */
function findForeignCaller(callee: AnyFunction): string | null {
  const path = normalize(toFilePath(captureFrames(1, callee)[0]?.getFileName() ?? ''))
  return isForeign(path) ? path : null
}

function construct(original: AnyFunction, args: unknown[], newTarget: AnyFunction): Worker {
  const starter = findForeignCaller(construct)
  if (isHermetic && starter !== null)
    throw (
      findCurrentNode()?.refuse('started a thread', realWorldAdvice) ?? reportRefusal('a thread')
    )
  const worker: Worker = Reflect.construct(original, args, newTarget)
  knownIds.add(worker.threadId)
  if (starter === null) return worker
  const thread = { worker, starter, scope: findFileScope() }
  startedThreads.add(thread)
  return worker.once('exit', () => startedThreads.delete(thread))
}

/** Covers the threads that were started before lightcone was loaded. */
function postMessage(original: AnyFunction, worker: Worker, args: unknown[]): unknown {
  if (isHermetic && findForeignCaller(postMessage) !== null)
    throw (
      findCurrentNode()?.refuse('sent a message to a thread', realWorldAdvice) ??
      reportRefusal('a message to a thread')
    )
  return Reflect.apply(original, worker, args)
}

export function guardThreads(): void {
  wrap(workerThreads, 'Worker', { construct })
  wrap(workerPrototype, 'postMessage', { apply: postMessage })
}

/** Only the inspector of the main thread lists threads, and the permission model forbids it. */
let mayHaveUnknownThreads = workerThreads.isMainThread && !('permission' in process)

/**
 * Returns the file of a thread that was started before lightcone was loaded. One that evaluates a
 * string has no file, and cannot be told from lightcone's own.
 */
function findUnknownThread(): string | undefined {
  const areAllKnown = knownIds.size === Math.max(1, ...knownIds)
  // Jest's environment loads before a file's modules, so an unknown thread is another file's.
  if (!mayHaveUnknownThreads || areAllKnown || findFileScope() !== undefined) return undefined
  const files: string[] = []
  const session = new (process.getBuiltinModule('node:inspector').Session)()
  session.connect()
  session.on('NodeWorker.attachedToWorker', ({ params: { workerInfo } }) => {
    // Only the title has the thread's id.
    const id = Number(/\d+/.exec(workerInfo.title)?.[0])
    if (!knownIds.has(id) && workerInfo.url.startsWith('file:'))
      files.push(normalize(toFilePath(workerInfo.url)))
  })
  // It reports the running threads before it returns.
  session.post('NodeWorker.enable', { waitForDebuggerOnStart: false })
  session.disconnect()
  const file = files.find(isForeign)
  mayHaveUnknownThreads = file !== undefined
  return file
}

function describeRunningThread(): string | undefined {
  // An earlier file's thread belongs to modules that this file cannot reach.
  const thread = [...startedThreads].find(
    ({ worker, scope }) => worker.threadId !== -1 && scope === findFileScope(),
  )
  if (thread !== undefined) return `A thread that ${thread.starter} has started`
  const file = findUnknownThread()
  return file && `The thread of ${file}`
}

/** @throws UsageError if a thread from before the hermetic mode does not end within two seconds. */
export async function waitForEarlierThreads(): Promise<void> {
  if (!isHermetic) return
  for (let pollCount = 0; pollCount < pollCountMax && describeRunningThread(); pollCount++)
    await new Promise((resolve) => realSetTimeout(resolve, pollIntervalMs))
  const thread = describeRunningThread()
  if (thread !== undefined)
    throw new UsageError(
      `${thread} is still running, and could send the test's data to a real server. End it before simulated(), or do not start it in tests. ${describeOptOut()}`,
    )
}
