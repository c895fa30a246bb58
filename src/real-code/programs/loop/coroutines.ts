// Runs async functions and async generators on the emulated promises.

import { jobs } from './jobs.ts'
import {
  createPendingPromise,
  EmulatedPromise,
  rejectWith,
  resolveWith,
  whenSettled,
} from './promise.ts'

/**
 * The body of an async function after the loader has lowered (rewritten) it: a generator that
 * yields each awaited value.
 */
export type Coroutine<Result = unknown> = Generator<unknown, Result, unknown>
type Body = (...args: never[]) => Coroutine
type IteratorMethod = 'next' | 'throw' | 'return'
type Step = IteratorResult<unknown, unknown>
type IteratorMethods = Partial<Record<IteratorMethod, (value?: unknown) => unknown>>

/** Inherits from the native one, so that programs can be given their own `AsyncFunction`. */
export const asyncFunctionPrototype: object = Object.create(Object.getPrototypeOf(async () => {}))
const asyncGeneratorFunctionPrototype = Object.getPrototypeOf(async function* () {})

/** The lowered body of each async function. */
export const asyncBodies = new WeakMap<object, Body>()

/** Wraps a coroutine to record its calls, but only in a replay for a failure report. */
export function track(coroutine: Coroutine, name: string): Coroutine {
  const { counter, tracker } = jobs
  counter.sampleStack()
  return tracker === null || counter.isInLongLoop ? coroutine : tracker.track(coroutine, name)
}

/** Runs a lowered async function and returns its promise. */
export function spawn(
  body: Body,
  receiver?: unknown,
  args: ArrayLike<unknown> = [],
  name = '',
): EmulatedPromise {
  const promise = createPendingPromise()
  let coroutine: Coroutine | undefined
  const resume = (value: unknown, isThrown = false): void => {
    try {
      coroutine ??= track(Reflect.apply(body, receiver, args), name)
      const step = isThrown ? coroutine.throw(value) : coroutine.next(value)
      if (step.done) resolveWith(promise, step.value)
      else whenSettled(step.value, resume, fail)
    } catch (error) {
      rejectWith(promise, error)
    }
  }
  const fail = (error: unknown) => resume(error, true)
  resume(undefined)
  return promise
}

/** Marks a value that an async generator yields, as opposed to one that it awaits. */
export class Yielded {
  readonly value: unknown

  constructor(value: unknown) {
    this.value = value
  }
}

/** An async generator (ECMA-262 §27.6). */
export class EmulatedAsyncGenerator {
  readonly #coroutine: Coroutine
  /** The iterator of the `yield*` in progress, if any. */
  #delegate: IteratorMethods | null = null
  readonly #requests: { method: IteratorMethod; value: unknown; promise: EmulatedPromise }[] = []

  constructor(coroutine: Coroutine) {
    this.#coroutine = coroutine
  }

  next(value?: unknown): EmulatedPromise {
    return this.#request('next', value)
  }

  throw(value?: unknown): EmulatedPromise {
    return this.#request('throw', value)
  }

  return(value?: unknown): EmulatedPromise {
    return this.#request('return', value)
  }

  [Symbol.asyncDispose](): EmulatedPromise {
    return this.return().then(() => {})
  }

  [Symbol.asyncIterator](): this {
    return this
  }

  get [Symbol.toStringTag](): string {
    return 'AsyncGenerator'
  }

  #request(method: IteratorMethod, value: unknown): EmulatedPromise {
    const promise = createPendingPromise()
    if (this.#requests.push({ method, value, promise }) === 1) this.#processNextRequest()
    return promise
  }

  #processNextRequest(): void {
    const { method, value } = this.#requests[0]!
    if (method === 'return') this.#await(value, 'return')
    else this.#resume(method, value)
  }

  #await(awaited: unknown, method: IteratorMethod): void {
    whenSettled(
      awaited,
      (value) => this.#resume(method, value),
      (error) => this.#resume('throw', error),
    )
  }

  #resume(method: IteratorMethod, input: unknown): void {
    if (this.#delegate !== null) {
      this.#forwardToDelegate(this.#delegate, method, input)
      return
    }
    try {
      const { done, value } = this.#coroutine[method](input)
      if (done) this.#completeRequest(resolveWith, { value, done })
      else if (value instanceof Yielded)
        this.#completeRequest(resolveWith, { value: value.value, done })
      else if (value instanceof Iteration)
        this.#forwardToDelegate(value.iterator, 'next', undefined)
      else this.#await(value, 'next')
    } catch (error) {
      this.#completeRequest(rejectWith, error)
    }
  }

  #forwardToDelegate(inner: IteratorMethods, method: IteratorMethod, input: unknown): void {
    this.#delegate = null
    const fail = (error: unknown) => this.#resume('throw', error)
    const onStep = (step: unknown) => {
      const { value, done = false } = step as Step
      this.#delegate = done ? null : inner
      if (done) this.#resume(method === 'return' ? method : 'next', value)
      else this.#completeRequest(resolveWith, { value, done })
    }
    try {
      if (inner[method]) whenSettled(inner[method](input), onStep, fail)
      else this.#resume(method, input)
    } catch (error) {
      fail(error)
    }
  }

  #completeRequest(settle: typeof resolveWith, value: unknown): void {
    settle(this.#requests.shift()!.promise, value)
    if (this.#requests.length > 0) this.#processNextRequest()
  }
}

function getAsyncIterator(source: unknown): IteratorMethods {
  const iterable = source as Partial<AsyncIterable<unknown> & Iterable<unknown>> | undefined
  const asyncIterator = iterable?.[Symbol.asyncIterator]?.()
  if (asyncIterator !== undefined) return asyncIterator as IteratorMethods
  const iterator = iterable?.[Symbol.iterator]?.()
  if (iterator === undefined) throw new TypeError(`${typeof source} is not async iterable`)
  const toAsyncMethod = (method: IteratorMethod) => (input: unknown) => {
    const { value, done } = iterator[method]?.(input) ?? { value: input, done: true }
    return EmulatedPromise.resolve(value).then((settled) => ({ value: settled, done }))
  }
  return {
    next: toAsyncMethod('next'),
    return: toAsyncMethod('return'),
    ...(iterator.throw && { throw: toAsyncMethod('throw') }),
  }
}

/** The state of a `for await` loop or a `yield*`. */
export class Iteration {
  value: unknown
  readonly iterator: IteratorMethods
  /** True if leaving the loop now must call the iterator's `return`. */
  private isOpen = false

  constructor(source: unknown) {
    this.iterator = getAsyncIterator(source)
  }

  next(): unknown {
    this.isOpen = false
    return this.iterator.next!()
  }

  /** Takes the awaited result of `next()`. Returns false when the iterator is done. */
  accept(step: unknown): boolean {
    this.value = (step as Step).value
    this.isOpen = !(step as Step).done
    return this.isOpen
  }

  *close(isThrowing: boolean): Coroutine<void> {
    if (!this.isOpen || !this.iterator.return) return
    this.isOpen = false
    try {
      yield this.iterator.return()
    } catch (error) {
      if (!isThrowing) throw error
    }
  }
}

function generate(body: Body, receiver: unknown, args: ArrayLike<unknown>): EmulatedAsyncGenerator {
  return new EmulatedAsyncGenerator(Reflect.apply(body, receiver, args))
}

/** A process may have its own versions of these. */
export interface Starters {
  readonly spawn: typeof spawn
  readonly generate: typeof generate
}

/**
 * Turns a lowered body into an async function. Keeps the prototype and `length`, which libraries
 * inspect.
 */
function wrap(
  this: Starters,
  body: Body,
  isGenerator: boolean,
  name = body.name,
  lexicalThis?: () => unknown,
): unknown {
  const start: (body: Body, receiver: unknown, args: unknown[], name: string) => unknown =
    isGenerator ? this.generate : this.spawn
  const asyncFunction = {
    [name](this: unknown, ...args: unknown[]) {
      return start(body, lexicalThis === undefined ? this : lexicalThis(), args, name)
    },
  }[name]!
  asyncBodies.set(asyncFunction, body)
  if (body.length > 0) Object.defineProperty(asyncFunction, 'length', { value: body.length })
  return Object.setPrototypeOf(
    asyncFunction,
    isGenerator ? asyncGeneratorFunctionPrototype : asyncFunctionPrototype,
  )
}

/** The helpers that lowered code calls in place of `async` and `await`. */
export const coroutines = {
  spawn,
  generate,
  wrap,
  Yielded,
  Iteration,
  /**
   * The identity function. It replaces bare parentheses, which would continue a previous line that
   * has no semicolon.
   */
  same: (value: unknown) => value,
  /** Receives each value that the user's code awaits, so that reports can locate the wait. */
  awaited(value: unknown): unknown {
    const { counter, tracker } = jobs
    counter.sampleStack()
    if (tracker !== null && !counter.isInLongLoop) tracker.noteAwait()
    return value
  },
  /** Replaces the lowered method `target[name]` with an async function. */
  method(
    this: Starters,
    target: Record<string, unknown>,
    name: string,
    isGenerator: boolean,
  ): void {
    target[name] = wrap.call(this, target[name] as Body, isGenerator)
  },
  /**
   * An async function that uses `super` is lowered to a method of an object literal. Returns that
   * object's prototype, which forwards each lookup to the original `super` through `get`.
   */
  outer: (get: (key: PropertyKey) => unknown) => new Proxy({}, { get: (_, key) => get(key) }),
}
