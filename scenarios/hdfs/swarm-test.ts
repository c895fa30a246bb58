import {
  at,
  chaos,
  cluster,
  crashes,
  diskFaults,
  type History,
  lateMessages,
  megabytes,
  ms,
  type NodeSpec,
  type Property,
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
  type HdfsAnswer,
  type HdfsOptions,
  type HdfsRequest,
  hdfsCluster,
  hdfsReads,
  hdfsUser,
} from 'lightcone/hdfs'

const healAt = seconds(10)
const archive = ['a', 'b', 'c', 'd']

const layouts: Record<string, HdfsOptions['racks']> = {
  'one rack': { r1: ['d1', 'd2', 'd3', 'd4'] },
  'two racks': { r1: ['d1', 'd2', 'd3'], r2: ['d4'] },
  'three racks': { r1: ['d1', 'd2'], r2: ['d3', 'd4'], r3: ['d5'] },
}

/**
 * Each user puts, renames and deletes files of its own, so no such call may be refused as if it had
 * run twice or its predecessor had been lost. Reads of the archive return its records.
 */
function checkOwnFiles(history: History<HdfsRequest, HdfsAnswer>): string | null {
  const existing = new Set<string>()
  for (const { process, input, output } of history) {
    if (!('path' in input) || input.path.startsWith('/logs') || output === undefined) continue
    const { type, path } = input
    const why = output.type === 'refused' ? output.why : null
    if (why === 'exists' || (why === 'notFound' && (existing.has(path) || path === '/archive')))
      return `the ${type} of ${path} by ${process} is refused with '${why}'`
    if (output.type === 'records' && `${output.records}` !== `${archive}`)
      return `${process} reads ${output.records} from ${path}`
    if (why === null && type === 'put') existing.add(path)
    if (why === null && type === 'rename') existing.add(input.to)
  }
  return null
}

const ownFilesAreIntact: Property = {
  name: 'unshared files are intact',
  type: 'history',
  kinds: [],
  monitor: () => ({
    ended: ({ history }) => checkOwnFiles(history as History<HdfsRequest, HdfsAnswer>),
    exercised: () => 1,
  }),
}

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
  },
  ({ bug, standby, layout, packetsPerBlock, users, nemesis, lossPercent, ...parameters }) => {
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
      hardLimit: seconds(4),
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
    const workers = cluster(users, hdfsUser({ hdfs: hdfs.client, operations: 5 }), 'u')
    const reads = ['/logs/a', '/logs/b', '/archive'].map(
      (path) => ({ type: 'read', path }) as const,
    )
    const downFor = [ms(100), seconds(7)] as const
    const faultsByNemesis = {
      chaos: [
        chaos({ atMost: 3, every: ms(300), lastFor: downFor, include: ['clockDrift'] }),
        partitions({ every: seconds(1), lastFor: [ms(100), seconds(2)] }),
      ],
      pipelines: [
        crashes({ nodes: dataNodes, atMost: 2, every: ms(600), downFor }),
        crashes({ nodes: Object.keys(workers), every: seconds(2), downFor: [ms(10), seconds(1)] }),
      ],
      failovers: [
        chaos({ nodes: masters, atMost: 2, every: seconds(1), lastFor: downFor }),
        crashes({ nodes: nameNodes, every: seconds(3), downFor: [ms(10), seconds(3)] }),
        pauses({
          nodes: [...nameNodes, 'u1'],
          atMost: 2,
          every: seconds(2),
          lastFor: [seconds(1), seconds(5)],
        }),
      ],
      racks: [chaos({ nodes: dataNodes, by: 'rack', every: seconds(1), lastFor: downFor })],
      // A pipeline may shrink to one node, so disks are damaged only while no other DataNode fails.
      wipe: [at(seconds(4), wipe('d2', { lasts: seconds(1) }))],
      'bit rot': [
        diskFaults({ nodes: ['d2'], kinds: ['bit-rot'], every: seconds(1), lastFor: downFor }),
      ],
    }
    return {
      title:
        'HDFS keeps its guarantees for random layouts and loads, while nodes, racks and disks fail',
      swarm: {
        standby: [true, false],
        layout: Object.keys(layouts),
        replication: [2, 3, 3],
        packetsPerBlock: [2, 4, 16],
        checkpointEdits: [10, 1_000],
        decommission: [false, false, true],
        users: [2, 3],
        slowDisks: [true, false],
        lossPercent: [0, 2],
        nemesis: [
          ...Object.keys(faultsByNemesis),
          'chaos',
          'chaos',
          'chaos',
          'chaos',
          'pipelines',
          'pipelines',
          'failovers',
          'failovers',
        ],
      },
      nodes: {
        ...hdfs.nodes,
        ...workers,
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
      network: {
        latency: uniform(ms(1), ms(20)),
        loss: percent(lossPercent / 4),
        duplication: percent(lossPercent),
        connections: { keepAlive: seconds(10) },
      },
      faults: [
        ...faultsByNemesis[nemesis as keyof typeof faultsByNemesis],
        lateMessages({
          ...(damagesDisk && { nodes: masters }),
          every: ms(500),
          by: [ms(100), seconds(4)],
        }),
      ],
      healAt,
      until: seconds(45),
      holds: [
        ...hdfs.safety,
        ...hdfs.liveness,
        ...hdfsReads,
        ownFilesAreIntact,
        everyRequestIsAnswered,
      ],
      reaches: [sometimes('a pipeline breaks')],
    }
  },
)
