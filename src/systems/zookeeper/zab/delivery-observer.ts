import { alwaysWithMemory } from '../../../checkers/always-with-memory.ts'
import type { Answer, NodeView, Property } from '../../../checkers/property.ts'
import { type Transaction, transactionAt, type Zxid } from './history.ts'
import type { Phase, ZabServer } from './state.ts'
import { zab } from './zab.ts'

export const formatZxid = ([epoch, counter]: Zxid) => `${epoch}.${counter}`

interface Delivery {
  readonly transaction: Transaction
  /** The previously delivered transaction; `null` for the first. */
  readonly previous: Transaction | null
  /** Zero-based position in the server's delivery sequence. */
  readonly place: number
}

/**
 * Builds a property that checks each transaction that a server delivers. `memory` creates the state
 * that the property keeps between checks. A restarted server delivers everything again. A snapshot
 * counts as delivering the transactions first delivered at its positions; `prefixConsistency`
 * checks that its last zxid matches. The callbacks return `true` or a violation message; `onChange`
 * runs after every change of a server.
 */
export function createDeliveryProperty<Memory extends object>(
  name: string,
  memory: () => Memory,
  onDelivery: (
    memory: Memory,
    delivery: Delivery,
    server: ZabServer,
    node: NodeView<ZabServer>,
  ) => Answer,
  onChange: (memory: Memory, server: ZabServer, node: NodeView<ZabServer>) => Answer = () => true,
): Property {
  return alwaysWithMemory(
    name,
    zab,
    // `own` is the caller's state, `delivered` the number of deliveries checked per node, and
    // `first` the first transaction delivered at each position.
    () => ({ own: memory(), delivered: {} as Record<number, number>, first: [] as Transaction[] }),
    ({ own, delivered, first }, server, node) => {
      const { lastCommitted } = server
      const deliveredBefore = delivered[node.index] ?? 0
      delivered[node.index] = lastCommitted
      for (let position = deliveredBefore; position < lastCommitted; position++) {
        const transaction = transactionAt(server, position) ?? first[position]
        if (transaction === undefined)
          return `${node.id} has a snapshot of what nobody has delivered`
        first[position] ??= transaction
        const previous =
          position === 0 ? null : (transactionAt(server, position - 1) ?? first[position - 1]!)
        const result = onDelivery(own, { transaction, previous, place: position }, server, node)
        if (result !== true) return result
      }
      return onChange(own, server, node)
    },
  )
}

/** Whether a server is a leader that has reached at least `earliestPhase`. */
export function isEstablished(
  { role }: ZabServer,
  earliestPhase: Exclude<Phase, 'discovery'>,
): boolean {
  return role.type === 'leading' && (role.phase === 'broadcast' || role.phase === earliestPhase)
}
