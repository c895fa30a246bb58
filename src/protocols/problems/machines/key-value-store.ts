import type { KeyValueInput } from '../../../simulator/checkers/models/key-value.ts'
import { getField, setField } from '../../../simulator/data/kind.ts'
import type { StateMachine } from '../state-machine.ts'

/** The lists of a store by key. */
export type KeyValueLists = Record<string, unknown[]>

/**
 * A map from keys to lists that can be read, overwritten or appended to. A command's `f` names its
 * operation. Histories are checked against `keyValueModel()`.
 */
export const keyValueStore: StateMachine<KeyValueLists, KeyValueInput, readonly unknown[] | null> =
  {
    name: 'key-value store',
    initial: () => ({}),
    apply(lists, command) {
      if (command.f === 'read') return readList(lists, command)
      const key = getKey(command)
      const list = getField(lists, key)
      if (command.f === 'write') setField(lists, key, [...command.value])
      else if (list === undefined) setField(lists, key, [command.value])
      else list.push(command.value)
      return null
    },
    read: readList,
  }

function readList(lists: KeyValueLists, command: KeyValueInput): readonly unknown[] {
  return [...(getField(lists, getKey(command)) ?? [])]
}

export function getKey({ key = '' }: KeyValueInput): string {
  return typeof key === 'string' ? key : String(key)
}
