import type { SystemCluster } from '../../../protocols/problems/system-cluster.ts'
import { Random } from '../../../simulator/kernel/random.ts'
import type { NodeId } from '../../../simulator/node/context.ts'
import type { NodeSpec } from '../../../simulator/node/definition.ts'
import { type MachineOptions, racks } from '../../../simulator/node/machine.ts'
import { invalid } from '../../../simulator/options/messages.ts'
import { shippedList } from '../../../simulator/properties/shipped-list.ts'
import { createBacklog, cutPacket, enqueue, withPacket } from './blocks.ts'
import { createDataNode } from './data-node/data-node.ts'
import type { DataNode, ExistingBlock } from './data-node/state.ts'
import { commandsAreJustified } from './invariants/commands.ts'
import { editsAreValid } from './invariants/edits.ts'
import { journalNodesKeepPromises, repliesAreDurable } from './invariants/journal.ts'
import { replicasKeepTheirRecords, servedRecordsAreValid } from './invariants/replicas.ts'
import { createJournalNode, type JournalNode } from './journal-node.ts'
import { createNameNode } from './name-node/name-node.ts'
import {
  applyChange,
  createNamespace,
  createNextBlock,
  getNextFileId,
  isFree,
  type Namespace,
} from './name-node/namespace.ts'
import type { NameNode } from './name-node/state.ts'
import {
  type ExistingFile,
  type HdfsOptions,
  resolveHdfsOptions,
  type Settings,
} from './options.ts'
import { chooseTargets } from './placement.ts'
import { hdfsLiveness } from './properties/liveness.ts'
import { hdfsSafety, singleWriter } from './properties/safety.ts'
import type { HdfsClientOptions } from './requests.ts'

/** A cluster's nodes, machines and properties, for a scenario, and the options of its clients. */
export interface HdfsCluster<Id extends NodeId = NodeId, Standby extends boolean = false>
  extends Omit<SystemCluster<HdfsClientOptions>, 'nodes'> {
  readonly nodes: Record<Id, NodeSpec<DataNode>> &
    Record<Standby extends true ? 'nn1' | 'nn2' : 'nn1', NodeSpec<NameNode>> &
    Record<Standby extends true ? 'jn1' | 'jn2' | 'jn3' : never, NodeSpec<JournalNode>>
  /** One machine per DataNode, with the same name. */
  readonly machines: Record<string, MachineOptions<Id>>
}

/**
 * Creates an HDFS cluster that is already running when the run starts: the NameNode `nn1` and the
 * DataNodes of `racks`; with `standby`, also `nn2` and the JournalNodes `jn1` to `jn3`.
 * @throws UsageError if an option is invalid.
 */
export function hdfsCluster<const Id extends NodeId, const Standby extends boolean = false>(
  options: HdfsOptions<Id, Standby>,
): HdfsCluster<Id, Standby> {
  const settings = resolveHdfsOptions(options)
  const { nameNodes, journalNodes, dataNodes, packetSize, heartbeat, timeout, softLimit } = settings
  // The NameNodes' initial namespace (the fsimage).
  const image = createNamespace()
  // The `layout` option seeds the placement of the initial files, independently of the run's seed.
  const random = new Random(`hdfs/${options.layout ?? 1}`)
  const blocksByNode = new Map(dataNodes.map((node) => [node, [] as ExistingBlock[]]))
  for (const [path, file] of Object.entries(options.files ?? {}))
    for (const existing of importFile(image, path, file, settings)) {
      const placement = {
        count: file.replication ?? settings.replication,
        existing: [],
        isEligible: () => true,
      }
      for (const node of chooseTargets(placement, settings, random))
        blocksByNode.get(node)!.push(existing)
    }
  const initialBlocksByNode = Object.fromEntries(
    [...blocksByNode].map(([node, blocks]) => [node, blocks.map(({ block }) => block)]),
  )
  const servers = [...nameNodes, ...journalNodes, ...dataNodes]
  return {
    nodes: Object.fromEntries([
      ...nameNodes.map((node) => [
        node,
        createNameNode({ ...settings, image, layout: initialBlocksByNode }),
      ]),
      ...journalNodes.map((node) => [node, createJournalNode(settings)]),
      ...[...blocksByNode].map(([node, existing]) => [
        node,
        createDataNode({ ...settings, existing }),
      ]),
    ]),
    servers,
    safety: shippedList('hdfs safety', [
      ...hdfsSafety,
      ...(journalNodes.length > 0 ? [singleWriter, journalNodesKeepPromises] : []),
      repliesAreDurable,
      editsAreValid,
      commandsAreJustified(settings),
      replicasKeepTheirRecords,
      servedRecordsAreValid,
    ]),
    liveness: hdfsLiveness,
    machines: racks(options.racks),
    client: { nameNodes, packetSize, heartbeat, timeout, softLimit },
  }
}

/** Adds a pre-existing file to the namespace as a writer would, and returns its blocks. */
function importFile(
  image: Namespace,
  path: string,
  spec: ExistingFile,
  settings: Settings,
): ExistingBlock[] {
  const {
    records,
    bytes,
    replication = settings.replication,
    blockSize = settings.blockSize,
  } = spec
  if (!isFree(image.root, path))
    throw invalid(
      `Expected no file in hdfsCluster({ files }) to lie above or below another, got '${path}'.`,
    )
  const file = getNextFileId(image)
  applyChange(image, { type: 'create', path, holder: '', replication, blockSize })
  // Buffer the records, then cut them into blocks of one packet each.
  const backlog = createBacklog()
  enqueue(backlog, records, bytes)
  const blocks: ExistingBlock[] = []
  while (backlog.records.length > 0) {
    const packet = cutPacket(backlog, 0, blockSize)
    const block = withPacket(createNextBlock(image), packet)
    applyChange(image, { type: 'addBlock', file })
    applyChange(image, { type: 'updateBlock', block, state: 'committed' })
    blocks.push({ block, packet })
  }
  applyChange(image, { type: 'close', file })
  return blocks
}
