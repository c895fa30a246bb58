import { difference } from '../problems/node-lists.ts'
import type { PlantedBug } from '../problems/planted-bug.ts'
import { applyOnce, type Replica } from '../problems/sessions.ts'
import { lastIndex, termAt } from './log.ts'
import { findReplicatedIndex, type Rules, rules } from './rules.ts'

/** A planted Raft bug with its faulty rule overrides. */
export interface RaftBug extends PlantedBug {
  readonly rules: Partial<Rules>
}

const persistentFieldsExcept = (...fields: readonly string[]) =>
  difference(rules.persistent, fields)

/** Planted Raft bugs, keyed by the `bug` option of `raft`. */
export const raftBugs = {
  'commits-older-term-by-count': {
    id: 'R1',
    brokenRule:
      'A leader commits an entry of an older term as soon as a majority has it (Figure 8).',
    violates: 'leader completeness',
    rules: {
      commitIndex: (server, leader, self) =>
        Math.max(server.commitIndex, findReplicatedIndex(server, leader, self)),
    },
  },
  'counts-votes-of-older-terms': {
    id: 'R2',
    brokenRule: 'A candidate counts a vote whatever election it was given in.',
    violates: 'election safety',
    rules: { isForThisElection: () => true },
  },
  'forgets-its-vote': {
    id: 'R3',
    brokenRule:
      'votedFor is not on stable storage: a server that restarts votes again in the same term.',
    violates: 'election safety',
    rules: { persistent: persistentFieldsExcept('votedFor') },
  },
  'acknowledges-before-durable': {
    id: 'R4',
    brokenRule:
      'Entries are acknowledged before they are durable: a crash drops all that follows the snapshot.',
    violates: 'leader completeness',
    rules: { persistent: persistentFieldsExcept('log') },
  },
  'match-index-from-last-request': {
    id: 'R6',
    brokenRule:
      'matchIndex is assigned from the request sent last, instead of growing (by max) to what the response acknowledges: a delayed response moves it.',
    violates: 'leader completeness',
    rules: { matchIndex: ({ nextIndex }) => nextIndex - 1 },
  },
  'commit-stops-at-older-term': {
    id: 'R8',
    brokenRule: 'The scan for what may be committed stops at the first entry of an older term.',
    violates: 'every operation returns',
    rules: {
      commitIndex(server, leader, self) {
        const replicated = Math.min(findReplicatedIndex(server, leader, self), lastIndex(server))
        let { commitIndex } = server
        while (commitIndex < replicated && termAt(server, commitIndex + 1) === server.currentTerm)
          commitIndex++
        return commitIndex
      },
    },
  },
  'changes-membership-before-own-commit': {
    id: 'R9',
    brokenRule:
      'A leader changes the membership, one server at a time, before it has committed an entry of its term.',
    violates: 'leader completeness',
    rules: { mayChangeMembership: () => true },
  },
  'reads-without-confirming': {
    id: 'R12',
    brokenRule: 'A leader answers reads from its own state without asking whether it still leads.',
    violates: 'linearizability',
    rules: { isConfirmed: () => true },
  },
  'lease-ignores-drift': {
    id: 'R12b',
    brokenRule:
      'A lease lasts a whole election timeout of the leader’s clock, as if no clock ever drifted.',
    violates: 'linearizability',
    rules: { leaseTime: (electionTimeoutMin) => electionTimeoutMin },
  },
  'counts-votes-as-a-list': {
    id: 'R13',
    brokenRule:
      'Votes are counted as a list instead of a set of voters, so a duplicate counts twice.',
    violates: 'election safety',
    rules: {
      countVote(votes, from) {
        votes.push(from)
      },
      isElected: ({ voters }, votes) => votes.length * 2 > voters.length,
    },
  },
  'compares-length-before-term': {
    id: 'R15',
    brokenRule:
      'Of two logs the longer one counts as more up-to-date, whatever the terms of their last entries.',
    violates: 'leader completeness',
    rules: {
      isUpToDate: (candidate, own) =>
        candidate.lastLogIndex === own.lastLogIndex
          ? candidate.lastLogTerm >= own.lastLogTerm
          : candidate.lastLogIndex > own.lastLogIndex,
    },
  },
  'no-sessions': {
    id: 'R16',
    brokenRule: 'Sessions do not deduplicate commands, so a retried command takes effect twice.',
    violates: 'linearizability',
    rules: {
      apply(replica: Replica, machine, index, entry, options) {
        if (entry.type === 'register' || replica.sessions[entry.session] === undefined)
          return applyOnce(replica, machine, index, entry, options)
        return { type: 'result', output: machine.apply(replica.machine, entry.command) }
      },
    },
  },
  'echoes-rounds-of-older-terms': {
    id: 'R17',
    brokenRule:
      'The refusal of a heartbeat from an older term echoes its round: a re-elected leader counts it as confirming reads.',
    violates: 'linearizability',
    // A round numbers a leader's heartbeat broadcasts; a majority of echoes confirms its
    // leadership.
    rules: { staleRound: (round) => round },
  },
  'votes-during-a-lease': {
    id: 'R18',
    brokenRule:
      'A lease only blocks requests for a higher term: a follower that learns of the term from a late response votes in it.',
    violates: 'linearizability',
    rules: { mayVoteDespiteLease: () => true },
  },
  'removes-a-live-voter-first': {
    id: 'R19',
    brokenRule:
      'A membership change takes every voter to be up, and so passes through a configuration whose majority is down.',
    violates: 'every operation returns',
    rules: { isUp: () => true },
  },
} as const satisfies Readonly<Record<string, RaftBug>>
