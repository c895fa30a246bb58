import {
  chaos,
  constant,
  crashes,
  eventuallyAlways,
  lateMessages,
  ms,
  partitions,
  scenario,
  seconds,
  uniform,
} from 'lightcone'
import {
  additions,
  type CrdtBug,
  type CrdtClientOptions,
  type CrdtOptions,
  crdtClient,
  crdtCluster,
  crdtReplica,
  elements,
  everyAdditionCounts,
  gCounter,
  growth,
  gSet,
  lwwRegister,
  mvRegister,
  orSet,
  pnCounter,
  writes,
} from 'lightcone/crdts'

const operations = 10

const types: Record<string, [CrdtOptions['data'], CrdtClientOptions['updates']]> = {
  gCounter: [gCounter, growth],
  pnCounter: [pnCounter, additions],
  lwwRegister: [lwwRegister, writes],
  mvRegister: [mvRegister, writes],
  gSet: [gSet, (random) => ({ f: 'add', value: `element ${random.int(1, 20)}` })],
  orSet: [orSet, elements],
}

const everyUpdateIsApplied = eventuallyAlways(
  'every update is acknowledged, and applied once at every replica',
  { clients: crdtClient, replicas: crdtReplica },
  ({ clients, replicas }) =>
    clients.every(({ acknowledged }) => acknowledged.length === operations) &&
    replicas.every(({ made }) => Object.values(made).flat().length === operations * clients.length),
)

export default scenario(
  {
    /** A planted bug, to measure how soon it is found. */
    bug: '',
    type: 'pnCounter',
    servers: 3,
    deltas: true,
    /** Clients update at the same instants, so that timestamps tie. */
    lockstep: false,
    slowDisks: false,
    nemesis: 'chaos',
  },
  ({ bug, type, servers, deltas, lockstep, slowDisks, nemesis }) => {
    const [data, updates] = types[type]!
    const crdt = crdtCluster({ ...(bug !== '' && { bug: bug as CrdtBug }), data, servers, deltas })
    const thinkTime = [lockstep ? ms(100) : 0, lockstep ? ms(100) : ms(250)] as const
    const clients = Object.fromEntries(
      crdt.servers.map((replica, index) => [
        `client${index + 1}`,
        crdtClient({ replica, updates, operations, thinkTime }),
      ]),
    )
    const lastFor = [ms(10), ms(800)] as const
    const downFor = [ms(1), ms(100)] as const
    const faultsByNemesis = {
      chaos: [chaos({ every: ms(150), lastFor, include: ['clockJump', 'clockDrift'] })],
      partitions: [partitions({ every: ms(200), lastFor })],
      restarts: [
        crashes({ atMost: servers, every: ms(150), downFor }),
        crashes({ nodes: ['client1'], every: seconds(1), downFor }),
      ],
    }
    return {
      title: 'Every data type matches its specification and converges, under random faults',
      swarm: {
        type: [...Object.keys(types), 'orSet', 'lwwRegister'],
        servers: [2, 3, 4],
        deltas: [true, true, false],
        lockstep: [true, false],
        slowDisks: [false, false, true],
        nemesis: Object.keys(faultsByNemesis),
      },
      nodes: { ...crdt.nodes, ...clients },
      network: { latency: lockstep ? constant(ms(2)) : uniform(ms(1), ms(60)) },
      ...(slowDisks ? { storage: { persist: ms(2) } } : {}),
      faults: [
        ...faultsByNemesis[nemesis as keyof typeof faultsByNemesis],
        lateMessages({ every: ms(100), by: [ms(20), seconds(1)] }),
      ],
      healAt: seconds(2),
      until: seconds(10),
      holds: [
        ...crdt.safety,
        ...crdt.liveness,
        everyUpdateIsApplied,
        ...(data === pnCounter ? [everyAdditionCounts] : []),
      ],
    }
  },
)
