// Builds the `globalThis` of an emulated process, in which every source of nondeterminism is
// replaced.

import { fromKeys } from '../../../simulator/data/collections.ts'
import { withoutDeterminismGuard } from '../../../simulator/simulation/determinism-guard.ts'
import { CryptoKey } from '../../shared/crypto/crypto-key.ts'
import { createCodedError } from '../../shared/system-error.ts'
import { createTimeoutSignal } from '../../shared/timer-rules.ts'
import { webcrypto } from '../crypto/crypto.ts'
import { currentProcess, unsupported } from '../emulated-process.ts'
import { fetch } from '../http/fetch.ts'
import { getNativeHeaders } from '../http/fetch-headers.ts'
import { Request } from '../http/fetch-request.ts'
import { Response } from '../http/fetch-response.ts'
import { compileFunction, formatAsyncFunction } from '../loader/compiler.ts'
import { PURE_GLOBALS } from '../loader/lowering.ts'
import { AsyncDisposableStack } from '../loop/async-disposable-stack.ts'
import { asyncBodies, asyncFunctionPrototype } from '../loop/coroutines.ts'
import { TypedEmulatedPromise } from '../loop/promise.ts'
import { ProgramFunction, setFunctionCompiler } from '../realm/function-constructor.ts'
import { intl, withProgramDates } from '../realm/locale.ts'
import { evaluateGlobally, runtime } from '../realm/lowered-operations.ts'
import { portableMath } from '../realm/math.ts'
import { share } from '../realm/patches.ts'
import { createStrictGlobal } from '../realm/strict-global.ts'
import { temporalGlobals, wrapTemporalFormats } from '../realm/temporal.ts'
import { Blob, File } from '../web/blob.ts'
import { CloseEvent, ErrorEvent, MessageEvent } from '../web/events.ts'
import { FormData } from '../web/form-data.ts'
import { messageChannels } from '../web/message-channels.ts'
import { transformStreams } from '../web/transform-streams.ts'
import { WebSocket } from '../web/web-socket.ts'
import { buffer } from './buffer.ts'
import { promisify, withOptionalCallback } from './callbacks.ts'
import { createDate, getDateClass } from './clocks.ts'
import { SKIP_ADVICE } from './missing-members.ts'
import { getPerformance, perfHooks } from './performance.ts'
import { getProcess } from './process.ts'
import { getConsole } from './standard-streams.ts'
import { getWebStreams } from './streams.ts'
import { queueMicrotask, Timeout, timers } from './timers.ts'

/** Returns an object that inherits from `original` and overrides some properties. */
function withOverrides(original: object, overrides: object): object {
  return Object.create(original, Object.getOwnPropertyDescriptors(overrides))
}

const math = withOverrides(Math, {
  ...portableMath,
  random: () =>
    currentProcess().host.ctx.random.int(0, Number.MAX_SAFE_INTEGER - 1) /
    (Number.MAX_SAFE_INTEGER + 1),
})

const timeout = (delay: unknown) => createTimeoutSignal(delay, (abort) => new Timeout(abort, delay))

/** `Atomics.wait`. There is only one thread, so it is a blocking sleep. */
function wait(array: Int32Array, index: number, value: number, delay = Infinity): string {
  if (Atomics.load(array, index) !== value) return 'not-equal'
  if (!Number.isFinite(delay))
    currentProcess().abortUnsupported(
      'Atomics.wait without an end',
      'no other thread is there to wake it',
    )
  currentProcess().block(Math.max(0, Math.ceil(delay * 1_000)))
  return 'timed-out'
}

/** A `WeakRef` that is never cleared, because garbage collection is nondeterministic. */
class StrongRef {
  readonly #target: object

  constructor(target: object) {
    this.#target = target
  }

  deref(): object {
    return this.#target
  }
}

class NoopFinalizationRegistry {
  register(): void {}
  unregister(): void {}
}

/** Creates a class such as `Crypto`, whose only instance Node.js provides. */
function createInterface(name: string): { readonly prototype: object } {
  function Interface(): never {
    throw createCodedError('ERR_ILLEGAL_CONSTRUCTOR', 'Illegal constructor', TypeError)
  }
  return Object.defineProperty(Interface, 'name', { value: name })
}

const interfaces = {
  Crypto: createInterface('Crypto'),
  Navigator: createInterface('Navigator'),
  SubtleCrypto: createInterface('SubtleCrypto'),
}
Object.setPrototypeOf(webcrypto.subtle, interfaces.SubtleCrypto.prototype)

const locks = fromKeys(['request', 'query'], (name) =>
  unsupported(`navigator.locks.${name}`, SKIP_ADVICE),
)

const getNativeGlobal = (name: string) =>
  withoutDeterminismGuard(() => Reflect.get(globalThis, name))
const PURE_NODE_GLOBALS =
  'AbortController CustomEvent DisposableStack DOMException Event EventTarget Float16Array Iterator QuotaExceededError SuppressedError TextDecoder TextEncoder URL URLPattern URLSearchParams atob btoa'.split(
    ' ',
  )
const WEB_STREAM_GLOBALS = [
  'ReadableStream',
  'ReadableStreamDefaultReader',
  'ReadableStreamDefaultController',
  'ReadableStreamBYOBReader',
  'ReadableByteStreamController',
  'WritableStream',
  'WritableStreamDefaultWriter',
  'WritableStreamDefaultController',
  'ReadableStreamBYOBRequest',
  'TransformStream',
  'TransformStreamDefaultController',
  'ByteLengthQueuingStrategy',
  'CountQueuingStrategy',
] as const

const wasm = getNativeGlobal('WebAssembly') ?? {}
const compile = promisify(
  withOptionalCallback('WebAssembly.compile', (bytes: unknown) => new wasm.Module(bytes)),
)
const instantiate = promisify(
  withOptionalCallback('WebAssembly.instantiate', (source: unknown, imports?: object) => {
    if (source instanceof wasm.Module) return new wasm.Instance(source, imports)
    const module = new wasm.Module(source)
    return { module, instance: new wasm.Instance(module, imports) }
  }),
)

const sharedGlobals = {
  ...fromKeys(
    [...PURE_GLOBALS, ...PURE_NODE_GLOBALS].filter((name) => name in globalThis),
    getNativeGlobal,
  ),
  ...timers,
  ...messageChannels,
  ...transformStreams,
  ...temporalGlobals,
  ...interfaces,
  AsyncDisposableStack,
  CloseEvent,
  ErrorEvent,
  MessageEvent,
  WebSocket,
  FormData,
  CryptoKey,
  PerformanceObserver: perfHooks.PerformanceObserver,
  eval: (text: unknown) => evaluateGlobally(currentProcess().global!, text),
  queueMicrotask,
  fetch,
  Request,
  Response,
  Function: ProgramFunction,
  Promise: TypedEmulatedPromise,
  Buffer: buffer.Buffer,
  Blob,
  File,
  WeakRef: StrongRef,
  FinalizationRegistry: NoopFinalizationRegistry,
  AbortSignal: new Proxy(AbortSignal, {
    get: (target, name) => (name === 'timeout' ? timeout : Reflect.get(target, name)),
  }),
  Intl: intl,
  structuredClone: withProgramDates(structuredClone),
  Atomics: withOverrides(Atomics, {
    wait,
    waitAsync: unsupported('Atomics.waitAsync', 'wait with a timer'),
  }),
  WebAssembly: withOverrides(wasm, {
    compile,
    instantiate,
    compileStreaming: unsupported('WebAssembly.compileStreaming', 'compile a buffer'),
    instantiateStreaming: unsupported('WebAssembly.instantiateStreaming', 'compile a buffer'),
  }),
}

/** Globals that are created on a process's first access. */
const lazyGlobals: Record<string, () => unknown> = {
  ...fromKeys(WEB_STREAM_GLOBALS, (name) => () => getWebStreams()[name]),
  process: getProcess,
  console: getConsole,
  performance: getPerformance,
  Date: getDateClass,
  Math: () => Object.create(math),
  crypto: () => ({ __proto__: interfaces.Crypto.prototype, ...webcrypto }),
  Headers: getNativeHeaders,
}

for (const [name, create] of Object.entries(lazyGlobals))
  Object.defineProperty(sharedGlobals, name, {
    get() {
      this[name] = create()
      return this[name]
    },
    set(value) {
      Object.defineProperty(this, name, { value, writable: true, configurable: true })
    },
  })

/** Creates a function from its parameters and body, with the running process's globals. */
function createFunction(texts: readonly string[], isAsync = false): object {
  const global = currentProcess().global!
  // The strict global throws for a missing name, as an undeclared variable does.
  return compileFunction(texts, isAsync)(
    runtime,
    global,
    createStrictGlobal(global),
    runtime.importFromCaller,
  ) as object
}
setFunctionCompiler(createFunction)

/** The constructor of async functions, with which template engines compile their templates. */
function AsyncFunction(...texts: unknown[]): unknown {
  return createFunction(texts.map(String), true)
}
AsyncFunction.prototype = Object.defineProperties(asyncFunctionPrototype, {
  constructor: { value: AsyncFunction, configurable: true },
  toString: { value: asyncFunctionToString, configurable: true, writable: true },
})

/** Libraries read this text to find a function's parameters or a workflow's steps, or to hash it. */
function asyncFunctionToString(this: object): string {
  const body = asyncBodies.get(this)
  return body ? formatAsyncFunction(String(body)) : Function.prototype.toString.call(this)
}

// Register these as shared by all processes, so that a program's changes to them can be reverted.
// The last entries reach intrinsic prototypes that no global exposes.
share([
  sharedGlobals,
  math,
  webcrypto,
  locks,
  Timeout,
  createDate(0),
  [].keys(),
  new Map().keys(),
  new Set().keys(),
  ''[Symbol.iterator](),
  function* () {},
  asyncFunctionPrototype,
  async function* () {},
])

/** Creates the `globalThis` of a new process. */
export function createGlobal(majorVersion: number): object {
  wrapTemporalFormats()
  const global = Object.create(sharedGlobals)
  global.global = global
  global.globalThis = global
  global.navigator = {
    __proto__: interfaces.Navigator.prototype,
    hardwareConcurrency: 1,
    language: 'en-US',
    languages: ['en-US'],
    locks,
    platform: 'Linux x86_64',
    userAgent: `Node.js/${majorVersion}`,
  }
  return global
}
