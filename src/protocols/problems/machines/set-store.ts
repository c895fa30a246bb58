import type { SetInput } from '../../../simulator/checkers/models/set.ts'
import { fingerprint } from '../../../simulator/data/fingerprint.ts'
import { getField, setField } from '../../../simulator/data/kind.ts'
import type { StateMachine } from '../state-machine.ts'

/** The elements of each set by their canonical JSON. */
type Sets = Record<string, Record<string, unknown>>

/** Names the value in the error for an element that is not plain data. */
const describeLocation = () => 'an element of setStore'

/**
 * Keyed sets. `add` and `remove` return whether the set changed. A command's `f` names its
 * operation. Histories are checked against `setModel()`.
 */
export const setStore: StateMachine<Sets, SetInput, boolean | readonly unknown[]> = {
  name: 'sets',
  initial: () => ({}),
  apply(sets, command) {
    if (command.f === 'read' || command.f === 'contains') return query(sets, command)
    const key = String(command.key ?? '')
    if (!Object.hasOwn(sets, key)) setField(sets, key, {})
    const elements = sets[key]!
    const element = fingerprint(command.value, describeLocation)
    const wasPresent = element in elements
    if (command.f === 'add') elements[element] = command.value
    else delete elements[element]
    return command.f === 'add' ? !wasPresent : wasPresent
  },
  read: query,
}

function query(sets: Sets, command: SetInput): boolean | readonly unknown[] {
  const elements = getField(sets, String(command.key ?? '')) ?? {}
  if (command.f === 'read') return Object.values(elements)
  return fingerprint('value' in command ? command.value : null, describeLocation) in elements
}
