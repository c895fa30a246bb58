import { EventEmitter } from 'node:events'

/** The events of `process` that report errors. */
export const errorEvents: ReadonlySet<unknown> = new Set([
  'unhandledRejection',
  'uncaughtException',
  'uncaughtExceptionMonitor',
])

/**
 * One incarnation's listeners of the `errorEvents`. On the real `process`, which all nodes share,
 * they would get the errors of other nodes, and outlive a crash.
 */
export class ErrorListeners extends EventEmitter {
  /** The latest error that they were given. */
  latest: { readonly error: unknown } | null = null

  /**
   * Emits the events that Node.js would, and returns whether a process would survive.
   * @param promise The rejected promise; `undefined` if a callback threw the error.
   */
  deliver(error: unknown, promise: object | undefined): boolean {
    this.latest = { error }
    if (promise !== undefined && this.emit('unhandledRejection', error, promise)) return true
    const origin = promise === undefined ? 'uncaughtException' : 'unhandledRejection'
    this.emit('uncaughtExceptionMonitor', error, origin)
    return this.emit('uncaughtException', error, origin)
  }
}
