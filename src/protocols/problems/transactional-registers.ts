import type { ListAppend, ReadWrite } from '../../simulator/checkers/isolation/transaction.ts'
import { getField, setField } from '../../simulator/data/kind.ts'
import type { TransactionalResource } from './transactional-resource.ts'

/** One step of a transaction, as in Jepsen: `[kind, key, value]` with kind `r`, `w` or `append`. */
type MicroOperation = ListAppend | ReadWrite

/**
 * Creates a transactional resource of keyed registers and lists. Its work is a list of
 * micro-operations, and `read` returns that list with the read values filled in.
 */
export function transactionalRegisters(): TransactionalResource<
  Record<string, unknown>,
  readonly MicroOperation[]
> {
  return {
    initial: () => ({}),
    locks: (work) => [...new Set(work.map(([, key]) => String(key)))],
    // Always votes yes.
    canPromise: () => true,
    read: (database, work) => execute({ ...database }, work),
    apply(database, work) {
      execute(database, work)
    },
  }
}

/** Executes the micro-operations and returns them with the read values filled in. */
function execute(
  database: Record<string, unknown>,
  work: readonly MicroOperation[],
): MicroOperation[] {
  return work.map((operation): MicroOperation => {
    const key = String(operation[1])
    const before = getField(database, key) ?? null
    if (operation[0] === 'r') return ['r', operation[1], before] as MicroOperation
    setField(
      database,
      key,
      operation[0] === 'w' ? operation[2] : [...((before as unknown[] | null) ?? []), operation[2]],
    )
    return operation
  })
}
