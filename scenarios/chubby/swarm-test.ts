import {
  chaos,
  clockSkews,
  clogs,
  cluster,
  everyWorkerHasItsTurns,
  fencingTokensIncrease,
  guardedStore,
  lateMessages,
  linearizable,
  lockWorker,
  ms,
  mutualExclusionAtStore,
  oneHolderAtATime,
  partitions,
  percent,
  registerModel,
  registerWorkload,
  scenario,
  seconds,
  sometimes,
  uniform,
} from 'lightcone'
import {
  type ChubbyBug,
  chubbyCluster,
  chubbyFileClient,
  chubbyLock,
  everyFileOperationReturns,
} from 'lightcone/chubby'
import { candidate, candidateProperties } from './primary-candidate.ts'

const worker = lockWorker(chubbyLock)

export default scenario(
  {
    /** A planted bug, to measure how soon it is found. */
    bug: '',
    size: 3,
    isBusy: false,
    load: 'all',
    thinkMs: 100,
    writes: 4,
    lockDelayMs: 0,
    diskMs: 0,
    lossPercent: 0,
    nemesis: 'chaos',
  },
  ({ bug, size, isBusy, load, thinkMs, writes, lockDelayMs, diskMs, lossPercent, nemesis }) => {
    const { nodes, servers, client, safety, liveness } = chubbyCluster({
      servers: size,
      lease: ms(400),
      longLease: ms(1_000),
      busyFrom: isBusy ? 2 : 1_000,
      masterLease: ms(300),
      sweepAfter: seconds(1),
      ...(bug !== '' && { bug: bug as ChubbyBug }),
    })
    const session = { ...client, gracePeriod: seconds(1), retryEvery: ms(100) }
    const lockDelay = ms(lockDelayMs)
    const has = (kind: string) => load === 'all' || load === kind
    const count = load === 'all' ? 1 : 3
    const workload = registerWorkload({ keys: 1 })
    const clients = {
      ...(has('files') &&
        cluster(
          count,
          chubbyFileClient({ ...session, workload, operations: 25, thinkTime: [0, ms(thinkMs)] }),
          'c',
        )),
      ...(has('locks') &&
        cluster(
          count,
          worker({
            service: { ...session, lockDelay },
            lock: '/locks/store',
            store: 'store',
            turns: writes > 4 ? 1 : 4,
            writes,
          }),
          'w',
        )),
      ...(has('candidates') && cluster(count, candidate({ session, lockDelay }), 'p')),
    }
    const everyone = [...servers, ...Object.keys(clients)]
    return {
      title:
        'Chubby keeps caches and locks consistent for random options, sizes and loads, under chaos, late messages and clock faults',
      swarm: {
        size: [1, 3, 3, 3, 5],
        isBusy: [true, false],
        load: ['files', 'files', 'locks', 'locks', 'candidates', 'candidates', 'all'],
        thinkMs: [5, 20, 150],
        // Twenty writes outlast a lease, which must then be renewed.
        writes: [4, 20],
        lockDelayMs: [0, 0, 300],
        diskMs: [0, 0, 0, 2],
        lossPercent: [0, 2, 5],
        // Without other faults, clients make more calls for late messages to interfere with.
        nemesis: ['chaos', 'chaos', 'clogs', 'late messages only'],
      },
      nodes: { ...nodes, ...clients, store: guardedStore() },
      network: {
        latency: uniform(ms(1), ms(5)),
        loss: percent(lossPercent),
        duplication: percent(lossPercent),
      },
      storage: { persist: ms(diskMs) },
      faults: [
        ...(nemesis === 'chaos'
          ? [
              chaos({
                nodes: everyone,
                atMost: everyone.length,
                every: ms(300),
                lastFor: [ms(5), ms(1_200)],
                include: ['clockJump'],
              }),
              partitions({
                nodes: everyone,
                every: seconds(1),
                lastFor: [ms(300), ms(1_200)],
                shapes: ['isolate'],
              }),
            ]
          : []),
        // Held messages make grants and invalidations arrive after a lease has ended.
        ...(nemesis === 'clogs'
          ? [clogs({ nodes: everyone, every: ms(200), lastFor: [ms(400), ms(1_200)] })]
          : []),
        clockSkews({
          every: ms(300),
          lastFor: [ms(200), seconds(1)],
          kinds: ['clockDrift'],
          drift: 10_000,
        }),
        lateMessages({ every: ms(100), by: [ms(20), seconds(1)] }),
      ],
      healAt: seconds(3),
      until: seconds(10),
      holds: [
        ...safety,
        ...liveness,
        ...(has('files') ? [linearizable(registerModel()), everyFileOperationReturns()] : []),
        ...(has('locks')
          ? [
              oneHolderAtATime,
              fencingTokensIncrease,
              mutualExclusionAtStore,
              everyWorkerHasItsTurns(),
            ]
          : []),
        ...(has('candidates') ? candidateProperties : []),
      ],
      reaches: [sometimes('a session is in jeopardy'), sometimes('a session ends')],
    }
  },
)
