import { MessageChannel, type MessagePort, receiveMessageOnPort } from 'node:worker_threads'
import type { Tinypool } from 'tinypool'
import { UsageError } from '../../kernel/errors.ts'
import type { Scenario } from '../../simulation/scenario.ts'
import type { ScenarioFile } from '../loader/scenario-files.ts'
import { loadScenario } from '../loader/scenario-loader.ts'
import { beginTask, createThreadPool } from './thread-pool.ts'
import { createPulse, pulseLayout, type Stall, watchPulse } from './watchdog.ts'

/** What every task for a thread has. */
export interface ThreadTask {
  /** Shared with the watchdog; see {@link pulseLayout}. */
  readonly pulse: SharedArrayBuffer
  /** Where it says what it finds on its way. */
  readonly port: MessagePort
}

export interface ScenarioTask {
  readonly file: ScenarioFile
}

export interface ThreadOptions<Note> {
  /** How long it may go without a sign of life, ms of real time. */
  readonly stall: number
  /** The names of the nodes, by which a hanging one is called. */
  readonly nodes: readonly string[]
  readonly onNote?: (note: Note) => void
  /** Asks the thread to stop with what it has. */
  readonly signal?: AbortSignal
  /** Ends the thread at once. */
  readonly kill?: AbortSignal
  /** What of the task moves to the thread. */
  readonly transfer?: readonly MessagePort[]
}

/** What a thread answers; errors of the user's lose their class on the way between threads. */
type Reply<Answer> = { readonly answer: Answer } | { readonly mistake: string }

/** The work of a thread, as its module exports it. */
export function threadWork<Task, Answer>(work: (task: Task & ThreadTask) => Promise<Answer>) {
  return async (task: Task & ThreadTask): Promise<Reply<Answer>> => {
    beginTask(task.pulse)
    try {
      return { answer: await work(task) }
    } catch (error) {
      if (error instanceof UsageError) return { mistake: error.message }
      throw error
    }
  }
}

/** Work on a scenario, for a thread of its own or for the one that asks. */
export interface ScenarioWork<Task, Answer> {
  (task: Task & ThreadTask): Promise<Reply<Answer>>
  /** Runs all code of the user's before it waits for anything, as it can be cut off until then. */
  readonly here: (scenario: Scenario, task: Task & ThreadTask) => Answer | Promise<Answer>
}

/** The work of a thread on a scenario. */
export function scenarioWork<Task extends ScenarioTask, Answer>(
  here: ScenarioWork<Task, Answer>['here'],
): ScenarioWork<Task, Answer> {
  const work = threadWork(async (task: Task & ThreadTask) => here(await loadScenario(task.file), task))
  return Object.assign(work, { here })
}

/** The notes that have come, and were not yet told. */
export function* notesOf<Note>(port: MessagePort): Generator<Note> {
  for (let note = receiveMessageOnPort(port); note; note = receiveMessageOnPort(port))
    yield note.message as Note
}

/**
 * Runs the default export of a module beside this one in a thread of its own, so that the terminal stays alive.
 * @throws UsageError when a handler keeps the thread for so long that it must loop.
 */
export async function inThread<Task, Note, Answer>(
  module: string,
  task: Task,
  options: ThreadOptions<Note>,
): Promise<Answer> {
  const thread = await createThreadPool(module, 1)
  try {
    return await doneBy(thread, task, options)
  } finally {
    await thread.destroy()
  }
}

/** As `inThread`, in a thread that stays for further tasks. */
export async function doneBy<Task, Note, Answer>(
  thread: Tinypool,
  task: Task,
  { stall, nodes, onNote, signal, kill, transfer = [] }: ThreadOptions<Note>,
): Promise<Answer> {
  const pulse = createPulse()
  const vitals = new Int32Array(pulse)
  const { port1, port2 } = new MessageChannel()
  port1.on('message', (note: Note) => onNote?.(note))
  const onStop = () => Atomics.store(vitals, pulseLayout.stopAt, 1)
  if (signal?.aborted) onStop()
  signal?.addEventListener('abort', onStop)
  const killer = new AbortController()
  const onKill = () => killer.abort()
  if (kill?.aborted) onKill()
  kill?.addEventListener('abort', onKill)
  let stalled: Stall | undefined
  const stopWatching = watchPulse(pulse, stall, nodes, (found) => {
    stalled = found
    killer.abort()
  })
  try {
    const options = { transferList: [port2, ...transfer], signal: killer.signal }
    const reply: Reply<Answer> = await thread.run({ ...task, pulse, port: port2 }, options)
    // The answer may overtake notes, which come another way.
    for (const note of notesOf<Note>(port1)) onNote?.(note)
    if ('mistake' in reply) throw new UsageError(reply.mistake)
    return reply.answer
  } catch (error) {
    if (stalled === undefined) throw error
    throw new UsageError(`Expected the run to finish, but ${stalled.message}`)
  } finally {
    stopWatching()
    kill?.removeEventListener('abort', onKill)
    port1.close()
  }
}
