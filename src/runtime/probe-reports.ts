// Implements `lightcone/probe`, through which a simulated program reports its state and operations
// to the properties. A process's `describer` collects the text for `lightcone explain`, and is
// `null` in an ordinary run.

import type * as Probe from '../entries/probe.ts'
import { fromKeys } from '../simulator/data/collections.ts'
import { deserialize, serialize } from '../simulator/data/serialize.ts'
import { UsageError } from '../simulator/kernel/errors.ts'
import { isThenable } from '../simulator/node/step.ts'
import { currentProcess, type EmulatedProcess, perProcess } from './emulated-process.ts'

/**
 * Applies a process's `lightcone/probe` calls to its node. A call made after a blocking call is
 * deferred until that time has passed: a crash in between undoes an fsync, so it must also undo the
 * report that the fsync finished.
 */
function createProbeReports(owner: EmulatedProcess) {
  /** The functions passed to `expose`, which are called after each event. */
  const stateProviders: (() => object)[] = []
  const deferred: (() => void)[] = []
  const deferredReturns: (() => void)[] = []
  const deferredInvocations: (() => void)[] = []
  /** The last exposed value of each field, serialized. */
  const lastExposed = new Map<string, string>()
  /** The function that exposed each field last. A field that it no longer returns is cleared. */
  const sources = new Map<string, object | undefined>()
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

  /**
   * Starts a turn (one event of the process's node) and applies the deferred reports. Returns false if
   * they stop the run.
   */
  function beginTurn(nodeState: object): boolean {
    state = nodeState as typeof state
    isUnchecked = false
    if (deferred.length > 0) {
      owner.describer?.notes.addCause({ text: 'returns from its synchronous calls' })
      for (const report of deferred.splice(0)) report()
      deferredReturns.length = 0
    }
    recordInvocations()
    return checkState()
  }

  function recordInvocations(): void {
    while (deferredInvocations.length > 0) deferredInvocations.shift()!()
  }

  /** Shows properties the state before it is overwritten. Returns false if that stops the run. */
  function checkState(): boolean {
    if (!isUnchecked) return true
    isUnchecked = false
    return owner.host.environment.observer!.checkWithinEvent(owner.host)
  }

  function refreshExposedState(): void {
    for (const provider of stateProviders) owner.jobs.run(() => expose(provider(), provider))
  }

  function endTurn(): void {
    // Arm a timer, so that another turn applies the deferred reports.
    if (deferred.length > 0) owner.host.ctx.after(0, 'disk', 'reports')
  }

  function submit(report: () => void): void {
    if (!owner.hasExited) owner.describer?.noteProbeCall()
    if (owner.blockedTime === 0) {
      report()
      return
    }
    // The first report must follow the invocations that precede it.
    if (deferred.length === 0) for (const record of deferredInvocations) deferred.push(record)
    deferred.push(report)
  }

  /** Submits the return of an operation, which `submitInvocation` may bring forward. */
  function submitReturn(record: () => void): void {
    let isRecorded = false
    const recordOnce = () => {
      if (!isRecorded) record()
      isRecorded = true
    }
    if (owner.blockedTime > 0) deferredReturns.push(recordOnce)
    submit(recordOnce)
  }

  /**
   * An invocation must follow the deferred returns, or the operations would seem concurrent. It must
   * also precede its own messages, so it cannot wait for the next turn. After a crash it still
   * counts, since its writes may have survived.
   * @param record Idempotent.
   */
  function submitInvocation(record: () => void): void {
    if (owner.blockedTime === 0) {
      record()
      return
    }
    const returns = deferredReturns.splice(0)
    // By itself, an invocation needs no further turn.
    if (deferred.length > 0) deferred.push(record)
    deferredInvocations.push(record)
    owner.host.environment.runWhenFree!(owner.host, (isSameIncarnation) => {
      if (isSameIncarnation) for (const recordReturn of returns) recordReturn()
      record()
    })
  }

  function expose(fields: object, provider?: object): void {
    const declared: Record<string, unknown> = { ...owner.launch.state }
    const entries = Object.entries(readGetters(fields, declared))
    const hidesItems = entries.length === 0 && (fields instanceof Map || fields instanceof Set)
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
      const text = serializeExposed(isNull ? null : readGetters(value, declared[name]))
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
      Object.assign(state, toPlainData(owner.launch.state))
    })
  }

  return {
    stateProviders,
    recordInvocations,
    beginTurn,
    refreshExposedState,
    endTurn,
    submit,
    submitReturn,
    submitInvocation,
    expose,
    resetState,
  }
}

export const getProbeReports = perProcess(createProbeReports)

/** Adds the fields of `declared` that are getters of the value's class, which a copy would lose. */
function readGetters(value: object, declared: unknown): object {
  const object = Object(value)
  const names = Object.keys(Object(declared)).filter(
    (name) => name in object && !Object.prototype.propertyIsEnumerable.call(object, name),
  )
  return names.length === 0 || object.toJSON
    ? value
    : { ...value, ...fromKeys(names, (name) => object[name]) }
}

function toPlainData(value: unknown): unknown {
  if (value instanceof Error) return value.message
  return typeof value === 'object' ? deserialize(serializeExposed(value)) : value
}

/**
 * Properties see plain data only. Values with a `toJSON` method, including dates, are converted by
 * it.
 */
function serializeExposed(value: unknown): string {
  return serialize(value, { prefersToJson: true, keepsErrorText: true })
}

/** The implementation of `lightcone/probe` inside the simulator. */
export const probe: typeof Probe = {
  isSimulated: true,
  invoke(input) {
    currentProcess().describer?.noteProbeCall()
    const { ctx } = currentProcess().host
    const data = toPlainData(input)
    let operation: number | undefined
    const begin = () => (operation ??= ctx.invoke(data))
    getProbeReports().submitInvocation(begin)
    const createFinisher = (method: 'complete' | 'fail') => (value: unknown) => {
      const copy = toPlainData(value)
      getProbeReports().submitReturn(() => ctx[method](begin(), copy))
    }
    return { complete: createFinisher('complete'), fail: createFinisher('fail') }
  },
  expose(fields) {
    if (typeof fields === 'function') getProbeReports().stateProviders.push(fields as () => object)
    else getProbeReports().expose(fields)
  },
  note(label) {
    const { ctx } = currentProcess().host
    getProbeReports().submit(() => ctx.note(label))
  },
  // Randomly returns true, so that the program takes a rare path, as in FoundationDB.
  buggify: (label) => currentProcess().host.ctx.buggify(label),
  measure: (name, value, unit) => currentProcess().host.ctx.measure(name, value, unit),
  operations: <Operation>() => toPlainData(currentProcess().host.ctx.operations) as Operation[],
}
