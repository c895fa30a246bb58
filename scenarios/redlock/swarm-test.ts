import {
  at,
  chaos,
  clockDrift,
  clockSkews,
  cluster,
  crash,
  everyWorkerHasItsTurns,
  faultTrigger,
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
import { type RedlockBug, redlock, redlockCluster, redlockInstance } from 'lightcone/redlock'
import { permanentFaultsAmong } from '../replicas/group-faults.ts'
import { grantsAreHonoured } from './grant-properties.ts'

const worker = lockWorker(redlock)
const every = ms(10)

/** A restart loses the most if the key has just been set. */
const restartAfterGrant = faultTrigger('an instance restarts after a grant', {
  onSend: ({ from, message }, { random }) =>
    message.type === 'set' && random.chance(1, 20) && crash(from, { lasts: ms(1) }),
})

export default scenario(
  {
    /** A planted bug, to measure how soon it is found. */
    bug: '',
    size: 1,
    workers: 3,
    hasSecondLock: false,
    writes: 4,
    ttlMs: 200,
    /** By how much each instance's `longestTtl` is shorter than the previous one's. */
    ttlStepMs: 0,
    driftPercent: 1,
    latencyMs: 5,
    diskMs: 0,
    lossPercent: 0,
    /** Adds faults that never end, to a minority of the instances. */
    liveness: false,
  },
  (parameters) => {
    const { bug, size, workers, hasSecondLock, writes, ttlMs, latencyMs, diskMs } = parameters
    const drift = percent(parameters.driftPercent)
    const loss = percent(parameters.lossPercent)
    const options = { longestTtl: ms(200), ...(bug !== '' && { bug: bug as RedlockBug }) }
    const { nodes, servers, client, safety, liveness } = redlockCluster({
      ...options,
      servers: size,
    })
    const otherInstances = servers.slice(1).map((id, index) => {
      const longestTtl = options.longestTtl - ms((index + 1) * parameters.ttlStepMs)
      return [id, redlockInstance({ ...options, longestTtl })] as const
    })
    const service = { ...client, ttl: ms(ttlMs), driftBound: drift }
    const plan = { service, turns: 4, writes, every, thinkTime: [0, ms(100)] as const }
    const clients = {
      ...cluster(workers, worker({ ...plan, store: 'store' }), 'w'),
      ...(hasSecondLock
        ? { other: worker({ ...plan, lock: 'second', store: 'secondStore' }) }
        : {}),
    }
    const everyone = [...servers, ...Object.keys(clients)]
    // Only a single instance gives fencing tokens, without which a late write reaches the store.
    const fencing = size === 1 ? [mutualExclusionAtStore] : []
    return {
      title:
        'Redlock has one holder at a time for random sizes and loads, under chaos, late messages and clock faults',
      unboundedOutages: true,
      swarm: {
        size: [1, 1, 2, 3, 3, 4, 5],
        workers: [2, 3, 4],
        hasSecondLock: [false, true],
        // Thirty writes outlast a key.
        writes: [4, 30, 30],
        ttlMs: [100, 200, 400],
        ttlStepMs: [0, 30],
        driftPercent: [1, 1, 20],
        latencyMs: [5, 5, 20],
        diskMs: [0, 0, 2],
        lossPercent: [0, 5],
      },
      guidedSwarm: { liveness: [false, true] },
      nodes: {
        ...nodes,
        ...Object.fromEntries(otherInstances),
        ...clients,
        store: guardedStore(),
        secondStore: guardedStore(),
      },
      network: { latency: uniform(ms(1), ms(latencyMs)), loss, duplication: loss },
      storage: { persist: ms(diskMs) },
      faults: [
        chaos({
          nodes: everyone,
          atMost: everyone.length,
          every: ms(200),
          lastFor: [ms(5), ms(400)],
          include: ['clockJump'],
        }),
        restartAfterGrant,
        // The worst case within the bound is that keys expire early on every instance.
        ...servers.map((server) => at(0, clockDrift(server, drift))),
        clockSkews({
          nodes: Object.keys(clients),
          every: ms(300),
          lastFor: [ms(200), seconds(1)],
          kinds: ['clockDrift'],
          drift,
        }),
        lateMessages({ every: ms(100), by: [ms(20), ms(600)] }),
        // Instances have no links to each other.
        ...(parameters.liveness
          ? [permanentFaultsAmong(servers, { kinds: ['crash', 'clockJump'] })]
          : []),
      ],
      healAt: seconds(2.5),
      until: seconds(60),
      holds: [
        ...safety,
        grantsAreHonoured({ instances: size, drift, every, persist: ms(diskMs) }),
        fencingTokensIncrease,
        ...fencing,
        ...liveness,
        everyWorkerHasItsTurns(),
      ],
      reaches: [sometimes('a worker loses the lock')],
    }
  },
)
