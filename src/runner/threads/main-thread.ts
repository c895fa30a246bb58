import { setImmediate } from 'node:timers/promises'
import { type Context, createContext, runInContext } from 'node:vm'
import { MessageChannel } from 'node:worker_threads'
import { restoreAmbient } from '../../simulation/ambient-guard.ts'
import type { Scenario } from '../../simulation/scenario.ts'
import { loadScenario } from '../loader/scenario-loader.ts'
import { inThread, notesOf, type ScenarioTask, type ScenarioWork, type ThreadOptions } from './thread-task.ts'
import { createPulse, isDebugging } from './watchdog.ts'

/**
 * After how long work in this thread is cut off, ms of real time: it may never end, and only other threads can be
 * watched and stopped.
 */
export const longestHere = 1_000

/** From where the work is called, as only code of its own can be cut off. */
let outside: Context | undefined

/**
 * Runs the synchronous part of `work` in this thread, and cuts it off after {@link longestHere}
 * unless a debugger may pause it.
 * @returns `null` when it was cut off
 */
export function doneHere<Answer>(work: () => Answer): { readonly answer: Answer } | null {
  if (isDebugging()) return { answer: work() }
  outside ??= createContext()
  outside.work = work
  const options = { timeout: longestHere, displayErrors: false }
  try {
    return { answer: runInContext('work()', outside, options) as Answer }
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ERR_SCRIPT_EXECUTION_TIMEOUT') throw error
    restoreAmbient()
    return null
  }
}

/** What is mostly done sooner than another thread has started. */
const works = {
  'corpus-worker': () => import('../workers/corpus-worker.ts'),
  'diff-worker': () => import('../workers/diff-worker.ts'),
  'replay-worker': () => import('../workers/replay-worker.ts'),
  'verify-worker': () => import('../workers/verify-worker.ts'),
  'what-if-worker': () => import('../workers/what-if-worker.ts'),
}

/** What has been run in this thread, and may have left something behind in its modules. */
const haveRun = new WeakSet<Scenario>()

/**
 * Does the task of a module beside this one: in this thread if that is soon done, as most is before another thread has
 * loaded the engine, and else in one of its own. In either, no run of the scenario has been before.
 * @throws UsageError as `inThread` does.
 */
export async function soonOrInThread<Task extends ScenarioTask, Note, Answer>(
  module: keyof typeof works,
  task: Task,
  options: ThreadOptions<Note>,
): Promise<Answer> {
  const done = await soonDone<Task, Note, Answer>(module, task, options.onNote)
  return done === null ? await inThread(module, task, options) : done.answer
}

/** What the task of a module comes to in this thread; `null` when that takes too long, or the scenario has been run here. */
export async function soonDone<Task extends ScenarioTask, Note, Answer>(
  module: keyof typeof works,
  task: Task,
  onNote?: (note: Note) => void,
): Promise<{ readonly answer: Answer } | null> {
  const scenario = await loadScenario(task.file)
  if (haveRun.has(scenario)) return null
  haveRun.add(scenario)
  const { default: work } = (await works[module]()) as unknown as {
    readonly default: ScenarioWork<Task, Answer>
  }
  const { port1, port2 } = new MessageChannel()
  try {
    const done = doneHere(() => work.here(scenario, { ...task, pulse: createPulse(), port: port2 }))
    // Ctrl-C is heard now.
    if (done === null) return await setImmediate(null)
    const answer = await done.answer
    for (const note of notesOf<Note>(port1)) onNote?.(note)
    return { answer }
  } finally {
    port1.close()
  }
}
