import {
  always,
  at,
  chaos,
  cluster,
  constant,
  crash,
  crashes,
  defineNode,
  each,
  eventuallyAlways,
  lateMessages,
  ms,
  type NodeSpec,
  part,
  percent,
  poisson,
  scenario,
  seconds,
  sometimes,
  uniform,
} from 'lightcone'
import {
  type CachingBug,
  cachingCluster,
  database,
  type Items,
  memcached,
  readersSeeTheLastWrite,
  type WebServerOptions,
  webServer,
  writersReadTheirWrites,
} from 'lightcone/caching'

/** The LRU list links every item exactly once, and no more items than the capacity. */
function checkList({ byKey, count, oldest, newest }: Items, capacity: number): boolean {
  let [length, last] = [0, null as string | null]
  for (let key = oldest; key !== null; key = byKey[key]!.newer) {
    if (byKey[key]?.older !== last || ++length > capacity) return false
    last = key
  }
  return last === newest && length === count && count === Object.keys(byKey).length
}

interface Response {
  readonly type: string
  readonly key: string
  readonly version?: number
  readonly isStale?: boolean
}

interface App {
  /** Requests of this incarnation that await a response. */
  pendingCount: number
  responses: (Response & { readonly request: string })[]
  /** The ids of the reads that the web server completed with a value that was not marked stale. */
  freshReads: number[]
}

const web = part('web', webServer, {
  options: ({ web }: { web: WebServerOptions }) => web,
  answered(state: App, response: Response, _ctx, request?: string) {
    state.pendingCount--
    state.responses.push({ ...response, request: request! })
  },
  changed({ freshReads }: App, { lastRead }) {
    if (lastRead !== null && lastRead.id !== freshReads.at(-1)) freshReads.push(lastRead.id)
  },
})

/** Loads and stores two keys through a nested web server, until shortly after faults end. */
const app = defineNode<App, never, { web: WebServerOptions }, 'request'>('app', {
  client: true,
  initial: () => ({ pendingCount: 0, responses: [], freshReads: [] }),
  parts: [web],
  boot: (_state, ctx) => ctx.after(ms(50), 'request'),
  timeout: {
    request(state, ctx) {
      if (ctx.now > ms(2_300)) return
      const type = ctx.random.chance(1, 4) ? 'store' : 'load'
      const key = ctx.random.pick(['k1', 'k2'])
      state.pendingCount++
      web.ask(state, ctx, { type, key }, `${type} ${key}`)
      ctx.after([0, ms(150)], 'request')
    },
  },
})

const checkResponses = (acceptsStale: boolean, hasFaults: boolean) =>
  eventuallyAlways(
    'every request gets one response, with a version of its key',
    { apps: app, databases: database },
    ({ apps, databases }) => {
      const { pendingCount, responses, freshReads } = apps[0]!
      const unmarked = responses.filter(({ type, isStale }) => type === 'loaded' && !isStale)
      if (unmarked.length !== freshReads.length) return 'a response has the wrong isStale'
      const { log } = databases.find(({ isReplica }) => !isReplica)!
      const wrong = responses.find(({ request, type, key, version, isStale }) => {
        if (type === 'timedOut') return !hasFaults || !request.endsWith(key)
        if (request !== `${type === 'stored' ? 'store' : 'load'} ${key}`) return true
        if (isStale && !acceptsStale) return true
        return version === 0 ? type === 'stored' : log[version! - 1]?.key !== key
      })
      return wrong === undefined ? pendingCount === 0 : `the app got ${JSON.stringify(wrong)}`
    },
  )

/** Request ids count up, so a low one is old. A second takes about a hundred of them. */
const webServersKeepServing = eventuallyAlways(
  'web servers complete their reads and writes',
  webServer,
  each(({ reads, writes, lastRead, lastId }) =>
    [lastRead?.id ?? -Infinity, ...Object.keys({ ...reads, ...writes })].every(
      (id) => lastId - Number(id) < 150,
    ),
  ),
)

export default scenario(
  {
    /** A planted bug, to measure how soon it is found. */
    bug: '',
    servers: 2,
    capacity: 3,
    keys: 4,
    writePercent: 20,
    layout: 'two regions',
    gutter: true,
    acceptsStale: false,
    waits: 2,
    slowDisks: false,
    nemesis: 'none',
  },
  ({ bug, servers, capacity, keys, writePercent, layout, acceptsStale, ...parameters }) => {
    const plant = (...bugs: CachingBug[]) =>
      bugs.includes(bug as CachingBug) && { bug: bug as CachingBug }
    const cache = {
      capacity,
      leaseFor: ms(300),
      ...plant('stores-without-a-token', 'leases-to-every-miss', 'adds-without-hold-off'),
    }
    const hasFarRegion = layout === 'two regions'
    const isCold = layout === 'cold cluster'
    // A crash erases a cold cache's hold-off, and a fault can outlast it.
    const nemesis = isCold ? 'none' : parameters.nemesis
    const hasGutter = parameters.gutter && nemesis !== 'none'
    const near = cachingCluster({
      servers,
      cache,
      database: { work: uniform(ms(1), ms(40)), replicas: hasFarRegion ? ['replica'] : [] },
    })
    const policy = {
      acceptsStale,
      waits: parameters.waits,
      databaseTimeout: ms(400),
      ...(hasGutter && { gutter: ['gutter'] }),
      ...plant('deletes-before-writing'),
    }
    const load = { ...policy, arrivals: poisson(35), keys, writes: percent(writePercent) }
    const nodes: Record<string, NodeSpec> = {
      ...near.nodes,
      ...cluster(2, webServer({ ...load, ...near.client }), 'web'),
      app: app({ web: { ...policy, ...near.client } }),
      ...(hasGutter && { gutter: memcached({ ...cache, ttl: ms(150) }) }),
      ...(hasFarRegion && {
        replica: database({
          isReplica: true,
          caches: ['far'],
          ...plant('leaves-invalidation-to-writers'),
        }),
        far: memcached(cache),
        remote: webServer({ ...load, caches: ['far'], database: 'replica', master: 'db' }),
      }),
      ...(isCold && {
        db: database({ caches: [...near.client.caches, 'cold'] }),
        cold: memcached({ ...cache, holdOff: ms(200) }),
        young: webServer({ ...load, caches: ['cold'], warm: near.client.caches, database: 'db' }),
      }),
    }
    const late = lateMessages({ every: ms(30), by: [ms(20), seconds(1)] })
    const faultsByNemesis = {
      none: [],
      'dead cache': [at(ms(300), crash('cache1'))],
      chaos: [chaos({ every: ms(150), lastFor: [ms(10), ms(600)], include: ['clockJump'] }), late],
      restarts: [crashes({ atMost: 3, every: ms(100), downFor: [ms(1), ms(30)] }), late],
    }
    return {
      title:
        'Caches keep no invalidated value, and readers catch up, for random layouts and faults',
      unboundedOutages: true,
      swarm: {
        servers: [1, 2],
        capacity: [2, 3, 100],
        keys: [1, 4, 8],
        writePercent: [3, 10, 30],
        layout: ['one region', 'two regions', 'two regions', 'cold cluster'],
        gutter: [true, false],
        acceptsStale: [false, false, true],
        waits: [0, 2],
        slowDisks: [true, false],
        nemesis: ['none', 'none', 'chaos', 'chaos', 'restarts', 'restarts', 'dead cache'],
      },
      nodes,
      network: {
        latency: uniform(ms(1), ms(10)),
        ...(hasFarRegion && { links: { 'db>replica': { latency: constant(ms(80)) } } }),
        ...(isCold && { links: { 'db>cache1': { latency: constant(ms(80)) } } }),
      },
      ...(parameters.slowDisks ? { storage: { persist: ms(2) } } : {}),
      faults: faultsByNemesis[nemesis as keyof typeof faultsByNemesis],
      // Without `healAt`, a dead cache stays down and staleness is bounded from the start.
      ...(nemesis === 'chaos' || nemesis === 'restarts' ? { healAt: seconds(2) } : {}),
      until: ms(3_200),
      holds: [
        ...near.safety,
        ...near.liveness,
        checkResponses(acceptsStale, nemesis !== 'none'),
        webServersKeepServing,
        readersSeeTheLastWrite(ms(350)),
        ...(nemesis === 'none' ? [writersReadTheirWrites] : []),
        always(
          'the LRU list is intact',
          memcached,
          each(({ items }) => checkList(items, capacity)),
        ),
      ],
      reaches: [sometimes('a set is refused'), sometimes('a reader waits for a fill')],
    }
  },
)
