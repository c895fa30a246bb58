// Properties of lock workers. A *turn* is one critical section of a worker, in which it writes to a
// store at a fixed interval (its option `every`). `turn.left` counts the remaining writes.

import { getOrCreate } from '../../../simulator/data/collections.ts'
import { formatTime, type Micros } from '../../../simulator/kernel/time.ts'
import type { ConfiguredNodeView, Property } from '../../../simulator/properties/property.ts'
import {
  getLockName,
  getWriteInterval,
  type LockWorker,
  type LockWorkerOptions,
  lockWorkerKind,
} from './lock-worker.ts'

type WorkerView = ConfiguredNodeView<LockWorker, LockWorkerOptions<unknown>>

/**
 * A write is punctual if the time since the previous one differs from `every` by at most this
 * fraction.
 */
const punctualityTolerance = 1 / 50

/** What has been observed of a worker's current turn. Times are simulation times in µs. */
interface ObservedTurn {
  readonly name: string
  readonly beganAt: Micros
  writesLeft: number
  wroteAt: Micros
}

/**
 * Mutual exclusion among the workers themselves: while one keeps writing under a lock, no other
 * writes under it. Unlike `mutualExclusionAtStore`, this fails for a broken lock even if fencing
 * tokens protect the store.
 *
 * A worker that is paused or slow cannot know that its lease has run out, so only punctual writes
 * count: those that come `every` after the previous one, within 2%. A turn's first write does not
 * count, so workers need `writes` of at least 2. Checked in simulation only.
 */
export const oneHolderAtATime: Property = {
  name: 'one holder at a time',
  type: 'always',
  kinds: [lockWorkerKind.kind],
  monitor() {
    const turns = new Map<string, ObservedTurn>()
    /** The latest punctual write under each lock. */
    const latestWrites = new Map<string, { readonly turn: string; readonly at: Micros }>()
    let checkCount = 0
    return {
      changed(node, now) {
        const { id, state, options } = node as WorkerView
        const { turn } = state
        if (turn === null) return null
        const observed = turns.get(id)
        if (observed?.name !== turn.name || turn.left > observed.writesLeft) {
          turns.set(id, { name: turn.name, beganAt: now, writesLeft: turn.left, wroteAt: now })
          return null
        }
        if (turn.left === observed.writesLeft) return null
        const interval = getWriteInterval(options)
        const isPunctual =
          Math.abs(now - observed.wroteAt - interval) <= interval * punctualityTolerance
        observed.writesLeft = turn.left
        observed.wroteAt = now
        if (!isPunctual) return null
        checkCount++
        const lock = getLockName(options)
        const previous = latestWrites.get(lock)
        latestWrites.set(lock, { turn: turn.name, at: now })
        return previous !== undefined &&
          previous.turn !== turn.name &&
          previous.at > observed.beganAt
          ? `${turn.name} has held '${lock}' since ${formatTime(observed.beganAt)} and still writes, but ${previous.turn} wrote under that lock at ${formatTime(previous.at)}`
          : null
      },
      // The number of checks that could have failed.
      exercised: () => checkCount,
    }
  },
}

interface Grant {
  readonly turn: string
  readonly token: number
}

/**
 * No two grants of a lock have the same fencing token, and a worker's token is higher than all that
 * workers had received when its previous turn ended. This holds under any fault. Grants without a
 * token are ignored. Checked in simulation only.
 */
export const fencingTokensIncrease: Property = {
  name: 'fencing tokens increase',
  type: 'always',
  kinds: [lockWorkerKind.kind],
  monitor() {
    /** The grants of each lock, in order of their tokens. */
    const grantsByLock = new Map<string, Grant[]>()
    /** Each worker's current turn, and the grant that its next token must exceed. */
    const workers = new Map<
      string,
      { readonly turn: string | undefined; readonly tokenFloor: Grant | undefined }
    >()
    let checkCount = 0
    return {
      changed(node) {
        const { id, state, options } = node as WorkerView
        const { turn } = state
        const { turn: previousTurn, tokenFloor } = workers.get(id) ?? {}
        if (turn?.name === previousTurn) return null
        const lock = getLockName(options)
        const grants = getOrCreate(grantsByLock, lock, () => [])
        workers.set(id, {
          turn: turn?.name,
          tokenFloor: turn === null ? grants.at(-1) : tokenFloor,
        })
        if (turn === null || turn.token === null) return null
        const { name, token } = turn
        checkCount++
        const index = grants.findLastIndex((grant) => grant.token < token) + 1
        const conflict =
          tokenFloor !== undefined && tokenFloor.token >= token
            ? tokenFloor
            : grants[index]?.token === token
              ? grants[index]
              : undefined
        if (conflict !== undefined)
          return `${name} gets token ${token} for '${lock}', after ${conflict.turn} got ${conflict.token}`
        grants.splice(index, 0, { turn: name, token })
        return null
      },
      exercised: () => checkCount,
    }
  },
}
