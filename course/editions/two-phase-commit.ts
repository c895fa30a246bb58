/**
 * Two-phase commit on one page, following §7.4 of Philip Bernstein, Vassos Hadzilacos and Nathan
 * Goodman, "Concurrency Control and Recovery in Database Systems", 1987: the protocol (Figure 7-3)
 * and termination after failures (Figure 7-4). The coordinator and the participants of one
 * distributed transaction agree on whether it commits.
 */
import {
  allDecideAfterRepair,
  type CommitStep,
  type Context,
  chaos,
  commitAgreement,
  commitOnlyIfAllVotedYes,
  commitProcess,
  type Decision,
  defineNode,
  ms,
  type NodeId,
  noReversal,
  percent,
  scenario,
  seconds,
  sometimes,
  uniform,
} from 'lightcone'

type Message =
  | { type: 'voteReq' }
  | { type: 'yes' }
  | { type: 'no' }
  | { type: 'commit' }
  | { type: 'abort' }
  | { type: 'decisionReq' }

type Ctx = Context<Message>

/**
 * Each process keeps a distributed transaction log ("DT log") on stable storage; nothing else
 * survives a crash.
 */
interface Coordinator {
  log: ('start' | Decision)[]
  /** The participants that have voted yes. */
  yes: NodeId[]
}

interface Participant {
  log: ('yes' | Decision)[]
}

// ---- The coordinator

export const coordinator = defineNode<Coordinator, Message>('coordinator', {
  initial: () => ({ log: [], yes: [] }),
  persistent: ['log'],

  boot(coordinator, ctx) {
    if (coordinator.log.length === 0) {
      // 1. Voting opens: every participant gets a VOTE-REQ.
      coordinator.log.push('start')
      ctx.broadcast({ type: 'voteReq' }, others(ctx))
      ctx.after(ms(50), 'wait')
    }
    // <recover-coordinator>
    // It crashed before deciding, so it may decide Abort.
    else if (!hasDecided(coordinator)) decide(coordinator, 'abort', ctx)
    // </recover-coordinator>
  },

  // 3. Commit takes a YES from every participant; a single NO, or the timeout, means Abort. The
  //    decision goes out to the participants as COMMIT or ABORT.
  on: {
    yes(coordinator, _message, ctx) {
      // <collect-votes>
      if (!coordinator.yes.includes(ctx.from)) coordinator.yes.push(ctx.from)
      if (coordinator.yes.length === others(ctx).length) decide(coordinator, 'commit', ctx)
      // </collect-votes>
    },
    no(coordinator, _message, ctx) {
      decide(coordinator, 'abort', ctx)
    },
    decisionReq: tellDecision,
  },
  timeout: { wait: (coordinator, ctx) => decide(coordinator, 'abort', ctx) },
})

function decide(coordinator: Coordinator, decision: Decision, ctx: Ctx): void {
  // <decide-once>
  if (hasDecided(coordinator)) return
  // </decide-once>
  coordinator.log.push(decision)
  ctx.broadcast({ type: decision }, others(ctx))
}

// ---- A participant

export const participant = defineNode<Participant, Message>('participant', {
  initial: () => ({ log: [] }),
  // A vote is in the log before it is sent.
  // <dt-log>
  persistent: ['log'],
  // </dt-log>

  boot: askForDecision,

  on: {
    // 2. The reply to VOTE-REQ is YES or NO. One NO rules out Commit, so its sender need not wait
    //    for the coordinator, and logs Abort at once.
    voteReq(participant, _message, ctx) {
      if (participant.log.length > 0) return
      const isAble = ctx.random.chance(9, 10)
      participant.log.push(isAble ? 'yes' : 'abort')
      ctx.reply({ type: isAble ? 'yes' : 'no' })
      ctx.after(ms(50), 'wait')
    },

    // 4. After a YES, the outcome is no longer up to this participant. It adopts the decision that
    //    arrives, COMMIT or ABORT.
    commit: (participant) => follow(participant, 'commit'),
    abort: (participant) => follow(participant, 'abort'),

    // The cooperative termination protocol: a process that has decided sends its decision. One that
    // has not voted may decide Abort and send that. One that is also uncertain cannot help.
    decisionReq(participant, message, ctx) {
      // <help-others>
      if (participant.log.length === 0) participant.log.push('abort')
      // </help-others>
      tellDecision(participant, message, ctx)
    },
  },

  // 4. (continued) Between its YES and the decision, a participant is uncertain: it must not decide
  //    alone, but it can ask the others.
  timeout: { wait: askForDecision },
})

function follow(participant: Participant, decision: Decision): void {
  if (!hasDecided(participant)) participant.log.push(decision)
}

function askForDecision(participant: Participant, ctx: Ctx): void {
  // <uncertain>
  if (participant.log.at(-1) !== 'yes') return
  ctx.broadcast({ type: 'decisionReq' }, others(ctx))
  ctx.after(ms(50), 'wait')
  // </uncertain>
}

// ---- Both

function hasDecided({ log }: Coordinator | Participant): boolean {
  return log.some((record) => record === 'commit' || record === 'abort')
}

function tellDecision({ log }: Coordinator | Participant, _message: Message, ctx: Ctx): void {
  const last = log.at(-1)
  if (last === 'commit' || last === 'abort') ctx.reply({ type: last })
}

/** For the coordinator, these are all the participants. */
function others({ nodes, self }: Ctx): NodeId[] {
  return nodes.filter((node) => node !== self)
}

// ---- A scenario to run it in: npx lightcone run two-phase-commit.ts

const participants = ['alice', 'bob', 'carol']

/** Adapts a log for the atomic commitment properties (AC1 to AC5, §7.3). */
function toCommitSteps({ log }: Coordinator | Participant) {
  const details = {
    transaction: 'the transaction',
    coordinator: 'coordinator',
    participants,
    work: null,
  }
  return {
    length: log.length,
    at(index: number): CommitStep | null {
      const type = log[index]!
      return type === 'start' ? null : { type, ...details }
    },
  }
}

const processes = [
  commitProcess(coordinator, toCommitSteps),
  commitProcess(participant, toCommitSteps),
]

export default scenario({
  title: 'Two-phase commit: whatever fails, all processes that decide agree',
  nodes: {
    coordinator: coordinator(),
    alice: participant(),
    bob: participant(),
    carol: participant(),
  },
  network: { latency: uniform(ms(1), ms(10)), loss: percent(3), duplication: percent(10) },
  faults: [chaos({ atMost: 4, every: ms(20), lastFor: [ms(1), ms(200)] })],
  healAt: ms(500),
  until: seconds(2),
  holds: [
    commitAgreement(processes),
    noReversal(processes),
    commitOnlyIfAllVotedYes(processes),
    allDecideAfterRepair(processes, { within: seconds(1) }),
  ],
  reaches: [
    sometimes('all commit', participant, (all) => all.every(({ log }) => log.includes('commit'))),
  ],
})
