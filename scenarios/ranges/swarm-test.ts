import {
  at,
  chaos,
  clockSkews,
  cluster,
  crash,
  crashes,
  delayMessages,
  faultTrigger,
  keyValueModel,
  keyValueWorkload,
  lateMessages,
  linearizable,
  ms,
  percent,
  scenario,
  seconds,
  sometimes,
  uniform,
} from 'lightcone'
import {
  bankModel,
  everyRangeOperationReturns,
  everyTransferReturns,
  rangeBank,
  rangeClient,
  rangeCluster,
} from 'lightcone/ranges'
import { permanentFaultsAmong } from '../replicas/group-faults.ts'
import { everyKeyIsFinallyRead, sessionUser } from './session-user.ts'

const accounts = { k1: 10, k3: 10, k5: 10 }
const keys = 5
const driftBound = percent(1)
const healAt = seconds(2.5)

const placements = {
  random: { every: ms(100), draws: 20 },
  // Orders overtake each other, and many name a version that has just ended.
  hasty: { every: ms(25), draws: 70 },
  'by load': { every: ms(100), splitFrom: 2, mergeUpTo: 1, balances: true },
}

const restartDuringMerge = faultTrigger('a store restarts during a merge', {
  every: ms(500),
  onSend: ({ from, message: { type } }, { random }) =>
    (type === 'takeOver' || type === 'merged' || type === 'rangeIsOver') &&
    random.chance(1, 10) &&
    crash(from, { lasts: ms(5) }),
})

/** The other founders then get the new range's vote request before they know of the split. */
const crashAfterSplit = faultTrigger('the first store to apply a split crashes', {
  times: 1,
  onSend({ from, message }, { random }) {
    // A nested protocol's message travels in an envelope.
    const { term, isTransfer } = (message.message ?? {}) as { term?: number; isTransfer?: boolean }
    return isTransfer && term === 1 && random.chance(1, 2) && crash(from, { lasts: ms(700) })
  },
})

export default scenario(
  {
    /** A planted bug, to measure how soon it is found. */
    bug: '',
    size: 4,
    replicas: 3,
    ranges: 2,
    leaseReads: false,
    snapshotThreshold: 100,
    placement: 'random',
    numbered: true,
    load: 'keys',
    clients: 2,
    /** The type of the messages that all arrive a second time, much later. */
    repeated: 'merged',
    diskMs: 0,
    lossPercent: 0,
    /** Adds faults that never end, to one store if every range has three replicas. */
    liveness: false,
  },
  (parameters) => {
    const { bug, size, replicas, leaseReads, snapshotThreshold, numbered, clients } = parameters
    const loss = percent(parameters.lossPercent)
    const { nodes, servers, stores, client, safety, liveness } = rangeCluster({
      servers: size,
      replicas,
      splits: ['k3', 'k5'].slice(0, parameters.ranges - 1),
      reads: leaseReads ? 'lease' : 'read-index',
      driftBound,
      snapshotThreshold,
      electionTimeout: [ms(150), ms(300)],
      heartbeat: ms(70),
      placement: { ...placements[parameters.placement as keyof typeof placements], numbered },
      ...(bug !== '' && { bug }),
    })
    const routing = { ...client, timeout: ms(100) }
    const options = { ...routing, thinkTime: [0, ms(100)] as const }
    const isBank = parameters.load === 'bank'
    const keyClient = rangeClient({
      ...options,
      workload: keyValueWorkload({ keys }),
      operations: 20,
    })
    const users: typeof nodes = isBank
      ? cluster(clients, rangeBank({ ...options, accounts, operations: 4 }), 'c')
      : {
          ...cluster(clients - 1, keyClient, 'c'),
          app: sessionUser({ client: routing, keys, stopAt: healAt, auditAt: seconds(3.5) }),
        }
    const downFor = [ms(5), ms(100)] as const
    return {
      title:
        'Ranges stay linearizable for random options, sizes and loads, under chaos and late messages',
      unboundedOutages: true,
      swarm: {
        size: [1, 2, 3, 4, 4, 5],
        replicas: [1, 1, 2, 3, 3, 3],
        ranges: [1, 2, 3],
        leaseReads: [true, false],
        snapshotThreshold: [1, 4, 100],
        placement: ['random', 'hasty', 'hasty', 'by load'],
        numbered: [true, true, false],
        load: ['keys', 'keys', 'keys', 'bank'],
        clients: [2, 3],
        repeated: ['merged', 'merged', 'takeOver', 'client', 'done', 'report', 'move'],
        diskMs: [0, 0, 0, 2],
        lossPercent: [0, 2],
      },
      guidedSwarm: { liveness: [false, true] },
      nodes: { ...nodes, ...users },
      network: { latency: uniform(ms(1), ms(5)), loss, duplication: loss },
      storage: { persist: ms(parameters.diskMs) },
      faults: [
        // Lease reads assume that clocks never jump, and drift within their bound.
        chaos({
          nodes: servers,
          atMost: size,
          every: ms(300),
          lastFor: [ms(5), ms(600)],
          include: leaseReads ? [] : ['clockJump', 'clockDrift'],
        }),
        ...(leaseReads
          ? [
              clockSkews({
                nodes: servers,
                every: ms(500),
                lastFor: [ms(200), seconds(1)],
                kinds: ['clockDrift'],
                drift: driftBound,
              }),
            ]
          : []),
        lateMessages({ every: ms(100), by: [ms(20), ms(800)] }),
        at(0, delayMessages({ type: parameters.repeated, duplicate: true, by: ms(250) })),
        restartDuringMerge,
        crashAfterSplit,
        // A bank client coordinates its transactions, so its crash would leave accounts locked.
        ...(isBank
          ? []
          : [crashes({ nodes: ['c1', 'app'], atMost: 1, every: seconds(1), downFor })]),
        ...(parameters.liveness
          ? [permanentFaultsAmong(stores, { atMost: Math.min(size, replicas) === 3 ? 1 : 0 })]
          : []),
      ],
      healAt,
      // Placement by load never stops, and an operation may wait for an election after each move.
      until: seconds((isBank ? 8 : 6.5) + (parameters.placement === 'by load' ? 2.5 : 0)),
      holds: [
        ...safety,
        ...liveness,
        ...(isBank
          ? [linearizable(bankModel(accounts)), everyTransferReturns()]
          : [linearizable(keyValueModel()), everyRangeOperationReturns(), everyKeyIsFinallyRead]),
      ],
      reaches: [
        sometimes('a range is merged'),
        sometimes('a merge is given up'),
        sometimes('a client learns that its route is old'),
      ],
    }
  },
)
