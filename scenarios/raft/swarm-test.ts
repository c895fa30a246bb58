import {
  at,
  chaos,
  cluster,
  degradations,
  delayMessages,
  everyOperationReturns,
  keyValueModel,
  keyValueWorkload,
  lateMessages,
  linearizable,
  logClient,
  ms,
  percent,
  scenario,
  seconds,
  sometimes,
  uniform,
} from 'lightcone'
import {
  everyChangeIsAnswered,
  everyServerCatchesUp,
  leaderIsElected,
  type RaftOptions,
  raft,
  raftAdministrator,
  raftInvariants,
} from 'lightcone/raft'

const workload = keyValueWorkload({ keys: 2 })

/** Some links are much slower than an election timeout, and vote requests are duplicated. */
const slowLinks = (nodes: readonly string[]) => [
  degradations({
    nodes,
    changes: ['delay', 'reordering'],
    latency: [ms(50), ms(400)],
    every: ms(60),
    lastFor: [ms(50), ms(300)],
  }),
  at(0, delayMessages({ type: 'requestVote', duplicate: true, by: ms(30) })),
]

/** Leases need check-quorum, so these options are drawn together. */
const modes: Record<string, RaftOptions> = {
  plain: { checkQuorum: false },
  'check-quorum': {},
  lease: { reads: 'lease' },
}

export default scenario(
  {
    /** A planted bug, to measure how soon it is found. */
    bug: '',
    size: 3,
    mode: 'lease',
    preVote: true,
    snapshotThreshold: 4,
    batch: 64,
    singleServer: false,
    adminRequests: 3,
    clients: 2,
    thinkMs: 100,
    diskMs: 0,
    lossPercent: 0,
    nemesis: 'chaos',
  },
  ({
    bug,
    size,
    mode,
    preVote,
    snapshotThreshold,
    batch,
    singleServer,
    adminRequests,
    clients,
    thinkMs,
    diskMs,
    lossPercent,
    nemesis,
  }) => {
    const server = raft({
      ...modes[mode],
      ...(bug !== '' && { bug }),
      electionTimeout: [ms(75), ms(150)],
      preVote,
      snapshotThreshold,
      snapshotChunk: 100,
      batch,
      membershipChange: singleServer ? 'single-server' : 'joint',
    })
    const replicas = cluster(size, server)
    const servers = Object.keys(replicas)
    const client = logClient({
      servers,
      workload,
      operations: 10,
      thinkTime: [0, ms(thinkMs)],
      timeout: ms(50),
    })
    // Leases assume that clocks never jump, and hardly drift.
    const clockFaults = mode === 'lease' ? [] : (['clockJump', 'clockDrift'] as const)
    return {
      title: 'Raft is correct for random options, sizes and loads, under chaos and late messages',
      unboundedOutages: true,
      swarm: {
        size: [1, 2, 3, 3, 3, 3, 4, 5],
        mode: ['plain', 'check-quorum', 'lease', 'lease'],
        preVote: [true, false, false],
        snapshotThreshold: [1, 4, 100],
        batch: [1, 64],
        singleServer: [true, false],
        adminRequests: [0, 3],
        clients: [1, 2, 3],
        thinkMs: [20, 150],
        diskMs: [0, 0, 0, 2],
        lossPercent: [0, 2],
        nemesis: ['chaos', 'slow links'],
      },
      nodes: {
        ...replicas,
        ...cluster(clients, client, 'c'),
        administrator: raftAdministrator({
          servers,
          draws: adminRequests,
          membersMin: 1,
          timeout: ms(150),
        }),
      },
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
                atMost: size,
                every: ms(150),
                lastFor: [ms(5), ms(400)],
                include: clockFaults,
              }),
            ]
          : slowLinks(servers)),
        lateMessages({ every: ms(100), by: [ms(20), ms(600)] }),
      ],
      healAt: seconds(1.5),
      until: seconds(4),
      holds: [
        ...raftInvariants,
        linearizable(keyValueModel()),
        leaderIsElected(),
        everyServerCatchesUp(),
        everyOperationReturns(),
        everyChangeIsAnswered(),
      ],
      reaches: [sometimes('a leader steps down')],
    }
  },
)
