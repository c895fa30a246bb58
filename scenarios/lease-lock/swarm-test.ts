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
  oneHolderAtATime,
  partitions,
  percent,
  scenario,
  seconds,
  sometimes,
  uniform,
} from 'lightcone'
import { type LeaseLockBug, leaseLock, leaseLockCluster } from 'lightcone/lease-lock'
import { permanentFaultsAmong } from '../replicas/group-faults.ts'
import { leasesAreHonoured } from './lease-properties.ts'

const worker = lockWorker(leaseLock)
const every = ms(20)

/** A new leader must honour a lease that the old one has just renewed. */
const failoverAfterRenewal = faultTrigger('the leader restarts after a renewal', {
  onSend: ({ from, message }, { random }) =>
    message.type === 'renewed' && random.chance(1, 30) && crash(from, { lasts: ms(1) }),
})

export default scenario(
  {
    /** A planted bug, to measure how soon it is found. */
    bug: '',
    size: 3,
    workers: 3,
    hasSecondLock: false,
    writes: 4,
    ttlMs: 400,
    driftPercent: 1,
    latencyMs: 5,
    diskMs: 0,
    lossPercent: 0,
    /** Adds faults that never end, to a minority of the servers. */
    liveness: false,
  },
  (parameters) => {
    const { bug, size, workers, hasSecondLock, writes, latencyMs, diskMs } = parameters
    const ttl = ms(parameters.ttlMs)
    const drift = percent(parameters.driftPercent)
    const loss = percent(parameters.lossPercent)
    const { nodes, servers, client, safety, liveness } = leaseLockCluster({
      servers: size,
      ttl,
      electionTimeout: [ms(120), ms(240)],
      heartbeat: ms(60),
      ...(bug !== '' && { bug: bug as LeaseLockBug }),
    })
    const service = {
      ...client,
      renewEvery: Math.max(ttl / 5, ms(4 * latencyMs)),
      driftBound: drift,
    }
    const turns = writes > 4 ? 1 : 3
    const plan = { service, turns, writes, every, thinkTime: [0, ms(300)] as const }
    const clients = {
      ...cluster(workers, worker({ ...plan, store: 'store' }), 'w'),
      ...(hasSecondLock
        ? { other: worker({ ...plan, lock: 'second', store: 'secondStore' }) }
        : {}),
    }
    const everyone = [...servers, ...Object.keys(clients)]
    return {
      title:
        'A lease lock has one holder at a time for random sizes and loads, under chaos, late messages and clock faults',
      unboundedOutages: true,
      swarm: {
        size: [1, 1, 2, 3, 3, 3, 3, 5],
        workers: [2, 3],
        hasSecondLock: [false, false, true],
        // Thirty writes outlast a lease, which must then be renewed.
        writes: [4, 30],
        ttlMs: [200, 400],
        driftPercent: [1, 1, 20],
        latencyMs: [5, 5, 15],
        diskMs: [0, 0, 2],
        lossPercent: [0, 3],
      },
      guidedSwarm: { liveness: [false, true] },
      nodes: {
        ...nodes,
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
          every: ms(300),
          lastFor: [ms(5), ms(600)],
          include: ['clockJump'],
        }),
        failoverAfterRenewal,
        partitions({
          nodes: everyone,
          every: ms(700),
          lastFor: [ms(150), ms(600)],
          shapes: ['isolate'],
        }),
        // The worst case within the bound is that leases expire early on every server.
        ...servers.map((server) => at(0, clockDrift(server, drift))),
        clockSkews({
          nodes: Object.keys(clients),
          every: ms(300),
          lastFor: [ms(200), seconds(1)],
          kinds: ['clockDrift'],
          drift,
        }),
        lateMessages({ every: ms(100), by: [ms(20), ms(800)] }),
        ...(parameters.liveness ? [permanentFaultsAmong(servers)] : []),
      ],
      healAt: seconds(2.5),
      until: seconds(8),
      holds: [
        ...safety,
        leasesAreHonoured({ ttl, drift, every, persist: ms(diskMs) }),
        oneHolderAtATime,
        fencingTokensIncrease,
        mutualExclusionAtStore,
        ...liveness,
        everyWorkerHasItsTurns(),
      ],
      reaches: [sometimes('a lease ends'), sometimes('a worker loses the lock')],
    }
  },
)
