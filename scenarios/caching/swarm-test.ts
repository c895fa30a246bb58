import {
  always,
  at,
  chaos,
  cluster,
  constant,
  crash,
  crashes,
  each,
  lateMessages,
  ms,
  type NodeSpec,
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
    const load = {
      arrivals: poisson(35),
      keys,
      writes: percent(writePercent),
      acceptsStale,
      waits: 2,
      ...(hasGutter && { gutter: ['gutter'] }),
      ...plant('deletes-before-writing'),
    }
    const nodes: Record<string, NodeSpec> = {
      ...near.nodes,
      ...cluster(2, webServer({ ...load, ...near.client }), 'web'),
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
      swarm: {
        servers: [1, 2],
        capacity: [2, 3, 100],
        keys: [1, 4, 8],
        writePercent: [3, 10, 30],
        layout: ['one region', 'two regions', 'two regions', 'cold cluster'],
        gutter: [true, false],
        acceptsStale: [false, false, true],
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
      until: seconds(3),
      holds: [
        ...near.safety,
        ...near.liveness,
        readersSeeTheLastWrite(ms(350)),
        ...(nemesis === 'none' ? [writersReadTheirWrites] : []),
        always(
          'the LRU list is intact',
          memcached,
          each(({ items }) => checkList(items, capacity)),
        ),
      ],
      reaches: [sometimes('a set is refused')],
    }
  },
)
