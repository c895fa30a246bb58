import {
  chaos,
  constant,
  crashes,
  defineNode,
  eventuallyAlways,
  lateMessages,
  ms,
  part,
  partitions,
  scenario,
  seconds,
  uniform,
} from 'lightcone'
import {
  additions,
  type CrdtBug,
  type CrdtClientOptions,
  type CrdtOptions,
  crdtClient,
  crdtCluster,
  crdtReplica,
  crdtSession,
  elements,
  gCounter,
  growth,
  gSet,
  lwwRegister,
  mvRegister,
  orSet,
  pnCounter,
  writes,
} from 'lightcone/crdts'

const operations = 10
const until = seconds(10)

const types: Record<string, [CrdtOptions['data'], CrdtClientOptions['updates']]> = {
  gCounter: [gCounter, growth],
  pnCounter: [pnCounter, additions],
  lwwRegister: [lwwRegister, writes],
  mvRegister: [mvRegister, writes],
  gSet: [gSet, (random) => ({ f: 'add', value: `element ${random.int(1, 20)}` })],
  orSet: [orSet, elements],
}

interface App {
  /** How many updates it has requested, in all incarnations. */
  updateCount: number
  /** The numbers of the acknowledged updates. */
  acknowledged: number[]
  /** Requests of this incarnation that await a response. */
  pendingCount: number
  lastRead: unknown
}

const session = part('session', crdtSession, {
  options: () => ({ replica: 'n2' }),
  answered(state: App, response: { type: string; value?: unknown }, _ctx, number?: number) {
    state.pendingCount--
    if (response.type === 'updated') state.acknowledged.push(number!)
    else state.lastRead = response.value
  },
})

/** Sends overlapping updates through a session, each tagged with its number, and a late read. */
const app = defineNode<App, never, Pick<CrdtClientOptions, 'updates'>, 'update' | 'read'>('app', {
  client: true,
  initial: () => ({ updateCount: 0, acknowledged: [], pendingCount: 0, lastRead: null }),
  persistent: ['updateCount', 'acknowledged'],
  parts: [session],
  boot(_state, ctx) {
    ctx.after([0, ms(200)], 'update')
    ctx.after(until - ms(200) - ctx.now, 'read')
  },
  timeout: {
    update(state, ctx) {
      if (state.updateCount === operations) return
      const tag = ++state.updateCount
      const update = { ...(ctx.options.updates(ctx.random, ctx.self, tag) as object), tag }
      state.pendingCount++
      session.ask(state, ctx, { type: 'update', update }, tag)
      ctx.after([0, ms(400)], 'update')
    },
    read(state, ctx) {
      state.pendingCount++
      session.ask(state, ctx, { type: 'read' })
    },
  },
})

const checkEnd = (data: CrdtOptions['data']) =>
  eventuallyAlways(
    'every request is answered, and every acknowledged update is applied once',
    { clients: crdtClient, apps: app, replicas: crdtReplica },
    ({ clients, apps, replicas }) => {
      const { known, data: merged } = replicas[0]!
      const tags = Object.values(known).flatMap(
        ({ update }) => (update as { tag?: number }).tag ?? [],
      )
      if (new Set(tags).size < tags.length) return 'an update of a session is applied twice'
      for (const { acknowledged, pendingCount, lastRead } of apps) {
        if (pendingCount !== 0) return `a session owes ${pendingCount} responses`
        if (!acknowledged.every((tag) => tags.includes(tag)))
          return 'an update of a session is lost'
        if (JSON.stringify(lastRead) !== JSON.stringify(data().value(merged)))
          return 'the last read is stale'
      }
      return (
        clients.every(({ acknowledged }) => acknowledged.length === operations) &&
        Object.keys(known).length === operations * clients.length + tags.length &&
        replicas.every(({ fresh: pendingDelta }) => pendingDelta === null)
      )
    },
  )

export default scenario(
  {
    /** A planted bug, to measure how soon it is found. */
    bug: '',
    type: 'pnCounter',
    servers: 3,
    deltas: true,
    /** Clients update at the same instants, so that timestamps tie. */
    lockstep: false,
    slowDisks: false,
    nemesis: 'chaos',
  },
  ({ bug, type, servers, deltas, lockstep, slowDisks, nemesis }) => {
    const [data, updates] = types[type]!
    const crdt = crdtCluster({ ...(bug !== '' && { bug: bug as CrdtBug }), data, servers, deltas })
    const thinkTime = [lockstep ? ms(100) : 0, lockstep ? ms(100) : ms(250)] as const
    const clients = Object.fromEntries(
      crdt.servers.map((replica, index) => [
        `client${index + 1}`,
        crdtClient({ replica, updates, operations, thinkTime }),
      ]),
    )
    const lastFor = [ms(10), ms(800)] as const
    const downFor = [ms(1), ms(100)] as const
    const faultsByNemesis = {
      chaos: [chaos({ every: ms(150), lastFor, include: ['clockJump', 'clockDrift'] })],
      partitions: [partitions({ every: ms(200), lastFor })],
      restarts: [
        crashes({ atMost: servers, every: ms(150), downFor }),
        crashes({ nodes: ['client1', 'app'], every: ms(500), downFor }),
      ],
    }
    return {
      title: 'Every data type matches its specification and converges, under random faults',
      unboundedOutages: true,
      swarm: {
        type: [...Object.keys(types), 'orSet', 'lwwRegister'],
        servers: [2, 3, 4],
        deltas: [true, true, false],
        lockstep: [true, false],
        slowDisks: [false, false, true],
        nemesis: Object.keys(faultsByNemesis),
      },
      nodes: { ...crdt.nodes, ...clients, app: app({ updates }) },
      network: { latency: lockstep ? constant(ms(2)) : uniform(ms(1), ms(60)) },
      ...(slowDisks ? { storage: { persist: ms(2) } } : {}),
      faults: [
        ...faultsByNemesis[nemesis as keyof typeof faultsByNemesis],
        lateMessages({ every: ms(100), by: [ms(20), seconds(1)] }),
      ],
      healAt: seconds(2),
      until,
      holds: [...crdt.safety, ...crdt.liveness, checkEnd(data)],
    }
  },
)
