// Virtual timers for code that runs inside `simulated()`. An `Incarnation` is a simulated node from
// one start until its next crash.

import timers from 'node:timers'
import timerPromises from 'node:timers/promises'
import util from 'node:util'
import { getOrCreate } from '../../../simulator/data/collections.ts'
import { type Micros, ms } from '../../../simulator/kernel/time.ts'
import { IterationClock } from '../../shared/loop/iteration-clock.ts'
import { TimerClock } from '../../shared/loop/timer-clock.ts'
import { createInvalidArgTypeError } from '../../shared/system-error.ts'
import {
  createTimeoutSignal,
  createTimerExecutor,
  IntervalTicks,
  loopIterationTime,
  toTimerDelay,
  type WaitOptions,
} from '../../shared/timer-rules.ts'
import { noteTimerOrigin } from '../checks/timer-origins.ts'
import { findCurrentNode, type Incarnation } from '../node/incarnation.ts'
import type { InternalTimeout } from '../node/socket-handle.ts'
import { type VirtualFunction, wrap, wrapFunctions } from '../node/wrappers.ts'

type TimerKind = 'setTimeout' | 'setInterval' | 'setImmediate'

/** Numeric ids start here, far from those of real timers. */
const firstTimerId = 2 ** 40

/** The timers that each node has converted to numeric ids. */
const numberedTimers = new WeakMap<Incarnation, VirtualTimer[]>()

/** The pending timeouts of each node that its code has set and then `unref`ed. */
const unrefTimeouts = new WeakMap<Incarnation, Set<VirtualTimer>>()

const iterationClocks = new WeakMap<Incarnation, IterationClock>()
/** Only for the nodes that have had early timers. */
const timerClocks = new WeakMap<Incarnation, TimerClock>()

/** Returns the time in µs after which a timer fires. */
function chooseDelay(node: Incarnation, kind: TimerKind, requested: Micros): Micros {
  const { ctx, environment, runtimeFaults } = node.instance
  if (kind === 'setImmediate')
    return getOrCreate(iterationClocks, node, () => new IterationClock(environment)).getDelay(
      ctx.steadyNow,
    )
  const isEarly = runtimeFaults?.includes('early-async-timers') === true
  if (!isEarly && !timerClocks.has(node)) return requested
  const clock = getOrCreate(timerClocks, node, () => createTimerClock(node))
  const now = ctx.steadyNow
  // An immediate precedes the timers that were set with it in a callback.
  if (runtimeFaults?.includes('early-first-timers'))
    return Math.max(loopIterationTime + 1, clock.getDueTime(now, requested, true) - now)
  // The timers that a node sets as it starts precede the fault, and must not be overtaken.
  return clock.getDueTime(now, requested, isEarly && now >= ms(1)) - now
}

function createTimerClock(node: Incarnation): TimerClock {
  const { ctx, environment, runtimeFaults } = node.instance
  const age = runtimeFaults?.includes('early-timers-in-order') ? node.getLatestTimerAge() : Infinity
  return new TimerClock(environment.random(`timers/${node.name}`).bits(), ctx.steadyNow - age)
}

/**
 * A `Timeout` or `Immediate` on a node's virtual clock. Its fields are `#private`, so that logging
 * a timer does not print them.
 */
class VirtualTimer {
  /** The durations of the timers that the running interval's callback has set. */
  static #durationsOfTick: (Micros | undefined)[] | null = null
  readonly #node: Incarnation
  readonly #kind: TimerKind
  readonly #delay: Micros
  readonly #callback: () => void
  readonly #userCallback: object
  #cancel: (() => void) | null = null
  #isClosed = false
  #hasRef = true
  /** Whether it is counted in its node's `refCount`. */
  #isCounted = false
  #id = 0
  /** Whether the node's code has set it with `setTimeout`, and not through a signal or a promise. */
  #isOwnTimeout = false

  constructor(
    node: Incarnation,
    kind: TimerKind,
    callback: unknown,
    delay: unknown,
    args: unknown[],
  ) {
    if (typeof callback !== 'function')
      throw createInvalidArgTypeError('callback', 'function', callback)
    this.#node = node
    this.#kind = kind
    this.#delay = toTimerDelay(delay)
    if (kind !== 'setImmediate') noteTimerOrigin()
    this.#userCallback = callback
    this.#callback = () => Reflect.apply(callback, this, args)
    this.refresh()
  }

  static setTimeout(node: Incarnation, [callback, delay, ...args]: unknown[]): VirtualTimer {
    const timer = new VirtualTimer(node, 'setTimeout', callback, delay, args)
    timer.#isOwnTimeout = true
    return timer
  }

  static *takeUnrefTimeouts(node: Incarnation): Iterable<() => void> {
    const pending = unrefTimeouts.get(node)
    for (const timer of [...(pending ?? [])])
      if (pending!.has(timer)) {
        timer.#cancel!()
        timer.#cancel = null
        yield timer.#updateRefCount().#callback
      }
  }

  static isImmediate(value: unknown): boolean {
    return value instanceof VirtualTimer && value.#kind === 'setImmediate'
  }

  get _destroyed(): boolean {
    return this.#cancel === null
  }

  refresh(): this {
    if (this.#isClosed) return this
    this.#cancel?.()
    const delay = chooseDelay(this.#node, this.#kind, this.#delay)
    const fire = () => {
      this.#cancel = null
      this.#updateRefCount()
      if (this.#kind === 'setInterval') this.#tick()
      else this.#callback()
    }
    const duration = this.#kind === 'setImmediate' ? undefined : this.#delay
    this.#cancel = this.#node.setTimer(this.#kind, delay, fire, duration, this.#userCallback)
    VirtualTimer.#durationsOfTick?.push(duration)
    return this.#updateRefCount()
  }

  /**
   * Node.js sets an interval again after its callback, so a timer of the same duration that the
   * callback sets fires first. Without such a timer, the interval is set before the callback, because
   * saved failures identify a node's timers by the order in which they were set.
   */
  #tick(): void {
    this.refresh()
    const durations: (Micros | undefined)[] = []
    VirtualTimer.#durationsOfTick = durations
    try {
      this.#callback()
    } finally {
      VirtualTimer.#durationsOfTick = null
      if (durations.includes(this.#delay)) this.refresh()
    }
  }

  close(): this {
    this.#cancel?.()
    this.#cancel = null
    this.#isClosed = true
    return this.#updateRefCount()
  }

  ref(): this {
    this.#hasRef = true
    return this.#updateRefCount()
  }

  unref(): this {
    this.#hasRef = false
    return this.#updateRefCount()
  }

  hasRef(): boolean {
    return this.#hasRef
  }

  #updateRefCount(): this {
    const isCounted = this.#hasRef && this.#cancel !== null
    const change = Number(isCounted) - Number(this.#isCounted)
    this.#node[this.#kind === 'setInterval' ? 'intervalCount' : 'refCount'] += change
    this.#isCounted = isCounted
    if (this.#isOwnTimeout && !this.#hasRef && this.#cancel !== null)
      getOrCreate(unrefTimeouts, this.#node, () => new Set()).add(this)
    else unrefTimeouts.get(this.#node)?.delete(this)
    return this
  }

  [Symbol.dispose](): void {
    this.close()
  }

  [Symbol.toPrimitive](): number {
    const numbered = getOrCreate(numberedTimers, this.#node, () => [])
    this.#id ||= firstTimerId + numbered.push(this) - 1
    return this.#id
  }
}

/** Removes the pending timeouts that a node's code has `unref`ed, and returns their callbacks. */
export function takeUnrefTimeouts(node: Incarnation): Iterable<() => void> {
  return VirtualTimer.takeUnrefTimeouts(node)
}

/** Sets a timeout of Node.js itself, which keeps no process alive and ends with its run. */
export function setInternalTimeout(
  node: Incarnation,
  callback: () => void,
  delayMs: number,
): InternalTimeout {
  return new VirtualTimer(node, 'setTimeout', callback, delayMs, []).unref()
}

const clear: VirtualFunction = (node, [timer]: unknown[], callOriginal) => {
  const isId = typeof timer === 'number' || typeof timer === 'string'
  const found = isId ? numberedTimers.get(node)?.[Number(timer) - firstTimerId] : timer
  if (found instanceof VirtualTimer) found.close()
  else callOriginal()
}

const clearUnlessImmediate: VirtualFunction = (node, args, callOriginal, self) => {
  if (!VirtualTimer.isImmediate(args[0])) clear(node, args, callOriginal, self)
}

const callbackTimers: Readonly<Record<string, VirtualFunction>> = {
  setTimeout: VirtualTimer.setTimeout,
  setInterval: (node, [callback, delay, ...args]: unknown[]) =>
    new VirtualTimer(node, 'setInterval', callback, delay, args),
  setImmediate: (node, [callback, ...args]: unknown[]) =>
    new VirtualTimer(node, 'setImmediate', callback, 0, args),
  clearTimeout: clearUnlessImmediate,
  clearInterval: clearUnlessImmediate,
  clearImmediate: clear,
}

function wait(
  node: Incarnation,
  kind: TimerKind,
  delay: unknown,
  value: unknown,
  options?: WaitOptions,
): Promise<unknown> {
  const start = (done: () => void) => new VirtualTimer(node, kind, done, delay, [])
  return new Promise(createTimerExecutor(start, delay, value, options))
}

/** Ticks that come due while the consumer is busy are yielded at once, as in Node.js. */
async function* iterateInterval(
  node: Incarnation,
  [delay, value, options]: [unknown, unknown, WaitOptions?],
): AsyncGenerator<unknown> {
  const start = (tick: () => void) => new VirtualTimer(node, 'setInterval', tick, delay, [])
  const ticks = new IntervalTicks(start, delay, options)
  try {
    for (;;) {
      ticks.throwIfAborted()
      if (ticks.dueCount === 0) await new Promise<void>(ticks.wait)
      for (; ticks.dueCount > 0; ticks.dueCount--) yield value
    }
  } finally {
    ticks.close()
  }
}

const timeout: VirtualFunction = (node, [delay]: unknown[]) =>
  createTimeoutSignal(delay, (abort) => new VirtualTimer(node, 'setTimeout', abort, delay, []))

const { queueMicrotask: realQueueMicrotask } = globalThis
const { nextTick: realNextTick } = process

/**
 * Wraps a function that queues a callback, so that an error in the callback is its node's. It would
 * otherwise be an uncaught exception of the whole process.
 */
function catchErrors(enqueue: (callback: () => void) => void): VirtualFunction {
  return (node, [callback, ...args]: unknown[], callOriginal) => {
    if (typeof callback !== 'function') return callOriginal()
    return enqueue(() => {
      try {
        callback(...args)
      } catch (error) {
        node.onUncaught(error)
      }
    })
  }
}

/**
 * `util.debounce` and `util.throttle` return functions that use the real timers and clock. A module
 * may create one as it loads, so the call is refused, and not the creation.
 */
function refuseRateLimiter(name: string): void {
  const create: unknown = Reflect.get(util, name)
  if (create === undefined) return
  // Node's property has only a getter.
  Object.defineProperty(util, name, { value: create, writable: true })
  const apply: ProxyHandler<() => unknown>['apply'] = (limited, self, args) => {
    const node = findCurrentNode()
    if (node === null) return Reflect.apply(limited, self, args)
    throw node.refuse(`called a function from util.${name}`, 'Use one that is built on setTimeout.')
  }
  wrap(util, name, { apply: (...call) => new Proxy(Reflect.apply(...call), { apply }) })
}

export function wrapTimers(): void {
  for (const name of ['debounce', 'throttle']) refuseRateLimiter(name)
  wrapFunctions(Atomics, 'Atomics.', {
    waitAsync(node) {
      throw node.refuse('called Atomics.waitAsync', 'Wait with a timer or a promise.')
    },
  })
  wrapFunctions(globalThis, '', {
    ...callbackTimers,
    queueMicrotask: catchErrors(realQueueMicrotask),
  })
  wrapFunctions(timers, '', callbackTimers)
  wrapFunctions(process, 'process.', { nextTick: catchErrors(realNextTick) })
  wrapFunctions(AbortSignal, 'AbortSignal.', { timeout })
  wrapFunctions(timerPromises, '', {
    setTimeout: (node, [delay, value, options]: [unknown, unknown, WaitOptions?]) =>
      wait(node, 'setTimeout', delay, value, options),
    setImmediate: (node, [value, options]: [unknown, WaitOptions?]) =>
      wait(node, 'setImmediate', 0, value, options),
    setInterval: iterateInterval,
  })
  wrapFunctions(timerPromises.scheduler, 'scheduler.', {
    wait: (node, [delay, options]: [unknown, WaitOptions?]) =>
      wait(node, 'setTimeout', delay, undefined, options),
    yield: (node) => wait(node, 'setImmediate', 0, undefined),
  })
}
