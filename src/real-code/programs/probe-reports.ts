// Implements `lightcone/probe`, through which a simulated program reports its state and operations
// to the properties. A process's `describer` collects the text for `lightcone explain`, and is
// `null` in an ordinary run.

import type * as Probe from '../../entries/probe.ts'
import { UsageError } from '../../simulator/kernel/errors.ts'
import { currentProcess, type EmulatedProcess, perProcess } from './emulated-process.ts'
import { ExposedState } from './exposed-state.ts'
import { getComparableContents, toPlainData } from './plain-data.ts'

/**
 * Applies a process's `lightcone/probe` calls to its node. A call made after a blocking call is
 * deferred until that time has passed: a crash in between undoes an fsync, so it must also undo the
 * report that the fsync finished.
 */
function createProbeReports(owner: EmulatedProcess) {
  const exposedState = new ExposedState(owner, submit)
  const deferred: (() => void)[] = []
  const deferredReturns: (() => void)[] = []
  const deferredInvocations: (() => void)[] = []

  /**
   * Starts a turn (one event of the process's node) and applies the deferred reports. Returns false if
   * they stop the run.
   */
  function beginTurn(nodeState: object): boolean {
    exposedState.attachState(nodeState)
    if (deferred.length > 0) {
      owner.describer?.notes.addCause({ text: 'returns from its synchronous calls' })
      for (const report of deferred.splice(0)) report()
      deferredReturns.length = 0
    }
    recordInvocations()
    return exposedState.checkState()
  }

  function recordInvocations(): void {
    while (deferredInvocations.length > 0) deferredInvocations.shift()!()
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

  return {
    exposedState,
    recordInvocations,
    beginTurn,
    endTurn,
    submit,
    submitReturn,
    submitInvocation,
  }
}

export const getProbeReports = perProcess(createProbeReports)

/** The implementation of `lightcone/probe` inside the simulator. */
export const probe: typeof Probe = {
  isSimulated: true,
  invoke(input) {
    currentProcess().describer?.noteProbeCall()
    const { ctx } = currentProcess().host
    const data = toPlainData(input, getComparableContents)
    let operation: number | undefined
    const begin = () => (operation ??= ctx.invoke(data))
    getProbeReports().submitInvocation(begin)
    const createFinisher = (method: 'complete' | 'fail') => (value: unknown) => {
      const copy = toPlainData(value, method === 'fail' ? undefined : getComparableContents)
      getProbeReports().submitReturn(() => ctx[method](begin(), copy))
    }
    return { complete: createFinisher('complete'), fail: createFinisher('fail') }
  },
  expose(fields) {
    if (typeof fields === 'function')
      getProbeReports().exposedState.stateProviders.push(fields as () => object)
    else
      try {
        getProbeReports().exposedState.expose(fields)
      } catch (error) {
        // If the program caught a refusal, properties would check a stale state.
        if (error instanceof UsageError) currentProcess().uncaught(error)
        throw error
      }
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
