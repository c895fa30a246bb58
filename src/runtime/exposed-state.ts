// Copies what a simulated program passes to `expose` into its node's state, where properties see it.

import { fromKeys, mapValues } from '../simulator/data/collections.ts'
import { builtInName, classify, isObject } from '../simulator/data/kind.ts'
import { deserialize, serialize } from '../simulator/data/serialize.ts'
import { UsageError } from '../simulator/kernel/errors.ts'
import { isThenable } from '../simulator/node/step.ts'
import { currentProcess, type EmulatedProcess } from './emulated-process.ts'

/** @param submit Applies a change now, or once the process's blocking calls have returned. */
export function createExposedState(owner: EmulatedProcess, submit: (change: () => void) => void) {
  /** The functions passed to `expose`, which are called after each event. */
  const stateProviders: (() => object)[] = []
  /** The last exposed value of each field, serialized. */
  const lastExposed = new Map<string, string>()
  /** The function that exposed each field last. A field that it no longer returns is cleared. */
  const sources = new Map<string, object | undefined>()
  const declared: Record<string, unknown> = {
    ...readGetters(owner.launch.state ?? {}, owner.launch.state),
  }
  let state: Record<string, unknown> = {}
  /** Whether `state` has changed in this turn, since properties last saw it. */
  let isUnchecked = false

  owner.onEnd = () => {
    for (const provider of stateProviders)
      try {
        expose(provider(), provider)
      } catch (error) {
        // A provider may read what the program has not initialized yet, or has already closed.
        if (error instanceof UsageError) owner.uncaught(error)
      }
  }

  /** Sets the state object of the turn that begins. */
  function attachState(nodeState: object): void {
    state = nodeState as typeof state
    isUnchecked = false
  }

  /** Shows properties the state before it is overwritten. Returns false if that stops the run. */
  function checkState(): boolean {
    if (!isUnchecked) return true
    isUnchecked = false
    return owner.host.environment.observer!.checkWithinEvent(owner.host)
  }

  function refreshExposedState(): void {
    for (const provider of stateProviders)
      owner.jobs.run(() => {
        try {
          expose(provider(), provider)
        } catch (error) {
          // If a listener or supervisor handled it, properties would check a stale state.
          owner.end({ by: 'refusal', error })
        }
      })
  }

  function expose(fields: object, provider?: object): void {
    // `isReady && { … }` and `isClosed || { … }` may return a primitive.
    if (!isObject(fields) && (fields ? !`${provider}`.includes('||') : fields == null))
      throw new TypeError(
        `Expected expose() to get a record, got ${String(fields)}; write () => ({ count }).`,
      )
    const entries = Object.entries(readGetters(fields, declared))
    const hidesItems = entries.length === 0 && Symbol.iterator in Object(fields)
    if (isThenable(fields) || Array.isArray(fields) || hidesItems)
      throw new UsageError(
        'Expected expose() to get a record, got a promise or a collection; use a synchronous function such as () => ({ items }).',
      )
    for (const [name, source] of sources)
      if (provider && source === provider && !(name in Object(fields)))
        expose({ [name]: undefined })
    for (const [name, value] of entries) {
      sources.set(name, provider)
      if (isThenable(value) && name in declared)
        throw new UsageError(
          `Expected expose() to get data for '${name}', got a promise; await it.`,
        )
      const isNull =
        typeof value === 'function' ||
        typeof value === 'symbol' ||
        (value ?? declared[name]) === null
      const text = serializeField(
        isNull ? null : readGetters(value, declared[name]),
        declared[name],
      )
      if (lastExposed.get(name) === text) continue
      lastExposed.set(name, text)
      submit(() => {
        state[name] = deserialize(text)
        isUnchecked = true
      })
    }
  }

  /** Restores the initial state after the process has exited. */
  function resetState(): void {
    submit(() => {
      // The report of a violation shows the state that caused it.
      if (!checkState()) return
      for (const name of lastExposed.keys()) delete state[name]
      Object.assign(state, copyInitialState(owner.launch.state))
    })
  }

  return { stateProviders, attachState, checkState, refreshExposedState, expose, resetState }
}

/** Adds the fields and getters of `declared` that are getters of the value's class, which a copy would lose. */
function readGetters(value: object, declared: unknown): object {
  const object = Object(value)
  const inherited =
    isObject(declared) && classify(declared) === 'instance' ? Object.getPrototypeOf(declared) : {}
  const getters = Object.entries(Object.getOwnPropertyDescriptors(inherited)).flatMap(
    ([name, { get }]) => (get ? name : []),
  )
  const names = [...Object.keys(Object(declared)), ...getters].filter(
    (name) => name in object && !Object.prototype.propertyIsEnumerable.call(object, name),
  )
  return names.length === 0 || object.toJSON
    ? value
    : { ...value, ...fromKeys(names, (name) => object[name]) }
}

/**
 * Values with a `toJSON` method are converted by it, except dates and Buffers in a field whose
 * initial value has either.
 */
function serializeField(value: unknown, initial: unknown): string {
  const prefersToJson = !/"\$lightcone":"(Date|Uint8Array)"/.test(serialize(initial))
  return serialize(value, { prefersToJson, getContents })
}

/** Copies the option `state`, converted like the values that replace its fields. */
export function copyInitialState(state: object = {}): Record<string, unknown> {
  return mapValues({ ...readGetters(state, state) } as Record<string, unknown>, (value) =>
    isObject(value) ? deserialize(serializeField(readGetters(value, value), value)) : value,
  )
}

/** Copies an operation's input or result. Values with a `toJSON` method are converted by it. */
export function toPlainData(value: unknown, read = getContents): unknown {
  if (value instanceof Error) return value.message
  return typeof value === 'object'
    ? deserialize(serialize(value, { prefersToJson: true, getContents: read }))
    : value
}

/** Like `getContents`, but refuses an object that would become `{}`, and so equal any other. */
export function getComparableContents(value: object): object {
  const contents = getContents(value)
  // These are rarely the data of an operation: `fetch(…).then(operation.complete)` ends a write.
  if (
    !/^(Response|AbortSignal)$/.test(builtInName(value)) &&
    classify(contents) === 'opaque' &&
    Object.keys(contents).length === 0
  )
    currentProcess().abortUnsupported(
      `an instance of ${value.constructor?.name} with hidden contents in an operation`,
      'await it, record its data, or give its class a toJSON method',
    )
  return contents
}

/** Reads what an object does not keep in enumerable fields, such as the entries of `Headers`. */
function getContents(value: object): object {
  if (value instanceof Error) return { ...value, name: value.name, message: value.message }
  const type = builtInName(value)
  if (type === 'RegExp') return { pattern: `${value}` }
  // Reading an iterator would use it up.
  if (type.includes('Iterator'))
    currentProcess().abortUnsupported(
      'an iterator in lightcone/probe',
      'copy it, as in [...map.keys()]',
    )
  return /^(Headers|URLSearchParams|FormData)$/.test(type) ? [...(value as unknown[])] : value
}
