import { constant, defineNode, ms, type NodeId, scenario } from 'lightcone'
import { cachingCluster, database, memcached, webServer } from 'lightcone/caching'
import { expectResults, reportResult, scheduleSteps } from '../scripting/expected-results.ts'

type Step = readonly [at: number, to: NodeId, type: 'load' | 'store', key: string]
type Message = { type: 'load' | 'store' | 'loaded' | 'stored'; key: string }

const steps: Step[] = [
  // The warm cluster keeps version 0 of k, because the replica lags for the whole script.
  [100, 'warmWeb', 'load', 'k'],
  [200, 'coldWeb', 'store', 'k'],
  [300, 'coldWeb', 'load', 'k'],
  // The second reader finds the lease taken, and accepts the deleted value.
  [400, 'coldWeb', 'store', 'k'],
  [500, 'coldWeb', 'load', 'k'],
  [501, 'coldWeb', 'load', 'k'],
  // Here the second reader waits, because there is no deleted value.
  [600, 'coldWeb', 'load', 'j'],
  [601, 'coldWeb', 'load', 'j'],
]

const respond = (at: number, value: object) => ({
  subject: 'responses',
  value,
  due: [at, at + 50] as const,
})
const stored = (at: number, key: string, version: number) =>
  respond(at, { type: 'stored', key, version })
const loaded = (at: number, key: string, version: number, isStale = false) =>
  respond(at, { type: 'loaded', key, version, isStale })

const expected = [
  loaded(100, 'k', 0),
  stored(200, 'k', 1),
  loaded(300, 'k', 1),
  stored(400, 'k', 2),
  loaded(501, 'k', 1, true),
  loaded(500, 'k', 2),
  loaded(600, 'j', 0),
  loaded(601, 'j', 0),
]

const user = defineNode<object, Message, object, 'step'>('scripted-user', {
  client: true,
  initial: () => ({}),
  boot: (_state, ctx) => scheduleSteps(ctx, 'step', steps, ([at]) => at),
  on: {
    loaded: (_state, response, ctx) => reportResult(ctx, 'responses', response),
    stored: (_state, response, ctx) => reportResult(ctx, 'responses', response),
  },
  timeout: {
    step(_state, ctx, index) {
      const [, to, type, key] = steps[Number(index)]!
      ctx.send(to, { type, key })
    },
  },
})

const far = { database: 'replica', master: 'db' }

export default scenario({
  title: 'A cold cluster in a far region reads a marked key from the master, not the warm cluster',
  nodes: {
    db: database({ replicas: ['replica'] }),
    replica: database({ isReplica: true, caches: ['warm', 'cold'] }),
    warm: memcached(),
    cold: memcached(),
    warmWeb: webServer({ ...far, caches: ['warm'] }),
    coldWeb: webServer({ ...far, caches: ['cold'], warm: ['warm'], acceptsStale: true }),
    user: user({}),
  },
  network: { latency: constant(ms(1)), links: { 'db>replica': { latency: constant(ms(500)) } } },
  until: ms(1_200),
  holds: [...cachingCluster().safety, ...expectResults(expected)],
})
