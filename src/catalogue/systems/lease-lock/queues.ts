import type { StateMachine } from '../../../protocols/problems/state-machine.ts'
import { getField, setField } from '../../../simulator/data/kind.ts'

/** The holder and waiters of one lock. */
export interface Queue {
  /** In arrival order; the first holds the lock. */
  readonly owners: string[]
  /** Number of grants so far, which is the holder's fencing token. */
  token: number
}

/** A command of the replicated log; `f` names the operation. */
export type QueueCommand =
  | { readonly f: 'enter' | 'leave' | 'find'; readonly name: string; readonly owner: string }
  /** Despite its name, a no-op. */
  | { readonly f: 'all' }

/** An owner's status: `null` if it is not queued. `token` is set only if it holds the lock. */
export type QueueEntry = { readonly token: number | null } | null

/** The queues of all locks, by their names. */
export type Queues = Record<string, Queue>

/** The replicated state: each lock's queue in arrival order. It does not depend on any clock. */
export const lockQueues: StateMachine<Queues, QueueCommand, QueueEntry> = {
  name: 'lock-queues',
  initial: () => ({}),
  apply(queues, command) {
    if (command.f === 'all') return null
    const { f, name, owner } = command
    const queue = getField(queues, name) ?? { owners: [], token: 0 }
    setField(queues, name, queue)
    const index = queue.owners.indexOf(owner)
    if (f === 'enter' && index < 0 && queue.owners.push(owner) === 1) queue.token++
    if (f === 'leave' && index >= 0) {
      queue.owners.splice(index, 1)
      if (index === 0 && queue.owners.length > 0) queue.token++
    }
    return findQueueEntry(queues, name, owner)
  },
  read: (queues, command) =>
    command.f === 'all' ? null : findQueueEntry(queues, command.name, command.owner),
}

export function findQueueEntry(queues: Queues, name: string, owner: string): QueueEntry {
  const queue = getField(queues, name)
  const index = queue?.owners.indexOf(owner) ?? -1
  return index < 0 ? null : { token: index === 0 ? queue!.token : null }
}
