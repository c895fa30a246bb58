// `node:diagnostics_channel`, with separate channels for each emulated process.

import { fromKeys, getOrCreate } from '../../../simulator/data/collections.ts'
import { perProcess } from '../emulated-process.ts'
import { nextTick } from '../loop/jobs.ts'
import { TypedEmulatedPromise } from '../loop/promise.ts'
import type { AsyncLocalStorage } from './async-hooks.ts'
import type { AnyFunction, Callback } from './callbacks.ts'

type Name = string | symbol
type Subscriber = (message: unknown, name: Name) => void

class Channel {
  readonly name: Name
  #subscribers: Subscriber[] = []
  readonly #stores = new Map<AsyncLocalStorage, (message: unknown) => unknown>()

  constructor(name: Name) {
    this.name = name
  }

  get hasSubscribers(): boolean {
    return this.#subscribers.length + this.#stores.size > 0
  }

  subscribe(subscriber: Subscriber): void {
    this.#subscribers = [...this.#subscribers, subscriber]
  }

  unsubscribe(subscriber: Subscriber): boolean {
    const index = this.#subscribers.indexOf(subscriber)
    if (index >= 0) this.#subscribers = this.#subscribers.toSpliced(index, 1)
    return index >= 0
  }

  publish(message: unknown): void {
    for (const subscriber of this.#subscribers)
      try {
        subscriber(message, this.name)
      } catch (error) {
        nextTick(() => {
          throw error
        })
      }
  }

  bindStore(store: AsyncLocalStorage, transform = (message: unknown) => message): void {
    this.#stores.set(store, transform)
  }

  unbindStore(store: AsyncLocalStorage): boolean {
    return this.#stores.delete(store)
  }

  runStores(message: unknown, body: AnyFunction, receiver?: unknown, ...args: unknown[]): unknown {
    const innermost = (): unknown => {
      this.publish(message)
      return Reflect.apply(body, receiver, args)
    }
    return [...this.#stores].reduce(
      (inner, [store, transform]) =>
        () =>
          store.run(transform(message), inner),
      innermost,
    )()
  }
}

const getChannels = perProcess(() => new Map<Name, Channel>())

function channel(name: Name): Channel {
  return getOrCreate(getChannels(), name, () => new Channel(name))
}

const phases = ['start', 'end', 'asyncStart', 'asyncEnd', 'error'] as const
type Phases<Value> = Record<(typeof phases)[number], Value>

function tracingChannel(nameOrChannels: string | Phases<Channel>): object {
  const channels =
    typeof nameOrChannels === 'string'
      ? (fromKeys(phases, (phase) =>
          channel(`tracing:${nameOrChannels}:${phase}`),
        ) as Phases<Channel>)
      : nameOrChannels
  const publishError = (trace: object, error: unknown): never => {
    channels.error.publish(Object.assign(trace, { error }))
    throw error
  }
  const recordResult = (trace: object, result: unknown) => Object.assign(trace, { result }).result
  const runTraced = (first: Channel, last: Channel, trace: object, body: () => unknown) =>
    first.runStores(trace, () => {
      try {
        return body()
      } catch (error) {
        return publishError(trace, error)
      } finally {
        last.publish(trace)
      }
    })
  const forAllPhases =
    (method: 'subscribe' | 'unsubscribe') => (subscribers: Partial<Phases<Subscriber>>) =>
      !phases
        .map((phase) => subscribers[phase] && channels[phase][method](subscribers[phase]))
        .includes(false)
  return {
    ...channels,
    get hasSubscribers() {
      return phases.some((phase) => channels[phase].hasSubscribers)
    },
    subscribe: forAllPhases('subscribe'),
    unsubscribe: forAllPhases('unsubscribe'),
    traceSync: (body: AnyFunction, trace = {}, receiver?: unknown, ...args: never[]) =>
      runTraced(channels.start, channels.end, trace, () =>
        recordResult(trace, body.apply(receiver, args)),
      ),
    tracePromise: (body: AnyFunction, trace = {}, receiver?: unknown, ...args: never[]) =>
      runTraced(channels.start, channels.end, trace, () =>
        TypedEmulatedPromise.resolve(body.apply(receiver, args))
          .then(
            (result) => recordResult(trace, result),
            (error) => publishError(trace, error),
          )
          .finally(() => runTraced(channels.asyncStart, channels.asyncEnd, trace, () => {})),
      ),
    traceCallback(
      body: AnyFunction,
      position = -1,
      trace = {},
      receiver?: unknown,
      ...args: unknown[]
    ) {
      const callback: Callback = (error, ...results) => {
        if (error) channels.error.publish(Object.assign(trace, { error }))
        else recordResult(trace, results[0])
        runTraced(channels.asyncStart, channels.asyncEnd, trace, () =>
          (args.at(position) as Callback)(error, ...results),
        )
      }
      return runTraced(channels.start, channels.end, trace, () =>
        Reflect.apply(body, receiver, args.with(position, callback)),
      )
    },
  }
}

/**
 * `node:diagnostics_channel`. The native module is global, so a process would receive messages from
 * other processes and runs.
 */
export const diagnosticsChannel = {
  Channel,
  channel,
  tracingChannel,
  hasSubscribers: (name: Name) => channel(name).hasSubscribers,
  subscribe: (name: Name, subscriber: Subscriber) => channel(name).subscribe(subscriber),
  unsubscribe: (name: Name, subscriber: Subscriber) => channel(name).unsubscribe(subscriber),
}
