// To a fake, a process is an inline node like any other, so all the rules of fakes apply to it. That
// node owns the native promises of the process's calls. The program's own code has no owner, because
// its emulation uses the real `fs` and `crypto`.

import { types } from 'node:util'
import { assert } from '../../../simulator/kernel/errors.ts'
import type { AnyMessage } from '../../../simulator/node/context.ts'
import type { Boundary, FakeCaller } from '../../shared/fakes/boundary.ts'
import type { FakeUsage } from '../checks/fake-usage.ts'
import { Incarnation } from '../node/incarnation.ts'
import type { NodeDescriber } from '../report/node-describer.ts'
import {
  getActiveOwner,
  type Owner,
  runAsOwner,
  runWithOwner,
  runWithOwners,
} from '../run/ownership.ts'
import type { RunState } from '../run/run-state.ts'
import { testRunner } from '../run/test-runner.ts'
import { AssignedFunctions } from './assigned-functions.ts'
import { CallerDescriber } from './caller-describer.ts'
import { Listeners } from './listeners.ts'

type Method = (...args: unknown[]) => unknown

interface Fakes {
  readonly usage: FakeUsage
  has(name: string): boolean
  receive(node: Incarnation, message: AnyMessage): boolean
}

/** The use of a fake's method to which a function was passed. */
interface Use {
  readonly isRunning: boolean
}

/** The process whose own code is running, and the node whose event that is. */
let running: { readonly caller: ProgramCaller; readonly active: Owner | null } | null = null

export const asProgram = (node: object | null): ProgramCaller | undefined =>
  node instanceof ProgramCaller ? node : undefined

/** Runs a fake's code, or that of its client, for any caller. */
export function leaveProgram<Result>(work: () => Result): Result {
  return running === null ? work() : (running.caller.boundary.leave(work) as Result)
}

/** Calls a method of one of the test's classes, for any caller. It needs the test's globals. */
export function callTestMethod(args: unknown[], call: (args: unknown[]) => unknown): unknown {
  if (running === null) return call(args)
  const { boundary } = running.caller
  const adapt =
    (callback: Method) =>
    (...values: unknown[]) =>
      boundary.enter(() => callback(...values), boundary.context)
  return boundary.leave(() =>
    call(args.map((arg) => (typeof arg === 'function' ? adapt(arg as Method) : arg))),
  )
}

export class ProgramCaller extends Incarnation implements FakeCaller {
  override readonly describer: NodeDescriber | undefined
  readonly boundary: Boundary
  readonly testGlobals = testRunner.globals
  readonly assignedFunctions = new AssignedFunctions()
  readonly listeners = new Listeners()
  protected override readonly refusalReason = ''
  private readonly fakes: Fakes
  private readonly modules: ReadonlyMap<string, object>
  private isTurnRequested = false

  constructor(
    run: RunState,
    boundary: Boundary,
    fakes: Fakes,
    modules: ReadonlyMap<string, object>,
  ) {
    const { host, activity } = boundary
    super(run, host)
    this.describer = activity === null ? undefined : new CallerDescriber(host, activity)
    this.describer?.noteStart(this)
    this.boundary = boundary
    this.fakes = fakes
    this.modules = modules
  }

  override get isAlive(): boolean {
    return super.isAlive && !this.hasExited
  }

  get hasListeners(): boolean {
    return !this.listeners.isEmpty
  }

  loadModule(specifier: string): object | undefined {
    if (this.modules.has(specifier)) this.fakes.usage.noteModule(specifier, true)
    return this.modules.get(specifier)
  }

  isFake(node: string): boolean {
    return this.fakes.has(node)
  }

  runEvent(turn: () => void): void {
    const { run } = this
    this.clockReads = 0
    runAsOwner(this, () => this.runAsProgram(turn))
    if (run.refusal !== null) throw run.refusal
    if (run.failure !== null) throw run.failure.error
  }

  runAsProgram<Result>(work: () => Result): Result {
    assert(running === null, 'a process is left before another is entered')
    running = { caller: this, active: getActiveOwner() }
    try {
      return runWithOwners(null, null, work)
    } finally {
      running = null
      this.hasExited = this.boundary.hasExited
    }
  }

  runAsInlineNode<Result>(work: () => Result): Result {
    const program = running!
    running = null
    try {
      return runWithOwners(this, program.active, work)
    } finally {
      running = program
    }
  }

  observe(
    promise: Promise<unknown>,
    onSettled: (outcome: unknown, isRejected: boolean) => void,
  ): void {
    runWithOwner(null, () =>
      promise.then(
        (value) => onSettled(value, false),
        (error) => onSettled(error, true),
      ),
    )
  }

  requestTurn(): void {
    if (this.isTurnRequested) return
    this.isTurnRequested = true
    this.wake(() => {
      this.isTurnRequested = false
    })
  }

  handleMessage(message: AnyMessage): void {
    runAsOwner(this, () => this.fakes.receive(this, message))
  }

  handleTimer(name: string, key: string): void {
    runAsOwner(this, () => this.fireTimer(name, key))
  }

  /** Assigns a property of a fake's object for the program. */
  assign(target: object, key: PropertyKey, value: unknown): boolean {
    if (typeof value === 'function')
      return this.assignedFunctions.set(target, key, value as Method, () => {
        this.listeners.add({ access: { receiver: target } })
        return this.adaptCallback(value as Method, { isRunning: false })
      })
    this.assignedFunctions.delete(target, key)
    return Reflect.set(
      target,
      key,
      types.isDate(value) ? new this.testGlobals.Date(value.getTime()) : value,
    )
  }

  /** Returns a native function that runs `callback` in the process, in the current async context. */
  adaptCallback(callback: Method, use: Use): Method {
    const { boundary } = this
    const { context } = boundary
    function run(this: unknown, ...args: unknown[]): unknown {
      try {
        return boundary.enter(() => Reflect.apply(callback, this, args), context)
      } catch (error) {
        // A listener's `process.exit` must not fail the call of the node that has notified it.
        if (boundary.hasExited && !use.isRunning) return undefined
        throw error
      }
    }
    async function runAsync(this: unknown, ...args: unknown[]): Promise<unknown> {
      return run.apply(this, args)
    }
    return boundary.values.isAsyncFunction(callback) ? runAsync : run
  }
}
