import { alwaysStep } from '../../checkers/always-step.ts'
import { alwaysWithMemory } from '../../checkers/always-with-memory.ts'
import { eventually } from '../../checkers/eventually.ts'
import { type Answer, type NodeView, ofKind, type Property, remembering } from '../../checkers/property.ts'
import { formatValue } from '../../data/format.ts'
import type { Micros } from '../../kernel/time.ts'
import type { NodeId, NodeKind } from '../../node/context.ts'
import { isSameEntry, sameLogSameState, stateMachineSafety } from '../../problems/replicated-log.ts'
import { isMajority, serversOf } from './configuration.ts'
import { currentConfiguration, entryAt, lastIndex, lastTerm, termAt } from './log.ts'
import { raft } from './raft.ts'
import { isLeader, news, ofLeader, parts, type RaftState, snapshotIndex, voteNews } from './server-view.ts'
import type { Server } from './state.ts'

type Entry = RaftState['log'][number]

function alwaysOfServers<Memory extends object>(
  kind: NodeKind<RaftState>,
  name: string,
  reads: number,
  memory: () => Memory,
  observe: (memory: Memory, server: RaftState, node: NodeView<RaftState>) => Answer,
): Property {
  return { ...alwaysWithMemory(name, kind, memory, observe), news, reads }
}

/** Election Safety: at most one leader can be elected in a given term (Figure 3, §5.2). */
export const electionSafety: Property = electionSafetyOf(raft)

function electionSafetyOf(kind: NodeKind<RaftState>): Property {
  return alwaysOfServers(
    kind,
    'election safety',
    parts.leadership,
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
 * Leader Append-Only: a leader never overwrites or deletes entries in its log; it only appends new ones (Figure 3,
 * §5.3). What is looked at is the end of the log: that nothing below it changes is log matching.
 */
export const leaderAppendOnly: Property = leaderAppendOnlyOf(raft)

function leaderAppendOnlyOf(kind: NodeKind<RaftState>): Property {
  return alwaysOfServers(
    kind,
    'leader append-only',
    parts.leadership | ofLeader(parts.log),
    /** Where the log of each server ended, and which term it led; -1 for none. */
    () => ({ ends: [] as { leads: number; index: number; term: number }[] }),
    ({ ends }, server, { id, index: place }) => {
      const end = (ends[place] ??= { leads: -1, index: 0, term: 0 })
      const ledTerm = isLeader(server) ? server.currentTerm : -1
      const { index, term } = end
      const isNew = end.leads !== ledTerm
      end.leads = ledTerm
      end.index = lastIndex(server)
      end.term = lastTerm(server)
      if (ledTerm === -1 || isNew || (end.index === index && end.term === term)) return true
      if (end.index < index)
        return `${id}, leader of term ${ledTerm}, had entries up to ${index}, and now up to ${end.index}`
      const now = termAt(server, index) ?? term
      return (
        now === term ||
        `${id}, leader of term ${ledTerm}, replaced its entry ${index} of term ${term} by one of term ${now}`
      )
    },
  )
}

interface KnownLog {
  /** The terms of the entries by index. */
  readonly terms: number[]
  lastIndex: number
  lastTerm: number
}

interface KnownEntry {
  readonly entry: Entry
  /** The term of the entry before it; `null` where nothing is known. */
  readonly previous: number | null
  readonly by: NodeId
}

/**
 * Log Matching: if two logs contain an entry with the same index and term, then the logs are identical in all entries
 * up through the given index (Figure 3, §5.3). By induction: such entries are the same, and so are the terms of those
 * before them.
 */
export const logMatching: Property = logMatchingOf(raft)

function logMatchingOf(kind: NodeKind<RaftState>): Property {
  return alwaysOfServers(
    kind,
    'log matching',
    parts.log,
    () => ({
      /** By term and index. */
      entries: [] as KnownEntry[][],
      logs: [] as KnownLog[],
    }),
    ({ entries, logs }, server, { id, index: place }) => {
      const known = (logs[place] ??= { terms: [], lastIndex: 0, lastTerm: 0 })
      const end = lastIndex(server)
      if (end === known.lastIndex && lastTerm(server) === known.lastTerm) return true
      known.lastIndex = end
      known.lastTerm = lastTerm(server)
      for (let index = end; index > snapshotIndex(server); index--) {
        const entry = entryAt(server, index)!
        if (known.terms[index] === entry.term) return true
        known.terms[index] = entry.term
        const previous = termAt(server, index - 1) ?? null
        const ofTerm = (entries[entry.term] ??= [])
        const first = (ofTerm[index] ??= { entry, previous, by: id })
        if (!isSameEntry(first.entry, entry))
          return `${id} has ${formatValue(entry)} at index ${index}, where ${first.by} has ${formatValue(first.entry)} of the same term`
        if (first.previous !== previous)
          return `before ${formatValue(entry)} at index ${index}, ${id} has an entry of term ${previous}, and ${first.by} one of term ${first.previous}`
      }
      return true
    },
  )
}

/** Whether a log has the entry of a term at an index; what a snapshot has replaced was committed and counts as had. */
function has(server: RaftState, { index, term }: { index: number; term: number }): boolean {
  return index < snapshotIndex(server) || termAt(server, index) === term
}

/**
 * Leader Completeness: if a log entry is committed in a given term, then that entry will be present in the logs of the
 * leaders for all higher-numbered terms (Figure 3, §5.4). By log matching it suffices to look for the last of them.
 */
export const leaderCompleteness: Property = leaderCompletenessOf(raft)

function leaderCompletenessOf(kind: NodeKind<RaftState>): Property {
  return {
    news,
    reads: parts.leadership | ofLeader(parts.committed),
    unread: 'nothing at risk',
    ...remembering('leader completeness', [kind.kind], {
      memory: () => ({
        committed: { index: 0, term: 0, inTerm: 0 } as LastCommitted,
        /** The latest term that each server has been seen to lead. */
        elected: [] as number[],
      }),
      observer(nodes) {
        const servers = ofKind(nodes, kind)
        return (memory, state, node) => {
          const leader = state as RaftState
          const { currentTerm, commitIndex } = leader
          if (!isLeader(leader)) return null
          let answer: Answer | null = null
          if (memory.elected[node.index] !== currentTerm) {
            memory.elected[node.index] = currentTerm
            answer = hasWhatIsCommitted(node.id, leader, memory.committed)
            if (answer !== null && answer !== true) return answer
          }
          if (commitIndex <= memory.committed.index) return answer
          const committed = { index: commitIndex, term: termAt(leader, commitIndex)!, inTerm: currentTerm }
          memory.committed = committed
          for (const server of servers) {
            answer = hasWhatIsCommitted(server.id, server.state, committed) ?? answer
            if (answer !== null && answer !== true) return answer
          }
          return answer
        }
      },
    }),
  }
}

/** The last entry committed, and the term of the leader that committed it. */
interface LastCommitted {
  readonly index: number
  readonly term: number
  readonly inTerm: number
}

function hasWhatIsCommitted(id: NodeId, state: RaftState, committed: LastCommitted): Answer | null {
  if (!isLeader(state) || state.currentTerm <= committed.inTerm) return null
  return (
    has(state, committed) ||
    `${id} leads term ${state.currentTerm} without entry ${committed.index} of term ${committed.term}, committed in term ${committed.inTerm}`
  )
}

/** State Machine Safety (Figure 3, §5.4.3): servers apply the same entries at the same indexes. */
export const raftStateMachineSafety: Property = stateMachineSafetyOf(raft)

function stateMachineSafetyOf(kind: NodeKind<RaftState>): Property {
  return {
    news,
    reads: parts.applied,
    ...stateMachineSafety(kind, { lastApplied: (server) => server.lastApplied, entry: entryAt }),
  }
}

/** Servers that have applied the same entries have come to the same state. */
export const raftStatesAgree: Property = {
  news,
  reads: parts.applied,
  ...sameLogSameState(raft, {
    lastApplied: (server) => server.lastApplied,
    applied: (server) => server.replica,
  }),
}

/**
 * What a server must remember to vote once in a term: `currentTerm` increases monotonically, and `votedFor` stays what it is until
 * then, over crashes too (Figure 2, §5.2).
 */
export const votesAreKept: Property = votesAreKeptOf(raft)

function votesAreKeptOf(kind: NodeKind<RaftState>): Property {
  return {
    news: voteNews,
    ...alwaysStep(
      'votes are kept',
      kind,
      ({ currentTerm, votedFor }) => ({ currentTerm, votedFor }),
      (before, { currentTerm, votedFor }) => {
        if (currentTerm < before.currentTerm)
          return `it was in term ${before.currentTerm}, and is in term ${currentTerm}`
        if (currentTerm > before.currentTerm || before.votedFor === null || votedFor === before.votedFor)
          return true
        return `it voted for ${before.votedFor} in term ${currentTerm}, and now for ${votedFor ?? 'nobody'}`
      },
    ),
  }
}

/** While a server is up, what it knows to be committed, and has applied, increases monotonically (Figure 2). */
export const commitIndexGrows: Property = commitIndexGrowsOf(raft)

function commitIndexGrowsOf(kind: NodeKind<RaftState>): Property {
  return {
    news,
    reads: parts.committed | parts.applied,
    ...alwaysStep(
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
          lastApplied <= commitIndex || `entry ${lastApplied} is applied, and only ${commitIndex} committed`
        )
      },
    ),
  }
}

/** The properties of Figure 3, all of which hold at all times. */
export const raftSafety: readonly Property[] = [
  electionSafety,
  leaderAppendOnly,
  logMatching,
  leaderCompleteness,
  raftStateMachineSafety,
]

/**
 * What Figures 2 and 3 promise, of any kind of node that names its state as Figure 2 does: `raftSafety`, `votesAreKept` and
 * `commitIndexGrows` for a Raft of your own.
 */
export function raftProperties(kind: NodeKind<RaftState>): readonly Property[] {
  return [
    electionSafetyOf(kind),
    leaderAppendOnlyOf(kind),
    logMatchingOf(kind),
    leaderCompletenessOf(kind),
    stateMachineSafetyOf(kind),
    votesAreKeptOf(kind),
    commitIndexGrowsOf(kind),
  ]
}

/** Once the cluster is whole again, a leader is elected that a majority of its configuration follows. */
export function leaderIsElected(options: { readonly within?: Micros } = {}): Property {
  return eventually(
    'a leader is elected',
    raft,
    (_servers, nodes) => {
      const leads = ({ id, up, state }: NodeView<Server>) =>
        up &&
        state.role.type === 'leader' &&
        isMajority(currentConfiguration(state), followersOf(id, state, nodes))
      return (
        nodes.some(leads) ||
        nodes.map(({ id, state }) => `${id} is ${state.role.type} of term ${state.currentTerm}`).join(', ')
      )
    },
    options,
  )
}

/**
 * Once the cluster is whole again, all that the leader has applied is applied everywhere: it sends entries "until all followers
 * eventually store all log entries" (§5.3).
 */
export function everyServerCatchesUp(options: { readonly within?: Micros } = {}): Property {
  return eventually(
    'every server catches up',
    raft,
    (servers, nodes) => {
      const leader = servers.findLast(({ role }) => role.type === 'leader')
      if (leader === undefined) return 'nobody leads'
      const members = serversOf(currentConfiguration(leader))
      const late = nodes.filter(
        ({ id, state }) => members.includes(id) && state.lastApplied < leader.lastApplied,
      )
      return (
        late.length === 0 ||
        late
          .map(({ id, state }) => `${id} has applied ${state.lastApplied} of ${leader.lastApplied} entries`)
          .join(', ')
      )
    },
    options,
  )
}

function followersOf(leader: NodeId, { currentTerm }: Server, nodes: readonly NodeView<Server>[]): NodeId[] {
  return nodes.flatMap(({ id, up, state }) => {
    const follows = state.role.type === 'follower' && state.role.leader === leader
    return up && state.currentTerm === currentTerm && (id === leader || follows) ? [id] : []
  })
}
