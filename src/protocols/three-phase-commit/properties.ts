import { alwaysWithMemory } from '../../checkers/always-with-memory.ts'
import {
  createMemoryProperty,
  filterByKind,
  type NodeView,
  type Property,
} from '../../checkers/property.ts'
import type { NodeId } from '../../node/context.ts'
import type { TransactionId } from '../../problems/atomic-commit.ts'
import { atomicCommitProperties } from '../../problems/atomic-commit-properties.ts'
import { onlyUndecidedHoldLocks } from '../../problems/commit-locks.ts'
import { requestsBeginOnce } from '../../problems/commit-requests.ts'
import { votesAreBinding } from '../../problems/commit-votes.ts'
import type { Balances } from '../../problems/machines/bank.ts'
import { getActiveTransaction, isOpen, type Site } from './site.ts'
import { siteProcess, threePhaseCommit } from './three-phase-commit.ts'

/**
 * The properties of atomic commitment (Bernstein, Hadzilacos & Goodman 1987, §7.3) for three-phase
 * commit. `nonBlocking` holds too, unless all sites fail.
 */
export const threePhaseCommitProperties = {
  // Agreement, validity and termination. `siteProcess` reads the votes and decisions from a log.
  ...atomicCommitProperties([siteProcess], getBalances),
  onlyUndecidedHoldLocks: onlyUndecidedHoldLocks(threePhaseCommit),
  // A site never changes a no vote or forgets a yes vote, even across crashes.
  votesBind: votesAreBinding(threePhaseCommit),
  // A client request begins at most one transaction.
  requestsBeginOnce: requestsBeginOnce(threePhaseCommit),
  nobodyCommitsBeforeOthersCan: nobodyCommitsBeforeOthersCan(),
  sitesGoForwards: sitesGoForwards(),
}

/**
 * The non-blocking rule NB: while any operational site is uncertain, no site has decided to commit
 * (Bernstein, Hadzilacos & Goodman 1987, §7.5).
 */
function nobodyCommitsBeforeOthersCan(): Property {
  return createMemoryProperty('nobody commits before others can', [threePhaseCommit.kind], {
    /** The first site to commit each transaction. */
    memory: () => ({}) as Record<TransactionId, NodeId>,
    observer(nodes) {
      const sites = filterByKind(nodes, threePhaseCommit)
      return (committed, state, { id }) => {
        const { transactions } = state as Site
        for (const transaction in transactions) {
          if (
            transactions[transaction]!.status !== 'commit' ||
            committed[transaction] !== undefined
          )
            continue
          committed[transaction] = id
          const uncertain = sites.find(
            ({ up, state: other }) =>
              up && getActiveTransaction(other, transaction)?.status === 'uncertain',
          )
          if (uncertain)
            return `${id} commits ${transaction}, of which ${uncertain.id} is uncertain`
        }
        return true
      }
    },
  })
}

/**
 * A committable site never becomes uncertain again, and its UP set (the sites that it believes have
 * not failed) never grows, even across crashes. Recovery from total failure depends on both (§7.5).
 */
function sitesGoForwards(): Property {
  return alwaysWithMemory(
    'sites go forwards',
    threePhaseCommit,
    // By site and transaction, the previous status and the size of the UP set.
    () => ({}) as Record<NodeId, Record<TransactionId, { isCommittable: boolean; up: number }>>,
    (memory, { transactions }, { id, up: isUp }) => {
      if (!isUp) return true
      const observed = (memory[id] ??= {})
      for (const transaction in transactions) {
        const entry = transactions[transaction]!
        if (!isOpen(entry)) {
          delete observed[transaction]
          continue
        }
        const before = observed[transaction]
        const [isCommittable, up] = [entry.status === 'committable', entry.up.length]
        if (before?.isCommittable && !isCommittable)
          return `${id} was committable, and is uncertain of ${transaction}`
        if (before && up > before.up) return `${id} has forgotten who failed during ${transaction}`
        observed[transaction] = { isCommittable, up }
      }
      return true
    },
  )
}

/** Returns a site's account balances, for the property that money is conserved. */
function getBalances({ state }: NodeView): Balances | null {
  const { database } = state as Partial<Site>
  return database === undefined ? null : (database as Balances | null)
}
