import {
  always,
  type Context,
  chaos,
  cluster,
  crashes,
  defineNode,
  eventuallyAlways,
  lateMessages,
  linearizable,
  ms,
  part,
  pauses,
  registerModel,
  scenario,
  seconds,
  sometimes,
} from 'lightcone'
import { zookeeperClient, zookeeperCluster } from 'lightcone/zookeeper'

// Each write is a `multi` that sets a register and creates a receipt. Clients pipeline `sync` and
// `getData` behind it, and follow the receipts with a watch alone. Servers take a snapshot every few
// transactions, and may all be down at once.

const ensemble = zookeeperCluster({ servers: 3, tick: ms(100), snapCount: 4, finalizeWait: ms(20) })
const healAt = seconds(5)

interface Client {
  writeCount: number
  /** The receipts of the writes that were acknowledged, and of those that were refused for good. */
  acknowledged: string[]
  refused: string[]
  /** The receipts that it last read. */
  receipts: readonly string[]
  /** The operation of the last `sync` that succeeded. */
  synced: number | null
  version: number
}

interface Response {
  readonly type: 'done' | 'refused' | 'changed'
  readonly value?: unknown
  readonly why?: string
}

type Step =
  | { readonly name: 'create' | 'list' }
  | { readonly name: 'sync' | 'read'; readonly operation: number }
  | { readonly name: 'write'; readonly operation: number; readonly receipt: string }

type Ctx = Context<never, object, 'write' | 'list'>

const session = part('session', zookeeperClient, {
  options: () => ({ ...ensemble.client, sessionTimeout: ms(600) }),
  answered(state: Client, response: Response, ctx: Ctx, step: Step) {
    const isDone = response.type === 'done'
    if (step.name === 'list') {
      if (isDone) state.receipts = response.value as string[]
      else ctx.after(ms(20), 'list')
    } else if (step.name === 'write') recordWrite(state, response, step, ctx)
    else if (step.name === 'sync' && isDone) state.synced = step.operation
    else if (step.name === 'read' && isDone && state.synced === step.operation) {
      const { data, stat } = response.value as { data: string; stat: { version: number } }
      state.version = stat.version
      ctx.complete(step.operation, data === '' ? null : data)
    }
  },
})

function recordWrite(
  state: Client,
  { type, why }: Response,
  { operation, receipt }: Extract<Step, { name: 'write' }>,
  ctx: Ctx,
): void {
  if (type === 'done') {
    state.acknowledged.push(receipt)
    ctx.complete(operation, null)
  } else if (why !== 'connectionLoss') {
    state.refused.push(receipt)
    ctx.note(`a write is refused with ${why}`)
    ctx.fail(operation)
  }
}

function write(state: Client, ctx: Ctx): void {
  const ask = (request: { type: string; [field: string]: unknown }, step: Step) =>
    session.ask(state, ctx, { path: '/register', ...request }, step)
  if (state.acknowledged.length === 0) ask({ type: 'create', data: '' }, { name: 'create' })
  const receipt = `${ctx.self}-${++state.writeCount}`
  // A failing version check comes last, so that the creation has to be rolled back.
  const condition = ctx.random.chance(1, 3) ? { version: state.version } : {}
  const operations = [
    { type: 'create', path: `/register/${receipt}`, data: '' },
    { type: 'setData', path: '/register', data: receipt, ...condition },
  ]
  const operation = ctx.invoke({ f: 'write', value: receipt })
  session.ask(state, ctx, { type: 'multi', operations }, { name: 'write', operation, receipt })
  const read = ctx.invoke({ f: 'read' })
  ask({ type: 'sync' }, { name: 'sync', operation: read })
  ask({ type: 'getData' }, { name: 'read', operation: read })
  if (ctx.now < healAt + seconds(1)) ctx.after([ms(50), ms(700)], 'write')
}

const client = defineNode<Client, never, object, 'write' | 'list'>('client', {
  client: true,
  initial: () => ({
    writeCount: 0,
    acknowledged: [],
    refused: [],
    receipts: [],
    synced: null,
    version: 0,
  }),
  persistent: ['writeCount', 'acknowledged', 'refused'],
  parts: [session],
  boot(_state, ctx) {
    ctx.after([ms(1), ms(300)], 'write')
    ctx.after(ms(300), 'list')
  },
  timeout: {
    write,
    list(state, ctx) {
      const request = { type: 'getChildren', path: '/register', watch: true }
      session.ask(state, ctx, request, { name: 'list' })
    },
  },
})

const clients = cluster(3, client(), 'c')
const clientIds = Object.keys(clients)

export default scenario({
  title: 'Receipts match the responses, reads after sync are current, and a watch misses nothing',
  nodes: { ...ensemble.nodes, ...clients },
  storage: { persist: ms(2) },
  faults: [
    chaos({
      nodes: ensemble.servers,
      atMost: 3,
      every: ms(700),
      lastFor: [ms(20), ms(900)],
      include: ['clockJump', 'clockDrift'],
    }),
    pauses({ nodes: clientIds, every: seconds(1), lastFor: [ms(200), ms(1_200)] }),
    crashes({ nodes: clientIds, every: seconds(3), downFor: [ms(1), ms(200)] }),
    lateMessages({ every: ms(400), by: [ms(20), ms(800)] }),
  ],
  healAt,
  until: seconds(10),
  holds: [
    // No client takes a lock, so `--strict` would report the lock properties as not exercised.
    ...ensemble.safety.filter(({ name }) => !name.includes('lock')),
    ...ensemble.liveness,
    linearizable(registerModel()),
    always('a refused write leaves no receipt', client, (states) =>
      states.every(({ refused }) =>
        states.every(({ receipts }) => !refused.some((receipt) => receipts.includes(receipt))),
      ),
    ),
    eventuallyAlways('every client sees every acknowledged receipt', client, (states) =>
      states.every(({ acknowledged }) =>
        states.every(({ receipts }) => acknowledged.every((receipt) => receipts.includes(receipt))),
      ),
    ),
  ],
  reaches: [
    sometimes('a write is refused with sessionExpired'),
    sometimes('a write is refused with badVersion'),
  ],
})
