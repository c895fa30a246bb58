import { withBug } from '../../../protocols/problems/planted-bug.ts'
import { mapValues } from '../../../simulator/data/collections.ts'
import { formatValue } from '../../../simulator/data/format.ts'
import { type Bytes, megabytes } from '../../../simulator/kernel/bytes.ts'
import { type Micros, seconds } from '../../../simulator/kernel/time.ts'
import type { NodeId } from '../../../simulator/node/context.ts'
import * as is from '../../../simulator/options/checks.ts'
import { invalid } from '../../../simulator/options/messages.ts'
import { type HdfsBug, hdfsBugs } from './bugs.ts'
import type { Records } from './requests.ts'
import { type Rules, rules } from './rules.ts'

/**
 * Intervals and timeouts in µs. The defaults are multiples of `heartbeat`, so that one option
 * scales them all.
 */
export interface HdfsTimes {
  /**
   * Interval of DataNode heartbeats and of the NameNode's lease and redundancy checks.
   * @defaultValue 3 s
   */
  readonly heartbeat: Micros
  /**
   * The NameNode's interval for detecting dead DataNodes: one is declared dead after 2 × `recheck`
   * + 10 heartbeats.
   * @defaultValue 100 heartbeats
   */
  readonly recheck: Micros
  /**
   * Timeout for DataNode responses and for the Active's journal writes.
   * @defaultValue 20 heartbeats
   */
  readonly timeout: Micros
  /**
   * Time without renewal after which another client may take over a writer's lease.
   * @defaultValue 20 heartbeats
   */
  readonly softLimit: Micros
  /**
   * Time without renewal after which the NameNode recovers the lease.
   * @defaultValue 1,200 heartbeats
   */
  readonly hardLimit: Micros
  /**
   * How long safe mode continues after enough blocks are reported.
   * @defaultValue 10 heartbeats
   */
  readonly safeModeExtension: Micros
  /**
   * Timeout for a scheduled re-replication.
   * @defaultValue 100 heartbeats
   */
  readonly copyTimeout: Micros
  /**
   * The Standby takes over after the JournalNodes have had no request from the Active for this
   * long.
   * @defaultValue 4 heartbeats
   */
  readonly failoverAfter: Micros
  /**
   * How often the Active finalizes a log segment, which the Standby then reads.
   * @defaultValue 40 heartbeats
   */
  readonly rollEvery: Micros
  /**
   * How often the namespace is saved as an image.
   * @defaultValue 1,200 heartbeats
   */
  readonly checkpointEvery: Micros
  /**
   * How often a DataNode sends a full block report.
   * @defaultValue 7,200 heartbeats
   */
  readonly reportEvery: Micros
  /**
   * How often a DataNode verifies all its checksums.
   * @defaultValue 604,800 heartbeats
   */
  readonly scanEvery: Micros
}

/** A file that exists when the run starts. */
export interface ExistingFile extends Records {
  readonly replication?: number
  readonly blockSize?: Bytes
}

/** Options of `hdfsCluster`. */
export interface HdfsOptions<Id extends NodeId = NodeId, Standby extends boolean = boolean>
  extends Partial<HdfsTimes> {
  /** The DataNodes of each rack. */
  readonly racks: Readonly<Record<string, readonly Id[]>>
  /**
   * Use two NameNodes and three JournalNodes instead of one NameNode with a local edit log.
   * @defaultValue false
   */
  readonly standby?: Standby
  /** Files that exist when the run starts, by path. */
  readonly files?: Readonly<Record<string, ExistingFile>>
  /**
   * Seed for the replica placement of `files`, independent of the run's seed.
   * @defaultValue 1
   */
  readonly layout?: number
  /**
   * Groups of DataNodes, each spanning at least two racks. A block is placed within one group, so
   * that fewer combinations of failures lose data (Cidon et al. 2013). If no group fits, Hadoop's
   * default policy applies.
   */
  readonly copysets?: readonly (readonly NoInfer<Id>[])[]
  /**
   * Replicas per block.
   * @defaultValue 3
   */
  readonly replication?: number
  /**
   * Block size in bytes.
   * @defaultValue 128 MB
   */
  readonly blockSize?: Bytes
  /**
   * Packet size in bytes. Smaller packets cost more simulation events.
   * @defaultValue a quarter of `blockSize`
   */
  readonly packetSize?: Bytes
  /**
   * Number of edits that triggers an early checkpoint.
   * @defaultValue 1,000,000
   */
  readonly checkpointEdits?: number
  /** A deliberate bug to enable, by its name in `hdfsBugs`. */
  readonly bug?: HdfsBug
}

export interface Settings extends HdfsTimes {
  readonly nameNodes: readonly NodeId[]
  readonly journalNodes: readonly NodeId[]
  readonly dataNodes: readonly NodeId[]
  readonly racks: Readonly<Record<string, readonly NodeId[]>>
  /** The rack of each DataNode. */
  readonly rackOf: Readonly<Record<NodeId, string>>
  readonly rackCount: number
  readonly copysets: readonly (readonly NodeId[])[]
  readonly replication: number
  readonly blockSize: Bytes
  readonly packetSize: Bytes
  readonly checkpointEdits: number
  /** The protocol's switches, one of which `bug` may override. */
  readonly rules: Rules
}

const defaultsInHeartbeats: HdfsTimes = {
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
  ...(mapValues({ ...defaultsInHeartbeats }, () => is.time()) as is.Shape<HdfsTimes>),
  bug: is.anything,
})

/**
 * Validates the options and fills in defaults.
 * @throws UsageError if an option is invalid.
 */
export function resolveHdfsOptions(options: HdfsOptions): Settings {
  checkOptions(options, 'hdfsCluster()')
  const rackOf = mapNodesToRacks(options.racks)
  const {
    racks,
    standby,
    replication = 3,
    blockSize = megabytes(128),
    checkpointEdits = 1_000_000,
  } = options
  const { packetSize = Math.ceil(blockSize / 4) } = options
  const counts = { replication, blockSize, packetSize, checkpointEdits }
  return {
    ...resolveTimes(options),
    ...counts,
    nameNodes: standby ? ['nn1', 'nn2'] : ['nn1'],
    journalNodes: standby ? ['jn1', 'jn2', 'jn3'] : [],
    dataNodes: Object.keys(rackOf),
    racks,
    rackOf,
    rackCount: Object.keys(racks).length,
    copysets: validateCopysets(options, rackOf),
    rules: withBug(rules, hdfsBugs, options.bug),
  }
}

function resolveTimes(options: HdfsOptions): HdfsTimes {
  const { heartbeat = seconds(3) } = options
  const times = { ...defaultsInHeartbeats }
  for (const name of Object.keys(times) as (keyof HdfsTimes)[]) {
    times[name] = options[name] ?? defaultsInHeartbeats[name] * heartbeat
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

function validateCopysets(
  { copysets = [], racks }: HdfsOptions,
  rackOf: Settings['rackOf'],
): Settings['copysets'] {
  const isValid = (nodes: readonly NodeId[]) =>
    Array.isArray(nodes) &&
    nodes.every((node, index) => node in rackOf && nodes.indexOf(node) === index) &&
    new Set(nodes.map((node) => rackOf[node])).size >= Math.min(2, Object.keys(racks).length)
  const invalidSets = Array.isArray(copysets)
    ? copysets.filter((nodes) => !isValid(nodes))
    : [copysets]
  if (invalidSets.length > 0)
    throw invalid(
      `Expected hdfsCluster({ copysets }) to be lists of different DataNodes, each on two racks or more, such as [['d1', 'd3', 'd4']], got ${formatValue(invalidSets[0])}.`,
    )
  return copysets
}

function mapNodesToRacks(racks: HdfsOptions['racks'] | undefined): Record<NodeId, string> {
  const rackEntries = Object.entries(racks ?? {})
  if (
    rackEntries.length === 0 ||
    !rackEntries.every(([, nodes]) => Array.isArray(nodes) && nodes.length > 0)
  )
    throw invalid(
      `Expected hdfsCluster({ racks }) to name the DataNodes of each rack, such as { r1: ['d1', 'd2'], r2: ['d3'] }, got ${formatValue(racks)}.`,
    )
  const rackOf: Record<NodeId, string> = {}
  for (const [rack, nodes] of rackEntries)
    for (const node of nodes) {
      if (node in rackOf || /^(nn[12]|jn[123])$/.test(node))
        throw invalid(
          `Expected each DataNode in hdfsCluster({ racks }) to have a name of its own, got '${node}', which is taken.`,
        )
      rackOf[node] = rack
    }
  return rackOf
}

/**
 * Time without heartbeats after which a DataNode is declared dead: 630 s with Hadoop's settings.
 */
export const deadNodeTimeout = ({ recheck, heartbeat }: HdfsTimes): Micros =>
  2 * recheck + 10 * heartbeat

/**
 * How long a pipeline node waits for an acknowledgement, in µs. Upstream nodes wait longer, so that
 * the direct neighbour of a failed node is the first to report it.
 */
export const ackTimeout = (
  { timeout, heartbeat }: Pick<HdfsTimes, 'timeout' | 'heartbeat'>,
  downstreamCount: number,
): Micros => timeout + 2 * heartbeat * downstreamCount
