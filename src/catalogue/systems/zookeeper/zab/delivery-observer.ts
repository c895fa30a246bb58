import { isSameEntry } from '../../../../protocols/problems/replicated-log.ts'
import { alwaysWithMemory } from '../../../../simulator/properties/always-with-memory.ts'
import type { CheckResult, NodeView, Property } from '../../../../simulator/properties/property.ts'
import { type Transaction, transactionAt, type Zxid } from './history.ts'
import type { Phase, ZabServer } from './state.ts'
import { zab } from './zab.ts'

export const formatZxid = ([epoch, counter]: Zxid): string => `${epoch}.${counter}`

interface Delivery {
  readonly transaction: Transaction
  /** The previously delivered transaction; `null` for the first. */
  readonly previous: Transaction | null
  /** Zero-based position in the server's delivery sequence. */
  readonly place: number
}

/** For a check that may fail when a server repeats a delivery that has passed. */
interface Repetition<Memory> {
  /** Whether repeating a delivery that has just passed would pass too. */
  wouldPass(memory: Memory, transaction: Transaction): boolean
  /** Whether every earlier result of `wouldPass` is still true. */
  isUnchanged(memory: Memory): boolean
}

/**
 * Builds a property that checks each transaction that a server delivers. `memory` creates the state
 * that the property keeps between checks. A restarted server delivers everything again. A snapshot
 * counts as delivering the transactions first delivered at its positions; `prefixConsistency`
 * checks that its last zxid matches. The callbacks return `true` or a violation message; `onChange`
 * runs after every change of a server.
 *
 * Unless `repetition` says otherwise, `onDelivery` must pass and change nothing when a server
 * repeats a delivery. A simulation then skips the part of a snapshot that the server has delivered
 * before, so that a restart does not cost the length of the whole history.
 */
export function createDeliveryProperty<Memory extends object>(
  name: string,
  memory: () => Memory,
  onDelivery: (
    memory: Memory,
    delivery: Delivery,
    server: ZabServer,
    node: NodeView<ZabServer>,
  ) => CheckResult,
  onChange: (memory: Memory, server: ZabServer, node: NodeView<ZabServer>) => CheckResult = () =>
    true,
  repetition?: Repetition<Memory>,
): Property {
  const create = (skipsRepeats: boolean) =>
    alwaysWithMemory(
      name,
      zab,
      // `own` is the caller's state, `delivered` the number of deliveries checked per node, and
      // `first` the first transaction delivered at each position. `repeatable` is, per node, the
      // length of the prefix of `first` that it has delivered.
      () => ({
        own: memory(),
        delivered: {} as Record<number, number>,
        first: [] as Transaction[],
        ...(skipsRepeats && { repeatable: [] as number[] }),
      }),
      ({ own, delivered, first, repeatable }, server, node) => {
        const { lastCommitted, purged } = server
        let position = delivered[node.index] ?? 0
        delivered[node.index] = lastCommitted
        if (position < purged.length && repeatable && (repetition?.isUnchanged(own) ?? true))
          position = Math.max(position, Math.min(repeatable[node.index] ?? 0, purged.length))
        for (; position < lastCommitted; position++) {
          const transaction = transactionAt(server, position) ?? first[position]
          if (transaction === undefined)
            return `${node.id} has a snapshot of what nobody has delivered`
          first[position] ??= transaction
          const previous =
            position === 0 ? null : (transactionAt(server, position - 1) ?? first[position - 1]!)
          const result = onDelivery(own, { transaction, previous, place: position }, server, node)
          if (result !== true) return result
          if (
            repeatable &&
            position === (repeatable[node.index] ?? 0) &&
            isSameEntry(transaction, first[position]) &&
            isSameEntry(previous, first[position - 1] ?? null) &&
            (repetition?.wouldPass(own, transaction) ?? true)
          )
            repeatable[node.index] = position + 1
        }
        return onChange(own, server, node)
      },
    )
  // The model checker gets the smaller memory, which distinguishes fewer states.
  return { ...create(false), monitor: create(true).monitor }
}

/** Whether a server is a leader that has reached at least `earliestPhase`. */
export function isEstablished(
  { role }: ZabServer,
  earliestPhase: Exclude<Phase, 'discovery'>,
): boolean {
  return role.type === 'leading' && (role.phase === 'broadcast' || role.phase === earliestPhase)
}
