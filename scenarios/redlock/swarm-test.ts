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
  percent,
  scenario,
  seconds,
  sometimes,
  uniform,
} from 'lightcone'
import { type RedlockBug, redlock, redlockCluster } from 'lightcone/redlock'

const worker = lockWorker(redlock)

export default scenario(
  {
    /** A planted bug, to measure how soon it is found. */
    bug: '',
    size: 1,
    workers: 3,
    writes: 4,
    ttlMs: 300,
    diskMs: 0,
    lossPercent: 0,
  },
  ({ bug, size, workers, writes, ttlMs, diskMs, lossPercent }) => {
    const { nodes, servers, client, safety, liveness } = redlockCluster({
      servers: size,
      longestTtl: ms(300),
      ...(bug !== '' && { bug: bug as RedlockBug }),
    })
    const service = { ...client, ttl: ms(ttlMs) }
    const clients = cluster(
      workers,
      worker({ service, store: 'store', turns: 5, writes, every: ms(20), thinkTime: [0, ms(100)] }),
      'w',
    )
    const everyone = [...servers, ...Object.keys(clients)]
    // Only a single instance gives fencing tokens, without which a late write reaches the store.
    const fencing = size === 1 ? [fencingTokensIncrease, mutualExclusionAtStore] : []
    return {
      title:
        'Redlock has one holder at a time for random sizes and loads, under chaos, late messages and clock faults',
      swarm: {
        size: [1, 1, 2, 3, 3, 4, 5],
        workers: [2, 3, 4],
        // Twenty writes outlast a key.
        writes: [4, 20, 20],
        ttlMs: [150, 300, 600],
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
          lastFor: [ms(5), ms(400)],
          include: ['clockJump'],
        }),
        clockSkews({
          every: ms(300),
          lastFor: [ms(200), seconds(1)],
          kinds: ['clockDrift'],
          drift: 10_000,
        }),
        lateMessages({ every: ms(100), by: [ms(20), ms(600)] }),
      ],
      healAt: seconds(3),
      until: seconds(30),
      holds: [...safety, ...fencing, ...liveness, everyWorkerHasItsTurns()],
      reaches: [sometimes('a worker loses the lock')],
    }
  },
)
