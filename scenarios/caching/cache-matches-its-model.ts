import {
  always,
  constant,
  crashes,
  defineProgram,
  each,
  eventually,
  ms,
  type Random,
  scenario,
  seconds,
} from 'lightcone'
import { type CachingMessage, type LoggedWrite, memcached } from 'lightcone/caching'

const options = {
  capacity: 2,
  ttl: ms(200),
  leaseFor: ms(60),
  staleFor: ms(40),
  holdOff: ms(30),
  markerFor: ms(150),
}

/** A sequential specification of one cache. Times are in µs. */
class Model {
  /** In order of use, least recent first. */
  private readonly items = new Map<string, { version: number; until: number; isStale: boolean }>()
  private readonly leases = new Map<string, { token: number; until: number }>()
  private readonly deletedAt = new Map<string, number>()
  private markers: { key: string; marker: string; until: number }[] = []
  private position = 0

  /** Returns the expected response, without its id. `token` is the one that the cache has drawn. */
  handle(request: CachingMessage, now: number, token: number): object | null {
    if (request.type === 'log') {
      for (const [index, { key, marker }] of request.writes.entries()) {
        if (request.after + index < this.position) continue
        this.invalidate(key, now)
        this.markers = this.markers.filter((set) => set.key !== key || set.marker !== marker)
      }
      this.position = Math.max(this.position, request.after + request.writes.length)
      return { type: 'caughtUp', position: this.position }
    }
    switch (request.type) {
      case 'get':
        return this.hit(request.key, now) ?? this.miss(request.key, now, token)
      case 'peek':
        return this.hit(request.key, now) ?? { type: 'miss' }
      case 'set':
        if (this.leases.get(request.key)?.token === request.token) this.store(request, now)
        return null
      case 'add': {
        const isHeldOff = now < (this.deletedAt.get(request.key) ?? -Infinity) + options.holdOff
        if (this.find(request.key, now)?.isStale === false || isHeldOff) return { type: 'notAdded' }
        this.store(request, now)
        return { type: 'added', version: request.version }
      }
      case 'delete':
        this.invalidate(request.key, now)
        return { type: 'done' }
      case 'mark':
        this.markers.push({ ...request, until: now + options.markerFor })
        return { type: 'done' }
      default:
        throw new Error(`A cache does not handle ${request.type}`)
    }
  }

  /** An expired item takes up space until its key is used. */
  private find(key: string, now: number) {
    if ((this.items.get(key)?.until ?? Infinity) <= now) this.items.delete(key)
    return this.items.get(key)
  }

  private hit(key: string, now: number) {
    const item = this.find(key, now)
    if (item === undefined || item.isStale) return null
    this.items.delete(key)
    this.items.set(key, item)
    return { type: 'hit', version: item.version }
  }

  private miss(key: string, now: number, token: number) {
    const isMarked = this.markers.some((set) => set.key === key && set.until > now)
    if (now < (this.leases.get(key)?.until ?? now))
      return { type: 'wait', stale: this.items.get(key)?.version ?? null, isMarked }
    this.leases.set(key, { token, until: now + options.leaseFor })
    return { type: 'lease', token, isMarked }
  }

  private store({ key, version }: { key: string; version: number }, now: number): void {
    this.leases.delete(key)
    this.items.delete(key)
    this.items.set(key, { version, until: now + options.ttl, isStale: false })
    if (this.items.size > options.capacity) this.items.delete([...this.items.keys()][0]!)
  }

  private invalidate(key: string, now: number): void {
    this.leases.delete(key)
    this.deletedAt.set(key, now)
    const item = this.find(key, now)
    if (item?.isStale === false)
      Object.assign(item, { isStale: true, until: now + options.staleFor })
  }
}

/** `leases` are those granted so far, and `log` is the database's, to which it may append. */
function drawRequest(
  random: Random,
  id: number,
  leases: readonly { key: string; token: number }[],
  log: LoggedWrite[],
): CachingMessage {
  const key = random.pick(['a', 'a', 'b', 'c'])
  const marker = random.pick(['first', 'second'])
  const type = random.pick([
    'get',
    'get',
    'get',
    'set',
    'set',
    'peek',
    'add',
    'delete',
    'mark',
    'log',
  ] as const)
  if (type === 'mark') return { type, id, key, marker }
  if (type === 'add') return { type, id, key, version: id }
  if (type === 'set') return { type, version: id, ...random.pick(leases.slice(-3)) }
  if (type !== 'log') return { type, id, key }
  log.push({ key, marker })
  // Batches overlap, and an old one may arrive again.
  const after = random.int(Math.max(0, log.length - 4), log.length - 1)
  return { type, after, writes: log.slice(after, after + random.int(1, 4)) }
}

interface Tester {
  mismatch: string | null
  responses: number
}

/** The tester sends 500 requests. A fifth are sets, and some of the others meet an outage. */
const responsesMin = 200

const tester = defineProgram<Tester, CachingMessage>('tester', {
  client: true,
  initial: () => ({ mismatch: null, responses: 0 }),
  *run(state, ctx) {
    let model = new Model()
    const leases = [{ key: 'a', token: 0 }]
    const log: LoggedWrite[] = []
    for (let id = 1; state.mismatch === null; id++) {
      // Multiples of 10 ms, so that requests arrive exactly when something expires.
      yield* ctx.sleep(ms(10) - (ctx.now % ms(10)))
      const now = ctx.now
      const request = drawRequest(ctx.random, id, leases, log)
      const response = yield* ctx.call('cache', request, ms(3))
      if (response !== null) state.responses++
      // Only a set has no response. An outage is long enough that another request meets it.
      if (response === null && request.type !== 'set') model = new Model()
      else {
        const { id: _id, ...actual } = { id, ...response }
        const token = response?.type === 'lease' ? response.token : 0
        const expected = JSON.stringify(model.handle(request, now, token) ?? {})
        if (token !== 0 && leases.some((lease) => lease.token === token))
          state.mismatch = `the token ${token} was granted twice`
        else if (JSON.stringify(actual) !== expected)
          state.mismatch = `${JSON.stringify(request)} got ${JSON.stringify(actual)}, not ${expected}`
        if (token !== 0 && 'key' in request) leases.push({ key: request.key, token })
      }
    }
  },
})

export default scenario({
  title: 'A restarting cache responds to random requests as its sequential model does',
  nodes: { cache: memcached(options), tester: tester() },
  network: { latency: constant(ms(1)) },
  faults: [crashes({ atMost: 1, every: seconds(2), downFor: [ms(200), ms(250)] })],
  until: seconds(5),
  holds: [
    always(
      'responses match the model',
      tester,
      each(({ mismatch }) => mismatch ?? true),
    ),
    // The tester takes silence for a restart, so a cache that never responds matches the model.
    eventually(
      'the cache responds',
      tester,
      each(({ responses }) => responses >= responsesMin || `only ${responses} responses`),
    ),
  ],
})
