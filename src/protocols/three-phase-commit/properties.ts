import type { NodeId } from '../../simulator/node/context.ts'
import { always } from '../../simulator/properties/always.ts'
import {
  ChangeCursor,
  createKeyFilter,
} from '../../simulator/properties/changes/change-tracking.ts'
import { createKindProperty, type Property } from '../../simulator/properties/property.ts'
import { shippedList } from '../../simulator/properties/shipped-list.ts'
import type { TransactionId } from '../problems/atomic-commit.ts'
import { atomicCommitProperties } from '../problems/atomic-commit-properties.ts'
import { requestsBeginOnce } from '../problems/commit-requests.ts'
import {
  onlyUndecidedHoldLocks,
  votesAreBinding,
  withTransactionChangeTracking,
} from '../problems/commit-votes.ts'
import { difference } from '../problems/node-lists.ts'
import { getActiveTransaction, isOpen, listSites } from './site.ts'
import { siteProcess, threePhaseCommit } from './three-phase-commit.ts'

/**
 * The properties of atomic commitment (Bernstein, Hadzilacos & Goodman 1987, §7.3) for three-phase
 * commit. `nonBlocking` holds too, unless all sites fail.
 */
export const threePhaseCommitProperties = {
  // Agreement, validity and termination. `siteProcess` reads the votes and decisions from a log.
  ...atomicCommitProperties([siteProcess]),
  onlyUndecidedHoldLocks: onlyUndecidedHoldLocks(threePhaseCommit),
  // A site never changes a no vote or forgets a yes vote, even across crashes.
  votesBind: votesAreBinding(threePhaseCommit),
  // A client request begins at most one transaction.
  requestsBeginOnce: requestsBeginOnce(threePhaseCommit),
  nobodyCommitsBeforeOthersCan: withTransactionChangeTracking(
    nobodyCommitsBeforeOthersCan(),
    threePhaseCommit,
  ),
  sitesGoForwards: withTransactionChangeTracking(sitesGoForwards(), threePhaseCommit),
}

/**
 * The non-blocking rule NB: while any operational site is uncertain, no site has decided to commit
 * (Bernstein, Hadzilacos & Goodman 1987, §7.5).
 */
function nobodyCommitsBeforeOthersCan(): Property {
  return createKindProperty('nobody commits before others can', threePhaseCommit, {
    /** The first site to commit each transaction. */
    memory: () => ({}) as Record<TransactionId, NodeId>,
    observer(sites) {
      const cursor = new ChangeCursor()
      const findUncertain = (transaction: TransactionId) =>
        sites.find(
          ({ up, state }) => up && getActiveTransaction(state, transaction)?.status === 'uncertain',
        )
      return (committed, { transactions }, node) => {
        const isNewCommit = (transaction: TransactionId) =>
          transactions[transaction]?.status === 'commit' && committed[transaction] === undefined
        // Check only the changed transactions; scan all if those are unknown or show a violation.
        const changed = cursor.advance(node, transactions)?.filter(isNewCommit)
        const areChangesValid = changed?.every((transaction) => !findUncertain(transaction))
        for (const transaction of areChangesValid
          ? changed!
          : Object.keys(transactions).filter(isNewCommit)) {
          committed[transaction] = node.id
          const uncertain = findUncertain(transaction)
          if (uncertain)
            return `${node.id} commits ${transaction}, of which ${uncertain.id} is uncertain`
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
  return createKindProperty('sites go forwards', threePhaseCommit, {
    /** By site and transaction, the previous status and the size of the UP set. */
    memory: () =>
      ({}) as Record<NodeId, Record<TransactionId, { isCommittable: boolean; up: number }>>,
    observer() {
      const cursor = new ChangeCursor()
      return (memory, state, node) => {
        const { id } = node
        if (!node.up) return true
        const { transactions } = state
        const observed = (memory[id] ??= {})
        const findRegression = (transaction: TransactionId) => {
          const [before, entry] = [observed[transaction], transactions[transaction]!]
          if (before === undefined || !isOpen(entry)) return null
          if (before.isCommittable && entry.status !== 'committable')
            return `${id} was committable, and is uncertain of ${transaction}`
          return entry.up.length > before.up
            ? `${id} has forgotten who failed during ${transaction}`
            : null
        }
        // Check only the changed transactions; scan all if those are unknown or show a violation.
        const changed = cursor
          .advance(node, transactions)
          ?.filter((transaction) => Object.hasOwn(transactions, transaction))
        const areChangesValid = changed?.every(
          (transaction) => findRegression(transaction) === null,
        )
        for (const transaction of areChangesValid ? changed! : Object.keys(transactions)) {
          const regression = findRegression(transaction)
          if (regression !== null) return regression
          const entry = transactions[transaction]!
          if (!isOpen(entry)) delete observed[transaction]
          else
            observed[transaction] = {
              isCommittable: entry.status === 'committable',
              up: entry.up.length,
            }
        }
        return true
      }
    },
  })
}

const listOpenTransactions = createKeyFilter(isOpen)

/**
 * No site is dropped from another's UP set (the sites that it believes have not failed) while it
 * still takes part in the transaction. The protocol relies on this perfect failure detection
 * (Bernstein, Hadzilacos & Goodman 1987, §7.5). A violation is reported at the first timeout that a
 * slow or lost message causes, before the sites can decide differently.
 */
export const onlyFailedSitesAreExcluded = withTransactionChangeTracking(
  always('only failed sites are excluded', threePhaseCommit, (_sites, nodes) => {
    for (const { id, state } of nodes)
      for (const transaction of listOpenTransactions(state.transactions)) {
        // `null` unless the transaction is undecided and the site has not crashed since voting.
        const openTransaction = getActiveTransaction(state, transaction)
        if (openTransaction === null) continue
        const excluded = difference(listSites(openTransaction), openTransaction.up)
        const running = nodes.find(
          (node) =>
            node.up &&
            excluded.includes(node.id) &&
            getActiveTransaction(node.state, transaction) !== null,
        )
        if (running)
          return `${id} considers ${running.id} failed during ${transaction}, but it is running`
      }
    return true
  }),
  threePhaseCommit,
)

/**
 * The safety properties of three-phase commit that hold for any resource, under its assumptions.
 */
export const threePhaseCommitInvariants: readonly Property[] = shippedList(
  'threePhaseCommitInvariants',
  [
    threePhaseCommitProperties.agreement,
    threePhaseCommitProperties.noReversal,
    threePhaseCommitProperties.commitOnlyIfAllVotedYes,
    threePhaseCommitProperties.onlyUndecidedHoldLocks,
    // A site never changes a no vote or forgets a yes vote, even across crashes.
    threePhaseCommitProperties.votesBind,
    // A client request begins at most one transaction.
    threePhaseCommitProperties.requestsBeginOnce,
    // No site commits while an operational site is still uncertain.
    threePhaseCommitProperties.nobodyCommitsBeforeOthersCan,
    // A committable site never becomes uncertain again, and its set of live sites never grows.
    threePhaseCommitProperties.sitesGoForwards,
    onlyFailedSitesAreExcluded,
  ],
)
