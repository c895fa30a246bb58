// The kinds of value that a program and a fake cannot share. The rules of fakes decide what is
// copied; this only gives each side its own dates, streams, signals and promises.

import { Readable, Stream } from 'node:stream'
import { types } from 'node:util'
import { findTemporal } from '../../../platform/corpus/region/temporal.ts'
import { getOrCreate } from '../../../simulator/data/collections.ts'
import { builtInName, className, isTemporal } from '../../../simulator/data/kind.ts'
import type { Boundary, Cross, ValueConversion } from '../../shared/fakes/boundary.ts'
import { createDate } from '../builtins/clocks.ts'
import { stream } from '../builtins/streams.ts'
import { asyncFunctionPrototype, EmulatedAsyncGenerator } from '../loop/coroutines.ts'
import { EmulatedPromise } from '../loop/promise.ts'

/** Under Jest, the test has its own versions of these. */
const builtInClasses = [
  'Object',
  'Array',
  'Map',
  'Set',
  'RegExp',
  'Error',
  'TypeError',
  'RangeError',
  'SyntaxError',
] as const

const programDatePrototype: object = Object.getPrototypeOf(createDate(0))

/** The methods of these return native promises. */
const asynchronousTypes = /^(Blob|File|Request|Response|(Readable|Writable|Transform)Stream)$/

/** The stack that each error had before a program received it. */
const originalStacks = new WeakMap<object, string | undefined>()

export class ValueConverter implements ValueConversion {
  private readonly boundary: Boundary
  private readonly programPrototypes = new Map<object, object>()
  private readonly testPrototypes = new Map<object, object>()
  private readonly signals = new WeakMap<AbortSignal, AbortSignal>()
  private readonly streams = new WeakMap<Readable, Readable>()
  private readonly ownErrors = new WeakSet<object>()

  constructor(boundary: Boundary) {
    this.boundary = boundary
    const { testGlobals } = boundary.caller
    this.pairPrototypes(programDatePrototype, testGlobals.Date.prototype)
    if (testGlobals !== globalThis)
      for (const name of builtInClasses)
        this.pairPrototypes(globalThis[name].prototype, testGlobals[name].prototype)
  }

  adoptInProgram(copy: object): void {
    replacePrototype(copy, this.programPrototypes)
  }

  adoptInTest(copy: object): void {
    replacePrototype(copy, this.testPrototypes)
  }

  isPromise(value: object): boolean {
    return value instanceof EmulatedPromise
  }

  isAsyncFunction(value: object): boolean {
    return Object.getPrototypeOf(value) === asyncFunctionPrototype
  }

  toProgram(value: object, runInFake: Cross): object | undefined {
    const { boundary } = this
    if (isTemporal(value)) return importTemporal(value, globalThis)
    if (types.isPromise(value)) return boundary.importPromise(value)
    if (types.isNativeError(value)) return this.importError(value)
    if (value instanceof AbortSignal) return this.mirror(value, (work) => boundary.enter(work))
    if (value instanceof Readable && !('write' in value))
      return getOrCreate(this.streams, value, () =>
        relayStream(value, stream.Readable, (work) => boundary.leave(() => runInFake(work))),
      )
    if (value instanceof Stream || asynchronousTypes.test(builtInName(value)))
      throw boundary.caller.refuse(
        `got a ${className(value)} from a fake`,
        'A program cannot use that. Let the fake return a Buffer, a stream from Readable.from, or a plain object with the methods that the program uses.',
      )
    return undefined
  }

  toFake(value: object): object | undefined {
    const { boundary } = this
    // The rest of a dead process's data never arrives.
    const enter: Cross = (work) => boundary.enter(work) ?? new Promise(() => {})
    if (isTemporal(value)) return importTemporal(value, boundary.caller.testGlobals)
    if (types.isNativeError(value)) return this.exportError(value)
    if (value instanceof AbortSignal) return this.mirror(value, (work) => boundary.leave(work))
    if (value instanceof stream.Readable) return relayStream(value, Readable, enter)
    if (value instanceof EmulatedAsyncGenerator) return relayIterator(value as never, enter)
    return undefined
  }

  /** Servers send stacks in responses, so the test's frames and paths would change the run. */
  importError<Thrown>(error: Thrown): Thrown {
    if (!types.isNativeError(error)) return error
    this.adoptInProgram(error)
    if (this.ownErrors.has(error)) return error
    getOrCreate(originalStacks, error, () => error.stack)
    Reflect.set(error, 'stack', Error.prototype.toString.call(error))
    return error
  }

  exportError<Thrown>(error: Thrown): Thrown {
    if (!types.isNativeError(error)) return error
    this.adoptInTest(error)
    this.ownErrors.add(error)
    return error
  }

  restoreStack(error: unknown): void {
    const stack = originalStacks.get(error as object)
    if (stack !== undefined) Reflect.set(error as object, 'stack', stack)
  }

  private pairPrototypes(inProgram: object, inTest: object): void {
    this.programPrototypes.set(inTest, inProgram)
    this.testPrototypes.set(inProgram, inTest)
  }

  /** The listeners of a signal run at once, so each side needs a signal of its own. */
  private mirror(signal: AbortSignal, cross: Cross): AbortSignal {
    return getOrCreate(this.signals, signal, () => {
      const controller = new AbortController()
      const abort = () => controller.abort(signal.reason)
      if (signal.aborted) abort()
      else signal.addEventListener('abort', () => cross(abort))
      this.signals.set(controller.signal, signal)
      return controller.signal
    })
  }
}

function replacePrototype(value: object, replacements: ReadonlyMap<object, object>): void {
  const prototype = replacements.get(Object.getPrototypeOf(value))
  if (prototype !== undefined) Reflect.setPrototypeOf(value, prototype)
}

/** Under Jest, the test has its own classes of Temporal. */
function importTemporal(value: object, realm: object): object | undefined {
  const Class = Reflect.get(Object(findTemporal(realm)), className(value))
  return Class && !(value instanceof Class) ? Class.from(value) : undefined
}

/** The source is left alone until the first item is requested. */
function relayIterator(source: AsyncIterable<unknown>, cross: Cross): AsyncIterable<unknown> {
  let iterator: AsyncIterator<unknown> | undefined
  const forward = (method: 'next' | 'return') => () =>
    cross(() => {
      iterator ??= source[Symbol.asyncIterator]()
      return iterator[method]!()
    }) as Promise<IteratorResult<unknown>>
  const relay = {
    next: forward('next'),
    return: forward('return'),
    [Symbol.asyncIterator]: () => relay,
  }
  return relay
}

/** Keeps the methods that were added to the stream, such as the AWS SDK's `transformToString`. */
function relayStream(source: Readable, Class: typeof Readable, cross: Cross): Readable {
  const relay = Class.from(relayIterator(source, cross), { objectMode: source.readableObjectMode })
  for (const [name, method] of Object.entries(source))
    if (typeof method === 'function' && !(name in relay))
      Reflect.set(relay, name, (...args: unknown[]) => cross(() => method.apply(source, args)))
  return relay
}
