// A `Promise` implementation whose callbacks the simulator schedules.

import { inspect } from 'node:util'
import { noteDerivedPromise, trackRace } from '../../shared/describe/unused-timeouts.ts'
import { programHooks } from '../../shared/program-hooks.ts'
import type { AsyncContext } from '../../shared/sockets/socket-host.ts'
import { inheritContext, jobs } from './jobs.ts'

type Handler = (value: unknown) => unknown
type Executor = (resolve: Handler, reject: Handler) => void

/**
 * Schedules a continuation with the timing of `await`: like `then`, but without a derived promise.
 */
export let whenSettled: (awaited: unknown, fulfilled: Handler, rejected: Handler) => void
export let resolveWith: (promise: EmulatedPromise, value: unknown) => void
export let rejectWith: (promise: EmulatedPromise, reason: unknown) => void

/** A sentinel executor for promises that are settled from outside. */
const EXTERNAL_EXECUTOR: Executor = () => {}

/** Creates a promise to be settled with `resolveWith` or `rejectWith`. */
export function createPendingPromise(): EmulatedPromise {
  return new EmulatedPromise(EXTERNAL_EXECUTOR)
}

/**
 * The `Promise` that programs see (ECMA-262 §27.2). Its reactions run on the process's microtask
 * queue.
 */
export class EmulatedPromise {
  #state: 'pending' | 'fulfilled' | 'rejected' = 'pending'
  #value: unknown
  #reactions: { fulfilled: Handler; rejected: Handler; context: AsyncContext }[] | null = null

  static {
    whenSettled = (awaited, fulfilled, rejected) => {
      if (jobs.tracker !== null && awaited instanceof EmulatedPromise)
        noteDerivedPromise(awaited, {})
      if (typeof awaited !== 'object' && typeof awaited !== 'function')
        jobs.microtasks.push(fulfilled, awaited)
      else EmulatedPromise.resolve(awaited).#react(fulfilled, rejected)
    }
    resolveWith = (promise, value) => promise.#resolve(value)
    rejectWith = (promise, reason) => promise.#settle('rejected', reason)
  }

  constructor(executor: Executor) {
    if (executor === EXTERNAL_EXECUTOR) return
    if (typeof executor !== 'function')
      throw new TypeError(`Promise resolver ${executor} is not a function`)
    if (jobs.tracker !== null && !jobs.counter.isInLongLoop) jobs.tracker.notePromise(this)
    this.#execute(executor, undefined)
  }

  static resolve(value?: unknown): EmulatedPromise {
    // biome-ignore lint/complexity/noThisInStatic: subclasses make promises of their own class
    if (value instanceof EmulatedPromise && value.constructor === this) return value
    return new this((resolve) => resolve(value))
  }

  // biome-ignore lint/suspicious/noThenProperty: it is a promise
  then(fulfilled?: Handler, rejected?: Handler): EmulatedPromise {
    programHooks?.refuseInlineCaller()
    const Class =
      (this.constructor as { [Symbol.species]?: typeof EmulatedPromise })[Symbol.species] ??
      EmulatedPromise
    const derived = new Class((resolve, reject) => {
      const wrapHandler = (handler: Handler | undefined, otherwise: Handler): Handler =>
        typeof handler !== 'function'
          ? otherwise
          : (value) => {
              try {
                resolve(handler(value))
              } catch (error) {
                reject(error)
              }
            }
      this.#react(wrapHandler(fulfilled, resolve), wrapHandler(rejected, reject))
    })
    if (jobs.tracker !== null) noteDerivedPromise(this, derived)
    return derived
  }

  catch(rejected?: Handler): EmulatedPromise {
    return this.then(undefined, rejected)
  }

  finally(onFinally?: () => unknown): EmulatedPromise {
    if (typeof onFinally !== 'function') return this.then()
    return this.then(
      (value) => EmulatedPromise.resolve(onFinally()).then(() => value),
      (reason) =>
        EmulatedPromise.resolve(onFinally()).then(() => {
          throw reason
        }),
    )
  }

  [inspect.custom](): string {
    if (this.#state === 'pending') return 'Promise { <pending> }'
    return `Promise { ${this.#state === 'rejected' ? '<rejected> ' : ''}${inspect(this.#value)} }`
  }

  #execute(executor: Executor, receiver: unknown): void {
    let isResolved = false
    const reject: Handler = (reason) => {
      if (isResolved) return
      isResolved = true
      this.#settle('rejected', reason)
    }
    const resolve: Handler = (value) => {
      if (isResolved) return
      isResolved = true
      this.#resolve(value)
    }
    try {
      executor.call(receiver, resolve, reject)
    } catch (error) {
      reject(error)
    }
  }

  #resolve(value: unknown): void {
    try {
      if (value === this) throw new TypeError('Chaining cycle detected for promise #<Promise>')
      if (value instanceof Promise)
        jobs.owner.abortUnsupported(
          'a promise of Node itself, as async code in eval or new Function makes them',
          'put that code into a file',
        )
      const then = Object(value) === value ? (value as { then?: Executor }).then : undefined
      if (typeof then === 'function')
        jobs.microtasks.push((thenable) => this.#execute(then, thenable), value)
      else this.#settle('fulfilled', value)
    } catch (error) {
      this.#settle('rejected', error)
    }
  }

  #settle(state: 'fulfilled' | 'rejected', value: unknown): void {
    jobs.tracker?.noteSettled(this)
    const reactions = this.#reactions
    this.#state = state
    this.#value = value
    this.#reactions = null
    if (reactions !== null)
      for (const reaction of reactions)
        jobs.microtasks.push(reaction[state], value, reaction.context)
    else if (state === 'rejected') jobs.rejections.set(this, value)
  }

  #react(fulfilled: Handler, rejected: Handler): void {
    if (this.#state === 'fulfilled') jobs.microtasks.push(fulfilled, this.#value)
    else if (this.#state === 'rejected') {
      jobs.rejections.delete(this)
      jobs.microtasks.push(rejected, this.#value)
    } else if (this.#reactions === null)
      this.#reactions = [{ fulfilled, rejected, context: inheritContext() }]
    else this.#reactions.push({ fulfilled, rejected, context: inheritContext() })
  }
}

// The native `all`, `race` and other statics are generic: they use only the class that they are
// called on.
for (const key of Reflect.ownKeys(Promise))
  if (key !== 'prototype' && key !== 'resolve')
    Object.defineProperty(EmulatedPromise, key, Object.getOwnPropertyDescriptor(Promise, key)!)
for (const name of ['race', 'any'] as const) {
  const value = new Proxy(Promise[name], {
    apply: (...call) =>
      jobs.tracker === null ? Reflect.apply(...call) : trackRace(() => Reflect.apply(...call)),
  })
  Object.defineProperty(EmulatedPromise, name, { value })
}
Object.defineProperty(EmulatedPromise.prototype, Symbol.toStringTag, {
  value: 'Promise',
  configurable: true,
})

/**
 * The same class, typed as `Promise`, for the emulated built-in modules. These must never use
 * `async`.
 */
export const TypedEmulatedPromise = EmulatedPromise as unknown as PromiseConstructor
