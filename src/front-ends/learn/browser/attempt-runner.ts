import {
  type AttemptRequest,
  type BrowserAttempt,
  createFailedAttempt,
  type Runtime,
} from './attempt.ts'
import AttemptWorker from './attempt-worker.ts?worker&inline'
import { loadChunk } from './chunk-loader.ts'
import { markRunning, takeCrash } from './crash-marker.ts'

const CRASHED =
  'It ended this page, probably because it needed too much memory: is there an infinite loop?'

/**
 * Runs each attempt (one grading of a student's answer) in a fresh worker, which the student can
 * stop. No clock does: the budget of steps ends an infinite loop.
 */
export class AttemptRunner {
  /** Started after an attempt, so that the runtime is loaded before the next. */
  private nextWorker: Promise<Worker> | null = null
  /** Aborts the running attempt. */
  stop: () => void = () => {}

  async run(request: AttemptRequest): Promise<BrowserAttempt> {
    this.stop()
    if (takeCrash(request)) return createUnfinishedAttempt(CRASHED)
    const starting = this.nextWorker ?? startWorker()
    this.nextWorker = null
    const finishing = new Promise<BrowserAttempt>((resolve) => {
      const fail = (found: string) => resolve(createUnfinishedAttempt(found))
      this.stop = () => fail('It was stopped.')
      starting.then(
        (worker) => {
          worker.onmessage = ({ data }: MessageEvent<BrowserAttempt>) => resolve(data)
          worker.onerror = (event) => {
            event.preventDefault()
            fail(event.message || 'It ended without a result; it may have run out of memory.')
          }
          worker.postMessage(request)
        },
        ({ message }: Error) => fail(message),
      )
    })
    const attempt = await markRunning(request, finishing)
    starting.then(
      (worker) => {
        worker.terminate()
        this.nextWorker ??= startWorker()
      },
      // The attempt has reported it, and the next one loads the chunks again.
      () => {},
    )
    return attempt
  }
}

function createUnfinishedAttempt(found: string): BrowserAttempt {
  return { ...createFailedAttempt(found), isUnfinished: true }
}

/** @throws Error if a chunk cannot be loaded. */
export async function loadRuntime(): Promise<Runtime> {
  const [engine, rest] = await Promise.all([
    loadChunk<string>('engine'),
    loadChunk<Omit<Runtime, 'engine'>>('compiler'),
  ])
  return { ...rest, engine }
}

async function startWorker(): Promise<Worker> {
  const runtime = await loadRuntime()
  const worker = new AttemptWorker()
  worker.postMessage(runtime)
  return worker
}
