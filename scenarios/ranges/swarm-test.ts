import {
  chaos,
  cluster,
  crashes,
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

const accounts = { k1: 10, k3: 10, k5: 10 }

export default scenario(
  {
    /** A planted bug, to measure how soon it is found. */
    bug: '',
    size: 4,
    replicas: 3,
    isSplit: true,
    leaseReads: false,
    snapshotThreshold: 100,
    placement: 'random',
    load: 'keys',
    clients: 2,
    diskMs: 0,
    lossPercent: 0,
  },
  ({
    bug,
    size,
    replicas,
    isSplit,
    leaseReads,
    snapshotThreshold,
    placement,
    load,
    clients,
    diskMs,
    lossPercent,
  }) => {
    const { nodes, servers, client, safety, liveness } = rangeCluster({
      servers: size,
      replicas,
      splits: isSplit ? ['k3'] : [],
      reads: leaseReads ? 'lease' : 'read-index',
      snapshotThreshold,
      electionTimeout: [ms(150), ms(300)],
      heartbeat: ms(70),
      placement: {
        every: ms(100),
        ...(placement === 'random'
          ? { draws: 20 }
          : { splitFrom: 2, mergeUpTo: 0, balances: true }),
      },
      ...(bug !== '' && { bug }),
    })
    const options = { ...client, timeout: ms(100), thinkTime: [0, ms(100)] as const }
    const isBank = load === 'bank'
    const users = cluster(
      clients,
      isBank
        ? rangeBank({ ...options, accounts, operations: 4 })
        : rangeClient({ ...options, workload: keyValueWorkload({ keys: 5 }), operations: 20 }),
      'c',
    )
    return {
      title:
        'Ranges stay linearizable for random options, sizes and loads, under chaos and late messages',
      swarm: {
        size: [1, 3, 4, 4, 5],
        replicas: [1, 2, 3, 3, 3],
        isSplit: [true, false],
        leaseReads: [true, false],
        snapshotThreshold: [1, 4, 100],
        placement: ['random', 'random', 'by load'],
        load: ['keys', 'keys', 'keys', 'bank'],
        clients: [2, 3],
        diskMs: [0, 0, 0, 2],
        lossPercent: [0, 2],
      },
      nodes: { ...nodes, ...users },
      network: {
        latency: uniform(ms(1), ms(5)),
        loss: percent(lossPercent),
        duplication: percent(lossPercent),
      },
      storage: { persist: ms(diskMs) },
      faults: [
        // Lease reads assume that clocks never jump, and hardly drift.
        chaos({
          nodes: servers,
          atMost: size,
          every: ms(300),
          lastFor: [ms(5), ms(600)],
          include: leaseReads ? [] : ['clockJump', 'clockDrift'],
        }),
        lateMessages({ every: ms(100), by: [ms(20), ms(800)] }),
        // A bank client coordinates its transactions, so its crash would leave accounts locked.
        ...(isBank
          ? []
          : [crashes({ nodes: ['c1'], atMost: 1, every: seconds(2), downFor: [ms(5), ms(100)] })]),
      ],
      healAt: seconds(2.5),
      until: seconds(8),
      holds: [
        ...safety,
        ...liveness,
        ...(isBank
          ? [linearizable(bankModel(accounts)), everyTransferReturns()]
          : [linearizable(keyValueModel()), everyRangeOperationReturns()]),
      ],
      reaches: [sometimes('a range is merged'), sometimes('a client learns that its route is old')],
    }
  },
)
