// Invariants of Raft leaders (Ongaro & Ousterhout 2014). `news` creates a per-node change detector,
// and `reads` selects the changes that trigger a check (`onLeader`: only at a leader). With
// `unread: 'nothing at risk'`, a change that triggers no check does not count as exercising the
// property.

import { alwaysStep } from '../../../simulator/properties/always-step.ts'
import {
  createKindProperty,
  type NodeView,
  type Property,
} from '../../../simulator/properties/property.ts'
import { indexById } from '../../problems/node-lists.ts'
import { configurationAt, getCurrentConfiguration, termAt } from '../log.ts'
import { isMajority, isVoter } from '../membership/configuration.ts'
import { raft } from '../raft.ts'
import type { RaftServer } from '../state.ts'
import { createServerChangeDetector, dirtyBits, onLeader } from './server-view.ts'

/** A server becomes leader only with votes from a majority of distinct servers (Figure 2, §5.2). */
export const leadersHaveVotes: Property = {
  news: createServerChangeDetector,
  reads: onLeader(dirtyBits.leadership),
  unread: 'nothing at risk',
  ...createKindProperty('leaders have votes', raft, {
    /** The last term in which each server was observed leading. */
    memory: () => [] as number[],
    observer(servers) {
      return (ledTerms, leader, { id, index }) => {
        const { currentTerm, role } = leader
        if (role.type !== 'leader' || ledTerms[index] === currentTerm) return null
        ledTerms[index] = currentTerm
        // A server that is now in a later term may have voted for this leader earlier.
        const mayHaveVoted = ({ state: other }: NodeView<RaftServer>) =>
          other.currentTerm > currentTerm ||
          (other.currentTerm === currentTerm && other.votedFor === id)
        const voters = servers.filter(mayHaveVoted).map((voter) => voter.id)
        return (
          // Phase 1 selects the election quorums, which may differ from the replication quorums.
          isMajority(getCurrentConfiguration(leader), voters, 1) ||
          `${id} leads term ${currentTerm} by the votes of ${voters.join(' and ') || 'nobody'}`
        )
      }
    },
  }),
}

/**
 * A leader's `matchIndex` values increase monotonically and are accurate: the followers really have
 * those entries (Figure 2, §5.3). A server without a vote may have lost its disk, so it is exempt
 * until it has acknowledged the latest configuration.
 */
export const matchIndexIsTrue = createKindProperty('matchIndex is true', raft, {
  /** Each leader's last observed `matchIndex` values, by node index. */
  memory: () => [] as { term: number; known: Record<string, number> }[],
  observer(nodes) {
    const servers = indexById(nodes)
    return (memory, leader, { id, index }) => {
      const { currentTerm, role } = leader
      if (role.type !== 'leader') return null
      const { known } =
        memory[index]?.term === currentTerm
          ? memory[index]
          : (memory[index] = { term: currentTerm, known: {} })
      let hasChanged = false
      for (const { server: other, matchIndex } of role.progress) {
        const before = known[other] ?? 0
        if (matchIndex === before) continue
        hasChanged = true
        known[other] = matchIndex
        if (
          matchIndex < leader.configurationIndex &&
          !isVoter(getCurrentConfiguration(leader), other)
        )
          continue
        if (matchIndex < before)
          return `${id} knew that ${other} has its entries up to ${before}, and now up to ${matchIndex}`
        const follower = servers.get(other)!.state
        // A follower that is now in another term may have replaced these entries.
        if (follower.currentTerm !== currentTerm) continue
        const term = termAt(leader, matchIndex)
        if (
          matchIndex > follower.snapshot.lastIndex &&
          term !== undefined &&
          termAt(follower, matchIndex) !== term
        )
          return `${id} wrongly believes that ${other} has entry ${matchIndex} of term ${term}`
      }
      return hasChanged ? true : null
    }
  },
})

/**
 * A leader commits an entry of its own term, and thereby all earlier ones, once a majority has it.
 * A majority does not suffice for an entry of an earlier term (Figure 2, §5.4.2). Other servers
 * commit only what a leader has committed.
 */
export const majoritiesCommit: Property = {
  news: createServerChangeDetector,
  reads: dirtyBits.committed | onLeader(dirtyBits.leadership | dirtyBits.log),
  unread: 'nothing at risk',
  ...createKindProperty('majorities commit', raft, {
    memory: () => ({
      /** The last entry that a leader has committed. */
      committed: 0,
      /** Each leader's last observed commit and configuration indexes, by node index. */
      leaders: [] as { term: number; commitIndex: number; configurationIndex: number }[],
    }),
    observer(servers) {
      return (memory, server, { id, index }) => {
        const { currentTerm, commitIndex, configurationIndex, role } = server
        const before = memory.leaders[index]
        if (role.type === 'leader')
          memory.leaders[index] = { term: currentTerm, commitIndex, configurationIndex }
        if (commitIndex <= memory.committed) return null
        // No leader commits the entry of term 0 with which `seedInitialSnapshot` founds a group.
        if (commitIndex === 1 && termAt(server, 1) === 0) return null
        // Allow for a leader that stepped down on committing a configuration that excludes it.
        if (role.type !== 'leader' && before?.term !== currentTerm)
          return `${id} considers entry ${commitIndex} committed, but no leader does`
        memory.committed = commitIndex
        // A server that wins and commits in one step is a majority by itself.
        if (before?.term !== currentTerm) return null
        const term = termAt(server, commitIndex)!
        if (term !== currentTerm)
          return `${id} commits entry ${commitIndex} of term ${term}, though it leads term ${currentTerm}`
        const majorityHas = (configurationEntryIndex: number, index: number) =>
          isMajority(
            configurationAt(server, configurationEntryIndex),
            findPossibleHolders(index, server, servers),
          )
        const { configurationIndex: previousConfigurationIndex } = before
        // Once the previous configuration is committed, the leader may use the next one in the same
        // step.
        return (
          majorityHas(previousConfigurationIndex, commitIndex) ||
          (majorityHas(previousConfigurationIndex, previousConfigurationIndex) &&
            majorityHas(configurationIndex, commitIndex)) ||
          `${id} commits entry ${commitIndex}, which only ${findPossibleHolders(commitIndex, server, servers).join(' and ')} may have`
        )
      }
    },
  }),
}

/**
 * Returns the servers that have the leader's entry at `index`, or may have had it before a later
 * term or a snapshot.
 */
function findPossibleHolders(
  index: number,
  leader: RaftServer,
  servers: readonly NodeView<RaftServer>[],
) {
  const term = termAt(leader, index)
  return servers.flatMap(({ id, state }) => {
    const mayHaveHad =
      state.currentTerm > leader.currentTerm ||
      state.snapshot.lastIndex > index ||
      termAt(state, index) === term
    return term === undefined || mayHaveHad ? [id] : []
  })
}

/** A leader that has committed a configuration without itself has stepped down (§6). */
export const leadersAreMembers: Property = {
  news: createServerChangeDetector,
  reads: onLeader(dirtyBits.leadership | dirtyBits.log | dirtyBits.committed),
  unread: 'nothing at risk',
  ...createKindProperty('leaders are members', raft, {
    observer:
      () =>
      (_memory, leader, { id }) => {
        if (leader.role.type !== 'leader' || leader.configurationIndex > leader.commitIndex)
          return null
        return (
          isVoter(getCurrentConfiguration(leader), id) ||
          `${id} leads a cluster that it is not a member of`
        )
      },
  }),
}

/**
 * No leader ever steps down, e.g. because of a rejoining or removed server (§6). Only for scenarios
 * in which the leader keeps its majority.
 */
export const nobodyIsDeposed: Property = {
  news: createServerChangeDetector,
  reads: dirtyBits.leadership,
  ...alwaysStep(
    'nobody is deposed',
    raft,
    ({ role }) => role.type === 'leader',
    (wasLeader, isLeader, { id }) => !wasLeader || isLeader || `${id} had to step down`,
  ),
}
