import {
  chaos,
  clockSkews,
  cluster,
  everyWorkerHasItsTurns,
  fencingTokensIncrease,
  guardedStore,
  lateMessages,
  lockWorker,
  ms,
  mutualExclusionAtStore,
  oneHolderAtATime,
  partitions,
  percent,
  scenario,
  seconds,
  sometimes,
  uniform,
} from 'lightcone'
import { type LeaseLockBug, leaseLock, leaseLockCluster } from 'lightcone/lease-lock'

const worker = lockWorker(leaseLock)

export default scenario(
  {
    /** A planted bug, to measure how soon it is found. */
    bug: '',
    size: 3,
    workers: 3,
    writes: 4,
    ttlMs: 400,
    diskMs: 0,
    lossPercent: 0,
  },
  ({ bug, size, workers, writes, ttlMs, diskMs, lossPercent }) => {
    const { nodes, servers, client, safety, liveness } = leaseLockCluster({
      servers: size,
      ttl: ms(ttlMs),
      electionTimeout: [ms(100), ms(200)],
      ...(bug !== '' && { bug: bug as LeaseLockBug }),
    })
    const service = { ...client, renewEvery: ms(ttlMs / 5) }
    const turns = writes > 4 ? 1 : 4
    const clients = cluster(
      workers,
      worker({ service, store: 'store', turns, writes, thinkTime: [0, ms(400)] }),
      'w',
    )
    const everyone = [...servers, ...Object.keys(clients)]
    return {
      title:
        'A lease lock has one holder at a time for random sizes and loads, under chaos, late messages and clock faults',
      swarm: {
        size: [1, 2, 3, 3, 3, 5],
        workers: [2, 3],
        // Twenty writes outlast a lease, which must then be renewed.
        writes: [4, 20],
        ttlMs: [200, 400],
        diskMs: [0, 0, 2],
        lossPercent: [0, 3],
      },
      nodes: { ...nodes, ...clients, store: guardedStore() },
      network: {
        latency: uniform(ms(1), ms(5)),
        loss: percent(lossPercent),
        duplication: percent(lossPercent),
      },
      storage: { persist: ms(diskMs) },
      faults: [
        chaos({
          nodes: everyone,
          atMost: everyone.length,
          every: ms(200),
          lastFor: [ms(5), ms(800)],
          include: ['clockJump'],
        }),
        partitions({
          nodes: everyone,
          every: seconds(1),
          lastFor: [ms(200), ms(800)],
          shapes: ['isolate'],
        }),
        clockSkews({
          every: ms(300),
          lastFor: [ms(200), seconds(1)],
          kinds: ['clockDrift'],
          drift: 10_000,
        }),
        lateMessages({ every: ms(100), by: [ms(20), ms(800)] }),
      ],
      healAt: seconds(2.5),
      until: seconds(9),
      holds: [
        ...safety,
        oneHolderAtATime,
        fencingTokensIncrease,
        mutualExclusionAtStore,
        ...liveness,
        everyWorkerHasItsTurns(),
      ],
      reaches: [sometimes('a lease ends')],
    }
  },
)
