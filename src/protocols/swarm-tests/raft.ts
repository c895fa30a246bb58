import { keyValue as keyValueModel } from '../../simulator/checkers/models/key-value.ts'
import { delayMessages } from '../../simulator/faults/delay.ts'
import { at, crash, partition } from '../../simulator/faults/fault.ts'
import { chaos } from '../../simulator/faults/generators/chaos.ts'
import { degradations } from '../../simulator/faults/generators/degradations.ts'
import { lateMessages } from '../../simulator/faults/generators/late-messages.ts'
import { permanentFaults } from '../../simulator/faults/generators/permanent-faults.ts'
import { percent } from '../../simulator/kernel/probability.ts'
import { ms, seconds } from '../../simulator/kernel/time.ts'
import { uniform } from '../../simulator/network/latency.ts'
import type { NodeKind } from '../../simulator/node/context.ts'
import { cluster } from '../../simulator/node/define-node.ts'
import type { NodeSpec } from '../../simulator/node/definition.ts'
import { linearizable } from '../../simulator/properties/history/linearizable.ts'
import { sometimes } from '../../simulator/properties/sometimes.ts'
import { defineRoughScenario } from '../../simulator/simulation/scenario/define-scenario.ts'
import { createLocalCluster } from '../../simulator/simulation/scenario/local-options.ts'
import type { RoughSettings, Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { createRoughFaults } from '../problems/rough-faults.ts'
import { keyValueWorkload } from '../problems/workloads/mixes.ts'
import { everyOperationReturns, logClient } from '../problems/workloads/replicated-log-client.ts'
import {
  everyChangeIsAnswered,
  type RaftAdministratorOptions,
  raftAdministrator,
} from '../raft/membership/administrator.ts'
import type { AppendEntries } from '../raft/messages.ts'
import type { RaftOptions } from '../raft/options.ts'
import { followersKeepEntries } from '../raft/properties/follower-properties.ts'
import { raftInvariants, readsAreConfirmed } from '../raft/properties/invariants.ts'
import { everyServerCatchesUp, leaderIsElected } from '../raft/properties/properties.ts'
import { raft } from '../raft/raft.ts'
import type { RaftServer } from '../raft/state.ts'
import { selectVariants } from './select-variants.ts'

const mixedFaults = (nodes: readonly string[], mode: string) => [
  chaos({
    atMost: nodes.length,
    every: ms(150),
    lastFor: [ms(5), ms(400)],
    // Leases assume that clocks hardly drift.
    include: mode === 'lease' ? [] : ['clockJump', 'clockDrift'],
  }),
]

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

/** Two servers at a time lose their link, and the others, which both reach, keep restarting. */
const restartsBetweenRivals = (nodes: readonly string[]) =>
  (nodes.length < 2 ? [] : [0, 1, 2, 3, 4]).flatMap((index) => {
    const start = ms(200 + 250 * index)
    const [first, second] = [nodes[index % nodes.length]!, nodes[(index + 1) % nodes.length]!]
    const others = nodes.filter((node) => node !== first && node !== second)
    const restarts = [60, 80, 100, 120, 140].flatMap((delay) =>
      others.map((node) => at(start + ms(delay), crash(node, { lasts: ms(1) }))),
    )
    return [at(start, partition([[first], [second]], { lasts: ms(200) })), ...restarts]
  })

/** TimeoutNow arrives after its transfer is aborted, and one server is late to see the election. */
const lateTransfers = (nodes: readonly string[]) => [
  at(0, delayMessages({ type: 'timeoutNow', by: ms(200) })),
  at(0, delayMessages({ type: 'requestVote', to: nodes.slice(0, 1), by: ms(30) })),
]

/**
 * One server gets its entries so late that the leader sends it a snapshot, which they overtake.
 * Commitment is slow, so the entries extend past that snapshot.
 */
const lateEntries = (nodes: readonly string[]) => [
  at(
    0,
    delayMessages({ type: 'appendEntries', to: nodes.slice(0, 1), where: hasEntries, by: ms(90) }),
  ),
  at(0, delayMessages({ type: 'appendEntriesResponse', where: isSuccess, by: ms(50) })),
  at(0, delayMessages({ type: 'installSnapshot', by: ms(50) })),
]

/**
 * Commitment is slow, and each server in turn is down for an election timeout, so that elections
 * fall into membership changes.
 */
const interruptedChanges = (nodes: readonly string[]) => [
  at(0, delayMessages({ type: 'appendEntriesResponse', where: isSuccess, by: ms(50) })),
  ...[0, 1, 2, 3, 4, 5].map((index) =>
    at(ms(250 + 200 * index), crash(nodes[index % nodes.length]!, { lasts: ms(150) })),
  ),
]

const hasEntries = (message: object) => (message as AppendEntries).entries.length > 0
const isSuccess = (message: object) => 'success' in message && message.success === true

const listTransfers = (servers: readonly string[]) =>
  [0, 1, 0, 2].map((target, index) => ({
    at: ms(200 + 300 * index),
    request: { type: 'transferLeadership', to: servers[target % servers.length]! } as const,
  }))

/** Alternates between the first server and the others, so that no two majorities overlap. */
const listReplacements = (servers: readonly string[]) =>
  [servers.slice(0, 1), servers.slice(1 - servers.length), servers.slice(0, 1)].map((members) => ({
    at: ms(200),
    request: { type: 'changeMembership', members } as const,
  }))

/** A family of faults, with the settings that it needs in place of the drawn ones. */
interface Nemesis {
  listFaults(servers: readonly string[], mode: string): Scenario['faults']
  readonly serverOptions?: RaftOptions
  getAdministratorOptions?(servers: readonly string[]): Partial<RaftAdministratorOptions>
  readonly excludesLiveness?: boolean
}

const nemeses: Record<string, Nemesis> = {
  // For rough runs in which a majority keeps committing, so that the others fall behind.
  none: { listFaults: () => [] },
  chaos: { listFaults: mixedFaults },
  'slow links': { listFaults: slowLinks },
  restarts: { listFaults: restartsBetweenRivals },
  'late transfers': {
    listFaults: lateTransfers,
    getAdministratorOptions: (servers) => ({
      steps: listTransfers(servers),
      draws: 0,
      timeout: ms(400),
    }),
  },
  'late entries': {
    listFaults: lateEntries,
    serverOptions: { snapshotThreshold: 1, snapshotChunk: 10_000 },
  },
  'interrupted changes': {
    listFaults: interruptedChanges,
    getAdministratorOptions: (servers) => ({ steps: listReplacements(servers), draws: 0 }),
    // Permanent failures during these changes could leave a configuration without its majority.
    excludesLiveness: true,
  },
}

/** Leases need check-quorum, so these options are drawn together. */
const modes: Record<string, RaftOptions> = {
  plain: { checkQuorum: false },
  'check-quorum': {},
  lease: { reads: 'lease' },
}

/** Shrinks the cluster to its first server, grows it again, and transfers the leadership. */
function listChanges(servers: readonly string[], count: number, start: number) {
  const requests = [
    { type: 'changeMembership', members: servers.slice(0, 1) },
    { type: 'changeMembership', members: servers.slice(-2) },
    { type: 'transferLeadership', to: servers.at(-1)! },
  ] as const
  return requests.slice(0, count).map((request) => ({ at: start, request }))
}

const defaults = {
  /** A planted bug, to measure how soon it is found. */
  bug: '',
  size: 3,
  mode: 'lease',
  preVote: true,
  snapshotThreshold: 4,
  snapshotChunk: 100,
  batch: 64,
  singleServer: false,
  adminRequests: 3,
  clients: 2,
  thinkMs: 100,
  diskMs: 0,
  lossPercent: 0,
  nemesis: 'chaos',
  /** Some faults stay for ever, and the healthy majority must make progress. */
  liveness: false,
}

const roughSettings: RoughSettings = {
  swarm: {
    size: [2, 3, 3, 3, 4, 4, 5, 5],
    adminRequests: [0, 4, 12],
    clients: [2, 3],
    thinkMs: [20, 40],
    nemesis: ['none', 'none', 'none', 'chaos', 'chaos', ...Object.keys(nemeses)],
  },
  local: { snapshotThreshold: [1, 4, 100], snapshotChunk: [100, 1_024, 10_000], batch: [1, 64] },
  countNodes: ({ size }) => Number(size),
  faultParameters: ['nemesis', 'lossPercent', 'liveness'],
}

const roughOperations = 60
const latency = uniform(ms(1), ms(5))
const electionTimeout = [ms(75), ms(150)] as const

/**
 * The swarm test of Raft.
 * Each seed draws the options, the cluster size and the faults, and checks safety and liveness.
 * @param variants a result of `defineVariant`, to run in place of `raft`
 * @throws UsageError for a variant of another kind of node.
 */
export function raftSwarmTest(...variants: NodeKind<RaftServer>[]): Scenario {
  const [createServer] = selectVariants('raftSwarmTest()', [raft], variants)
  const workload = keyValueWorkload({ keys: 2 })
  return defineRoughScenario(defaults, roughSettings, (parameters) => {
    const {
      bug,
      size,
      mode,
      preVote,
      singleServer,
      adminRequests,
      clients,
      thinkMs,
      diskMs,
      lossPercent,
      rough,
    } = parameters
    const nemesis = nemeses[parameters.nemesis]!
    const liveness = parameters.liveness && !nemesis.excludesLiveness && !rough
    const replicas = createLocalCluster(size, parameters, (local) =>
      createServer({
        ...modes[mode],
        ...(bug !== '' && { bug }),
        electionTimeout,
        preVote,
        snapshotThreshold: local.snapshotThreshold,
        snapshotChunk: local.snapshotChunk,
        ...nemesis.serverOptions,
        batch: local.batch,
        membershipChange: singleServer ? 'single-server' : 'joint',
      }),
    )
    const servers = Object.keys(replicas)
    const client = logClient({
      servers,
      workload,
      operations: rough ? roughOperations : 10,
      // In the liveness mode, the operations outlast the healing.
      thinkTime: [0, ms(liveness ? 500 : thinkMs)],
      timeout: ms(50),
    })
    // Only pre-vote and check-quorum together keep a half-connected server from disrupting the rest.
    // A leader cannot see whether new members reach each other, so cuts exclude changes.
    const cuts = preVote && mode !== 'plain' && adminRequests === 0 ? (['partition'] as const) : []
    // A configuration is lost if its majority fails later, so changes come after the failures.
    // Without either option, a removed server deposes one leader after another.
    // Without changes the failures come late, so that no restart rescues a stalled server.
    const failures = adminRequests > 0 ? ([0, ms(600)] as const) : ([ms(1400), ms(1500)] as const)
    const steps = listChanges(
      servers,
      mode === 'plain' && !preVote ? 0 : adminRequests,
      failures[1],
    )
    // With a removed server that deposes leaders, no deadline fits the work of a rough run.
    const mayBeDisrupted =
      mode === 'plain' && !preVote && (adminRequests > 0 || nemesis.excludesLiveness)
    const nodes: Record<string, NodeSpec> = {
      ...replicas,
      ...cluster(clients, client, 'c'),
      administrator: raftAdministrator({
        servers,
        ...(liveness ? { steps } : { draws: adminRequests }),
        membersMin: 1,
        timeout: ms(150),
        ...nemesis.getAdministratorOptions?.(servers),
      }),
    }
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
      guidedSwarm: {
        liveness: [false, true, true],
        nemesis: [
          'chaos',
          'chaos',
          'slow links',
          'slow links',
          'restarts',
          'late transfers',
          'late entries',
          'interrupted changes',
        ],
      },
      nodes,
      network: {
        latency,
        loss: percent(lossPercent),
        duplication: percent(lossPercent),
      },
      storage: { persist: ms(diskMs) },
      faults: [
        ...nemesis.listFaults(servers, mode),
        lateMessages({ every: ms(100), by: [ms(20), ms(600)] }),
        ...(liveness
          ? [permanentFaults({ kinds: ['crash', 'clockJump', ...cuts], between: failures })]
          : []),
        ...(rough ? createRoughFaults({ timeout: electionTimeout[1], latency }) : []),
      ],
      healAt: seconds(rough ? 4 : 1.5),
      // In a rough run, all operations may be left when the faults end.
      until: rough ? seconds(7.5) + roughOperations * ms(thinkMs) : seconds(liveness ? 12 : 4),
      holds: [
        ...raftInvariants,
        followersKeepEntries,
        readsAreConfirmed,
        linearizable(keyValueModel()),
        ...(rough && mayBeDisrupted
          ? []
          : [
              leaderIsElected(),
              everyServerCatchesUp(),
              everyOperationReturns(),
              everyChangeIsAnswered(),
            ]),
      ],
      reaches: [sometimes('a leader steps down')],
    }
  })
}
