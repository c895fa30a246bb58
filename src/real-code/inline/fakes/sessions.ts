// A server rolls back and unlocks when it loses a client's connection. A fake must do the same, or
// every lost `rollback` would leave a lock behind, which no real service has to survive. The
// place in the pool belongs to the client, and is freed only by its `release`, or with its process.

import { UsageError } from '../../../simulator/kernel/errors.ts'
import { runWithOwner } from '../run/ownership.ts'
import type { Method } from '../values.ts'
import type { ConnectionPool, PooledConnection } from './connection-pool.ts'

/** The calls of a transaction or of a checked-out connection. They keep their order. */
export interface Session {
  /** `null` once the session has ended in order. */
  connection: PooledConnection | null
  /** Whether a call has been made in it. */
  hasCalls?: boolean
  /** Whether a method ends it, when called on or with one of these objects. */
  readonly isEndedBy?: (key: PropertyKey, objects: readonly unknown[]) => boolean
  /** Notes that such a method has run. */
  readonly end?: (key: PropertyKey) => void
  /**
   * Disposes of it and closes it, each at most once, without a request.
   * @param apply The caller's use of the method `key`. It runs only if that is a closing method.
   */
  readonly close?: (key?: PropertyKey, apply?: () => unknown) => void
}

const closingMethods = ['release', 'releaseConnection', 'end', 'endSession', 'close', 'destroy']
/** A caller may also close a session with `await using`. */
const closingKeys: PropertyKey[] = [...closingMethods, Symbol.asyncDispose]

const hasMethod = (value: object, ...keys: PropertyKey[]) =>
  keys.some((key) => key in value && typeof Reflect.get(value, key) === 'function')

export function findClosingMethod(value: object): string | undefined {
  return closingMethods.find((key) => hasMethod(value, key))
}

/** Whether a result stands for a connection or a transaction. */
export function startsSession(value: object): boolean {
  if (Symbol.iterator in value) return false
  return (
    hasMethod(value, Symbol.dispose, 'rollback', 'abortTransaction') ||
    (hasMethod(value, 'release') && hasMethod(value, 'query', 'execute'))
  )
}

/** @param source The method that returned `target`, such as `db.getConnection`. */
export function startSession(
  pool: ConnectionPool,
  connection: PooledConnection,
  target: object,
  source: string,
): Session {
  const { caller } = connection
  const methods = target as Record<PropertyKey, Method>
  const closingMethod = findClosingMethod(target)
  let state: 'open' | 'disposed' | 'closed' = 'open'
  const dispose = () => {
    if (state !== 'open') return
    state = 'disposed'
    pool.server?.describer?.addEffect(`disposes of the result of ${source}`)
    if (hasMethod(target, Symbol.dispose)) methods[Symbol.dispose]!()
    else
      caller.run.refuse(
        new UsageError(
          `A fault ended the session that ${source}() returned, but the fake cannot clean up after it as a server would. Give that object a method [Symbol.dispose]() that rolls back its writes and frees its locks, if it has any (see docs/fake-rules.md#connections).`,
        ),
      )
  }
  const closeByDefault = () => closingMethod && methods[closingMethod]!()
  const close = (key?: PropertyKey, apply?: () => unknown) =>
    pool.server!.runInOwnEvent(() => {
      dispose()
      if (state === 'closed') return
      state = 'closed'
      // Its disposal has then returned it to the pool.
      if (closingMethod === undefined) return
      ignoreRejection(apply && closingKeys.includes(key!) ? apply() : closeByDefault())
    })
  pool.addCleanup(connection, dispose)
  // If the reply cannot arrive, the caller never becomes the holder.
  const holder = connection.isLost ? connection : pool.acquire(caller, 'unopened')
  pool.addCleanup(holder, close)
  const endings: PropertyKey[] = [Symbol.dispose, ...closingKeys]
  // A transaction has nothing to close.
  if (!hasMethod(target, ...closingMethods, 'begin', 'beginTransaction'))
    endings.push('commit', 'rollback')
  const session: Session = {
    connection,
    isEndedBy: (key, objects) => endings.includes(key) && objects.includes(target),
    close,
    end(key) {
      // A driver releases at the end of a `using` block, whereas the fake has only rolled back.
      if (key === Symbol.dispose && state !== 'closed')
        runWithOwner(pool.server!, () => ignoreRejection(closeByDefault()))
      state = 'closed'
      holder.cleanups.delete(close)
      connection.cleanups.delete(dispose)
      session.connection = null
    },
  }
  return session
}

/** No reply carries this result, so the caller could not handle its error. */
export function ignoreRejection(result: unknown): void {
  Promise.resolve(result).catch(() => {})
}
