// Reports that a blocked connection has discarded a write. The error goes to the write's callback
// alone: an `error` event would make the client reconnect, or throw where nobody listens.

import { UsageError } from '../../../simulator/kernel/errors.ts'
import { wrap } from '../node/wrappers.ts'
import { getOwner, isTrackingOwners } from '../run/ownership.ts'
import { runAsEventOf } from './causes.ts'
import type { RealConnection } from './real-connection.ts'

type WriteCallback = (error?: Error | null) => void

const writeErrors = new WeakSet<object>()

function describeDiscardedWrite(address: string): string {
  return `lightcone discards what a client writes to ${address}, because a simulated test has used that client, or may have: it was busy during the test, or the test dialled this address from the same line. Create a new client, let it become ready before simulated(), or move its real use to another test file.`
}

export function warnOfDiscardedWrite({ group, address }: RealConnection): void {
  if (group.hasWarned) return
  group.hasWarned = true
  process.emitWarning(describeDiscardedWrite(address), { code: 'LIGHTCONE_BLOCKED_CONNECTION' })
}

/** Wraps the callback of a write, so that it gets an error if the write is discarded. */
export function failIfDiscarded(
  connection: RealConnection,
  callback: WriteCallback,
): WriteCallback {
  return (...args) => {
    if (args[0] || !connection.hasDiscardedWrite) return callback(...args)
    const error = new UsageError(describeDiscardedWrite(connection.address))
    writeErrors.add(error)
    ignoreUnhandledWriteErrors()
    try {
      // If the client retries over a new connection, that one is blocked too.
      runAsEventOf(connection, () => callback(error))
    } catch (thrown) {
      if (!isWriteError(thrown)) throw thrown
    }
  }
}

function isWriteError(error: unknown): boolean {
  return writeErrors.has(Object(error)) || writeErrors.has(Object(error).cause)
}

/** Nobody awaits a command that a run has left in a client, and the warning has reported it. */
function ignoreUnhandledWriteErrors(): void {
  wrap(process, 'emit', {
    apply(original, self, args) {
      const [event, error, promise] = args
      const isUnhandled = event === 'unhandledRejection' || event === 'uncaughtException'
      if (isUnhandled && !isTrackingOwners() && (isWriteError(error) || getOwner(Object(promise))))
        return true
      return Reflect.apply(original, self, args)
    },
  })
}
