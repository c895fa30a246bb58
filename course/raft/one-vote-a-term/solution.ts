/**
 * The part of a Raft server that requests and grants votes (Figure 2). Names and § are
 * those of Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm", 2014.
 */
import { type Context, defineNode, ms, type NodeId } from 'lightcone'

interface Server {
  /** The latest term that this server has seen. */
  currentTerm: number
  /** The candidate that got its vote in that term, if any. */
  votedFor: NodeId | null
  log: Entry[]
}

interface Entry {
  term: number
  command: unknown
}

type Message =
  | {
      type: 'requestVote'
      term: number
      candidateId: NodeId
      lastLogIndex: number
      lastLogTerm: number
    }
  | { type: 'requestVoteResult'; term: number; voteGranted: boolean }
  | { type: 'appendEntries'; term: number; entries: Entry[] }
  | { type: 'appendEntriesResult'; term: number; success: boolean; matchIndex: number }

export const raft = defineNode<Server, Message>('raft', {
  initial: () => ({ currentTerm: 0, votedFor: null, log: [] }),
  boot: (_server, ctx) => resetElectionTimer(ctx),

  on: {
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

    // In this exercise, a leader always sends its whole log.
    appendEntries(server, { term, entries }, ctx) {
      observeTerm(server, term)
      const success = term === server.currentTerm
      if (success) {
        server.log = [...entries]
        resetElectionTimer(ctx)
      }
      const matchIndex = entries.length
      ctx.reply({ type: 'appendEntriesResult', term: server.currentTerm, success, matchIndex })
    },
  },

  timeout: {
    // An election: the server opens the next term with its own vote, and requests the rest (§5.2).
    election(server, ctx) {
      resetElectionTimer(ctx)
      server.currentTerm++
      server.votedFor = ctx.self
      const { currentTerm: term, log } = server
      const last = { lastLogIndex: log.length, lastLogTerm: log.at(-1)?.term ?? 0 }
      ctx.broadcast({ type: 'requestVote', term, candidateId: ctx.self, ...last })
    },
  },
})

/** A message of a later term moves the server to that term, in which it has not voted (§5.1). */
function observeTerm(server: Server, term: number): void {
  if (term > server.currentTerm) {
    server.currentTerm = term
    server.votedFor = null
  }
}

/** Accepts only a log that ends like this server's. That is safe; a later exercise relaxes it. */
function isUpToDate({ log }: Server, lastLogIndex: number, lastLogTerm: number): boolean {
  return lastLogIndex === log.length && lastLogTerm === (log.at(-1)?.term ?? 0)
}

/** Randomized, so that votes are rarely split (§5.2). */
function resetElectionTimer(ctx: Context<Message>): void {
  ctx.after([ms(150), ms(300)], 'election')
}
