// Passes control between an emulated process and the fakes of an inline test. The two sides share a
// JavaScript realm, but each has its own promises, timers and patches of built-in objects. So the
// process is suspended while it uses a fake, and is entered for each callback and each reply.
// Invariants: only a living process is entered, and the jobs that an entry queues run in an event of
// the process's own node.

import { types } from 'node:util'
import { getOrCreate } from '../../../simulator/data/collections.ts'
import type { NodeInstance } from '../../../simulator/node/instance/node-instance.ts'
import { isThenable } from '../../../simulator/node/step.ts'
import type { SimulatedEnvironment } from '../../../simulator/simulation/loop/simulated-environment.ts'
import type { Boundary, CreateFakeCaller, FakeCaller } from '../../shared/fakes/boundary.ts'
import type { AsyncContext } from '../../shared/sockets/socket-host.ts'
import { captureCallSites } from '../describe/call-sites.ts'
import type { FakeActivity } from '../describe/fake-activity.ts'
import { currentProcess, type EmulatedProcess } from '../emulated-process.ts'
import type { Volume } from '../files/volume.ts'
import { createPendingPromise, rejectWith, resolveWith, whenSettled } from '../loop/promise.ts'
import { ValueConverter } from './value-converter.ts'

export class ProcessBoundary implements Boundary {
  readonly host: NodeInstance
  readonly activity: FakeActivity | null
  readonly caller: FakeCaller
  readonly values: ValueConverter
  private readonly process: EmulatedProcess
  private readonly promises = new WeakMap<object, object>()
  private isInTurn = false
  isInCallback = false

  constructor(process: EmulatedProcess, createCaller: CreateFakeCaller) {
    this.process = process
    this.host = process.host
    this.activity = process.describer?.fakes ?? null
    this.caller = createCaller(this)
    this.values = new ValueConverter(this)
  }

  get hasExited(): boolean {
    return this.process.hasExited
  }

  get context(): AsyncContext {
    return this.process.jobs.context
  }

  private get environment(): SimulatedEnvironment {
    return this.host.environment as SimulatedEnvironment
  }

  runTurn(body: () => void): void {
    this.caller.runEvent(() => {
      this.isInTurn = true
      try {
        this.process.runTurn(body)
      } finally {
        this.isInTurn = false
      }
    })
  }

  leave(work: () => unknown): unknown {
    currentProcess().leaveTurn()
    try {
      const result = this.caller.runAsInlineNode(work)
      return types.isPromise(result) ? this.importPromise(result) : result
    } catch (error) {
      throw this.process.exitReason?.by === 'fault' ? error : this.values.importError(error)
    } finally {
      this.process.enterTurn()
    }
  }

  enter(work: () => unknown, context: AsyncContext = null): unknown {
    const { process, caller, host, isInCallback } = this
    if (!caller.isAlive) return undefined
    if (!this.isInTurn) {
      process.blockedTime = 0
      caller.requestTurn()
    }
    const { jobs, blockedTime } = process
    const outerContext = jobs.context
    jobs.context = context
    this.isInCallback = true
    process.enterTurn()
    try {
      return caller.runAsProgram(() => {
        const result = work()
        return isThenable(result) ? this.exportPromise(result) : result
      })
    } catch (error) {
      throw this.values.exportError(error)
    } finally {
      process.leaveTurn()
      jobs.context = outerContext
      this.isInCallback = isInCallback
      if (!this.isInTurn && process.blockedTime > blockedTime) this.environment.wakeWhenFree(host)
    }
  }

  /**
   * The code after a blocking call runs ahead of the simulation's time. Its messages wait, but a
   * fake sees this use at once. So either the process never gets here, or its blocking calls are over.
   */
  beginSynchronousUse(): void {
    const { host, process } = this
    const { now, callFaults } = this.environment
    if (host.busyUntil <= now) return
    // A fake would go on with its method, as if the callback had finished or failed.
    const canInterrupt = this.isInTurn && !this.isInCallback
    if (canInterrupt && callFaults?.claimStop(host.id, host.busyUntil)) process.interrupt()
    const volume = host.disk.mounted as Volume
    volume.finishBlockingCalls()
    process.describer?.files.noteBlockingCallsFinished()
  }

  importPromise(native: Promise<unknown>): object {
    return getOrCreate(this.promises, native, () => {
      const promise = createPendingPromise()
      this.process.refCount++
      this.caller.observe(native, (outcome, isRejected) => {
        this.process.refCount--
        if (isRejected) this.values.importError(outcome)
        this.enter(() => (isRejected ? rejectWith : resolveWith)(promise, outcome))
      })
      return promise
    })
  }

  noteMissingMember(name: string): void {
    // Every `await` looks for it.
    if (name === 'then') return
    this.process.gaps.expectError(
      `.${name} is not a function`,
      `the method ${name}, which a fake lacks`,
      'add it to the fake',
    )
  }

  captureStack(): { readonly stack: string } {
    const frames = captureCallSites(this.process.launch.image).map(
      ({ source, line, column }) => `\n    at ${source.path}:${line}:${column}`,
    )
    const captured = { stack: frames.join('') }
    this.activity?.noteOrigin(captured)
    return captured
  }

  private exportPromise(emulated: unknown): Promise<unknown> {
    return new Promise((resolve, reject) =>
      whenSettled(emulated, resolve, (error) => reject(this.values.exportError(error))),
    )
  }
}
