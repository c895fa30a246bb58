import { withTransactionChangeTracking } from '../../problems/commit-votes.ts'
import { always } from '../../simulator/checkers/always.ts'
import { createKeyFilter } from '../../simulator/checkers/changes/change-tracking.ts'
import type { Property } from '../../simulator/checkers/property.ts'
import { threePhaseCommitProperties } from './properties.ts'
import { getActiveTransaction, isOpen, listSites } from './site.ts'
import { threePhaseCommit } from './three-phase-commit.ts'

const listOpenTransactions = createKeyFilter(isOpen)

/**
 * No site is dropped from another's UP set (the sites that it believes have not failed) while it
 * still takes part in the transaction. The protocol relies on this perfect failure detection
 * (Bernstein, Hadzilacos & Goodman 1987, §7.5). A violation is reported at the first timeout that a
 * slow or lost message causes, before the sites can decide differently.
 */
export const onlyFailedSitesAreExcluded: Property = withTransactionChangeTracking(
  always('only failed sites are excluded', threePhaseCommit, (_sites, nodes) => {
    for (const { id, state } of nodes)
      for (const transaction of listOpenTransactions(state.transactions)) {
        // `null` unless the transaction is undecided and the site has not crashed since voting.
        const openTransaction = getActiveTransaction(state, transaction)
        if (openTransaction === null) continue
        const excluded = listSites(openTransaction).filter(
          (site) => !openTransaction.up.includes(site),
        )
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
export const threePhaseCommitInvariants: readonly Property[] = [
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
]
