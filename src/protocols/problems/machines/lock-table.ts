import type { MutexInput } from '../../../simulator/checkers/models/mutex.ts'
import { getField, setField } from '../../../simulator/data/kind.ts'
import type { StateMachine } from '../state-machine.ts'

/**
 * Named locks, mapped to their owners; a free lock has no entry. Commands return whether they
 * succeeded. A command's `f` names its operation. Histories are checked against `mutexModel()`.
 */
export const lockTable: StateMachine<Record<string, string>, MutexInput, boolean> = {
  name: 'locks',
  initial: () => ({}),
  apply(owners, { f, key, owner = '' }) {
    const lock = String(key ?? '')
    const granted =
      f === 'acquire' ? !Object.hasOwn(owners, lock) : getField(owners, lock) === owner
    if (!granted) return false
    if (f === 'acquire') setField(owners, lock, owner)
    else delete owners[lock]
    return true
  },
  read: (owners, { key }) => Object.hasOwn(owners, String(key ?? '')),
}
