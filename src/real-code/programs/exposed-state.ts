// Copies what a simulated program passes to `expose` into its node's state, where properties see it.

import { getOrCreate } from '../../simulator/data/collections.ts'
import { type Fields, isObject } from '../../simulator/data/kind.ts'
import { deserialize } from '../../simulator/data/serialize.ts'
import { UsageError } from '../../simulator/kernel/errors.ts'
import { runAsObserver } from '../../simulator/kernel/observation.ts'
import type { NodeDefinition } from '../../simulator/node/definition.ts'
import { isThenable } from '../../simulator/node/step.ts'
import type { EmulatedProcess } from './emulated-process.ts'
import { copyInitialState, createFieldSerializer, readExposedFields } from './plain-data.ts'

export class ExposedState {
  private readonly owner: EmulatedProcess
  /** Applies a change now, or once the process's blocking calls have returned. */
  private readonly submit: (change: () => void) => void
  /** The functions passed to `expose`, which are called after each event. */
  readonly stateProviders: (() => object)[] = []
  /** The last exposed value of each field, serialized. */
  private readonly lastExposed = new Map<string, string>()
  /** The function that exposed each field last. A field that it no longer returns is cleared. */
  private readonly sources = new Map<string, object | undefined>()
  private readonly declared: Fields
  private readonly serializers = new Map<string, (value: unknown) => string>()
  private readonly exposure: NodeDefinition['exposure']
  private state: Record<string, unknown> = {}
  /** Whether `state` has changed in this turn, since properties last saw it. */
  private isUnchecked = false

  constructor(owner: EmulatedProcess, submit: (change: () => void) => void) {
    this.owner = owner
    this.submit = submit
    this.declared = (owner.launch.state ?? {}) as Fields
    const { exposure } = owner.host.spec.definition
    this.exposure = exposure
    if (exposure) exposure.hasValue ??= false
    owner.onEnd = () => {
      for (const provider of this.stateProviders)
        try {
          this.expose(runAsObserver(provider), provider)
        } catch (error) {
          // A provider may read what the program has not initialized yet, or has already closed.
          if (error instanceof UsageError) owner.uncaught(error)
        }
    }
  }

  /** Sets the state object of the turn that begins. */
  attachState(nodeState: object): void {
    this.state = nodeState as typeof this.state
    this.isUnchecked = false
  }

  /** Shows properties the state before it is overwritten. Returns false if that stops the run. */
  checkState(): boolean {
    if (!this.isUnchecked) return true
    this.isUnchecked = false
    return this.owner.host.environment.observer!.checkWithinEvent(this.owner.host)
  }

  refreshExposedState(): void {
    for (const provider of this.stateProviders)
      this.owner.jobs.run(() => {
        try {
          this.expose(runAsObserver(provider), provider)
        } catch (error) {
          // If a listener or supervisor handled it, properties would check a stale state.
          this.owner.end({ by: 'refusal', error })
        }
      })
  }

  expose(fields: object, provider?: object): void {
    // `isReady && { … }` and `isClosed || { … }` may return a primitive.
    if (!isObject(fields) && (fields ? fields !== true || provider === undefined : fields == null))
      throw new TypeError(
        `Expected expose() to get a record, got ${String(fields)}; write () => ({ count }).`,
      )
    const current = readExposedFields(fields as Fields, this.declared)
    const entries = Object.entries(current)
    const hidesItems = entries.length === 0 && Symbol.iterator in Object(fields)
    if (isThenable(fields) || Array.isArray(fields) || hidesItems)
      throw new UsageError(
        'Expected expose() to get a record, got a promise or a collection; use a synchronous function such as () => ({ items }).',
      )
    for (const [name, source] of this.sources)
      if (provider && source === provider && !(name in current)) this.expose({ [name]: undefined })
    for (const [name, value] of entries) {
      this.sources.set(name, provider)
      if (this.exposure) this.exposure.hasValue = true
      const isNull =
        typeof value === 'function' ||
        typeof value === 'symbol' ||
        (value ?? this.declared[name]) === null
      const serializeField = getOrCreate(this.serializers, name, () =>
        createFieldSerializer(this.declared[name]),
      )
      const text = serializeField(isNull ? null : value)
      if (this.lastExposed.get(name) === text) continue
      this.lastExposed.set(name, text)
      this.submit(() => {
        this.state[name] = deserialize(text)
        this.isUnchecked = true
      })
    }
  }

  /** Restores the initial state after the process has exited. */
  resetState(): void {
    this.submit(() => {
      // The report of a violation shows the state that caused it.
      if (!this.checkState()) return
      for (const name of this.lastExposed.keys()) delete this.state[name]
      Object.assign(this.state, copyInitialState(this.owner.launch.state))
    })
  }
}
