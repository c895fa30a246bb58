import type { CasRegisterInput } from '../../../simulator/checkers/models/cas-register.ts'
import { equal } from '../../../simulator/data/equal.ts'
import { getField, setField } from '../../../simulator/data/kind.ts'
import type { StateMachine } from '../state-machine.ts'

/**
 * Keyed registers with read, write and compare-and-set, initially `null`. A command's `f` names its
 * operation. Histories are checked against `casRegisterModel()`.
 */
export const registerStore: StateMachine<Record<string, unknown>, CasRegisterInput, unknown> = {
  name: 'registers',
  initial: () => ({}),
  apply(registers, command) {
    const key = String(command.key ?? '')
    if (command.f === 'read') return getField(registers, key) ?? null
    if (command.f === 'cas') {
      const [from, to] = command.value
      if (!equal(getField(registers, key) ?? null, from)) return false
      setField(registers, key, to)
    } else setField(registers, key, command.value)
    return true
  },
  read: (registers, { key }) => getField(registers, String(key ?? '')) ?? null,
}
