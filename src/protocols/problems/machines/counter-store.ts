import type { CounterInput } from '../../../simulator/checkers/models/counter.ts'
import { getField, setField } from '../../../simulator/data/kind.ts'
import type { StateMachine } from '../state-machine.ts'

/**
 * Keyed counters that start at 0. `add` returns the new value. A command's `f` names its operation.
 * Histories are checked against `counterModel()`.
 */
export const counterStore: StateMachine<Record<string, number>, CounterInput, number> = {
  name: 'counters',
  initial: () => ({}),
  apply(counters, command) {
    const key = String(command.key ?? '')
    const sum = (getField(counters, key) ?? 0) + (command.f === 'add' ? command.value : 0)
    setField(counters, key, sum)
    return sum
  },
  read: (counters, { key }) => getField(counters, String(key ?? '')) ?? 0,
}
