// Safety properties of HDFS. Nodes append what they do to an `audit` log, which these check.

import { alwaysStep } from '../../../../simulator/properties/always-step.ts'
import {
  type CheckResult,
  createMemoryProperty,
  filterByKind,
  type NodeView,
  type Property,
} from '../../../../simulator/properties/property.ts'
import { shippedList } from '../../../../simulator/properties/shipped-list.ts'
import { areIntact, type Block, type BlockId, countRecords } from '../blocks.ts'
import { dataNode } from '../data-node/data-node.ts'
import type { DataNode, Replica } from '../data-node/state.ts'
import { journalNode } from '../journal-node.ts'
import { nameNode } from '../name-node/name-node.ts'
import { reachesThreshold } from '../name-node/safe-mode.ts'
import type { NameNode } from '../name-node/state.ts'

type AuditedNode = NameNode | DataNode

/**
 * Builds a property that checks each entry of the nodes' `audit` logs once, instead of scanning all
 * blocks. `memory` creates the state that the property keeps between checks. `check` returns
 * `true`, a violation message, or `null` if the entry is irrelevant.
 */
function createAuditLogProperty<Memory>(
  name: string,
  kinds: readonly { readonly kind: string }[],
  memory: () => Memory,
  check: (
    memory: Memory,
    entry: AuditedNode['audit'][number],
    node: NodeView,
    dataNodes: readonly NodeView<DataNode>[],
  ) => CheckResult | null,
): Property {
  return createMemoryProperty(
    name,
    kinds.map(({ kind }) => kind),
    {
      // `seen` counts the entries already checked per node; `own` is the caller's state.
      memory: () => ({ seen: {} as Record<string, number>, own: memory() }),
      observer(nodes) {
        const dataNodes = filterByKind(nodes, dataNode)
        return ({ seen, own }, state, node) => {
          const { audit } = state as AuditedNode
          let result: CheckResult | null = null
          for (
            let index = seen[node.id] ?? 0;
            index < audit.length && typeof result !== 'string';
            index++
          )
            result = check(own, audit[index]!, node, dataNodes) ?? result
          seen[node.id] = audit.length
          return result
        }
      },
    },
  )
}

/**
 * After a NameNode has written to a JournalNode, that node accepts no edits from an earlier epoch.
 * For clusters with a Standby.
 */
export const singleWriter = alwaysStep(
  'single writer',
  journalNode,
  ({ writerEpoch }) => writerEpoch,
  (before, after) =>
    after >= before || `the writer of epoch ${after} writes after that of epoch ${before}`,
)

/** An Active that replies has every edit that an earlier Active revealed to a client. */
export const noNamespaceChangeLost = createAuditLogProperty(
  'no acknowledged namespace change lost',
  [nameNode],
  (): Record<number, number> => ({}),
  (acknowledged, entry, { id, state }) => {
    if (entry.type !== 'acknowledged') return null
    acknowledged[entry.epoch] = entry.txid
    const { lastOfEpoch } = (state as NameNode).namespace
    const lost = Object.entries(acknowledged).find(
      ([epoch, txid]) => +epoch < entry.epoch && (lastOfEpoch[+epoch] ?? 0) < txid,
    )
    return (
      lost === undefined ||
      `${id} is the Active of epoch ${entry.epoch} without edit ${lost[1]} of epoch ${lost[0]}`
    )
  },
)

const joinChecksums = ({ packets }: Replica): string =>
  packets.map(({ checksum }) => checksum).join()

/** When a replica is finalized, all others with its generation stamp have the same records. */
export const replicasAgree = createAuditLogProperty(
  'replicas of a complete block agree',
  [dataNode],
  () => null,
  (_memory, entry, node, dataNodes) => {
    if (entry.type !== 'finalized') return null
    const { id, generationStamp, length } = entry.block
    const finalizedChecksums = joinChecksums((node.state as DataNode).replicas[id]!)
    for (const other of dataNodes) {
      const replica = other.state.replicas[id]
      if (
        replica?.generationStamp === generationStamp &&
        joinChecksums(replica) !== finalizedChecksums
      )
        return `${id} with stamp ${generationStamp} has ${length} records at ${node.id}, and differs at ${other.id}, which has ${countRecords(replica.packets)}`
    }
    return true
  },
)

const replicaKey = (node: string, { id, generationStamp, length }: Block): string =>
  `${node} ${id} ${generationStamp} ${length}`

/**
 * When a file is closed, the NameNode lists DataNodes for each block, and all of them have finalized
 * that version of it.
 */
export const closedFileReadsBack = createAuditLogProperty(
  'a closed file reads back',
  [nameNode, dataNode],
  (): Record<string, true> => ({}),
  (finalized, entry, node) => {
    if (entry.type === 'finalized') finalized[replicaKey(node.id, entry.block)] = true
    if (entry.type !== 'completed') return null
    const { block } = entry
    if (block.locations.length === 0) return `${node.id} completes ${block.id} without a replica`
    const lacking = block.locations.find((location) => !finalized[replicaKey(location, block)])
    return (
      lacking === undefined ||
      `${node.id} sends readers of ${block.id} to ${lacking}, which never had its ${block.length} records with stamp ${block.generationStamp}`
    )
  },
)

/** A replica of a live block is deleted only while another disk has a good one. */
export const noBlockLosesItsLastReplica = createAuditLogProperty(
  'no block loses its last replica',
  [nameNode, dataNode],
  (): Record<BlockId, true> => ({}),
  (removed, entry, node, dataNodes) => {
    if (entry.type === 'removed') removed[entry.id] = true
    if (entry.type !== 'deleted' || removed[entry.block.id]) return null
    const { id, generationStamp } = entry.block
    const isGood = (replica?: Replica) =>
      replica !== undefined &&
      replica.generationStamp >= generationStamp &&
      areIntact(replica.packets)
    return (
      dataNodes.some(({ state }) => isGood(state.replicas[id])) ||
      `${node.id} deletes the last replica of ${id}`
    )
  },
)

/**
 * After a restart, a NameNode schedules no copies until 99.9 % of the blocks are reported or safe
 * mode is left by command.
 */
export const noReplicationBeforeTheThreshold = createAuditLogProperty(
  'no replication before the threshold',
  [nameNode],
  (): Record<string, string | null> => ({}),
  (earlyExits, entry, { id }) => {
    if (entry.type === 'copied')
      return (
        !earlyExits[id] ||
        `${id} has ${entry.id} copied, having left safe mode with ${earlyExits[id]} blocks reported`
      )
    if (entry.type !== 'leftSafeMode') return null
    earlyExits[id] =
      entry.isForced || reachesThreshold(entry) ? null : `${entry.reported} of ${entry.total}`
    return true
  },
)

/** The safety properties that hold in any HDFS cluster. */
export const hdfsSafety: readonly Property[] = shippedList('hdfsSafety', [
  noNamespaceChangeLost,
  replicasAgree,
  closedFileReadsBack,
  noBlockLosesItsLastReplica,
  noReplicationBeforeTheThreshold,
])
