import { formatValue } from '../../data/format.ts'
import { type Bytes, megabytes } from '../../kernel/bytes.ts'
import { type Micros, seconds } from '../../kernel/time.ts'
import type { NodeId } from '../../node/context.ts'
import * as is from '../../options/checks.ts'
import { invalid } from '../../options/messages.ts'
import { withBug } from '../../problems/planted-bug.ts'
import { type HdfsBug, hdfsBugs } from './bugs.ts'
import type { Records } from './requests.ts'
import { type Rules, rules } from './rules.ts'

/** The times of a cluster, µs. Unless told they are multiples of `heartbeat`, so that one option makes all of it quicker. */
export interface HdfsTimes {
  /** How often DataNodes call the NameNodes, and these look at leases and redundancy; 3 s. */
  readonly heartbeat: Micros
  /** A DataNode is dead after twice this and ten heartbeats; 100 heartbeats. */
  readonly recheck: Micros
  /** How long anybody waits for a DataNode, and the Active for the journal; 20 heartbeats. */
  readonly timeout: Micros
  /** After how long a silence another client may take a writer's lease; 20 heartbeats. */
  readonly softLimit: Micros
  /** After how long the NameNode takes it; 1,200 heartbeats. */
  readonly hardLimit: Micros
  /** How long safe mode goes on after enough blocks are reported; 10 heartbeats. */
  readonly safeModeExtension: Micros
  /** When a copy that was ordered is given up; 100 heartbeats. */
  readonly copyTimeout: Micros
  /** After how long without a word from the Active to the JournalNodes the Standby takes over; 4 heartbeats. */
  readonly failoverAfter: Micros
  /** How often the Active ends a segment of the log, which the Standby then reads; 40 heartbeats. */
  readonly rollEvery: Micros
  /** How often the namespace is saved as an image; 1,200 heartbeats. */
  readonly checkpointEvery: Micros
  /** How often a DataNode reports all its replicas; 7,200 heartbeats. */
  readonly reportEvery: Micros
  /** How often a DataNode verifies all its checksums; 604,800 heartbeats. */
  readonly scanEvery: Micros
}

/** A file that is there as a run begins. */
export interface ExistingFile extends Records {
  readonly replication?: number
  readonly blockSize?: Bytes
}

/** How a cluster is set up. */
export interface HdfsOptions<Id extends NodeId = NodeId, Standby extends boolean = boolean>
  extends Partial<HdfsTimes> {
  /** The DataNodes of each rack. */
  readonly racks: Readonly<Record<string, readonly Id[]>>
  /** Whether there are two NameNodes and three JournalNodes; unless told, one NameNode has the log on its own disk. */
  readonly standby?: Standby
  /** The files that are there as a run begins, by their paths. */
  readonly files?: Readonly<Record<string, ExistingFile>>
  /** Which of the possible placements these have, the same in every seed; 1 unless told. */
  readonly layout?: number
  /**
   * Groups of DataNodes, each on two racks or more. A block goes to one group, so that fewer combinations of failures lose
   * data (Cidon et al. 2013); where no group fits, or none is told, Hadoop's default policy decides.
   */
  readonly copysets?: readonly (readonly NoInfer<Id>[])[]
  /** How many replicas a block is to have; 3 unless told. */
  readonly replication?: number
  /** 128 MB unless told. */
  readonly blockSize?: Bytes
  /** A quarter of a block unless told: each packet costs events. */
  readonly packetSize?: Bytes
  /** After how many edits an image is due before its time; 1,000,000 unless told. */
  readonly checkpointEdits?: number
  /** A planted bug, by its name in `hdfsBugs`. */
  readonly bug?: HdfsBug
}

export interface Settings extends HdfsTimes {
  readonly nameNodes: readonly NodeId[]
  readonly journalNodes: readonly NodeId[]
  readonly dataNodes: readonly NodeId[]
  readonly racks: Readonly<Record<string, readonly NodeId[]>>
  readonly rackOf: Readonly<Record<NodeId, string>>
  readonly rackCount: number
  readonly copysets: readonly (readonly NodeId[])[]
  readonly replication: number
  readonly blockSize: Bytes
  readonly packetSize: Bytes
  readonly checkpointEdits: number
  readonly rules: Rules
}

const inHeartbeats: HdfsTimes = {
  heartbeat: 1,
  recheck: 100,
  timeout: 20,
  softLimit: 20,
  hardLimit: 1_200,
  safeModeExtension: 10,
  copyTimeout: 100,
  failoverAfter: 4,
  rollEvery: 40,
  checkpointEvery: 1_200,
  reportEvery: 7_200,
  scanEvery: 604_800,
}

export const checkPath = is.satisfying<string>(
  "a path such as '/logs/today'",
  (path) => typeof path === 'string' && /^(\/[^/]+)+$/.test(path),
)

export const recordsShape: is.Shape<Records> = {
  records: is.satisfying("a list, such as ['a line']", Array.isArray),
  bytes: is.satisfying<number>(
    'a size, such as megabytes(64)',
    (bytes) => Number.isFinite(bytes) && bytes >= 0,
  ),
}

const checkFile = is.options<ExistingFile>(
  { ...recordsShape, replication: is.integer(), blockSize: is.integer() },
  ['records'],
)

const checkOptions = is.options<HdfsOptions>({
  racks: is.anything,
  standby: is.boolean(),
  files: is.record(checkFile, checkPath),
  layout: is.signedInteger(),
  copysets: is.anything,
  replication: is.integer(),
  blockSize: is.integer(),
  packetSize: is.integer(),
  checkpointEdits: is.integer(),
  heartbeat: is.time(),
  recheck: is.time(),
  timeout: is.time(),
  softLimit: is.time(),
  hardLimit: is.time(),
  safeModeExtension: is.time(),
  copyTimeout: is.time(),
  failoverAfter: is.time(),
  rollEvery: is.time(),
  checkpointEvery: is.time(),
  reportEvery: is.time(),
  scanEvery: is.time(),
  bug: is.anything,
})

/** @throws UsageError for options that make no sense. */
export function resolveHdfsOptions(options: HdfsOptions): Settings {
  checkOptions(options, 'hdfsCluster()')
  const rackOf = racksOfNodes(options.racks)
  const { racks, standby, replication = 3, blockSize = megabytes(128), checkpointEdits = 1_000_000 } = options
  const { packetSize = Math.ceil(blockSize / 4) } = options
  const counts = { replication, blockSize, packetSize, checkpointEdits }
  return {
    ...timesOf(options),
    ...counts,
    nameNodes: standby ? ['nn1', 'nn2'] : ['nn1'],
    journalNodes: standby ? ['jn1', 'jn2', 'jn3'] : [],
    dataNodes: Object.keys(rackOf),
    racks,
    rackOf,
    rackCount: Object.keys(racks).length,
    copysets: copysetsOf(options, rackOf),
    rules: withBug(rules, hdfsBugs, options.bug),
  }
}

function timesOf(options: HdfsOptions): HdfsTimes {
  const { heartbeat = seconds(3) } = options
  const times = { ...inHeartbeats }
  for (const name of Object.keys(times) as (keyof HdfsTimes)[]) {
    times[name] = options[name] ?? inHeartbeats[name] * heartbeat
  }
  for (const [longer, shorter] of [
    ['hardLimit', 'softLimit'],
    ['failoverAfter', 'heartbeat'],
  ] as const)
    if (times[longer] <= times[shorter])
      throw invalid(
        `Expected hdfsCluster({ ${longer} }) to be longer than ${shorter} (${times[shorter]} µs), got ${times[longer]} µs.`,
      )
  return times
}

function copysetsOf({ copysets = [], racks }: HdfsOptions, rackOf: Settings['rackOf']): Settings['copysets'] {
  const fits = (nodes: readonly NodeId[]) =>
    Array.isArray(nodes) &&
    nodes.every((node, place) => node in rackOf && nodes.indexOf(node) === place) &&
    new Set(nodes.map((node) => rackOf[node])).size >= Math.min(2, Object.keys(racks).length)
  const wrong = Array.isArray(copysets) ? copysets.filter((nodes) => !fits(nodes)) : [copysets]
  if (wrong.length > 0)
    throw invalid(
      `Expected hdfsCluster({ copysets }) to be lists of different DataNodes, each on two racks or more, such as [['d1', 'd3', 'd4']], got ${formatValue(wrong[0])}.`,
    )
  return copysets
}

function racksOfNodes(racks: HdfsOptions['racks'] | undefined): Record<NodeId, string> {
  const listed = Object.entries(racks ?? {})
  if (listed.length === 0 || !listed.every(([, nodes]) => Array.isArray(nodes) && nodes.length > 0))
    throw invalid(
      `Expected hdfsCluster({ racks }) to name the DataNodes of each rack, such as { r1: ['d1', 'd2'], r2: ['d3'] }, got ${formatValue(racks)}.`,
    )
  const rackOf: Record<NodeId, string> = {}
  for (const [rack, nodes] of listed)
    for (const node of nodes) {
      if (node in rackOf || /^(nn[12]|jn[123])$/.test(node))
        throw invalid(
          `Expected each DataNode in hdfsCluster({ racks }) to have a name of its own, got '${node}', which is taken.`,
        )
      rackOf[node] = rack
    }
  return rackOf
}

/** After how long a silence a DataNode is dead: 630 s with Hadoop's settings. */
export const deadAfter = ({ recheck, heartbeat }: HdfsTimes): Micros => 2 * recheck + 10 * heartbeat

/** Who has more nodes behind it waits longer, so that the one next to a silent node is the first to blame anybody. */
export const ackTimeout = (
  { timeout, heartbeat }: Pick<HdfsTimes, 'timeout' | 'heartbeat'>,
  behind: number,
): Micros => timeout + 2 * heartbeat * behind
