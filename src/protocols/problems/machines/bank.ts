import { getField } from '../../../simulator/data/kind.ts'
import type { StateMachine } from '../state-machine.ts'

/** Moves money, or reads all balances. `f` names the operation, as in Jepsen. */
export type BankInput =
  | { readonly f: 'transfer'; readonly from: string; readonly to: string; readonly amount: number }
  | { readonly f: 'read' }

/** The balance of every account. */
export type Balances = Record<string, number>

/**
 * Creates a state machine of bank accounts that cannot be overdrawn. A transfer returns whether it
 * succeeded.
 */
export function bank(
  accounts: Readonly<Balances>,
): StateMachine<Balances, BankInput, boolean | Balances> {
  return {
    name: 'bank',
    initial: () => ({ ...accounts }),
    apply(balances, command) {
      if (command.f === 'read') return { ...balances }
      const { from, to, amount } = command
      const source = getField(balances, from)
      const target = getField(balances, to)
      if (source === undefined || target === undefined || from === to || source < amount)
        return false
      balances[from] = source - amount
      balances[to] = target + amount
      return true
    },
    read: (balances) => ({ ...balances }),
  }
}
