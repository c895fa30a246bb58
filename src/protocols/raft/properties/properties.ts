// Raft's safety and liveness properties (Ongaro & Ousterhout 2014). `news` creates a per-node
// change detector, and `reads` selects the changes that trigger a check (`onLeader`: only at a
// leader). With `unread: 'nothing at risk'`, a change that triggers no check does not count as
// exercising the property.

import { clone } from '../../../simulator/data/clone.ts'
import { formatValue } from '../../../simulator/data/format.ts'
import type { NodeId, NodeKind } from '../../../simulator/node/context.ts'
import { alwaysStepUncopied } from '../../../simulator/properties/always-step.ts'
import { alwaysWithMemory } from '../../../simulator/properties/always-with-memory.ts'
import { type EventuallyOptions, eventually } from '../../../simulator/properties/eventually.ts'
import { listMissingFollowers } from '../../../simulator/properties/healthy-nodes.ts'
import {
  type CheckResult,
  createKindProperty,
  createMemoryProperty,
  filterByKind,
  type NodeView,
  type Property,
} from '../../../simulator/properties/property.ts'
import { shippedList } from '../../../simulator/properties/shipped-list.ts'
import { compareAppliedLogs, isSameEntry, sameLogSameState } from '../../problems/replicated-log.ts'
import { entryAt, getCurrentConfiguration, lastIndex, lastTerm, termAt } from '../log.ts'
import { isMajority, listServers } from '../membership/configuration.ts'
import { raft } from '../raft.ts'
import type { RaftServer } from '../state.ts'
import { withSeparateGroupsHint } from './separate-groups.ts'
import {
  createLogComparison,
  createServerChangeDetector,
  createVoteChangeDetector,
  dirtyBits,
  getSnapshotIndex,
  isLeader,
  onLeader,
  type RaftState,
} from './server-view.ts'

type Entry = RaftState['log'][number]

function createServerInvariant<Memory extends object>(
  kind: NodeKind<RaftState>,
  name: string,
  reads: number,
  createMemory: () => Memory,
  observe: (memory: Memory, server: RaftState, node: NodeView<RaftState>) => CheckResult,
): Property {
  return {
    ...alwaysWithMemory(name, kind, createMemory, observe),
    news: createServerChangeDetector,
    reads,
  }
}

/** Election Safety: at most one leader can be elected in a given term (Figure 3, §5.2). */
export const electionSafety = withSeparateGroupsHint(createElectionSafety(raft))

function createElectionSafety(kind: NodeKind<RaftState>): Property {
  return createServerInvariant(
    kind,
    'election safety',
    dirtyBits.leadership,
    () => ({ leaders: [] as NodeId[] }),
    ({ leaders }, server, { id }) => {
      const { currentTerm } = server
      if (!isLeader(server)) return true
      const first = (leaders[currentTerm] ??= id)
      return first === id || `${first} and ${id} both became leader in term ${currentTerm}`
    },
  )
}

/**
 * Leader Append-Only: a leader never overwrites or deletes entries in its log; it only appends new
 * ones (Figure 3, §5.3). Only the end of the log is checked; log matching covers the rest.
 */
export const leaderAppendOnly = createLeaderAppendOnly(raft)

function createLeaderAppendOnly(kind: NodeKind<RaftState>): Property {
  return createServerInvariant(
    kind,
    'leader append-only',
    dirtyBits.leadership | onLeader(dirtyBits.log),
    /** Each server's last log index and term, and in `leads` the term that it led (-1 if none). */
    () => ({ ends: [] as { leads: number; index: number; term: number }[] }),
    ({ ends }, server, { id, index: nodeIndex }) => {
      const end = (ends[nodeIndex] ??= { leads: -1, index: 0, term: 0 })
      const ledTerm = isLeader(server) ? server.currentTerm : -1
      const { index, term } = end
      const isNewLeader = end.leads !== ledTerm
      end.leads = ledTerm
      end.index = lastIndex(server)
      end.term = lastTerm(server)
      if (ledTerm === -1 || isNewLeader || (end.index === index && end.term === term)) return true
      if (end.index < index)
        return `${id}, leader of term ${ledTerm}, had entries up to ${index}, and now up to ${end.index}`
      const termNow = termAt(server, index) ?? term
      return (
        termNow === term ||
        `${id}, leader of term ${ledTerm}, replaced its entry ${index} of term ${term} by one of term ${termNow}`
      )
    },
  )
}

interface ObservedLog {
  /** The terms of the entries by index. */
  readonly terms: number[]
  lastIndex: number
  lastTerm: number
}

interface ObservedEntry {
  readonly entry: Entry
  /** The term of the preceding entry, or `null` if unknown. */
  readonly previous: number | null
  /** The server at which the entry was first observed. */
  readonly by: NodeId
}

/**
 * Log Matching: if two logs contain an entry with the same index and term, then the logs are
 * identical in all entries up through the given index (Figure 3, §5.3). Checked inductively: such
 * entries must be equal, and so must the terms of their predecessors.
 */
export const logMatching = createLogMatching(raft)

function createLogMatching(kind: NodeKind<RaftState>): Property {
  return createServerInvariant(
    kind,
    'log matching',
    dirtyBits.log,
    () => ({
      /** By term and index. */
      entries: [] as ObservedEntry[][],
      logs: [] as ObservedLog[],
    }),
    ({ entries, logs }, server, { id, index: nodeIndex }) => {
      const observed = (logs[nodeIndex] ??= { terms: [], lastIndex: 0, lastTerm: 0 })
      const end = lastIndex(server)
      if (end === observed.lastIndex && lastTerm(server) === observed.lastTerm) return true
      observed.lastIndex = end
      observed.lastTerm = lastTerm(server)
      for (let index = end; index > getSnapshotIndex(server); index--) {
        const entry = entryAt(server, index)!
        if (observed.terms[index] === entry.term) return true
        observed.terms[index] = entry.term
        const result = matchEntry(entries, server, id, index, entry)
        if (result !== true) return result
      }
      return true
    },
  )
}

/**
 * Log Matching for any implementation. `raft()` only truncates and appends immutable entries,
 * whereas others may overwrite or mutate an entry anywhere in the log. The model checker compares
 * the whole log after each step. A run compares it from the first entry that was replaced or given
 * another term, and finds other mutations at its end.
 */
function createWholeLogMatching(kind: NodeKind<RaftState>): Property {
  const matchFrom = (entries: ObservedEntry[][], { id, state }: NodeView<RaftState>, first = 0) => {
    for (let offset = state.log.length - 1; offset >= first; offset--) {
      const index = getSnapshotIndex(state) + offset + 1
      const result = matchEntry(entries, state, id, index, state.log[offset]!, clone)
      if (result !== true) return result
    }
    return true
  }
  const create = (findFirstChange?: ReturnType<typeof createLogComparison>) =>
    createMemoryProperty('log matching', [kind.kind], {
      memory: (): ObservedEntry[][] => [],
      observer: () => (entries, _server, node) =>
        matchFrom(
          entries,
          node as NodeView<RaftState>,
          findFirstChange?.(node as NodeView<RaftState>),
        ),
      ending: (nodes) => (entries) =>
        filterByKind(nodes, kind)
          .map((node) => matchFrom(entries, node))
          .find((result) => result !== true) ?? true,
    })
  return { ...create(), monitor: (nodes) => create(createLogComparison()).monitor(nodes) }
}

/** Compares an entry and its predecessor's term with the first observed at that term and index. */
function matchEntry(
  entries: ObservedEntry[][],
  server: RaftState,
  id: NodeId,
  index: number,
  entry: Entry,
  copy?: (entry: Entry) => Entry,
): CheckResult {
  const previous = termAt(server, index - 1) ?? null
  const termEntries = (entries[entry.term] ??= [])
  const first = (termEntries[index] ??= { entry: copy?.(entry) ?? entry, previous, by: id })
  if (!isSameEntry(first.entry, entry))
    return `${id} has ${formatValue(entry)} at index ${index}, where ${first.by} has ${formatValue(first.entry)} of the same term`
  return (
    first.previous === previous ||
    `before ${formatValue(entry)} at index ${index}, ${id} has an entry of term ${previous}, and ${first.by} one of term ${first.previous}`
  )
}

/**
 * Returns whether the log has the entry. Entries compacted into a snapshot were committed, and
 * count as present.
 */
function hasEntry(server: RaftState, { index, term }: { index: number; term: number }): boolean {
  return index < getSnapshotIndex(server) || termAt(server, index) === term
}

/**
 * Leader Completeness: if a log entry is committed in a given term, then that entry will be present
 * in the logs of the leaders for all higher-numbered terms (Figure 3, §5.4). By log matching,
 * checking the last committed entry is enough.
 */
export const leaderCompleteness = createLeaderCompleteness(raft)

function createLeaderCompleteness(kind: NodeKind<RaftState>): Property {
  return {
    news: createServerChangeDetector,
    reads: dirtyBits.leadership | onLeader(dirtyBits.committed),
    unread: 'nothing at risk',
    ...createKindProperty('leader completeness', kind, {
      memory: () => ({
        committed: { index: 0, term: 0, inTerm: 0 } as LastCommitted,
        /** The latest term that each server has been seen to lead. */
        elected: [] as number[],
      }),
      observer(servers) {
        return (memory, leader, node) => {
          const { currentTerm, commitIndex } = leader
          if (!isLeader(leader)) return null
          let result: CheckResult | null = null
          if (memory.elected[node.index] !== currentTerm) {
            memory.elected[node.index] = currentTerm
            result = checkHasCommittedEntry(node.id, leader, memory.committed)
            if (result !== null && result !== true) return result
          }
          if (commitIndex <= memory.committed.index) return result
          const committed = {
            index: commitIndex,
            term: termAt(leader, commitIndex)!,
            inTerm: currentTerm,
          }
          memory.committed = committed
          for (const server of servers) {
            result = checkHasCommittedEntry(server.id, server.state, committed) ?? result
            if (result !== null && result !== true) return result
          }
          return result
        }
      },
    }),
  }
}

/** The last entry committed, and the term of the leader that committed it (`inTerm`). */
interface LastCommitted {
  readonly index: number
  readonly term: number
  readonly inTerm: number
}

function checkHasCommittedEntry(
  id: NodeId,
  state: RaftState,
  committed: LastCommitted,
): CheckResult | null {
  if (!isLeader(state) || state.currentTerm <= committed.inTerm) return null
  return (
    hasEntry(state, committed) ||
    `${id} leads term ${state.currentTerm} without entry ${committed.index} of term ${committed.term}, committed in term ${committed.inTerm}`
  )
}

/** State Machine Safety (Figure 3, §5.4.3): servers apply the same entries at the same indexes. */
export const raftStateMachineSafety = createStateMachineSafety(raft)

function createStateMachineSafety(kind: NodeKind<RaftState>): Property {
  return {
    news: createServerChangeDetector,
    reads: dirtyBits.applied,
    ...compareAppliedLogs(kind, { lastApplied: (server) => server.lastApplied, entry: entryAt }),
  }
}

/** Servers that have applied the same entries have the same state. */
export const raftStatesAgree: Property = {
  news: createServerChangeDetector,
  reads: dirtyBits.applied,
  ...sameLogSameState(raft, {
    lastApplied: (server) => server.lastApplied,
    applied: (server) => server.replica,
  }),
}

/**
 * `currentTerm` increases monotonically, and a cast `votedFor` does not change within a term, even
 * across crashes (Figure 2, §5.2).
 */
export const votesAreKept = createVotesAreKept(raft)

function createVotesAreKept(kind: NodeKind<RaftState>): Property {
  return {
    news: createVoteChangeDetector,
    ...alwaysStepUncopied(
      'votes are kept',
      kind,
      ({ currentTerm, votedFor }) => ({ currentTerm, votedFor }),
      (before, { currentTerm, votedFor }) => {
        if (currentTerm < before.currentTerm)
          return `it was in term ${before.currentTerm}, and is in term ${currentTerm}`
        if (
          currentTerm > before.currentTerm ||
          before.votedFor === null ||
          votedFor === before.votedFor
        )
          return true
        return `it voted for ${before.votedFor} in term ${currentTerm}, and now for ${votedFor ?? 'nobody'}`
      },
    ),
  }
}

/** While a server is up, `commitIndex` and `lastApplied` increase monotonically (Figure 2). */
export const commitIndexGrows = createCommitIndexGrows(raft)

function createCommitIndexGrows(kind: NodeKind<RaftState>): Property {
  return {
    news: createServerChangeDetector,
    reads: dirtyBits.committed | dirtyBits.applied,
    ...alwaysStepUncopied(
      'the commit index grows',
      kind,
      ({ commitIndex, lastApplied }) => ({ commitIndex, lastApplied }),
      (before, { commitIndex, lastApplied }, { up }) => {
        if (!up) return true
        if (commitIndex < before.commitIndex)
          return `entry ${before.commitIndex} was committed, and now only ${commitIndex}`
        if (lastApplied < before.lastApplied)
          return `entry ${before.lastApplied} was applied, and now only ${lastApplied}`
        return (
          lastApplied <= commitIndex ||
          `entry ${lastApplied} is applied, and only ${commitIndex} committed`
        )
      },
    ),
  }
}

/**
 * The five safety properties of Figure 3.
 * @example
 * scenario({
 *   title: 'Raft stays safe when a server crashes',
 *   nodes: cluster(5, raft()),
 *   faults: [at(seconds(1), crash('n1', { lasts: seconds(2) }))],
 *   until: seconds(10),
 *   holds: [...raftSafety],
 * })
 */
export const raftSafety: readonly Property[] = shippedList('raftSafety', [
  electionSafety,
  leaderAppendOnly,
  logMatching,
  leaderCompleteness,
  raftStateMachineSafety,
])

/**
 * Returns `raftSafety`, `votesAreKept` and `commitIndexGrows` for your own Raft implementation. Its
 * state must use the field names of Figure 2. Log entries are compared in full, so keep a server's
 * own data, such as acknowledgements or an `applied` flag, outside them.
 */
export function raftProperties(kind: NodeKind<RaftState>): readonly Property[] {
  return shippedList('raftProperties', [
    createElectionSafety(kind),
    createLeaderAppendOnly(kind),
    createWholeLogMatching(kind),
    createLeaderCompleteness(kind),
    createStateMachineSafety(kind),
    createVotesAreKept(kind),
    createCommitIndexGrows(kind),
  ])
}

/** Once faults stop, a leader is elected that a majority of its configuration follows. */
export function leaderIsElected(options: EventuallyOptions = {}): Property {
  return eventually(
    'a leader is elected',
    raft,
    (_servers, nodes) => {
      const isSupportedLeader = ({ id, up, state }: NodeView<RaftServer>) =>
        up &&
        state.role.type === 'leader' &&
        isMajority(getCurrentConfiguration(state), listSupporters(id, state, nodes))
      return (
        nodes.some(isSupportedLeader) ||
        nodes
          .map(({ id, state }) => `${id} is ${state.role.type} of term ${state.currentTerm}`)
          .join(', ')
      )
    },
    options,
  )
}

/**
 * Once faults stop, every member applies all that the leader has applied. The leader keeps
 * sending entries to a follower that lacks them (§5.3).
 */
export function everyServerCatchesUp(options: EventuallyOptions = {}): Property {
  return eventually(
    'every server catches up',
    raft,
    (_servers, nodes) => {
      // A deposed leader may not know it yet, and is itself behind.
      const leader = nodes
        .toSorted((a, b) => a.state.currentTerm - b.state.currentTerm)
        .findLast(({ state }) => isLeader(state))
      if (leader === undefined) return 'nobody leads'
      const members = listServers(getCurrentConfiguration(leader.state))
      const lagging = listMissingFollowers(
        leader,
        nodes.filter(({ id }) => members.includes(id)),
        ({ state }) => state.lastApplied >= leader.state.lastApplied,
      )
      return (
        lagging.length === 0 ||
        lagging
          .map(
            ({ id, state }) =>
              `${id} has applied ${state.lastApplied} of ${leader.state.lastApplied} entries`,
          )
          .join(', ')
      )
    },
    options,
  )
}

function listSupporters(
  leader: NodeId,
  { currentTerm }: RaftServer,
  nodes: readonly NodeView<RaftServer>[],
): NodeId[] {
  return nodes.flatMap(({ id, up, state }) => {
    const follows = state.role.type === 'follower' && state.role.leader === leader
    return up && state.currentTerm === currentTerm && (id === leader || follows) ? [id] : []
  })
}
