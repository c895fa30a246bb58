// A function that is passed to a fake stays its caller's code: it runs on that node, and dies with
// it. The fake never awaits the caller's own promise, but one that also rejects if the caller or its
// connection is lost, so that a transaction rolls back.

import { types } from 'node:util'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import { isThenable } from '../../../simulator/node/step.ts'
import type { Incarnation } from '../node/incarnation.ts'
import { asProgram } from '../programs/program-caller.ts'
import { bindAsyncContext, runWithOwner } from '../run/ownership.ts'
import type { CapturedStack } from '../stack-frames.ts'
import { isAsyncMethod, type Method } from '../values.ts'
import type { ConnectionPool, PooledConnection } from './connection-pool.ts'

/** The use of a method to which a callback was passed. */
export interface Invocation {
  readonly name: string
  readonly caller: Incarnation
  readonly origin: CapturedStack | null
  /** Once the method has ended, its callbacks are listeners. */
  isRunning: boolean
  /** Whether it has started a callback that returns a promise. */
  hasAsyncCallback: boolean
  /** The connection of a call whose method is running; otherwise `null`. */
  connection: PooledConnection | null
  readonly startCallback: (args: unknown[]) => CallbackRun
}

/** Passes the values of one run of a callback. */
export interface CallbackRun {
  /** Calls `callback` with the arguments as the caller gets them. */
  invoke(callback: (args: unknown[]) => unknown): unknown
  /** Returns a function that delivers the callback's changes, and returns the fake's result. */
  prepareReturn(value: unknown): () => unknown
  /** The same for an error, which delivers no changes. */
  prepareThrow(error: unknown): () => unknown
}

export class Callback {
  /** What the fake gets. */
  readonly wrapper: Method
  invocation!: Invocation
  private readonly original: Method
  /** The original, or for a program a function that runs it in its process. */
  private target!: Method
  private readonly pool: ConnectionPool

  constructor(original: Method, invocation: Invocation, pool: ConnectionPool) {
    this.original = original
    this.passTo(invocation)
    this.pool = pool
    this.wrapper = new Proxy(original, { apply: (_, receiver, args) => this.run(receiver, args) })
  }

  passTo(invocation: Invocation): void {
    const { original } = this
    this.invocation = invocation
    this.target = asProgram(invocation.caller)?.adaptCallback(original, invocation) ?? original
  }

  private run(receiver: unknown, args: unknown[]): unknown {
    const { target, invocation } = this
    const { caller, connection, name } = invocation
    const hasCrashed = !caller.isAlive && !caller.isDurable
    if (connection !== null && (connection.isLost || hasCrashed)) {
      const error = this.pool.createError(name)
      if (isAsyncMethod(target)) return Promise.reject(error)
      throw error
    }
    if (hasCrashed) return createDeadListenerResult(invocation)
    const run = invocation.startCallback(args)
    const call = () => run.invoke((received) => Reflect.apply(target, receiver, received))
    if (isAsyncMethod(target)) return this.relay(call, run)
    const result = runWithOwner(caller, call)
    if (!isThenable(result)) return run.prepareReturn(result)()
    // It may reject before the caller's next event.
    if (types.isPromise(result)) result.catch(() => {})
    return this.relay(() => result, run)
  }

  /** Awaits `work` on the caller's node, and returns a promise of its outcome for the fake. */
  private relay(work: () => unknown, run: CallbackRun): Promise<unknown> {
    const { pool, invocation } = this
    const { caller, name, origin } = invocation
    const connection = invocation.connection ?? pool.acquire(caller, 'unopened')
    invocation.hasAsyncCallback = true
    const relayed: Promise<unknown> = new Promise((resolve, reject) => {
      const abort = () => {
        // An emitter ignores the results of its listeners.
        queueMicrotask(() => relayed.catch(() => {}))
        reject(pool.createError(name))
      }
      const finish = (verb: string, settle: (outcome: unknown) => void, receive: () => unknown) => {
        const execute = async () => {
          connection.cleanups.delete(abort)
          settle(receive())
        }
        const message = { type: `callback of ${name} ${verb}` }
        if (invocation.connection === null) (pool.server ?? caller).runInOwnEvent(execute)
        // This is the commit of a transaction. If it fails, so does the enclosing call.
        else pool.call(connection, { message, origin, execute }).catch(() => {})
      }
      const start = () =>
        Promise.resolve(work()).then(
          (value) => finish('returns', resolve, run.prepareReturn(value)),
          (error) => finish('throws', reject, run.prepareThrow(error)),
        )
      pool.addCleanup(connection, abort)
      caller.runInOwnEvent(bindAsyncContext(start))
    })
    return relayed
  }
}

/** A fake may notify a crashed node, but would take any outcome of an `await` for its answer. */
function createDeadListenerResult({ caller, name }: Invocation): object {
  const refuse = () =>
    caller.run.refuse(
      new UsageError(
        `A fake awaited the listener that '${caller.name}' had passed to ${name}() before it crashed. Keep that method running while it delivers messages, so that it ends with its caller (see docs/fake-rules.md#consumers).`,
      ),
    )
  // biome-ignore lint/suspicious/noThenProperty: it detects an await
  return { then: refuse, catch() {}, finally: refuse }
}
