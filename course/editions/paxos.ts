/**
 * Single-decree Paxos on one page, following the order and terms of §2 of Leslie Lamport, "Paxos
 * Made Simple", 2001. Several processes each propose a value, and settle on one of them.
 */
import {
  agreement,
  alwaysStep,
  type Context,
  chaos,
  cluster,
  defineNode,
  everyoneDecides,
  ms,
  type NodeId,
  percent,
  scenario,
  seconds,
  uniform,
  validity,
} from 'lightcone'

/** A proposal is a number and a value; here processes propose their own names. */
interface Proposal {
  n: number
  value: string
}

/** Every process has all three roles: acceptor, proposer and learner (§2.5). */
interface Process {
  // Acceptor: the number in its latest promise, 0 at first, and its latest accepted proposal, null
  // at first. It needs to remember no earlier ones (§2.2).
  promised: number
  accepted: Proposal | null

  // Proposer: the number of its latest attempt (§2.5), and what each acceptor has reported in its
  // promise for that attempt; null before phase 1, and from phase 2 on
  tried: number
  promises: Record<NodeId, Proposal | null> | null

  // Learner: the number of the proposal that each acceptor has accepted last, and the chosen value,
  // once it is known
  heard: Record<NodeId, number>
  chosen: string | null
}

/** A response repeats `n`, so that a late one cannot count for another proposal (§2.5). */
type Message =
  | { type: 'prepare'; n: number }
  | { type: 'promise'; n: number; accepted: Proposal | null }
  | { type: 'accept'; n: number; value: string }
  | { type: 'accepted'; n: number; value: string }

type Ctx = Context<Message>

export const paxos = defineNode<Process, Message>('paxos', {
  initial: () => ({
    promised: 0,
    accepted: null,
    tried: 0,
    promises: null,
    heard: {},
    chosen: null,
  }),
  // These reach the disk before any message that depends on them leaves (§2.5).
  // <stable-storage>
  persistent: ['promised', 'accepted', 'tried'],
  // </stable-storage>
  boot: proposeLater,

  timeout: {
    // Phase 1 (a): Each attempt gets a fresh number, for which the proposer requests a promise from
    // every acceptor.
    propose(process, ctx) {
      proposeLater(process, ctx)
      // A process that has learned the chosen value has nothing left to propose.
      if (process.chosen !== null) return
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
      // <accept>
      if (n < process.promised) return
      // Accept nothing below n from now on, so that `accepted` stays the highest-numbered.
      process.promised = n
      process.accepted = { n, value }
      ctx.broadcast({ type: 'accepted', n, value }, ctx.nodes)
      // </accept>
    },

    // Learning (§2.3): No acceptor knows by itself whether a value is chosen. So each one reports
    // its acceptances to every learner, and the learner works out from these reports when it can
    // be sure of the value.
    accepted(process, { n, value }, ctx) {
      // <learn>
      process.heard[ctx.from] = n
      const acceptors = Object.values(process.heard).filter((accepted) => accepted === n)
      if (isMajority(acceptors.length, ctx)) process.chosen = value
      // </learn>
    },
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

// ---- A scenario to run it in: npx lightcone run paxos.ts

const chosen = (process: Process) => process.chosen

export default scenario({
  title: 'Paxos Made Simple, §2: whatever fails, a single value is chosen',
  nodes: cluster(3, paxos()),
  network: { latency: uniform(ms(1), ms(20)), loss: percent(3), duplication: percent(3) },
  faults: [chaos({ every: ms(300), lastFor: [ms(5), ms(500)] })],
  healAt: seconds(3),
  until: seconds(6),
  holds: [
    agreement(paxos, chosen),
    validity(paxos, chosen, ['n1', 'n2', 'n3']),
    everyoneDecides(paxos, chosen),
    alwaysStep(
      'promises are kept',
      paxos,
      ({ promised, accepted }) => ({ promised, accepted: accepted?.n ?? 0 }),
      (before, { promised, accepted }) =>
        promised >= before.promised && accepted >= before.accepted && promised >= accepted,
    ),
  ],
})
