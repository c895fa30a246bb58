/**
 * A participant of two-phase commit, following §7.4 of Bernstein, Hadzilacos and Goodman,
 * "Concurrency Control and Recovery in Database Systems", 1987.
 */
import { type Context, defineNode, ms, type NodeId } from 'lightcone'

type Decision = 'commit' | 'abort'

type Message =
  | { type: 'voteReq' }
  | { type: 'yes' }
  | { type: 'no' }
  | { type: 'commit' }
  | { type: 'abort' }
  | { type: 'decisionReq' }

type Ctx = Context<Message>

/** The log is on stable storage; nothing else survives a crash. */
interface Participant {
  log: ('yes' | Decision)[]
}

export const participant = defineNode<Participant, Message>('participant', {
  initial: () => ({ log: [] }),
  // A vote is in the log before it is sent.
  persistent: ['log'],

  boot: askForDecision,

  on: {
    // 2. The reply to VOTE-REQ is YES or NO. One NO rules out Commit, so its sender need not wait
    //    for the coordinator, and logs Abort at once.
    voteReq(participant, _message, ctx) {
      // <vote-once>
      if (participant.log.length > 0) return
      // </vote-once>
      const isAble = ctx.random.chance(9, 10)
      participant.log.push(isAble ? 'yes' : 'abort')
      ctx.reply({ type: isAble ? 'yes' : 'no' })
      ctx.after(ms(50), 'wait')
    },

    // 4. After a YES, the outcome is no longer up to this participant. It adopts the decision that
    //    arrives, COMMIT or ABORT.
    commit: (participant) => follow(participant, 'commit'),
    abort: (participant) => follow(participant, 'abort'),

    // The cooperative termination protocol: a process that has decided sends its decision.
    decisionReq(participant, message, ctx) {
      // <help-others>
      // One that has not voted decides Abort. One that is also uncertain cannot help.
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
  if (participant.log.at(-1) !== 'yes') return
  ctx.broadcast({ type: 'decisionReq' }, others(ctx))
  ctx.after(ms(50), 'wait')
}

function hasDecided({ log }: Participant): boolean {
  return log.some((record) => record === 'commit' || record === 'abort')
}

function tellDecision({ log }: Participant, _message: Message, ctx: Ctx): void {
  const last = log.at(-1)
  if (last === 'commit' || last === 'abort') ctx.reply({ type: last })
}

/** The coordinator and the other participants. */
function others({ nodes, self }: Ctx): NodeId[] {
  return nodes.filter((node) => node !== self)
}
