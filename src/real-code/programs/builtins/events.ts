// `node:events`, with emulated promises in place of native ones.

import NodeEmitter from 'node:events'
import { emulatedEmitterBrand } from '../../shared/builtins/emulated-emitter-brand.ts'
import { createAbortError } from '../../shared/system-error.ts'
import { unsupported } from '../emulated-process.ts'
import { type Coroutine, EmulatedAsyncGenerator, Yielded } from '../loop/coroutines.ts'
import { jobs } from '../loop/jobs.ts'
import { TypedEmulatedPromise } from '../loop/promise.ts'

type EventSource = NodeEmitter | EventTarget
type Listener = (...args: unknown[]) => void

interface Options {
  readonly signal?: AbortSignal | undefined
  readonly close?: readonly string[]
  readonly highWaterMark?: number
  readonly lowWaterMark?: number
}

/** Subscribes to an event, errors and the abort signal. Returns a function that unsubscribes. */
function listen(
  source: EventSource,
  name: string,
  { signal, close = [] }: Options,
  onEvent: Listener,
  onError: Listener,
  onClose = onEvent,
): () => void {
  if (signal?.aborted) throw createAbortError(signal)
  const subscriptions: [EventSource, string, Listener][] = [[source, name, onEvent]]
  if (name !== 'error' && 'on' in source) subscriptions.push([source, 'error', onError])
  if (signal) subscriptions.push([signal, 'abort', () => onError(createAbortError(signal))])
  for (const eventName of close) subscriptions.push([source, eventName, onClose])
  for (const [from, event, listener] of subscriptions)
    if ('on' in from) from.on(event, listener)
    else from.addEventListener(event, listener)
  return () => {
    for (const [from, event, listener] of subscriptions)
      if ('on' in from) from.removeListener(event, listener)
      else from.removeEventListener(event, listener)
  }
}

function once(source: EventSource, name: string, options: Options = {}): Promise<unknown[]> {
  return new TypedEmulatedPromise((resolve, reject) => {
    const onEvent: Listener = (...args) => {
      stop()
      resolve(args)
    }
    const stop = listen(source, name, options, onEvent, (error) => {
      stop()
      reject(error)
    })
  })
}

export function on(
  source: EventSource,
  name: string,
  options: Options = {},
  mapEvent = (args: unknown[]): unknown => args,
): EmulatedAsyncGenerator {
  const { highWaterMark = Infinity, lowWaterMark = 1 } = options
  const flow = source as unknown as NodeJS.ReadableStream
  const queue: unknown[] = []
  let unreadCount = 0
  let isPaused = false
  let termination: { readonly errors: unknown[] } | null = null
  let wake: Listener = () => {}
  const end: Listener = (...errors) => {
    termination ??= { errors }
    isPaused = false
    stop()
    wake()
  }
  const enqueue: Listener = (...args) => {
    if (++unreadCount > highWaterMark && !isPaused) {
      isPaused = true
      flow.pause()
    }
    wake(queue.push(mapEvent(args)))
  }
  const stop = listen(source, name, options, enqueue, end, () => end())
  function* events(): Coroutine<void> {
    try {
      while (queue.length > 0 || termination === null) {
        if (queue.length === 0) yield new TypedEmulatedPromise((resolve) => (wake = resolve))
        for (const event of queue.splice(0)) {
          if (--unreadCount < lowWaterMark && isPaused) {
            isPaused = false
            flow.resume()
          }
          yield new Yielded(event)
        }
      }
      if (termination.errors.length > 0) throw termination.errors[0]
    } finally {
      stop()
    }
  }
  const iterator = new EmulatedAsyncGenerator(events())
  // Unlike a generator's, this `return` also works before the first `next`, and during one. Queued
  // events can still be read after it.
  return Object.assign(iterator, {
    return() {
      end()
      return TypedEmulatedPromise.resolve({ value: undefined, done: true })
    },
  })
}

/**
 * For an already aborted signal, the native version would call the listener after the simulation
 * has ended.
 */
export function addAbortListener(signal: AbortSignal, listener: () => void): Disposable {
  if (!signal.aborted) return NodeEmitter.addAbortListener(signal, listener)
  jobs.microtasks.push(listener, undefined)
  return { [Symbol.dispose]() {} }
}

/**
 * An emitter's listener table. Node.js uses `Object.create(null)`, which V8 allocates as a slow
 * dictionary.
 */
class Listeners {}
Object.setPrototypeOf(Listeners.prototype, null)
Reflect.deleteProperty(Listeners.prototype, 'constructor')

/**
 * An `EventEmitter` whose static helpers return emulated promises. It is a function because legacy
 * code calls it without `new`.
 */
function Emitter(
  this: { _events?: object; _eventsCount: number },
  options?: { captureRejections?: boolean },
): void {
  const captureRejections = options?.captureRejections || EventEmitter.captureRejections
  if (captureRejections || this._events !== undefined)
    Reflect.apply(NodeEmitter, this, [{ captureRejections }])
  else {
    this._events = new Listeners()
    this._eventsCount = 0
  }
}
// No listener limit: Node.js would print its leak warning to the real terminal in every run.
Emitter.prototype = Object.create(NodeEmitter.prototype, {
  ...Object.getOwnPropertyDescriptors(NodeEmitter.prototype),
  constructor: { value: Emitter, writable: true, configurable: true },
  _maxListeners: { value: Infinity, writable: true, configurable: true },
  [emulatedEmitterBrand]: { value: true, writable: true, configurable: true },
})
Object.defineProperty(Emitter, 'name', { value: 'EventEmitter' })

/** `node:events`. */
export const EventEmitter = Object.assign(Emitter, NodeEmitter, {
  EventEmitter: Emitter,
  EventEmitterAsyncResource: unsupported('events.EventEmitterAsyncResource', 'use an EventEmitter'),
  addAbortListener,
  once,
  on,
}) as unknown as typeof NodeEmitter
