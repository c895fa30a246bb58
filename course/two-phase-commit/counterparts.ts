/**
 * The other side of a transaction, for judges. Students receive the judges, so these nodes behave
 * like those of the solutions but share no code with them: each is a table of transitions.
 */
import { type Context, defineNode, ms, type NodeId } from 'lightcone'

/** The latest record of a log. */
type Phase = 'empty' | 'start' | 'yes' | 'commit' | 'abort'
type Message = { type: 'voteReq' | 'yes' | 'no' | 'commit' | 'abort' | 'decisionReq' }
type Ctx = Context<Message>
type Input = Message['type'] | 'boot' | 'timeout' | 'unanimous'

/** The state of the nodes in the starter code, which an answer's fault conditions may read. */
interface Process {
  log: Phase[]
  yes: NodeId[]
}

interface Transition {
  readonly next?: Phase
  readonly reply?: Message['type']
  readonly broadcast?: Message['type']
  readonly waits?: true
}

type Transitions = Partial<Record<Input, Transition | ((ctx: Ctx) => Transition)>>

function defineProcess(kind: string, undecided: Partial<Record<Phase, Transitions>>) {
  const table: typeof undecided = {
    ...undecided,
    commit: { decisionReq: { reply: 'commit' } },
    abort: { decisionReq: { reply: 'abort' } },
  }
  const step = (state: Process, input: Input, ctx: Ctx) => {
    const entry = table[state.log.at(-1) ?? 'empty']?.[input] ?? {}
    const { next, reply, broadcast, waits } = typeof entry === 'function' ? entry(ctx) : entry
    const everyoneElse = ctx.nodes.filter((id) => id !== ctx.self)
    if (next) state.log.push(next)
    if (reply) ctx.reply({ type: reply })
    if (broadcast) ctx.broadcast({ type: broadcast }, everyoneElse)
    if (waits) ctx.after(ms(50), 'wait')
  }
  const receive = (state: Process, { type }: Message, ctx: Ctx) => {
    if (type === 'yes') state.yes = [...new Set(state.yes).add(ctx.from)]
    step(
      state,
      type === 'yes' && state.yes.length + 1 === ctx.nodes.length ? 'unanimous' : type,
      ctx,
    )
  }
  const types = ['voteReq', 'yes', 'no', 'commit', 'abort', 'decisionReq']
  return defineNode<Process, Message>(kind, {
    initial: () => ({ log: [], yes: [] }),
    persistent: ['log'],
    boot: (state, ctx) => step(state, 'boot', ctx),
    on: Object.fromEntries(types.map((type) => [type, receive])),
    timeout: { wait: (state, ctx) => step(state, 'timeout', ctx) },
  })
}

const announce = (decision: 'commit' | 'abort') => ({ next: decision, broadcast: decision })

export const coordinator = defineProcess('coordinator', {
  empty: { boot: { next: 'start', broadcast: 'voteReq', waits: true } },
  start: {
    unanimous: announce('commit'),
    no: announce('abort'),
    timeout: announce('abort'),
    boot: announce('abort'),
  },
})

const follow: Transitions = { commit: { next: 'commit' }, abort: { next: 'abort' } }
const ask: Transition = { broadcast: 'decisionReq', waits: true }

/** One time in ten, it votes no. */
export const participant = defineProcess('participant', {
  empty: {
    ...follow,
    voteReq: ({ random }) =>
      random.chance(9, 10)
        ? { next: 'yes', reply: 'yes', waits: true }
        : { next: 'abort', reply: 'no', waits: true },
    decisionReq: { next: 'abort', reply: 'abort' },
  },
  yes: { ...follow, boot: ask, timeout: ask },
})
