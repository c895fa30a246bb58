// Scenarios with very late and duplicated messages, crashes and slow disks. Each seed draws its own
// options. The faults stay within the assumptions in each protocol's documentation.
import {
  at,
  chaos,
  cluster,
  crash,
  crashes,
  everyOperationReturns,
  intactLogs,
  keyValueModel,
  keyValueWorkload,
  lateMessages,
  linearizable,
  logClient,
  ms,
  type Scenario,
  scenario,
  seconds,
  uniform,
} from 'lightcone'
import { chainInvariants, chainMaster, chainServer } from 'lightcone/chain-replication'
import {
  computationHolds,
  everybodyGoesOn,
  moneyIn,
  payments,
  recoverable,
  recoveryCoordinator,
  recoveryInvariants,
  streamGoesOn,
  streamInvariants,
  streamManager,
  streamTask,
} from 'lightcone/checkpointing'
import {
  kafka,
  kafkaAdmin,
  kafkaInvariants,
  kafkaProducer,
  partitionsRecover,
} from 'lightcone/kafka'
import {
  allServersServe,
  primaryBackup,
  primaryBackupInvariants,
  primaryBackupMaster,
} from 'lightcone/primary-backup'
import {
  viewstampedInvariants,
  viewstampedPrimary,
  viewstampedReplication,
} from 'lightcone/viewstamped-replication'
import { everyServerIsSynchronized, zab, zabInvariants } from 'lightcone/zookeeper'

const names = (size: number) => Array.from({ length: size }, (_, index) => `n${index + 1}`)
const network = { latency: uniform(ms(1), ms(10)) }
const oneCopy = linearizable(keyValueModel())

/** Three clients, each of which tries a different server first. */
function clients(servers: string[]) {
  const workload = keyValueWorkload({ keys: 2 })
  const options = { workload, operations: 25, thinkTime: [0, ms(100)], timeout: ms(100) } as const
  const rotate = (by: number) => servers.map((_, index) => servers[(index + by) % servers.length]!)
  return Object.fromEntries(
    [0, 1, 2].map((by) => [`c${by + 1}`, logClient({ servers: rotate(by), ...options })]),
  )
}

// The last server with the history may crash, so only safety is checked.
const chain = scenario(
  { size: 3, reads: 'tail', persist: 0, downAtFirst: 1 },
  ({ size, reads, persist, downAtFirst }) => ({
    title: 'Chain replication',
    swarm: {
      size: [2, 3, 4, 5],
      reads: ['tail', 'any'],
      persist: [0, ms(2), ms(20)],
      downAtFirst: [1, ms(390), ms(450)],
    },
    nodes: {
      ...cluster(size, chainServer({ master: 'master', reads })),
      master: chainMaster({ servers: names(size), timeout: ms(400) }),
      ...clients(names(size)),
    },
    network,
    storage: { persist },
    faults: [
      at(ms(1), crash('n2', { lasts: downAtFirst })),
      crashes({ nodes: names(size), every: ms(250), downFor: [ms(1), ms(100)], atMost: 1 }),
      lateMessages({ every: ms(100), by: [ms(10), ms(120)] }),
    ],
    until: seconds(3),
    holds: [...chainInvariants, oneCopy],
  }),
)

// Progress is promised only if a server with the data survives: here, if none crashes.
const primary = scenario(
  { size: 3, persist: 0, serversCrash: false },
  ({ size, persist, serversCrash }) => ({
    title: 'Primary–backup',
    swarm: { size: [2, 3, 4], persist: [0, ms(2), ms(40)], serversCrash: [false, true] },
    nodes: {
      ...cluster(size, primaryBackup({ master: 'master' })),
      master: primaryBackupMaster({ servers: names(size) }),
      ...clients(names(size)),
    },
    network,
    storage: { persist },
    faults: [
      chaos({ exclude: ['crash'], every: ms(500), lastFor: [ms(50), ms(600)] }),
      crashes({
        nodes: serversCrash ? [...names(size), 'master'] : ['master'],
        every: ms(600),
        downFor: [ms(1), ms(300)],
        atMost: 1,
      }),
      lateMessages({ every: ms(100) }),
    ],
    healAt: seconds(3),
    until: seconds(5),
    holds: [
      ...primaryBackupInvariants,
      oneCopy,
      ...(serversCrash ? [] : [allServersServe({ within: seconds(2) })]),
    ],
  }),
)

// Progress is promised only while a majority keeps its state: here, if only n1 crashes.
const viewstamped = scenario(
  { size: 3, persist: 0, checkpointEvery: 3, anyCrashes: false },
  ({ size, persist, checkpointEvery, anyCrashes }) => ({
    title: 'Viewstamped replication',
    swarm: {
      size: [3, 4, 5],
      persist: [0, ms(2), ms(20)],
      checkpointEvery: [1, 3, 100],
      anyCrashes: [false, true],
    },
    nodes: {
      ...cluster(size, viewstampedReplication({ checkpointEvery })),
      ...clients(names(size)),
    },
    network,
    storage: { persist },
    faults: [
      chaos({ exclude: ['crash'], every: ms(500), lastFor: [ms(50), ms(600)] }),
      crashes({
        nodes: anyCrashes ? names(size) : ['n1'],
        every: ms(600),
        downFor: [ms(1), ms(100)],
        atMost: 1,
      }),
      lateMessages({ every: ms(100) }),
    ],
    healAt: seconds(3),
    until: seconds(6),
    holds: [
      ...viewstampedInvariants,
      oneCopy,
      ...(anyCrashes ? [] : [viewstampedPrimary({ within: seconds(3) })]),
    ],
  }),
)

const broadcast = scenario(
  { size: 3, persist: 0, snapCount: 3 },
  ({ size, persist, snapCount }) => ({
    title: 'Zab',
    swarm: { size: [2, 3, 4, 5], persist: [0, ms(2), ms(10)], snapCount: [1, 3, 1_000] },
    nodes: {
      ...cluster(size, zab({ tick: ms(100), finalizeWait: ms(30), snapCount })),
      ...clients(names(size)),
    },
    network,
    storage: { persist },
    faults: [
      chaos({ exclude: ['crash'], every: ms(700), lastFor: [ms(50), ms(600)] }),
      crashes({ every: ms(300), downFor: [ms(1), ms(400)], atMost: size }),
      lateMessages({ every: ms(200) }),
    ],
    healAt: seconds(4),
    until: seconds(12),
    holds: [
      ...zabInvariants,
      oneCopy,
      everyOperationReturns(),
      everyServerIsSynchronized({ within: seconds(8) }),
    ],
  }),
)

// Either all brokers flush every write and may crash, or only b2 crashes and loses its tails.
const partitions = scenario(
  { controllers: 1, minIsr: 2, persist: 0, flushes: false },
  ({ controllers, minIsr, persist, flushes }) => ({
    title: 'Kafka',
    swarm: { controllers: [1, 3], minIsr: [2, 3], persist: [0, ms(2)], flushes: [false, true] },
    nodes: {
      ...kafka({
        brokers: 4,
        controllers,
        topics: { orders: { minInsyncReplicas: minIsr } },
        sessionTimeout: ms(400),
        replicaLagTime: ms(400),
        fetchWait: ms(200),
        electionTimeout: ms(300),
        flushInterval: flushes ? 0 : seconds(2),
      }),
      producer: kafkaProducer({
        topic: 'orders',
        records: 20,
        thinkTime: [0, ms(400)],
        requestTimeout: ms(500),
        retryBackoff: ms(50),
      }),
      operator: kafkaAdmin({
        commands: [
          { at: seconds(1), partition: 'orders-0', leader: 'b2' },
          { at: seconds(2), partition: 'orders-0', replicas: ['b4', 'b2', 'b3'] },
        ],
      }),
    },
    storage: { persist },
    faults: [
      chaos({ exclude: ['crash'], every: ms(600), lastFor: [ms(10), seconds(2)] }),
      crashes({
        nodes: flushes ? ['b1', 'b2', 'b3', 'b4', 'c1'] : ['b2', 'c1'],
        every: ms(400),
        downFor: [ms(1), ms(500)],
        atMost: 2,
      }),
      lateMessages({ every: ms(100), by: [ms(100), seconds(3)] }),
    ],
    healAt: seconds(5),
    until: seconds(11),
    holds: [...kafkaInvariants, intactLogs(), partitionsRecover],
  }),
)

const recovery = scenario(
  { checkpoints: 'coordinated', logging: 'none', persist: 0 },
  ({ checkpoints, logging, persist }) => ({
    title: 'Rollback recovery',
    swarm: {
      checkpoints: ['uncoordinated', 'communication-induced', 'coordinated'],
      logging: ['none', 'pessimistic', 'optimistic', 'causal'],
      persist: [0, ms(1)],
    },
    nodes: {
      ...cluster(
        3,
        recoverable({
          process: payments(),
          coordinator: 'coordinator',
          checkpoints,
          logging: logging === 'none' ? undefined : logging,
          actEvery: [ms(10), ms(60)],
        }),
      ),
      coordinator: recoveryCoordinator({ processes: names(3), checkpointEvery: ms(100) }),
    },
    network,
    storage: { persist },
    faults: [
      crashes({ every: ms(150), downFor: [ms(1), ms(80)], atMost: 4 }),
      lateMessages({ every: ms(50), by: [ms(5), ms(500)] }),
    ],
    healAt: ms(1_500),
    until: ms(2_500),
    holds: [
      ...recoveryInvariants,
      computationHolds('money is conserved', (state) => moneyIn(state) === 300),
      everybodyGoesOn({ within: seconds(1) }),
    ],
  }),
)

const stream = scenario({ barriers: 'aligned', persist: 0 }, ({ barriers, persist }) => {
  const task = (options: object) =>
    streamTask({ manager: 'manager', barriers, cost: ms(10), ...options })
  return {
    title: 'A stream',
    swarm: { barriers: ['aligned', 'unaligned'], persist: [0, ms(3)] },
    nodes: {
      left: task({ outputs: ['join', 'sink'] }),
      right: task({ outputs: ['join'] }),
      join: task({ inputs: ['left', 'right'], outputs: ['sink'], cost: ms(5) }),
      sink: task({ inputs: ['left', 'join'], cost: ms(3) }),
      manager: streamManager({ tasks: ['left', 'right', 'join', 'sink'] }),
    },
    network,
    storage: { persist },
    faults: [
      crashes({ every: ms(400), downFor: [ms(1), ms(80)], atMost: 5 }),
      lateMessages({ every: ms(150), by: [ms(5), ms(800)] }),
    ],
    healAt: seconds(2),
    until: seconds(4),
    holds: [...streamInvariants, streamGoesOn({ checkpoints: 3, within: seconds(2) })],
  }
})

export const replicationScenarios: Record<string, Scenario> = {
  chain,
  primary,
  viewstamped,
  broadcast,
  partitions,
  recovery,
  stream,
}
