// The entry point of a job. It is a worker of vitest, with the first process's configuration, that
// loads the test file and enters one test. There `simulated` serves runs and never returns.
//
// vitest's main process does not know the job, and only compiles modules for it. So no reporter,
// global setup or cache of results sees it. It always ends by SIGKILL, and so runs no clean-up that
// could remove what the first process still uses.

import { EventEmitter, once } from 'node:events'
import { Worker } from 'node:worker_threads'
import { init, runBaseTests, setupEnvironment } from 'vitest/worker'
import { getTitle, listTests } from '../../../platform/corpus/current-test.ts'
import { getErrorMessage } from '../../../simulator/kernel/errors.ts'
import { findVitestExports, type RepeatableTest, type Task } from '../vitest/vitest-state.ts'
import {
  getProcessGroup,
  type JobChannel,
  jobChannelKey,
  lifelineDescriptor,
  type MessageFromJob,
  type MessageToJob,
  type RunRequest,
} from './job-messages.ts'

/** The calls to vitest's main process that only read. All others get an empty reply here. */
const forwardedMethods = ['fetch', 'fetchWarmModules', 'resolve', 'resolveSnapshotPath']

/** A worker's report of its state, or else a call: `m`ethod, `a`rguments and `i`d. */
type WorkerMessage =
  | { readonly type: string; readonly error?: { readonly message?: string } }
  | { readonly m: string; readonly a: unknown[]; readonly i: string }

// Bound before the test file can replace them.
const send: (message: MessageFromJob) => void = process.send!.bind(process)
const kill = process.kill.bind(process)

const events = new EventEmitter()
const requests: RunRequest[] = []

function quit(reason: string): never {
  send({ type: 'quit', reason })
  kill(getProcessGroup(process.pid), 'SIGKILL')
  throw new Error(reason)
}

/** Uses a thread, because this one may be in an endless loop. */
function endWithFirstProcess(): void {
  const source = `new (require('node:net').Socket)({ fd: ${lifelineDescriptor} })
    .on('error', () => {})
    .on('close', () => process.kill(${getProcessGroup(process.pid)}, 'SIGKILL'))
    .resume()`
  new Worker(source, { eval: true, execArgv: [], env: {} }).on('error', (error) =>
    quit(getErrorMessage(error)),
  )
}

/** vitest stores its access to snapshot files in this field, and inline snapshots use it too. */
function forbidSnapshotWrites(snapshotOptions: object): void {
  const refuse = { value: () => quit('it did not reach the test') }
  let readOnly: object | undefined
  Object.defineProperty(snapshotOptions, 'snapshotEnvironment', {
    enumerable: true,
    get: () => readOnly,
    set(environment: object) {
      const writers = { saveSnapshotFile: refuse, removeSnapshotFile: refuse }
      readOnly = Object.defineProperties(environment, writers)
    },
  })
}

/** Ensures that only the given test runs, and no hook after it. */
function restrictToTest(file: Task, title: string): void {
  const [test, ...others] = listTests(file).filter(({ mode }) => mode === 'run')
  if (test === undefined || others.length > 0 || getTitle(test) !== title)
    quit(findErrorMessage([file]) ?? 'the file declared other tests when it was loaded again')
  const suites = [file]
  for (let { suite } = test; suite !== undefined; suite = suite.suite) suites.push(suite)
  const end = () =>
    quit(findErrorMessage([test, ...suites]) ?? 'a hook failed, or the test ended early')
  const { getSuiteHooks } = findVitestExports()!.TestRunner
  for (const suite of suites)
    Object.assign(getSuiteHooks(suite), { afterEach: [end], afterAll: [end] })
}

function findErrorMessage(tasks: readonly Task[]): string | undefined {
  return tasks.flatMap(({ result }) => result?.errors ?? [])[0]?.message
}

function replyToWorker(id: string, result?: unknown, error?: unknown): void {
  events.emit('worker', { t: 's', i: id, r: result, e: error })
}

function startWorker({ title, config, context }: RepeatableTest, poolId: number): void {
  const command = (type: string, fields: object) =>
    events.emit('worker', { __vitest_worker_request__: true, type, ...fields })
  const handle = (message: WorkerMessage) => {
    if ('m' in message) {
      const { m: method, a: args, i: id } = message
      if (method === 'onCollected') restrictToTest((args[0] as Task[])[0]!, title)
      if (forwardedMethods.includes(method)) send({ type: 'rpc', id, method, args })
      else replyToWorker(id)
    } else if (message.type === 'started' && !message.error) command('run', { context })
    else quit(message.error?.message ?? 'it did not reach the test')
  }
  forbidSnapshotWrites(config.snapshotOptions)
  init({
    post(message) {
      try {
        handle(message)
      } catch (error) {
        quit(getErrorMessage(error))
      }
    },
    on: (listener) => events.on('worker', listener),
    off: (listener) => events.off('worker', listener),
    setup: setupEnvironment,
    runTests: (state, traces) => runBaseTests('run', state, traces),
    collectTests: (state, traces) => runBaseTests('collect', state, traces),
  })
  command('start', {
    poolId,
    workerId: context.workerId,
    options: {},
    traces: { enabled: false },
    context: { environment: context.environment, config, pool: 'forks' },
  })
}

function receive(message: MessageToJob): void {
  switch (message.type) {
    case 'start':
      startWorker(message.test, message.poolId)
      break
    case 'rpc-reply':
      replyToWorker(message.id, message.result, message.error)
      break
    case 'requests':
      for (const request of message.requests)
        if (request.type === 'check') requests.unshift(request)
        else requests.push(request)
      events.emit('request')
      break
  }
}

async function waitForRequest(): Promise<void> {
  if (requests.length === 0) await once(events, 'request')
}

endWithFirstProcess()
Reflect.set(globalThis, jobChannelKey, {
  requests,
  waitForRequest,
  send,
  quit,
} satisfies JobChannel)
process.on('message', receive)
