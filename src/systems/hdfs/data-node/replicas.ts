// How a DataNode stores, verifies and reports its replicas.

import {
  areIntact,
  type Block,
  type BlockId,
  countRecords,
  type Packet,
  totalBytes,
} from '../blocks.ts'
import type { HdfsMessage, ReplicaReport, ReplicaState } from '../messages.ts'
import type { Ctx, DataNode, Replica } from './state.ts'

export const createReplica = (
  { generationStamp, length }: Block,
  state: ReplicaState,
  packets: readonly Packet[],
): Replica => ({
  generationStamp,
  state,
  packets,
  // Number of records that readers may see.
  visible: length,
  recoveryId: 0,
  isCorrupt: false,
})

export function createReplicaReport({ replicas }: DataNode, id: BlockId): ReplicaReport {
  const { generationStamp, packets, state, isCorrupt } = replicas[id]!
  return {
    id,
    generationStamp,
    length: countRecords(packets),
    bytes: totalBytes(packets),
    state,
    isCorrupt,
  }
}

export function sendToNameNodes({ nameNodes }: DataNode, message: HdfsMessage, ctx: Ctx): void {
  ctx.broadcast(message, Object.values(nameNodes))
}

/**
 * Replaces the replica instead of mutating it, because the simulator tracks writes to `replicas`
 * entry by entry and requires the entries to be immutable.
 */
export function updateReplica(
  { replicas }: DataNode,
  id: BlockId,
  changes: Partial<Replica>,
): Replica {
  replicas[id] = { ...replicas[id]!, ...changes }
  return replicas[id]
}

/** Replaces the local replica of a block and reports it to the NameNodes. */
export function storeReplica(state: DataNode, id: BlockId, stored: Replica, ctx: Ctx): void {
  state.replicas[id] = stored
  const replica = createReplicaReport(state, id)
  if (replica.state === 'FINALIZED') state.audit.push({ type: 'finalized', block: replica })
  sendToNameNodes(state, { type: 'blockReceivedAndDeleted', id, replica }, ctx)
}

/**
 * Reads a replica. Records live in node state, which disk faults do not affect, so one probe byte
 * is read from the simulated disk instead. If that byte is corrupted, a record is permanently
 * garbled.
 */
export function readFromDisk(
  state: DataNode,
  id: BlockId,
  { disk, random }: Ctx,
): readonly Packet[] {
  const { packets } = state.replicas[id]!
  if (
    packets.length === 0 ||
    !disk.write('sector', 0, Uint8Array.of(0)) ||
    disk.read('sector')[0] === 0
  )
    return packets
  const index = random.int(0, packets.length - 1)
  const packet = packets[index]!
  const garbled = {
    ...packet,
    records: packet.records.with(random.int(0, packet.records.length - 1), '\ufffd'),
  }
  return updateReplica(state, id, { packets: packets.with(index, garbled) }).packets
}

/**
 * Returns whether the local replica exists and has valid checksums. Reports newly found corruption.
 */
export function verifyReplica(state: DataNode, id: BlockId, ctx: Ctx): boolean {
  const replica = state.replicas[id]
  if (replica === undefined || replica.isCorrupt) return false
  if (areIntact(readFromDisk(state, id, ctx))) return true
  ctx.note('a replica is found corrupt')
  updateReplica(state, id, { isCorrupt: true })
  sendToNameNodes(
    state,
    { type: 'reportBadBlocks', id, replica: createReplicaReport(state, id) },
    ctx,
  )
  return false
}

/**
 * Whether the replica is not corrupt and has the block's version or a later one, which starts with
 * the same records.
 */
export const isCurrent = (
  replica: Replica | undefined,
  { generationStamp }: Block,
): replica is Replica =>
  replica !== undefined && replica.generationStamp >= generationStamp && !replica.isCorrupt

/**
 * The highest generation stamp or recovery id of a replica. Requests with a lower one are outdated.
 */
export const latestStamp = (replica: Replica | undefined): number =>
  replica === undefined ? 0 : Math.max(replica.generationStamp, replica.recoveryId)
