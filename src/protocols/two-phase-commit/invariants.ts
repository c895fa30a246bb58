import { always } from '../../simulator/properties/always.ts'
import { createKeyFilter } from '../../simulator/properties/changes/change-tracking.ts'
import type { Property } from '../../simulator/properties/property.ts'
import { shippedList } from '../../simulator/properties/shipped-list.ts'
import type { TransactionId } from '../problems/atomic-commit.ts'
import { withTransactionChangeTracking } from '../problems/commit-votes.ts'
import { coordinator } from './coordinator.ts'
import { type Participant, participant } from './participant.ts'
import { twoPhaseCommitProperties } from './properties.ts'

type Log = readonly { readonly type: string; readonly transaction: TransactionId }[]

function hasRecord(log: Log, type: string, transaction: TransactionId): boolean {
  return (
    log.findLast((record) => record.transaction === transaction && record.type === type) !==
    undefined
  )
}

const listUncertain = createKeyFilter<{ readonly status: string }>(
  ({ status }) => status === 'uncertain',
)

/**
 * A yes vote and a decision to commit are on stable storage by the time they are sent (Bernstein,
 * Hadzilacos & Goodman 1987, §7.4). A violation is reported even if no crash occurs.
 */
export const promisesAreLogged = withTransactionChangeTracking(
  always(
    'promises are logged',
    { coordinators: coordinator, participants: participant },
    ({ coordinators, participants }) => {
      for (const { committed, log } of coordinators)
        for (const transaction in committed)
          if (!hasRecord(log, 'commit', transaction))
            return `the commit of ${transaction} is not on disk`
      for (const { transactions, log } of participants)
        for (const transaction of listUncertain(transactions))
          if (!hasRecord(log, 'yes', transaction))
            return `a yes vote on ${transaction} is not on disk`
      return true
    },
  ),
  participant,
)

/**
 * A participant that has voted yes aborts only when the transaction can no longer commit: the
 * coordinator has stopped collecting votes, or another participant has refused.
 */
export const abortsAreJustified = always(
  'aborts are justified',
  { coordinators: coordinator, participants: participant },
  ({ coordinators, participants }) => {
    for (const { voting } of coordinators)
      for (const transaction in voting)
        if (
          participants.some((state) => hasAbortedAfterYes(state, transaction)) &&
          !participants.some((state) => hasRefused(state, transaction))
        )
          return `a participant voted yes on ${transaction} and aborted it, but it can still commit`
    return true
  },
)

function hasAbortedAfterYes({ transactions }: Participant, transaction: TransactionId): boolean {
  const entry = transactions[transaction]
  // Only a yes vote records the coordinator.
  return entry?.status === 'abort' && entry.coordinator !== null
}

/** Reads the log, because a participant that is down has no `transactions`. */
function hasRefused({ log }: Participant, transaction: TransactionId): boolean {
  return hasRecord(log, 'abort', transaction) && !hasRecord(log, 'yes', transaction)
}

/** The safety properties of two-phase commit that hold for any resource and under any fault. */
export const twoPhaseCommitInvariants: readonly Property[] = shippedList(
  'twoPhaseCommitInvariants',
  [
    twoPhaseCommitProperties.agreement,
    twoPhaseCommitProperties.noReversal,
    twoPhaseCommitProperties.commitOnlyIfAllVotedYes,
    twoPhaseCommitProperties.onlyUndecidedHoldLocks,
    // A participant never changes a no vote or forgets a yes vote, even across crashes.
    twoPhaseCommitProperties.votesBind,
    twoPhaseCommitProperties.requestsBeginOnce,
    twoPhaseCommitProperties.commitsAreRemembered,
    promisesAreLogged,
    abortsAreJustified,
  ],
)
