/**
 * Raft's leader election, without logs (Figure 2). Names and § are those of Ongaro and Ousterhout,
 * "In Search of an Understandable Consensus Algorithm", 2014.
 */
import { type Context, defineNode, ms, type NodeId } from 'lightcone'

interface Server {
  currentTerm: number
  votedFor: NodeId | null
  role: 'follower' | 'candidate' | 'leader'
  /** The servers that voted for this candidate. */
  votes: NodeId[]
}

type Message =
  | { type: 'requestVote'; term: number; candidateId: NodeId }
  | { type: 'requestVoteResult'; term: number; voteGranted: boolean }
  /** Here only a heartbeat. */
  | { type: 'appendEntries'; term: number }

type Ctx = Context<Message>

export const raft = defineNode<Server, Message>('raft', {
  initial: () => ({ currentTerm: 0, votedFor: null, role: 'follower', votes: [] }),
  persistent: ['currentTerm', 'votedFor'],
  boot: (_server, ctx) => resetElectionTimer(ctx),

  on: {
    requestVote(server, { term, candidateId }, ctx) {
      observeTerm(server, term)
      let voteGranted = false
      // <grant-vote>
      const isFree = server.votedFor === null || server.votedFor === candidateId
      if (term === server.currentTerm && isFree) {
        voteGranted = true
        server.votedFor = candidateId
        resetElectionTimer(ctx)
      }
      // </grant-vote>
      ctx.reply({ type: 'requestVoteResult', term: server.currentTerm, voteGranted })
    },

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

    appendEntries(server, { term }, ctx) {
      observeTerm(server, term)
      if (term < server.currentTerm) return
      // A term has one leader, so a candidate has lost (§5.2).
      server.role = 'follower'
      resetElectionTimer(ctx)
    },
  },

  timeout: {
    election(server, ctx) {
      resetElectionTimer(ctx)
      if (server.role === 'leader') return
      server.role = 'candidate'
      server.currentTerm++
      server.votedFor = ctx.self
      server.votes = [ctx.self]
      ctx.broadcast({ type: 'requestVote', term: server.currentTerm, candidateId: ctx.self })
    },
    heartbeat(server, ctx) {
      if (server.role === 'leader') sendHeartbeats(server, ctx)
    },
  },
})

/** A message of a later term makes the server a follower in that term (§5.1). */
function observeTerm(server: Server, term: number): void {
  if (term > server.currentTerm) {
    server.currentTerm = term
    server.votedFor = null
    server.role = 'follower'
  }
}

function isMajority(count: number, ctx: Ctx): boolean {
  return count * 2 > ctx.peers.length + 1
}

function becomeLeader(server: Server, ctx: Ctx): void {
  server.role = 'leader'
  sendHeartbeats(server, ctx)
}

function sendHeartbeats(server: Server, ctx: Ctx): void {
  ctx.broadcast({ type: 'appendEntries', term: server.currentTerm })
  ctx.after(ms(50), 'heartbeat')
}

/** Randomized, so that votes are rarely split (§5.2). */
function resetElectionTimer(ctx: Ctx): void {
  ctx.after([ms(150), ms(300)], 'election')
}
