import {
  always,
  at,
  type Context,
  crash,
  crashes,
  defineNode,
  each,
  exponential,
  lateMessages,
  type Micros,
  ms,
  type NodeSpec,
  part,
  percent,
  scenario,
  seconds,
  sometimes,
  traceProperty,
} from 'lightcone'
import {
  backend,
  balancerClient,
  loadBalancingCluster,
  type ServingMessage,
} from 'lightcone/load-balancing'

const deadline = ms(60)
const calls = ['accounts', 'stock', 'orders']

const service = loadBalancingCluster({
  servers: 2,
  backend: { work: exponential({ mean: ms(15) }), calls },
})

interface App {
  /** The send time of each unanswered request, by its key. */
  readonly pending: Record<string, Micros>
  error: string | null
}

type Ctx = Context<never, object, 'request'>

const client = part('service', balancerClient, {
  options: () => ({ ...service.client, deadline }),
  answered(state: App, { type }: { type: string }, ctx: Ctx, key: string) {
    if (!(key in state.pending)) state.error = `${key} is answered twice`
    delete state.pending[key]
    ctx.note(`the client gets a ${type}`)
    if (type === 'response') ctx.output({ type: 'served', key })
  },
})

const app = defineNode<App, never, object, 'request'>('app', {
  initial: () => ({ pending: {}, error: null }),
  parts: [client],
  boot: (_state, ctx) => ctx.after(ms(1), 'request'),
  timeout: {
    request(state, ctx) {
      for (const [key, sentAt] of Object.entries(state.pending))
        if (ctx.now > sentAt + deadline) state.error = `${key} has no answer at its deadline`
      const key = `key${ctx.now}`
      state.pending[key] = ctx.now
      client.ask(state, ctx, { type: 'request', key }, key)
      ctx.after([ms(1), ms(50)], 'request')
    },
  },
})

/** Each call follows the success of the one before, and the client's success follows the last. */
const callsAreMadeInOrder = traceProperty<
  { keysByCall: Map<string, string>; successes: Set<string> },
  { type: 'served'; key: string },
  ServingMessage
>('calls are made in order', {
  memory: () => ({ keysByCall: new Map(), successes: new Set() }),
  onSend({ keysByCall, successes }, { from, to, message }) {
    if (message.type === 'response' && calls.includes(from))
      successes.add(`${from} ${keysByCall.get(`${to} ${message.id}`)}`)
    if (message.type !== 'request' || !calls.includes(to)) return null
    keysByCall.set(`${from} ${message.id}`, message.key)
    const previous = calls[calls.indexOf(to) - 1]
    return (
      previous === undefined ||
      successes.has(`${previous} ${message.key}`) ||
      `${from} calls ${to} for ${message.key} before ${previous} has served it`
    )
  },
  onOutput: ({ successes }, { value: { key } }) =>
    successes.has(`${calls.at(-1)} ${key}`) || `${key} succeeds without its last call`,
})

/** A late response to a request from before a restart must not match a new request. */
const requestIdsAreUnique = traceProperty<Set<string>, never, ServingMessage>(
  'request ids are unique',
  {
    memory: () => new Set(),
    onSend(used, { from, message }) {
      if (message.type !== 'request') return null
      const key = `${from} ${message.id}`
      if (used.has(key)) return `${from} reuses the request id ${message.id}`
      used.add(key)
      return true
    },
  },
)

const downstream = backend({ work: ms(2), errors: percent(10) })

export default scenario({
  title: 'A nested client gets one answer by its deadline, and a success only after every call',
  nodes: {
    ...service.nodes,
    ...Object.fromEntries(calls.map((id) => [id, downstream])),
    app: app(),
  } as Record<string, NodeSpec>,
  network: { duplication: percent(5) },
  faults: [
    crashes({ nodes: ['app', 'lb'], atMost: 2, every: ms(200), downFor: [ms(1), ms(30)] }),
    ...['app', 'lb', 'n1'].map((node) => at(ms(500), crash(node, { lasts: ms(1) }))),
    lateMessages({ every: ms(50), by: [ms(10), ms(200)] }),
  ],
  until: seconds(1),
  holds: [
    always(
      'each request is answered once, by its deadline',
      app,
      each(({ error }) => error ?? true),
    ),
    callsAreMadeInOrder,
    requestIdsAreUnique,
  ],
  reaches: [sometimes('the client gets a response'), sometimes('the client gets a reject')],
})
