/**
 * Raft on one page: Figure 2 of Diego Ongaro and John Ousterhout, "In Search of an Understandable
 * Consensus Algorithm (Extended Version)", 2014, in its order, with its names. § are sections of
 * that paper.
 */
import {
  applyOnce,
  type Caller,
  type Context,
  chaos,
  cluster,
  defineNode,
  everyOperationReturns,
  keyValueModel,
  keyValueStore,
  type LoggedCommand,
  type LogRequest,
  type LogResponse,
  linearizable,
  logClient,
  ms,
  type NodeId,
  newReplica,
  type Replica,
  raftProperties,
  scenario,
  seconds,
  uniform,
} from 'lightcone'

// ---- State

interface Server {
  // Persistent state on all servers
  currentTerm: number
  votedFor: NodeId | null
  /** The first index is 1: the entry at index i is log[i - 1]. */
  log: Entry[]

  // Volatile state on all servers
  commitIndex: number
  lastApplied: number
  role: 'follower' | 'candidate' | 'leader'
  /** The leader to redirect clients to. */
  leaderId: NodeId | null
  /** A key-value store, with the latest response to each client (§8). */
  stateMachine: Replica

  // Volatile state on candidates: who voted for this one
  votes: NodeId[]

  // Volatile state on leaders, which each new leader sets up afresh
  nextIndex: Record<NodeId, number>
  matchIndex: Record<NodeId, number>
}

interface Entry {
  term: number
  command: LoggedCommand
  /** The client that waits for the result. */
  caller: Caller
}

/** The term of the entry at an index: 0 before the first, undefined after the last. */
function termAt({ log }: Server, index: number): number | undefined {
  return index === 0 ? 0 : log[index - 1]?.term
}

// ---- The two RPCs, each a request and a result

interface AppendEntries {
  type: 'appendEntries'
  term: number
  leaderId: NodeId
  prevLogIndex: number
  prevLogTerm: number
  entries: Entry[]
  leaderCommit: number
}

interface RequestVote {
  type: 'requestVote'
  term: number
  candidateId: NodeId
  lastLogIndex: number
  lastLogTerm: number
}

type Message =
  | AppendEntries
  /**
   * `matchIndex` is the index of the last entry of the request: results may come late, twice, and
   * in any order.
   */
  | { type: 'appendEntriesResult'; term: number; success: boolean; matchIndex: number }
  | RequestVote
  | { type: 'requestVoteResult'; term: number; voteGranted: boolean }
  | LogRequest
  | LogResponse

type Ctx = Context<Message>

export const raft = defineNode<Server, Message>('raft', {
  initial: () => ({
    currentTerm: 0,
    votedFor: null,
    log: [],
    commitIndex: 0,
    lastApplied: 0,
    role: 'follower',
    leaderId: null,
    stateMachine: newReplica(keyValueStore),
    votes: [],
    nextIndex: {},
    matchIndex: {},
  }),
  // These reach the disk before any message that depends on them leaves.
  // <persistent-state>
  persistent: ['currentTerm', 'votedFor', 'log'],
  // </persistent-state>
  boot: (_server, ctx) => resetElectionTimer(ctx),

  on: {
    // Receiver implementation of AppendEntries

    appendEntries(
      server,
      { term, leaderId, prevLogIndex, prevLogTerm, entries, leaderCommit },
      ctx,
    ) {
      observeTerm(server, term)
      const matchIndex = prevLogIndex + entries.length
      const result = { type: 'appendEntriesResult', term: server.currentTerm, matchIndex } as const
      // 1. Refuse a request from an earlier term (§5.1).
      if (term < server.currentTerm) return ctx.reply({ ...result, success: false })
      // A term has one leader, so a candidate has lost and becomes a follower (§5.2).
      server.role = 'follower'
      server.leaderId = leaderId
      resetElectionTimer(ctx)
      // <consistency-check>
      // 2. The new entries continue from prevLogIndex. Refuse them unless this log has an entry
      //    there, and its term is prevLogTerm (§5.3).
      if (termAt(server, prevLogIndex) !== prevLogTerm)
        return ctx.reply({ ...result, success: false })
      // </consistency-check>
      for (const [i, entry] of entries.entries()) {
        const index = prevLogIndex + 1 + i
        // <delete-conflicts>
        // 3. An entry of another term at this index is a conflict: cut the log off just before it.
        //    An entry of the same term stays (§5.3).
        if (index <= server.log.length && termAt(server, index) !== entry.term)
          server.log.splice(index - 1)
        // </delete-conflicts>
        // 4. Store the entry, unless the log has it by now.
        if (index > server.log.length) server.log.push(entry)
      }
      // 5. When the leader has committed more, follow it, but only up to the last index that this
      //    request has shown to match.
      if (leaderCommit > server.commitIndex) server.commitIndex = Math.min(leaderCommit, matchIndex)
      applyCommitted(server, ctx)
      ctx.reply({ ...result, success: true })
    },

    // Receiver implementation of RequestVote

    requestVote(server, { term, candidateId, lastLogIndex, lastLogTerm }, ctx) {
      observeTerm(server, term)
      let voteGranted = false
      // <grant-vote>
      // 1. Refuse a request from an earlier term (§5.1).
      // 2. The candidate gets the vote unless another one already has it in this term, or its log
      //    is less up to date than this server's (§5.2, §5.4).
      const isFree = server.votedFor === null || server.votedFor === candidateId
      if (term === server.currentTerm && isFree && isUpToDate(server, lastLogIndex, lastLogTerm)) {
        voteGranted = true
        server.votedFor = candidateId
        resetElectionTimer(ctx)
      }
      // </grant-vote>
      ctx.reply({ type: 'requestVoteResult', term: server.currentTerm, voteGranted })
    },

    // How candidates and leaders handle the results, per the rules below

    requestVoteResult(server, { term, voteGranted }, ctx) {
      observeTerm(server, term)
      if (server.role !== 'candidate') return
      // <count-votes>
      // A majority of the votes wins the election (§5.2). Each voter counts once, and only in the
      // term of its vote.
      if (voteGranted && term === server.currentTerm && !server.votes.includes(ctx.from)) {
        server.votes.push(ctx.from)
        if (isMajority(server.votes.length, ctx)) becomeLeader(server, ctx)
      }
      // </count-votes>
    },

    appendEntriesResult(server, { term, success, matchIndex }, ctx) {
      observeTerm(server, term)
      if (server.role !== 'leader' || term !== server.currentTerm) return
      const follower = ctx.from
      // <update-follower>
      if (success) {
        // The logs match up to matchIndex, so the next request starts after it (§5.3).
        server.matchIndex[follower] = Math.max(server.matchIndex[follower]!, matchIndex)
        server.nextIndex[follower] = server.matchIndex[follower]! + 1
      } else {
        // The follower lacks the entry before those that were sent, so try again from one entry
        // further back (§5.3).
        server.nextIndex[follower] = Math.max(1, server.nextIndex[follower]! - 1)
        sendAppendEntries(server, follower, ctx)
      }
      // </update-follower>
      advanceCommitIndex(server, ctx)
    },

    register: receiveCommand,
    command: receiveCommand,
  },

  timeout: {
    election(server, ctx) {
      if (server.role === 'leader') resetElectionTimer(ctx)
      else startElection(server, ctx)
    },
    heartbeat(server, ctx) {
      if (server.role === 'leader') sendToAll(server, ctx)
    },
  },
})

// ---- Rules for all servers

/**
 * Any message of a later term, be it a request or a result, shows that this server is out of date.
 * It moves to that term, as a follower that has not voted yet (§5.1).
 */
function observeTerm(server: Server, term: number): void {
  // <higher-term>
  if (term > server.currentTerm) {
    server.currentTerm = term
    server.votedFor = null
    server.role = 'follower'
  }
  // </higher-term>
}

/**
 * Runs the committed entries through the state machine, in the order of the log, until lastApplied
 * has caught up with commitIndex (§5.3).
 */
function applyCommitted(server: Server, ctx: Ctx): void {
  // <apply>
  while (server.commitIndex > server.lastApplied) {
    server.lastApplied++
    const { term, command, caller } = server.log[server.lastApplied - 1]!
    const result = applyOnce(server.stateMachine, keyValueStore, server.lastApplied, command)
    // The leader that received the command responds.
    if (server.role === 'leader' && term === server.currentTerm) ctx.replyTo(caller, result)
  }
  // </apply>
}

function isMajority(count: number, ctx: Ctx): boolean {
  return count * 2 > ctx.peers.length + 1
}

// ---- Rules for followers and candidates

/** Randomized, so that votes are rarely split (§5.2). */
function resetElectionTimer(ctx: Ctx): void {
  ctx.after([ms(150), ms(300)], 'election')
}

/** A server whose election timer runs out stands for election itself (§5.2). */
function startElection(server: Server, ctx: Ctx): void {
  resetElectionTimer(ctx)
  // <start-election>
  // The candidate opens the next term with its own vote, and requests those of its peers.
  server.role = 'candidate'
  server.currentTerm++
  server.votedFor = ctx.self
  server.votes = [ctx.self]
  const { currentTerm: term, log } = server
  const last = { lastLogIndex: log.length, lastLogTerm: termAt(server, log.length)! }
  ctx.broadcast({ type: 'requestVote', term, candidateId: ctx.self, ...last })
  // </start-election>
}

/**
 * Whether the candidate's log is at least as up to date as this server's. The terms of the last
 * entries decide, and the lengths break a tie (§5.4.1).
 */
function isUpToDate(server: Server, lastLogIndex: number, lastLogTerm: number): boolean {
  const ownIndex = server.log.length
  const ownTerm = termAt(server, ownIndex)!
  // <up-to-date>
  if (lastLogTerm !== ownTerm) return lastLogTerm > ownTerm
  if (lastLogIndex < ownIndex) return false
  // </up-to-date>
  return true
}

// ---- Rules for leaders

/**
 * A new leader knows nothing of the other logs yet, so it resets nextIndex and matchIndex. It
 * announces itself at once (§5.2, §5.3).
 */
function becomeLeader(server: Server, ctx: Ctx): void {
  server.role = 'leader'
  for (const peer of ctx.peers) {
    server.nextIndex[peer] = server.log.length + 1
    server.matchIndex[peer] = 0
  }
  sendToAll(server, ctx)
}

/** Runs at least every 50 ms, so that no follower starts an election needlessly (§5.2). */
function sendToAll(server: Server, ctx: Ctx): void {
  for (const peer of ctx.peers) sendAppendEntries(server, peer, ctx)
  ctx.after(ms(50), 'heartbeat')
}

/**
 * The leader puts a client's command at the end of its log. The response has to wait until
 * applyCommitted reaches that entry (§5.3).
 */
function receiveCommand(server: Server, command: LoggedCommand, ctx: Ctx): void {
  if (server.role === 'leader') {
    server.log.push({ term: server.currentTerm, command, caller: ctx.caller })
    sendToAll(server, ctx)
  } else ctx.reply({ type: 'notLeader', leader: server.leaderId })
}

/**
 * Sends a follower the rest of the log, from its nextIndex on (§5.3). If there is no such entry,
 * the request is a heartbeat.
 */
function sendAppendEntries(server: Server, follower: NodeId, ctx: Ctx): void {
  const prevLogIndex = server.nextIndex[follower]! - 1
  ctx.send(follower, {
    type: 'appendEntries',
    term: server.currentTerm,
    leaderId: ctx.self,
    prevLogIndex,
    prevLogTerm: termAt(server, prevLogIndex)!,
    entries: server.log.slice(prevLogIndex),
    leaderCommit: server.commitIndex,
  })
}

/**
 * Raises commitIndex to the highest index N that the leader can safely commit. matchIndex shows how
 * many servers store each entry (§5.3, §5.4).
 */
function advanceCommitIndex(server: Server, ctx: Ctx): void {
  // <advance-commit-index>
  for (let N = server.log.length; N > server.commitIndex; N--) {
    // <current-term>
    // An earlier term's entry on a majority may still be overwritten (Figure 8, §5.4.2).
    if (termAt(server, N) !== server.currentTerm) break
    // </current-term>
    const followers = ctx.peers.filter((peer) => server.matchIndex[peer]! >= N)
    if (isMajority(followers.length + 1, ctx)) server.commitIndex = N
  }
  // </advance-commit-index>
  applyCommitted(server, ctx)
}

// ---- A scenario to run it in: npx lightcone run raft.ts

const servers = ['n1', 'n2', 'n3']

export default scenario({
  title:
    'Raft, Figure 2: whatever fails, servers apply the same commands, and clients see one store',
  nodes: { ...cluster(3, raft()), ...cluster(3, logClient({ servers, reads: 'command' }), 'c') },
  network: { latency: uniform(ms(1), ms(10)) },
  faults: [chaos()],
  healAt: seconds(6),
  until: seconds(12),
  holds: [...raftProperties(raft), linearizable(keyValueModel()), everyOperationReturns()],
})
