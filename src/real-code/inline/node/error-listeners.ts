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
  /** Whether one has set `process.exitCode`, so that the node fails when it has nothing left to do. */
  hasSetExitCode = false
  /** Whether a server of the node accepts connections. */
  readonly isNodeListening: () => boolean

  constructor(isNodeListening: () => boolean) {
    super()
    this.isNodeListening = isNodeListening
  }

  /**
   * Emits the events that Node.js would, and returns whether a process would survive.
   * @param promise The rejected promise; `undefined` if a callback threw the error.
   */
  deliver(error: unknown, promise: object | undefined): boolean {
    this.latest = { error }
    const { exitCode } = process
    process.exitCode = undefined
    try {
      return this.emitError(error, promise)
    } finally {
      this.hasSetExitCode ||= Boolean(process.exitCode)
      process.exitCode = exitCode
    }
  }

  private emitError(error: unknown, promise: object | undefined): boolean {
    if (promise !== undefined && this.emit('unhandledRejection', error, promise)) return true
    const origin = promise === undefined ? 'uncaughtException' : 'unhandledRejection'
    this.emit('uncaughtExceptionMonitor', error, origin)
    return this.emit('uncaughtException', error, origin)
  }
}
