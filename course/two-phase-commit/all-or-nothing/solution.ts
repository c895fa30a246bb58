/**
 * The coordinator of two-phase commit, following §7.4 of Bernstein, Hadzilacos and Goodman,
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
interface Coordinator {
  log: ('start' | Decision)[]
  /** The participants that have voted yes. */
  yes: NodeId[]
}

export const coordinator = defineNode<Coordinator, Message>('coordinator', {
  initial: () => ({ log: [], yes: [] }),
  persistent: ['log'],

  // In this exercise, the coordinator never crashes.
  boot(coordinator, ctx) {
    // 1. Voting opens: every participant gets a VOTE-REQ.
    coordinator.log.push('start')
    ctx.broadcast({ type: 'voteReq' }, others(ctx))
    ctx.after(ms(50), 'wait')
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
  if (hasDecided(coordinator)) return
  coordinator.log.push(decision)
  ctx.broadcast({ type: decision }, others(ctx))
}

function hasDecided({ log }: Coordinator): boolean {
  return log.some((record) => record === 'commit' || record === 'abort')
}

function tellDecision({ log }: Coordinator, _message: Message, ctx: Ctx): void {
  const last = log.at(-1)
  if (last === 'commit' || last === 'abort') ctx.reply({ type: last })
}

/** All the participants. */
function others({ nodes, self }: Ctx): NodeId[] {
  return nodes.filter((node) => node !== self)
}
