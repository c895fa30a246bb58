import {
  always,
  type Context,
  chaos,
  clockSkews,
  cluster,
  crashes,
  defineNode,
  each,
  eventually,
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
import { chubbyClient, chubbyCluster, type Sequencer } from 'lightcone/chubby'

// Clients increment a cached counter without `ifGeneration`. Only the sequencer of another file's
// lock prevents lost updates. That file is ephemeral, and clients also delete it under its holder.

const driftBound = 50_000
const cell = chubbyCluster({ servers: 3, lease: ms(600), masterLease: ms(400), driftBound })
const counter = '/ls/local/counter'
const lock = '/ls/local/lock'
const healAt = seconds(4)

interface Client {
  sequencer: Sequencer | null
  /** The latest count that it has read. */
  count: number
  /** The count minus the content generation, for each read. A lost update changes it. */
  offsets: number[]
  isDone: boolean
}

interface Response {
  readonly type: 'done' | 'refused' | 'modified' | 'failOver'
  readonly value?: unknown
}

/** The step of an increment, and its operation in the history. */
interface Step {
  readonly name: 'open' | 'openLock' | 'acquire' | 'read' | 'write' | 'unlock' | 'peek'
  readonly operation?: number
}

type Ctx = Context<never, object, 'start'>

const session = part('session', chubbyClient, {
  options: () => ({ ...cell.client, driftBound, gracePeriod: ms(900), retryEvery: ms(100) }),
  answered(state: Client, response: Response, ctx: Ctx, step: Step) {
    if (response.type === 'done') advance(state, response.value, step, ctx)
    else if (response.type === 'refused' && step.name !== 'peek') {
      if (step.name === 'write') ctx.note('an increment is refused')
      scheduleStart(ctx)
    } else if (response.type === 'modified' || response.type === 'failOver')
      read(state, 'peek', ctx)
  },
})

const scheduleStart = (ctx: Ctx) => ctx.after([ms(10), ms(300)], 'start')

function read(state: Client, name: 'read' | 'peek', ctx: Ctx): void {
  const operation = ctx.invoke({ f: 'read' })
  session.ask(state, ctx, { type: 'getContentsAndStat', path: counter }, { name, operation })
}

function advance(state: Client, value: unknown, { name, operation }: Step, ctx: Ctx): void {
  const ask = (next: Step['name'], request: { type: string; [field: string]: unknown }) =>
    session.ask(state, ctx, { path: lock, ...request }, { name: next })
  if (name === 'open') {
    read(state, 'peek', ctx)
    ask('openLock', { type: 'open', create: { ephemeral: true } })
  } else if (name === 'openLock') {
    if (ctx.random.chance(1, 8)) ask('unlock', { type: 'delete' })
    else ask('acquire', { type: 'acquire', lockDelay: ctx.random.pick([0, ms(200)]) })
  } else if (name === 'acquire') {
    state.sequencer = value as Sequencer
    read(state, 'read', ctx)
  } else if (name === 'write') {
    ctx.complete(operation!, null)
    state.isDone = ctx.now > healAt
    // A writer gets no event for its own write.
    read(state, 'peek', ctx)
    ask('unlock', { type: ctx.random.pick(['release', 'delete']) })
  } else if (name === 'unlock') {
    if (!state.isDone) scheduleStart(ctx)
  } else {
    const { contents, contentGeneration } = value as { contents: string; contentGeneration: number }
    state.count = Number(contents)
    const offset = state.count - contentGeneration
    if (!state.offsets.includes(offset)) state.offsets.push(offset)
    ctx.complete(operation!, state.count === 0 ? null : state.count)
    if (name === 'read') increment(state, ctx)
  }
}

function increment(state: Client, ctx: Ctx): void {
  const { count, sequencer } = state
  session.ask(
    state,
    ctx,
    { type: 'setContents', path: counter, contents: `${count + 1}`, sequencer },
    { name: 'write', operation: ctx.invoke({ f: 'write', value: count + 1 }) },
  )
}

const client = defineNode<Client, never, object, 'start'>('client', {
  client: true,
  initial: () => ({ sequencer: null, count: 0, offsets: [], isDone: false }),
  persistent: ['offsets'],
  parts: [session],
  boot: (_state, ctx) => scheduleStart(ctx),
  timeout: {
    start(state, ctx) {
      const request = { type: 'open', path: counter, create: { contents: '0' } }
      session.ask(state, ctx, request, { name: 'open' })
    },
  },
  steady: ['start'],
})

const clients = cluster(3, client(), 'c')
const clientIds = Object.keys(clients)

export default scenario({
  title: 'A sequencer protects a cached counter, although the lock is deleted under its holder',
  nodes: { ...cell.nodes, ...clients },
  storage: { persist: ms(1) },
  faults: [
    chaos({ nodes: cell.servers, atMost: 3, every: seconds(1), lastFor: [ms(20), ms(900)] }),
    pauses({ nodes: clientIds, every: ms(900), lastFor: [ms(200), seconds(2)] }),
    crashes({ nodes: clientIds, every: seconds(3), downFor: [ms(1), ms(200)] }),
    clockSkews({
      nodes: [...cell.servers, ...clientIds],
      every: ms(700),
      lastFor: [ms(500), seconds(2)],
      kinds: ['clockDrift'],
      drift: driftBound,
    }),
    lateMessages({ every: ms(200), by: [ms(20), ms(1_500)] }),
  ],
  healAt,
  until: seconds(9),
  holds: [
    ...cell.safety,
    ...cell.liveness,
    linearizable(registerModel()),
    always(
      'no increment is lost',
      client,
      each(({ offsets }) => offsets.length <= 1),
    ),
    eventually('every client increments, and events tell all the last count', client, (states) =>
      states.every(({ isDone, count }) => isDone && count === states[0]!.count),
    ),
  ],
  reaches: [sometimes('an increment is refused')],
})
