import * as is from '../../simulator/options/checks.ts'

/**
 * The data that a transaction participant manages, with operations to lock, prepare and commit work
 * on it. `Work` is the participant's share of one transaction's operations.
 */
export interface TransactionalResource<Database = unknown, Work = unknown> {
  /** Returns the initial database, as plain data. */
  initial(): Database
  /** Returns the locks that the work holds exclusively until the transaction is decided. */
  locks(work: Work): readonly string[]
  /**
   * Returns whether the participant can vote yes: with its locks held, the work is certain to
   * succeed.
   */
  canPromise(database: Database, work: Work): boolean
  /** Returns the values that the work reads. The result must not alias the database. */
  read(database: Database, work: Work): unknown
  /** Applies the work by mutating `database`. */
  apply(database: Database, work: Work): void
}

const methods = ['initial', 'locks', 'canPromise', 'read', 'apply'] as const

/** Validates the option `resource`. */
export const checkResource = is.satisfying<TransactionalResource>(
  `an object with the methods ${methods.join(', ')}, such as ledger({ alice: 100 })`,
  (value) => methods.every((method) => typeof value[method] === 'function'),
)

/**
 * Creates an empty resource that always casts the given vote, for testing the commit protocol
 * alone.
 */
export function fixedVote(vote: 'yes' | 'no'): TransactionalResource {
  return {
    initial: () => null,
    locks: () => [],
    canPromise: () => vote === 'yes',
    read: () => null,
    apply: () => {},
  }
}

const alwaysYes: TransactionalResource = fixedVote('yes')

const alwaysNo: TransactionalResource = fixedVote('no')

interface ResourceOptions {
  readonly resource?: TransactionalResource
  readonly vote?: 'yes' | 'no'
}

/** A participant's resource: the given one, or else one that always votes `vote`. */
export function getResource({ resource, vote }: ResourceOptions): TransactionalResource {
  return resource ?? (vote === 'no' ? alwaysNo : alwaysYes)
}

/** Whether a participant may vote yes: the locks that the work needs are free, and it is possible. */
export function canPromise(
  { locks, database }: { readonly locks: object; readonly database: unknown },
  work: unknown,
  { options }: { readonly options: ResourceOptions },
): boolean {
  const resource = getResource(options)
  return (
    resource.locks(work).every((lock) => !Object.hasOwn(locks, lock)) &&
    resource.canPromise(database, work)
  )
}
