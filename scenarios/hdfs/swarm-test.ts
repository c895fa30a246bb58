import {
  at,
  chaos,
  cluster,
  crash,
  crashes,
  diskFaults,
  lateMessages,
  megabytes,
  ms,
  type NodeSpec,
  partitions,
  pauses,
  percent,
  scenario,
  seconds,
  sometimes,
  uniform,
  wipe,
} from 'lightcone'
import {
  everyRequestIsAnswered,
  type HdfsOptions,
  type HdfsStep,
  hdfsCluster,
  hdfsReads,
  hdfsUser,
} from 'lightcone/hdfs'
import { permanentFaultsAmong } from '../replicas/group-faults.ts'
import {
  archive,
  nothingIsLeftBehind,
  nothingIsRecovered,
  requestsSucceedFrom,
  unsharedFilesAreIntact,
} from './swarm-properties.ts'

const healAt = seconds(10)

const layouts: Record<string, HdfsOptions['racks']> = {
  'one rack': { r1: ['d1', 'd2', 'd3', 'd4'] },
  'two racks': { r1: ['d1', 'd2', 'd3'], r2: ['d4'] },
  'three racks': { r1: ['d1', 'd2'], r2: ['d3', 'd4'], r3: ['d5'] },
}

const journal = '/logs/own'

/** Uses the requests that `operations` does not generate, and reads right after each flush. */
const ownerScript: HdfsStep[] = [
  { type: 'create', path: journal },
  ...[0, 1, 2].flatMap((round): HdfsStep[] => [
    { type: 'write', path: journal, records: [`x${round}`, `y${round}`], bytes: megabytes(2) },
    { type: 'hflush', path: journal },
    { type: 'read', path: journal },
    // The second pause is longer than the hard limit, so the lease must be renewed.
    round === 1 ? seconds(5) : ms(300),
  ]),
  { type: 'close', path: journal },
  { type: 'put', path: '/own/a', records: [1, 2, 3], bytes: megabytes(3) },
  { type: 'put', path: '/own/a', records: [4], bytes: megabytes(1), overwrite: true },
  { type: 'rename', path: '/own/a', to: '/own/b' },
  { type: 'read', path: '/own/b' },
  { type: 'delete', path: '/own/b' },
  { type: 'read', path: '/own/b' },
]

/** Reads the logs while their pipelines are being recovered. */
const followerScript = Array.from({ length: 16 }, (_, index): HdfsStep[] => [
  ms(300),
  { type: 'read', path: index % 2 === 0 ? journal : '/logs/a' },
]).flat()

/** Keeps replicas being copied and deleted while the faults last. */
const adminScript = [2, 3, 2, 3, 2, 3].flatMap((replication): HdfsStep[] => [
  ms(1_200),
  { type: 'setReplication', path: '/archive', replication },
])

export default scenario(
  {
    /** A planted bug, to measure how soon it is found. */
    bug: '',
    standby: true,
    layout: 'three racks',
    replication: 3,
    packetsPerBlock: 4,
    checkpointEdits: 1_000,
    decommission: false,
    users: 2,
    slowDisks: false,
    lossPercent: 0,
    nemesis: 'chaos',
    /** Adds faults that never end: to a NameNode and a JournalNode, or to a DataNode. */
    liveness: false,
  },
  ({ bug, standby, layout, packetsPerBlock, users, nemesis, lossPercent, ...parameters }) => {
    const isCalm = nemesis === 'none' && !parameters.liveness
    // No message is lost or late and at most one DataNode fails, so every write must succeed.
    const isMild = nemesis === 'none' || nemesis === 'one DataNode'
    const damagesDisk = nemesis === 'wipe' || nemesis === 'bit rot'
    const hdfs = hdfsCluster({
      ...(bug !== '' && { bug: bug as NonNullable<HdfsOptions['bug']> }),
      racks: layouts[layout]!,
      standby,
      replication: damagesDisk ? 3 : parameters.replication,
      blockSize: megabytes(packetsPerBlock),
      packetSize: megabytes(1),
      files: { '/archive': { records: archive, bytes: megabytes(4) } },
      checkpointEdits: parameters.checkpointEdits,
      heartbeat: ms(500),
      recheck: ms(100),
      timeout: seconds(2),
      softLimit: seconds(2),
      hardLimit: seconds(nemesis === 'lost writers' ? 6 : 4),
      safeModeExtension: ms(500),
      copyTimeout: seconds(3),
      failoverAfter: seconds(1),
      rollEvery: seconds(2),
      reportEvery: seconds(7),
      scanEvery: seconds(damagesDisk ? 4 : 3_600),
    })
    const dataNodes = hdfs.servers.filter((node) => node.startsWith('d'))
    const masters = hdfs.servers.filter((node) => !dataNodes.includes(node))
    const nameNodes = hdfs.client.nameNodes
    const workers = {
      ...cluster(users, hdfsUser({ hdfs: hdfs.client, operations: 4 }), 'u'),
      owner: hdfsUser({ hdfs: hdfs.client, script: ownerScript }),
    }
    const reads = ['/logs/a', '/logs/b', journal, '/archive'].map(
      (path) => ({ type: 'read', path }) as const,
    )
    const downFor = [ms(100), seconds(7)] as const
    const include = ['clockDrift'] as const
    const faultsByNemesis = {
      none: [],
      'one DataNode': [crashes({ nodes: ['d4'], every: ms(700), downFor: [ms(10), seconds(1)] })],
      chaos: [
        chaos({ atMost: 3, every: ms(300), lastFor: downFor, include }),
        partitions({ every: seconds(1), lastFor: [ms(100), seconds(2)] }),
      ],
      pipelines: [
        crashes({ nodes: dataNodes, atMost: 2, every: ms(600), downFor }),
        crashes({ nodes: Object.keys(workers), every: seconds(2), downFor: [ms(10), seconds(1)] }),
      ],
      failovers: [
        chaos({ nodes: masters, atMost: 2, every: seconds(1), lastFor: downFor, include }),
        crashes({ nodes: nameNodes, atMost: 2, every: seconds(3), downFor: [ms(10), seconds(3)] }),
        pauses({
          nodes: [...nameNodes, 'u1'],
          atMost: 2,
          every: seconds(2),
          lastFor: [seconds(1), seconds(5)],
        }),
      ],
      // Short restarts and partitions force one recovery of the journal after another.
      journals: [
        crashes({ nodes: masters, atMost: 3, every: ms(500), downFor: [ms(5), ms(700)] }),
        partitions({ nodes: masters.concat('d1'), every: ms(400), lastFor: [ms(300), seconds(2)] }),
      ],
      // Writers stall past the lease limits, and return while their blocks are being recovered.
      'stalled writers': [
        pauses({
          nodes: Object.keys(workers),
          atMost: 2,
          every: ms(700),
          lastFor: [seconds(2), seconds(6)],
        }),
        chaos({ nodes: dataNodes, atMost: 2, every: ms(700), lastFor: downFor, include }),
      ],
      // Writers die together with a DataNode, which is still down when their leases expire.
      'lost writers': [
        ...Object.keys(workers).map((node) => at(seconds(1), crash(node, { lasts: ms(100) }))),
        at(seconds(1), crash('d4')),
      ],
      // A NameNode restarts while most DataNodes are down.
      outage: [
        ...nameNodes.map((node) => at(seconds(3), crash(node, { lasts: ms(500) }))),
        ...dataNodes.map((node, index) =>
          at(seconds(3), crash(node, { lasts: seconds(1 + index) })),
        ),
      ],
      racks: [chaos({ nodes: dataNodes, by: 'rack', every: seconds(1), lastFor: downFor })],
      // A pipeline may shrink to one node, so disks are damaged only while no other DataNode fails.
      wipe: [at(seconds(4), wipe('d2', { lasts: seconds(1) }))],
      'bit rot': [
        diskFaults({ nodes: ['d2'], kinds: ['bit-rot'], every: seconds(1), lastFor: downFor }),
      ],
    }
    const journalNodes = masters.filter((node) => !nameNodes.includes(node))
    // A pipeline may shrink to one node, so a DataNode is lost only while no other fails. With two
    // racks, d4 is alone on its rack, and surplus replicas stay until a second rack has one.
    const losesDataNode = parameters.liveness && isMild && layout !== 'two racks'
    const permanent = losesDataNode
      ? [permanentFaultsAmong(['d4'], { atMost: 1, kinds: ['crash'] })]
      : standby
        ? [nameNodes, journalNodes].map((nodes) =>
            permanentFaultsAmong(masters, { nodes, atMost: 1 }),
          )
        : []
    const lateness = lateMessages({
      ...(damagesDisk && { nodes: masters }),
      every: ms(500),
      by: [ms(100), seconds(4)],
    })
    return {
      title:
        'HDFS keeps its guarantees for random layouts and loads while nodes, racks or one disk fail',
      unboundedOutages: true,
      swarm: {
        standby: [true, true, false],
        layout: Object.keys(layouts),
        replication: [2, 3, 3],
        packetsPerBlock: [2, 4, 16],
        checkpointEdits: [10, 1_000],
        decommission: [false, false, true],
        users: [2, 2, 3],
        slowDisks: [true, false],
        lossPercent: [0, 2],
        nemesis: [
          ...Object.keys(faultsByNemesis),
          'chaos',
          'chaos',
          'chaos',
          'pipelines',
          'pipelines',
          'stalled writers',
          'failovers',
          'journals',
          'bit rot',
          'one DataNode',
        ],
      },
      guidedSwarm: { liveness: [false, true] },
      nodes: {
        ...hdfs.nodes,
        ...workers,
        follower: hdfsUser({
          hdfs: hdfs.client,
          script: [
            ...followerScript,
            ...(isMild ? [] : [{ type: 'recoverLease', path: '/logs/b' } as const]),
          ],
        }),
        // It needs a working cluster after the faults have ended.
        latecomer: hdfsUser({
          hdfs: hdfs.client,
          script: [
            seconds(20),
            { type: 'put', path: '/last', records: [1, 2, 3], bytes: megabytes(3) },
            { type: 'read', path: '/last' },
            ...(isCalm ? [] : [seconds(10), ...reads]),
          ],
        }),
        admin: hdfsUser({ hdfs: hdfs.client, script: adminScript }),
        // It reads during the faults, and again once abandoned files have been closed.
        auditor: hdfsUser({
          hdfs: hdfs.client,
          script: [
            seconds(3),
            ...(parameters.decommission ? [{ type: 'decommission', node: 'd1' } as const] : []),
            ...reads,
            seconds(3),
            ...reads,
            seconds(10),
            ...reads,
          ],
        }),
      } as Record<string, NodeSpec>,
      machines: hdfs.machines,
      hardware: parameters.slowDisks ? { disk: megabytes(10) } : {},
      ...(parameters.slowDisks ? { storage: { persist: ms(2) } } : {}),
      network: {
        latency: uniform(ms(1), ms(20)),
        loss: percent(isMild ? 0 : lossPercent / 4),
        duplication: percent(lossPercent),
        connections: { keepAlive: seconds(10) },
      },
      faults: [
        ...faultsByNemesis[nemesis as keyof typeof faultsByNemesis],
        ...(isMild ? [] : [lateness]),
        ...(parameters.liveness ? permanent : []),
      ],
      healAt,
      until: seconds(isCalm ? 35 : 45),
      holds: [
        ...hdfs.safety,
        ...hdfs.liveness,
        ...hdfsReads,
        unsharedFilesAreIntact,
        ...(losesDataNode ? [] : [nothingIsLeftBehind]),
        nothingIsRecovered(isCalm),
        // A block recovery that a fault interrupts is repeated after 30 heartbeats, or 15 s.
        requestsSucceedFrom(isMild ? 0 : healAt + seconds(10), isCalm ? 0 : healAt + seconds(20)),
        everyRequestIsAnswered,
      ],
      reaches: [sometimes('a pipeline breaks')],
    }
  },
)
