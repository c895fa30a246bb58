import {
  always,
  at,
  type Context,
  cluster,
  crash,
  defineNode,
  eventually,
  ms,
  part,
  scenario,
  seconds,
  sometimes,
} from 'lightcone'
import {
  type ZookeeperAnswer,
  type ZookeeperClient,
  zookeeper,
  zookeeperClient,
} from 'lightcone/zookeeper'

interface Runner {
  hasPassed: boolean
  /** The session and server of the last connection. */
  at: { session: string | null; server: number } | null
}

type Message = { type: 'ready' }
type Ctx = Context<Message>

const path = '/barrier'
const watchBarrier = { type: 'exists', path, watch: true }

const keeperSession = part('session', zookeeperClient, {
  options: () => ({ servers: ['z3'] }),
  answered(_state: object, answer: ZookeeperAnswer, ctx: Ctx) {
    if (answer.type === 'done' && answer.request.type === 'create')
      ctx.broadcast({ type: 'ready' }, ['r1', 'r2', 'r3'])
  },
})

const keeper = defineNode<{ hasOpened: boolean }, Message, object, 'open'>('keeper', {
  initial: () => ({ hasOpened: false }),
  parts: [keeperSession],
  boot(state, ctx) {
    keeperSession.ask(state, ctx, { type: 'create', path, data: '' })
    ctx.after(ms(1_100), 'open')
  },
  timeout: {
    open(state, ctx) {
      state.hasOpened = true
      keeperSession.ask(state, ctx, { type: 'delete', path })
    },
  },
})

/** The barrier recipe: wait while the znode exists, and check again whenever the watch fires. */
const runnerSession = part('session', zookeeperClient, {
  options: () => ({ servers: ['z1', 'z2'], sessionTimeout: seconds(4) }),
  answered(state: Runner, answer: ZookeeperAnswer, ctx: Ctx) {
    if (answer.type === 'refused') runnerSession.ask(state, ctx, answer.request)
    else if (answer.type === 'changed' || answer.request.type === 'sync')
      runnerSession.ask(state, ctx, watchBarrier)
    else state.hasPassed = answer.value === null
  },
  changed(state: Runner, { status, session, server }: ZookeeperClient, ctx: Ctx) {
    if (status !== 'connected') return
    if (state.at?.session === session && state.at.server !== server) ctx.note('a session has moved')
    state.at = { session, server }
  },
})

const runner = defineNode<Runner, Message>('runner', {
  initial: () => ({ hasPassed: false, at: null }),
  parts: [runnerSession],
  // Without the sync, the runner's server may not have the barrier yet.
  on: { ready: (state, _message, ctx) => runnerSession.ask(state, ctx, { type: 'sync', path }) },
})

export default scenario({
  title:
    'A server dies while its clients wait at a barrier: they reconnect and receive the watch events they missed',
  nodes: { ...cluster(3, zookeeper(), 'z'), keeper: keeper(), ...cluster(3, runner(), 'r') },
  faults: [at(seconds(1), crash('z1'))],
  healAt: seconds(4),
  until: seconds(5),
  holds: [
    always(
      'nobody passes a closed barrier',
      { keeper, runner },
      ({ keeper, runner }) => keeper[0]!.hasOpened || !runner.some(({ hasPassed }) => hasPassed),
    ),
    eventually('all pass', runner, (runners) => runners.every(({ hasPassed }) => hasPassed)),
  ],
  reaches: [sometimes('a session has moved')],
})
