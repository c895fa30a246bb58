// Raft's invariants for reads and leases ("dissertation" is Ongaro 2014), and the list of all its
// invariants. A round is one numbered heartbeat broadcast of a leader.

import { formatTime } from '../../../simulator/kernel/time.ts'
import { alwaysWithMemory } from '../../../simulator/properties/always-with-memory.ts'
import type { Property } from '../../../simulator/properties/property.ts'
import { shippedList } from '../../../simulator/properties/shipped-list.ts'
import { createReadInvariant } from '../../problems/confirmed-reads.ts'
import { createLeaseInvariant } from '../../problems/leases.ts'
import { getCurrentConfiguration } from '../log.ts'
import { isMajority } from '../membership/configuration.ts'
import type { Settings } from '../options.ts'
import { raft } from '../raft.ts'
import { hasLease } from '../reads.ts'
import type { Leader, RaftServer } from '../state.ts'
import { latestConfigurationIsUsed, votesAreForCurrentLogs } from './follower-properties.ts'
import {
  leadersAreMembers,
  leadersHaveVotes,
  majoritiesCommit,
  matchIndexIsTrue,
} from './leader-properties.ts'
import { commitIndexGrows, raftSafety, raftStatesAgree, votesAreKept } from './properties.ts'

/**
 * A leader only counts responses to heartbeats that it has sent in its current term. A higher round
 * would confirm future reads without a majority (dissertation §6.4, step 3).
 */
export const confirmedRoundsWereSent = alwaysWithMemory(
  'confirmed rounds were sent',
  raft,
  () => ({}),
  (_memory, { role, currentTerm }, { id }) => {
    if (role.type !== 'leader') return true
    for (const { server, round } of role.progress)
      if (round > role.round)
        return `${id} counts ${server} as confirming round ${round}, but has sent only ${role.round} in term ${currentTerm}`
    return true
  },
)

/**
 * With lease reads, a server votes for no other candidate until its granted lease has expired on
 * its own clock, unless the leader requested a transfer (dissertation §6.4.1).
 */
export const noVoteDuringLease = alwaysWithMemory(
  'no vote during a lease',
  raft,
  () => ({}),
  (_memory, { leaseLeftAtVote, votedFor, currentTerm }, { id }) =>
    leaseLeftAtVote === undefined ||
    `${id} votes for ${votedFor} in term ${currentTerm}, ${formatTime(leaseLeftAtVote)} before the lease that it granted ends`,
)

/** No server would serve a read under its lease once another has led a later term (§6.4.1). */
export const leaseEndsBeforeElection = createLeaseInvariant<RaftServer, Settings, number>(
  'no lease outlasts an election',
  raft,
  {
    getEpoch: ({ state: { role, currentTerm }, options: { reads } }) =>
      role.type === 'leader' && reads === 'lease' ? currentTerm : null,
    compare: (a, b) => a - b,
    hasLease: ({ id, state, options }, { uptime }) =>
      hasLease(state, state.role as Leader, { self: id, options }, uptime),
    getDriftBound: ({ driftBound }) => driftBound,
  },
)

/**
 * Without leases, a leader answers a read only once it has received confirmations of its leadership
 * that a majority sent after the read (dissertation §6.4, step 3). It reads messages, so `verify`
 * does not support it.
 */
export const readsAreConfirmed: Property = createReadInvariant<RaftServer, Settings>(raft, {
  needsQuorum: ({ state, options }) => state.role.type === 'leader' && options.reads !== 'lease',
  isAhead: (peer, leader) => peer.currentTerm > leader.currentTerm,
  isQuorum: (servers, leader) => isMajority(getCurrentConfiguration(leader), servers),
})

/**
 * The invariants of `raft()`, except `followersKeepEntries` and `readsAreConfirmed`.
 * They hold for all options, and a violation is reported at the step that breaks a rule.
 */
export const raftInvariants: readonly Property[] = shippedList('raftInvariants', [
  ...raftSafety,
  raftStatesAgree,
  votesAreKept,
  votesAreForCurrentLogs,
  leadersHaveVotes,
  leadersAreMembers,
  majoritiesCommit,
  matchIndexIsTrue,
  latestConfigurationIsUsed,
  commitIndexGrows,
  confirmedRoundsWereSent,
  noVoteDuringLease,
  leaseEndsBeforeElection,
])
