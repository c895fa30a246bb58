// Node.js's timers, on virtual time.

import { promisify } from 'node:util'
import { activeSample } from '../../../platform/progress/event-sample.ts'
import { IterationClock } from '../../shared/loop/iteration-clock.ts'
import {
  createTimerExecutor,
  IntervalTicks,
  toTimerDelay,
  type WaitOptions,
} from '../../shared/timer-rules.ts'
import type { TimerTracker } from '../describe/program-describer.ts'
import { currentProcess, type EmulatedProcess, perProcess } from '../emulated-process.ts'
import { type Coroutine, EmulatedAsyncGenerator, Yielded } from '../loop/coroutines.ts'
import { handleRef, withHandleRef } from '../loop/handle-ref.ts'
import { jobs } from '../loop/jobs.ts'
import { TypedEmulatedPromise } from '../loop/promise.ts'
import type { Task } from '../loop/task-queue.ts'
import { requireFunction } from './callbacks.ts'

abstract class TimerHandle extends withHandleRef(class {}) {
  abstract close(): void

  [Symbol.dispose](): void {
    this.close()
  }

  hasRef(): boolean {
    return this[handleRef].hasRef
  }
}

/** The timers that the program has converted to numeric IDs. */
const getNumberedTimers = perProcess(() => [] as Timeout[])

export class Timeout extends TimerHandle {
  #callback: ((...args: unknown[]) => unknown) | null
  readonly #args: unknown[]
  /** In µs. */
  readonly #delay: number
  readonly #repeats: boolean
  #task: Task | null = null
  #id = 0
  /** Set only in replays for a failure report. */
  readonly #tracker: TimerTracker | undefined
  /** When the timer would fire without the fault `early-timers`. */
  #exactDueAt = 0

  constructor(callback: unknown, delay: unknown, args: unknown[] = [], repeats = false) {
    super()
    requireFunction(callback)
    this.#callback = callback
    this.#args = args
    this.#delay = toTimerDelay(delay)
    this.#repeats = repeats
    this.#tracker = currentProcess().describer?.trackTimer(
      repeats ? 'setInterval' : 'setTimeout',
      this.#delay,
      callback,
    )
    this.refresh()
  }

  get _destroyed(): boolean {
    return this.#callback === null || (!this.#repeats && this.#task!.heapIndex < 0)
  }

  refresh(): this {
    if (this.#callback === null) return this
    const owner = currentProcess()
    const dueAt = owner.getTimerDueTime(this.#delay)
    this.#exactDueAt = owner.steadyNow + this.#delay
    if (this.#task === null)
      this.#task = owner.schedule('timer', dueAt - owner.steadyNow, () => this.#fire())
    else owner.tasks.set(this.#task, dueAt)
    this.#task.duration = this.#delay
    this.#tracker?.noteSet()
    this[handleRef].setActive(true)
    return this
  }

  close(): this {
    this.#callback = null
    currentProcess().tasks.cancel(this.#task)
    this.#tracker?.noteCancelled()
    this[handleRef].setActive(false)
    return this
  }

  [Symbol.toPrimitive](): number {
    this.#id ||= getNumberedTimers().push(this)
    return this.#id
  }

  #fire(): void {
    this[handleRef].setActive(false)
    this.#tracker?.noteFired(this.#exactDueAt - this.#task!.at)
    try {
      this.#callback!(...this.#args)
    } finally {
      if (this.#repeats) this.refresh()
    }
  }
}

class Immediate extends TimerHandle {
  #run: (() => void) | null
  readonly #context = jobs.context

  constructor(callback: unknown, args: unknown[]) {
    super()
    requireFunction(callback)
    this.#run = () => Reflect.apply(callback, this, args)
    this[handleRef].setActive(true)
    activeSample?.noteTimer(currentProcess().host, 'immediate')
    getImmediates().queue.push(this)
  }

  close(): void {
    this.#run = null
    this[handleRef].setActive(false)
  }

  fire(): void {
    this[handleRef].setActive(false)
    if (this.#run !== null) jobs.run(this.#run, this.#context)
  }
}

export const getImmediates = perProcess((owner: EmulatedProcess) => ({
  queue: [] as Immediate[],
  clock: new IterationClock(owner.host.environment),
  wakeUpTask: null as Task | null,
  /** Runs the queued immediates. Any that they schedule wait for the next iteration. */
  run(): void {
    if (this.queue.length === 0 || owner.refCount === 0 || owner.skipsImmediates) return
    for (const immediate of this.queue.splice(0)) immediate.fire()
    if (this.queue.length > 0 && (this.wakeUpTask === null || this.wakeUpTask.heapIndex < 0))
      this.wakeUpTask = owner.schedule('immediate', this.clock.getDelay(owner.steadyNow), () => {})
  },
}))

const sleep = (delay: number, value?: unknown, options?: WaitOptions): Promise<unknown> =>
  new TypedEmulatedPromise(
    createTimerExecutor((done) => new Timeout(done, delay), delay, value, options),
  )
const nextImmediate = (value?: unknown, options?: WaitOptions): Promise<unknown> =>
  new TypedEmulatedPromise(
    createTimerExecutor((done) => new Immediate(done, []), 0, value, options),
  )

function* intervalTicks(delay = 1, value?: unknown, options?: WaitOptions): Coroutine {
  const ticks = new IntervalTicks((tick) => new Timeout(tick, delay, [], true), delay, options)
  try {
    for (;;) {
      ticks.throwIfAborted()
      // A plain `yield` awaits; `Yielded` emits a value.
      if (ticks.dueCount === 0) yield new TypedEmulatedPromise<void>(ticks.wait)
      for (; ticks.dueCount > 0; ticks.dueCount--) yield new Yielded(value)
    }
  } finally {
    ticks.close()
  }
}

/** `node:timers/promises`. */
export const timerPromises = {
  setTimeout: sleep,
  setImmediate: nextImmediate,
  setInterval: (...args: Parameters<typeof intervalTicks>) =>
    new EmulatedAsyncGenerator(intervalTicks(...args)),
  scheduler: {
    wait: (delay: number, options?: WaitOptions) => sleep(delay, undefined, options),
    yield: () => nextImmediate(),
  },
}

function clear(timer: unknown): void {
  if (timer instanceof Timeout) timer.close()
  else if (typeof timer === 'number' || typeof timer === 'string')
    getNumberedTimers()[Number(timer) - 1]?.close()
}

/** `node:timers`. */
export const timers = {
  setTimeout: Object.assign(
    (callback: unknown, delay?: unknown, ...args: unknown[]) => new Timeout(callback, delay, args),
    { [promisify.custom]: sleep },
  ),
  setInterval: (callback: unknown, delay?: unknown, ...args: unknown[]) =>
    new Timeout(callback, delay, args, true),
  setImmediate: Object.assign(
    (callback: unknown, ...args: unknown[]) => new Immediate(callback, args),
    {
      [promisify.custom]: nextImmediate,
    },
  ),
  clearTimeout: clear,
  clearInterval: clear,
  clearImmediate(immediate: unknown): void {
    if (immediate instanceof Immediate) immediate.close()
  },
}

export function queueMicrotask(callback: unknown): void {
  requireFunction(callback)
  jobs.microtasks.push(() => callback(), undefined)
}
