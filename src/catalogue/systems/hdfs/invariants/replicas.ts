// White-box invariants of DataNodes. They compare all replicas of a node with those before the
// event, so their cost per event grows with the number of replicas.

import { getPeer } from '../../../../simulator/node/connection.ts'
import type { Connection, NodeId } from '../../../../simulator/node/context.ts'
import {
  type CheckResult,
  filterByKind,
  type NodeView,
} from '../../../../simulator/properties/property.ts'
import { createSendProperty } from '../../../../simulator/properties/send-property.ts'
import { areIntact, type BlockId, countRecords, endOffset } from '../blocks.ts'
import { dataNode } from '../data-node/data-node.ts'
import type { DataNode, Replica } from '../data-node/state.ts'
import type { HdfsMessage, Messages } from '../messages.ts'
import { nameNode } from '../name-node/name-node.ts'

/** The rules for one replica before and after an event. */
function checkTransition(old: Replica | undefined, replica: Replica): string | null {
  const { generationStamp, recoveryId, packets, visible, state } = replica
  const length = countRecords(packets)
  if (packets.some(({ offset }, index) => offset !== (index && endOffset(packets[index - 1]!))))
    return 'has a gap or a duplicate'
  if (visible > length || (state === 'FINALIZED' && visible < length))
    return `shows ${visible} of its ${length} records`
  if (old === undefined) return null
  const promised = Math.max(old.generationStamp, old.recoveryId)
  if (generationStamp !== old.generationStamp)
    return generationStamp < promised ? `gets the stamp ${generationStamp} after ${promised}` : null
  if (recoveryId < old.recoveryId) return `forgets the recovery ${old.recoveryId}`
  const mayGrow = old.state === 'RBW' && old.recoveryId === 0
  const growth = length - countRecords(old.packets)
  return growth < 0 || (growth > 0 && !mayGrow) ? 'changes its length under the same stamp' : null
}

function checkReceivers({ receivers, replicas }: DataNode): string | null {
  for (const id in receivers) {
    const { written, confirmed, unacknowledged } = receivers[id]!
    if (replicas[id]?.state !== 'RBW' || replicas[id].recoveryId !== 0)
      return `still accepts packets of ${id}`
    if (Math.min(written, confirmed) < 0 || Math.max(written, confirmed) > unacknowledged.length)
      return `acknowledges a packet of ${id} before it is on every disk`
  }
  return null
}

/**
 * A replica's stamp only rises, its records change only while it is written or under a new stamp,
 * and it disappears only with its disk or by order of the latest Active. Once a DataNode has
 * acknowledged a record, the whole pipeline and every later version of the block have it.
 */
export const replicasKeepTheirRecords = createSendProperty<HdfsMessage>(
  'replicas keep acknowledged records',
  [dataNode, nameNode],
  (nodes) => {
    const dataNodes = filterByKind(nodes, dataNode)
    const previous = new Map(
      dataNodes.map(({ id, state }) => [
        id,
        { epoch: 0, replicas: { ...state.replicas }, isUp: true },
      ]),
    )
    /** The most records that a pipeline has acknowledged, and its stamp. */
    const acknowledged = new Map<BlockId, { length: number; stamp: number }>()
    /** By DataNode, block and stamp: the highest epoch in which its deletion was ordered. */
    const deletionEpochs = new Map<string, number>()
    /** By client and call id, the block and stamp of each `updatePipeline`. */
    const pipelineCalls = new Map<string, string>()
    const recordedPipelines = new Set<string>()

    function checkAcknowledgement(id: BlockId, { generationStamp, visible }: Replica) {
      if (!recordedPipelines.has(`${id} ${generationStamp}`))
        return 'takes records before the NameNode has recorded its pipeline'
      if (visible > (acknowledged.get(id)?.length ?? 0))
        acknowledged.set(id, { length: visible, stamp: generationStamp })
      const lacking = dataNodes.find(
        ({ state: { replicas } }) =>
          replicas[id] !== undefined &&
          replicas[id].generationStamp >= generationStamp &&
          countRecords(replicas[id].packets) < visible,
      )
      return lacking === undefined ? null : `shows ${visible} records, which ${lacking.id} lacks`
    }

    function checkReplica(id: BlockId, old: Replica | undefined, replica: Replica) {
      const violation = checkTransition(old, replica)
      if (violation !== null) return violation
      if (old?.generationStamp === replica.generationStamp)
        return old.state === 'RBW' && replica.visible > old.visible && !old.isCorrupt
          ? checkAcknowledgement(id, replica)
          : null
      const { length, stamp } = acknowledged.get(id) ?? { length: 0, stamp: 0 }
      return replica.generationStamp > stamp && countRecords(replica.packets) < length
        ? `gets the stamp ${replica.generationStamp} without the ${length} acknowledged records`
        : null
    }

    function checkNode(node: NodeId, state: DataNode, isUp: boolean): string | null {
      const before = previous.get(node)!
      const { replicas, epoch } = state
      if (!isUp && Object.keys(replicas).length === 0) {
        // The disk may have been wiped.
        previous.set(node, { epoch, replicas: {}, isUp })
        return null
      }
      if (epoch < before.epoch) return `forgets the epoch ${before.epoch}`
      if (
        isUp &&
        !before.isUp &&
        Object.values(replicas).some((replica) => replica.state === 'RBW')
      )
        return 'restarts with a replica that still counts as being written'
      before.epoch = epoch
      before.isUp = isUp
      for (const id in before.replicas) {
        if (id in replicas) continue
        const key = `${node} ${id} ${before.replicas[id]!.generationStamp}`
        if ((deletionEpochs.get(key) ?? 0) < epoch)
          return `loses ${id} without an order from the Active of epoch ${epoch}`
        delete before.replicas[id]
      }
      for (const id in replicas) {
        const old = before.replicas[id]
        const replica = replicas[id]!
        if (old === replica) continue
        before.replicas[id] = replica
        const violation = checkReplica(id, old, replica)
        if (violation !== null) return `has a replica of ${id} that ${violation}`
      }
      return checkReceivers(state)
    }

    return {
      onChange({ id, state, up }: NodeView<DataNode>) {
        const violation = checkNode(id, state, up)
        return violation === null || `${id} ${violation}`
      },
      onMessage({ to, message }) {
        if (message.type === 'heartbeatReply')
          for (const command of message.commands) {
            if (command.type !== 'DNA_INVALIDATE') continue
            const key = `${to} ${command.block.id} ${command.block.generationStamp}`
            deletionEpochs.set(key, Math.max(deletionEpochs.get(key) ?? 0, message.epoch))
          }
        else if (message.type === 'nameNodeCall' && message.call.type === 'updatePipeline') {
          const { id, generationStamp } = message.call.block
          pipelineCalls.set(`${message.client} ${message.id}`, `${id} ${generationStamp}`)
        } else if (message.type === 'nameNodeReply' && message.result?.type === 'done')
          recordedPipelines.add(pipelineCalls.get(`${message.client} ${message.id}`) ?? '')
        return null
      },
    }
  },
)

/** Under a later stamp, or after a restart, a replica that is being written may yet be truncated. */
function mayServe(
  { generationStamp, state }: Replica,
  { block, isUnderConstruction }: Messages['readBlock'],
): boolean {
  return isUnderConstruction
    ? generationStamp === block.generationStamp && state !== 'RWR'
    : generationStamp >= block.generationStamp
}

/**
 * A reader gets the length that it asked for or, while the block is written, at least that and only
 * records that some replica has made visible. Copies have valid checksums.
 */
export const servedRecordsAreValid = createSendProperty<HdfsMessage>(
  'DataNodes serve only valid records',
  [dataNode],
  () => {
    /** By reader and DataNode: the number of unanswered requests; `request` is `null` if they overlap. */
    const reads = new Map<string, { count: number; request: Messages['readBlock'] | null }>()
    const accepted = new Set<Connection>()
    const visibleMax = new Map<BlockId, number>()

    function checkRead(
      node: NodeId,
      reader: NodeId,
      { packets }: Messages['blockData'],
    ): CheckResult {
      const read = reads.get(`${reader} ${node}`)
      // A response does not name its block, so it can be matched only to a single request.
      if (read === undefined) return true
      if (--read.count === 0) reads.delete(`${reader} ${node}`)
      if (read.request === null || packets === null) return true
      const { block, isUnderConstruction } = read.request
      const limit = Math.max(
        block.length,
        isUnderConstruction ? (visibleMax.get(block.id) ?? 0) : 0,
      )
      const length = countRecords(packets)
      return (
        (length >= block.length && length <= limit) ||
        `${node} serves ${length} records of ${block.id}, not ${block.length} to ${limit}`
      )
    }

    return {
      onChange({ id: node, state }: NodeView<DataNode>) {
        const { replicas } = state
        for (const id in replicas)
          if (replicas[id]!.visible > (visibleMax.get(id) ?? 0))
            visibleMax.set(id, replicas[id]!.visible)
        for (const connection in state.reads) {
          if (accepted.has(connection)) continue
          accepted.add(connection)
          const request = reads.get(`${getPeer(connection, node)} ${node}`)?.request
          if (request && !mayServe(replicas[request.block.id]!, request))
            return `${node} serves ${request.block.id} from a replica of the wrong stamp or state`
        }
        return null
      },
      onMessage({ from, to, message }) {
        if (message.type === 'blockData') return checkRead(from, to, message)
        if (message.type === 'transferBlock' || message.type === 'writeBlock')
          return (
            areIntact(message.type === 'writeBlock' ? message.copy : message.packets) ||
            `${from} sends ${to} a corrupt copy of ${message.block.id}`
          )
        if (message.type !== 'readBlock') return null
        const count = reads.get(`${from} ${to}`)?.count ?? 0
        reads.set(`${from} ${to}`, { count: count + 1, request: count === 0 ? message : null })
        return null
      },
    }
  },
)
