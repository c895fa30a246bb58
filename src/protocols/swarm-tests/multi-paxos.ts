import { keyValue as keyValueModel } from '../../simulator/checkers/models/key-value.ts'
import { delayMessages } from '../../simulator/faults/delay.ts'
import { at } from '../../simulator/faults/fault.ts'
import { chaos } from '../../simulator/faults/generators/chaos.ts'
import { lateMessages } from '../../simulator/faults/generators/late-messages.ts'
import { partitions } from '../../simulator/faults/generators/partitions.ts'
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
import { multiPaxosInvariants, multiPaxosReadsAreConfirmed } from '../paxos/multi/invariants.ts'
import { multiPaxos } from '../paxos/multi/multi-paxos.ts'
import { multiPaxosLeader } from '../paxos/multi/properties.ts'
import type { MultiPaxosNode } from '../paxos/multi/state.ts'
import { flexible, weighted } from '../problems/quorums/quorums.ts'
import { createRoughFaults } from '../problems/rough-faults.ts'
import { keyValueWorkload } from '../problems/workloads/mixes.ts'
import { everyOperationReturns, logClient } from '../problems/workloads/replicated-log-client.ts'
import { selectVariants } from './select-variants.ts'

const hasBallot = (message: object) => 'ballot' in message || 'promised' in message

/**
 * Creates deposed leaders that do not know it. One replica at a time has its outgoing messages and
 * incoming ballots delayed. Catch-up requests, which have no ballot, are also duplicated.
 */
function createStaleLeaderFaults(servers: readonly string[]) {
  const delay = { by: ms(400), lasts: ms(330) }
  const delays = [0, 1, 2, 3].flatMap((index) => {
    const start = ms(180) + index * delay.lasts
    const replica = [servers[index % servers.length]!]
    return [
      at(start, delayMessages({ ...delay, from: replica })),
      at(start, delayMessages({ ...delay, to: replica, where: hasBallot })),
    ]
  })
  const replays = [250, 400, 550, 700, 850].map((by) =>
    at(0, delayMessages({ type: 'catchUp', duplicate: true, by: ms(by) })),
  )
  return [...delays, ...replays]
}

/**
 * Returns flexible quorums with a small phase 2, weighted quorums in which n1 decides alone, or
 * `undefined` for majorities.
 */
function createQuorums(kind: string, servers: readonly string[]) {
  const size = servers.length
  const phase2 = Math.max(1, Math.floor(size / 2))
  if (kind === 'flexible') return flexible({ servers, phase1: size - phase2 + 1, phase2 })
  if (kind === 'weighted')
    return weighted(Object.fromEntries(servers.map((id) => [id, id === 'n1' ? size : 1])))
  return undefined
}

const defaults = {
  /** A planted bug, to measure how soon it is found. */
  bug: '',
  size: 3,
  quorumKind: 'majority',
  leaseMs: 0,
  snapshotThreshold: 4,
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
    size: [2, 3, 3, 3, 4, 5, 5],
    clients: [2, 3],
    thinkMs: [20, 60],
    nemesis: ['none', 'chaos', 'chaos', 'stale leaders'],
  },
  local: { snapshotThreshold: [1, 4, 100] },
  countNodes: ({ size }) => Number(size),
  faultParameters: ['nemesis', 'lossPercent', 'liveness'],
}

const roughOperations = 40
const latency = uniform(ms(1), ms(5))
const leaderTimeout = [ms(60), ms(120)] as const

/**
 * The swarm test of Multi-Paxos.
 * Each seed draws the options, the cluster size and the faults, and checks safety and liveness.
 * @param variants a result of `defineVariant`, to run in place of `multiPaxos`
 * @throws UsageError for a variant of another kind of node.
 */
export function multiPaxosSwarmTest(...variants: NodeKind<MultiPaxosNode>[]): Scenario {
  const [createReplica] = selectVariants('multiPaxosSwarmTest()', [multiPaxos], variants)
  const workload = keyValueWorkload({ keys: 2 })
  const faultSchedule = { every: ms(150), lastFor: [ms(5), ms(400)] } as const
  return defineRoughScenario(defaults, roughSettings, (parameters) => {
    const {
      bug,
      size,
      quorumKind,
      leaseMs,
      clients,
      thinkMs,
      diskMs,
      lossPercent,
      nemesis,
      rough,
    } = parameters
    const liveness = parameters.liveness && !rough
    const servers = Array.from({ length: size }, (_, index) => `n${index + 1}`)
    // Only majorities survive the loss of any minority.
    const quorums = liveness ? undefined : createQuorums(quorumKind, servers)
    const replicas = createLocalCluster(size, parameters, ({ snapshotThreshold }) =>
      createReplica({
        ...(bug !== '' && { bug }),
        ...(quorums && { quorums }),
        ...(leaseMs > 0 && { masterLease: ms(leaseMs) }),
        snapshotThreshold,
        leaderTimeout,
        heartbeat: ms(25),
      }),
    )
    const client = logClient({
      servers,
      workload,
      operations: rough ? roughOperations : 12,
      // In the liveness mode, the operations outlast the healing.
      thinkTime: [0, ms(liveness ? 500 : thinkMs)],
      timeout: ms(40),
    })
    const nodes: Record<string, NodeSpec> = {
      ...replicas,
      ...cluster(clients, client, 'c'),
    }
    return {
      title:
        'Multi-Paxos is correct for random options, sizes and loads, under chaos and late messages',
      unboundedOutages: true,
      swarm: {
        size: [1, 2, 3, 3, 3, 3, 3, 3, 4, 5],
        quorumKind: ['majority', 'majority', 'majority', 'majority', 'flexible', 'weighted'],
        leaseMs: [0, 0, 0, 120],
        snapshotThreshold: [1, 4, 100],
        clients: [1, 2, 2, 3],
        thinkMs: [20, 200, 200, 200],
        diskMs: [0, 0, 0, 2],
        lossPercent: [0, 5, 5, 8],
        nemesis: ['chaos', 'stale leaders'],
      },
      guidedSwarm: { liveness: [false, true] },
      nodes,
      network: {
        latency,
        loss: percent(lossPercent),
        duplication: percent(lossPercent),
      },
      storage: { persist: ms(diskMs) },
      faults: [
        lateMessages({ every: ms(100), by: [ms(50), ms(600)] }),
        ...(nemesis === 'chaos'
          ? [
              chaos({
                ...faultSchedule,
                atMost: size,
                include: ['clockJump', 'clockDrift'],
                exclude: ['partition'],
              }),
              partitions({ ...faultSchedule, every: ms(250) }),
            ]
          : []),
        ...(nemesis === 'stale leaders' ? createStaleLeaderFaults(servers) : []),
        // Late, so that the other faults do not replace a leader that these have hit.
        ...(liveness ? [permanentFaults({ between: [ms(1400), ms(1500)] })] : []),
        ...(rough ? createRoughFaults({ timeout: leaderTimeout[1], latency }) : []),
      ],
      healAt: seconds(rough ? 3 : 1.5),
      // In a rough run, all operations may be left when the faults end.
      until: rough ? seconds(6) + roughOperations * ms(thinkMs) : seconds(liveness ? 7 : 4),
      holds: [
        ...multiPaxosInvariants(quorums ?? size),
        multiPaxosReadsAreConfirmed(quorums ?? size),
        linearizable(keyValueModel()),
        multiPaxosLeader(),
        everyOperationReturns(),
      ],
      reaches: [sometimes('a leader is replaced')],
    }
  })
}
