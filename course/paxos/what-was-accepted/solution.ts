/** The acceptors and proposers of Paxos. § are those of Lamport, "Paxos Made Simple", 2001. */
import { type Context, defineNode, ms, type NodeId } from 'lightcone'

/** A proposal is a number and a value; here processes propose their own names. */
interface Proposal {
  n: number
  value: string
}

/** Each process is both an acceptor and a proposer. */
interface Process {
  // Acceptor: the number in its latest promise, 0 at first, and its latest accepted proposal, null
  // at first. It needs to remember no earlier ones (§2.2).
  promised: number
  accepted: Proposal | null

  // Proposer: the number of its latest attempt (§2.5), and what each acceptor has reported in its
  // promise for that attempt; null before phase 1, and from phase 2 on
  tried: number
  promises: Record<NodeId, Proposal | null> | null
}

/** A response repeats `n`, so that a late one cannot count for another proposal (§2.5). */
type Message =
  | { type: 'prepare'; n: number }
  | { type: 'promise'; n: number; accepted: Proposal | null }
  | { type: 'accept'; n: number; value: string }
  | { type: 'accepted'; n: number; value: string }

type Ctx = Context<Message>

export const paxos = defineNode<Process, Message>('paxos', {
  initial: () => ({ promised: 0, accepted: null, tried: 0, promises: null }),
  // These reach the disk before any message that depends on them leaves (§2.5).
  persistent: ['promised', 'accepted', 'tried'],
  boot: proposeLater,

  timeout: {
    // Phase 1 (a): Each attempt gets a fresh number, for which the proposer requests a promise from
    // every acceptor.
    propose(process, ctx) {
      proposeLater(process, ctx)
      process.tried = nextNumber(process, ctx)
      process.promises = {}
      ctx.broadcast({ type: 'prepare', n: process.tried }, ctx.nodes)
    },
  },

  on: {
    // Phase 1 (b): A proposer asks this acceptor for a promise.
    prepare(process, { n }, ctx) {
      // <promise>
      if (n > process.promised) {
        process.promised = n
        ctx.reply({ type: 'promise', n, accepted: process.accepted })
      }
      // </promise>
    },

    // Phase 2 (a): With promises from a majority, the proposer picks a value that cannot conflict
    // with a chosen one, and asks the acceptors to accept it.
    promise(process, { n, accepted }, ctx) {
      // Ignore promises for an abandoned proposal, and those that arrive after a majority.
      if (n !== process.tried || process.promises === null) return
      process.promises[ctx.from] = accepted
      const responses = Object.values(process.promises)
      if (!isMajority(responses.length, ctx)) return
      process.promises = null
      let value = ctx.self
      // <choose-value>
      let highest = 0
      for (const proposal of responses)
        if (proposal !== null && proposal.n > highest) {
          highest = proposal.n
          value = proposal.value
        }
      // </choose-value>
      ctx.broadcast({ type: 'accept', n, value }, ctx.nodes)
    },

    // Phase 2 (b): A proposer asks this acceptor to accept proposal n. The only reason to refuse is
    // a promise for a higher number. An acceptor that never received the prepare request for n may
    // still accept.
    accept(process, { n, value }, ctx) {
      if (n < process.promised) return
      // Accept nothing below n from now on, so that `accepted` stays the highest-numbered.
      process.promised = n
      process.accepted = { n, value }
      ctx.broadcast({ type: 'accepted', n, value }, ctx.nodes)
    },

    // Learning the chosen value is the next exercise.
    accepted() {},
  },
})

/**
 * No number may be used twice, whether by two proposers or by one (§2.5). So each proposer has a
 * series of its own, in which it only moves up: of three processes, the first uses 3, 6, 9, …, the
 * second 4, 7, 10, …
 */
function nextNumber(process: Process, ctx: Ctx): number {
  const count = ctx.nodes.length
  const round = Math.floor(Math.max(process.tried, process.promised) / count) + 1
  return round * count + ctx.nodes.indexOf(ctx.self)
}

function isMajority(acceptors: number, ctx: Ctx): boolean {
  return acceptors * 2 > ctx.nodes.length
}

/** Two proposers could outbid each other forever (§2.4); a random delay lets one finish. */
function proposeLater(_process: Process, ctx: Ctx): void {
  ctx.after([ms(50), ms(250)], 'propose')
}
