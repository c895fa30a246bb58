// The `nextTick` and microtask queues of emulated Node.js processes.

import { activeSample } from '../../../platform/progress/event-sample.ts'
import type { NodeInstance } from '../../../simulator/node/instance/node-instance.ts'
import type { ContinuationCounter } from '../../shared/loop/continuation-counter.ts'
import type { AsyncContext } from '../../shared/sockets/socket-host.ts'

interface Job {
  readonly run: (argument: never) => void
  readonly argument: unknown
  readonly context: AsyncContext
  next: Job | null
}

class JobQueue {
  first: Job | null = null
  private last: Job | null = null

  push<Argument>(
    run: (argument: Argument) => void,
    argument: Argument,
    context = inheritContext(),
  ): void {
    jobs.counter.sampleStack()
    const job: Job = { run, argument, context, next: null }
    if (this.first === null) this.first = job
    else this.last!.next = job
    this.last = job
  }
}

/** Follows the calls of async functions in a replay for a failure report. */
export interface AsyncTracker {
  /** Wraps the body of a call, a generator that yields each awaited value. */
  track(body: Generator<unknown, unknown, unknown>, name: string): typeof body
  /** Called just before the user's own code suspends at an `await`. */
  noteAwait(): void
  notePromise(promise: object): void
  noteSettled(promise: object): void
}

/** The process that owns the queues. */
export interface JobOwner {
  readonly host: NodeInstance
  readonly hasExited: boolean
  uncaught(error: unknown): void
  /** Ends the process, which is in an endless loop of jobs. */
  abortLoop(error: Error): void
  unhandled(reason: unknown, promise: object): void
  abortUnsupported(feature: string, advice: string): never
}

/**
 * The `nextTick` and microtask queues of one process, drained in Node.js's order: all ticks, then
 * all microtasks, repeating until both are empty, and then unhandled rejections. V8's own queue
 * cannot be used: it cannot be drained from inside a microtask, where tests call `simulate`, nor
 * discarded when a process exits.
 */
export class Jobs {
  readonly ticks = new JobQueue()
  readonly microtasks = new JobQueue()
  /** Rejected promises without a handler, and their reasons. */
  readonly rejections = new Map<object, unknown>()
  readonly owner: JobOwner
  readonly counter: ContinuationCounter
  context: AsyncContext = null
  tracker: AsyncTracker | null = null

  constructor(owner: JobOwner, counter: ContinuationCounter) {
    this.counter = counter
    this.owner = owner
  }

  /** Makes these the current queues. */
  enter(): void {
    jobs = this
  }

  /** Calls into the program and drains all the jobs that result. */
  run(callback: () => void, context: AsyncContext = null): void {
    const { ticks, microtasks, rejections, owner } = this
    ticks.push(callback, undefined, context)
    while (!owner.hasExited) {
      this.drain(ticks)
      this.drain(microtasks)
      if (ticks.first !== null) continue
      if (rejections.size === 0) return
      for (const [promise, reason] of rejections)
        ticks.push(() => owner.unhandled(reason, promise), undefined)
      rejections.clear()
    }
  }

  private drain(queue: JobQueue): void {
    for (let job = queue.first; job !== null && !this.owner.hasExited; job = queue.first) {
      const loopError = this.counter.add()
      if (loopError !== null) {
        this.owner.abortLoop(loopError)
        return
      }
      const { run, argument, context, next } = job
      queue.first = next
      this.context = context
      try {
        run(argument as never)
      } catch (error) {
        this.owner.uncaught(error)
      }
    }
  }
}

/** The queues of the running process. */
export let jobs: Jobs

/** Returns the context of a callback that the running code schedules. A sample adds the user's line. */
export function inheritContext(): AsyncContext {
  activeSample?.locateCode(jobs.owner.host)
  return jobs.context
}

export function nextTick<Args extends unknown[]>(
  callback: (...args: Args) => void,
  ...args: Args
): void {
  if (args.length === 1) jobs.ticks.push(callback as unknown as (only: unknown) => void, args[0])
  else jobs.ticks.push(() => callback(...args), undefined)
}
