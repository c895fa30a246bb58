import type {
  Json,
  ListAppend,
  Transaction,
} from '../../../simulator/checkers/isolation/transaction.ts'
import { getField, setField } from '../../../simulator/data/kind.ts'
import type { StateMachine } from '../state-machine.ts'

type Lists = Record<string, readonly Json[]>

/** Keyed lists with atomic read/append transactions. Check its histories with `checkListAppend`. */
export const listAppendStore: StateMachine<
  Lists,
  Transaction<ListAppend>,
  readonly ListAppend[]
> = {
  name: 'lists under transactions',
  initial: () => ({}),
  apply: transact,
  read: transact,
}

/** Runs a transaction's micro-operations, `['r', key, list]` and `['append', key, element]`. */
function transact(lists: Lists, { value }: Transaction<ListAppend>): readonly ListAppend[] {
  return value.map(([operation, name, element]): ListAppend => {
    const key = String(name)
    const list = getField(lists, key) ?? []
    if (operation === 'r') return ['r', name, [...list]]
    setField(lists, key, [...list, element])
    return ['append', name, element]
  })
}
