import { createEndOfRunProperty } from '../../../../simulator/properties/end-of-run.ts'
import { createHealthCheck } from '../../../../simulator/properties/healthy-nodes.ts'
import {
  type CheckResult,
  filterByKind,
  type Property,
} from '../../../../simulator/properties/property.ts'
import { shippedList } from '../../../../simulator/properties/shipped-list.ts'
import { areIntact, type BlockId, countRecords } from '../blocks.ts'
import { dataNode } from '../data-node/data-node.ts'
import { nameNode } from '../name-node/name-node.ts'
import { hasFinalLength, listFilesBelow } from '../name-node/namespace.ts'
import type { NameNode } from '../name-node/state.ts'

interface FinalState {
  readonly active: NameNode
  /** The rack of each DataNode that is up, healthy and in service. */
  readonly racks: readonly string[]
  /** For each block, the racks of its good replicas on those nodes, read from their disks. */
  readonly blocks: readonly {
    readonly id: BlockId
    readonly replication: number
    readonly racks: string[]
    /** How many of them are on nodes that have lost links for good, and may be out of reach. */
    readonly unhealthyCount: number
  }[]
}

/**
 * Builds a property of the Active and the DataNodes' disks at the end of the run. `predicate`
 * returns `true` or a violation message.
 */
function createFinalStateProperty(
  name: string,
  predicate: (finalState: FinalState) => CheckResult,
): Property {
  return createEndOfRunProperty(name, (nodes) => {
    const actives = filterByKind(nodes, nameNode).filter(({ state }) => state.role === 'active')
    const active = actives.sort((a, b) => b.state.epoch - a.state.epoch)[0]?.state
    if (active === undefined) return 'no NameNode is active'
    const { blocks, files, excluded } = active.namespace
    const isHealthy = createHealthCheck(nodes)
    const inServiceNodes = filterByKind(nodes, dataNode).filter(({ id, up }) => up && !excluded[id])
    const finalBlocks = Object.values(blocks).filter(hasFinalLength)
    const replicaRacksByBlock = new Map(
      finalBlocks.map(({ id, file }) => [
        id,
        { id, replication: files[file]!.replication, racks: [] as string[], unhealthyCount: 0 },
      ]),
    )
    for (const { id: node, state } of inServiceNodes)
      for (const [id, { generationStamp, packets }] of Object.entries(state.replicas))
        if (
          blocks[id]?.generationStamp === generationStamp &&
          blocks[id].length === countRecords(packets) &&
          areIntact(packets)
        ) {
          const block = replicaRacksByBlock.get(id)
          block?.racks.push(state.rack)
          if (block && !isHealthy(node)) block.unhealthyCount++
        }
    return predicate({
      active,
      racks: inServiceNodes.filter(({ id }) => isHealthy(id)).map(({ state }) => state.rack),
      blocks: [...replicaRacksByBlock.values()],
    })
  })
}

/** At the end of the run there is an Active, and it has left safe mode. */
export const safeModeEnds = createFinalStateProperty(
  'safe mode ends',
  ({ active }) => active.safeMode === null || 'the Active is still in safe mode',
)

/** At the end of the run every file is closed, by its writer or by lease recovery. */
export const everyFileGetsClosed = createFinalStateProperty(
  'every file gets closed',
  ({ active }) => {
    const { root, holders } = active.namespace
    const open = listFilesBelow(root, '/').find(([, file]) => file in holders)
    return open === undefined || `${open[0]} is still open, held by ${holders[open[1]]}`
  },
)

/**
 * At the end of the run each block has exactly its replication factor of good replicas, or one on
 * every remaining DataNode.
 */
export const everyBlockRegainsItsFactor = createFinalStateProperty(
  'every block regains its factor',
  ({ blocks, racks }) => {
    const violating = blocks.find(
      ({ racks: { length: count }, replication, unhealthyCount }) =>
        count < Math.min(replication, racks.length) || count - unhealthyCount > replication,
    )
    return (
      violating === undefined ||
      `${violating.id} has ${violating.racks.length} good replicas, not ${violating.replication}`
    )
  },
)

/** At the end of the run each replicated block spans two racks, if two remain. */
export const survivesTheLossOfARack = createFinalStateProperty(
  'survives the loss of any one rack',
  ({ blocks, racks }) => {
    const needed = Math.min(2, new Set(racks).size)
    const violating = blocks.find(
      (block) => new Set(block.racks).size < Math.min(block.replication, needed),
    )
    return (
      violating === undefined ||
      `${violating.id} lies ${violating.racks.length > 0 ? `on ${violating.racks[0]} alone` : 'nowhere'}`
    )
  },
)

/** All HDFS liveness properties. The run must leave the cluster enough time to recover. */
export const hdfsLiveness: readonly Property[] = shippedList('hdfsLiveness', [
  safeModeEnds,
  everyFileGetsClosed,
  everyBlockRegainsItsFactor,
  survivesTheLossOfARack,
])
