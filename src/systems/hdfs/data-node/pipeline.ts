import type { NodeId } from '../../../node/context.ts'
import { type BlockId, bytesOf, endOf, lengthOf } from '../blocks.ts'
import type { Messages } from '../messages.ts'
import { ackTimeout } from '../options.ts'
import { amend, isCurrent, latestStamp, replicaOf, store, verify } from './replicas.ts'
import type { Ctx, DataNode } from './state.ts'

/** Takes a place in a pipeline: for a new block, an append, or after a failure. */
export function writeBlock(state: DataNode, message: Messages['writeBlock'], ctx: Ctx): void {
  const { block, newStamp, downstream: behind, newcomers, copy } = message
  const { id } = block
  const own = state.replicas[id]
  const isNew = newcomers.includes(ctx.self)
  if (latestStamp(own) > newStamp || !(isNew || (isCurrent(own, block) && verify(state, id, ctx)))) {
    ctx.reply({ type: 'pipelineAck', failed: ctx.self })
    return
  }
  stopWriter(state, id, ctx)
  const packets = isNew ? copy : own!.packets
  store(state, id, replicaOf({ ...block, generationStamp: newStamp }, 'RBW', packets), ctx)
  const [next, ...rest] = behind
  const upstream = ctx.connection
  const downstream = next === undefined ? null : ctx.connect(next)
  const unacknowledged = [{ end: block.length, isLast: false }]
  state.receivers[id] = {
    upstream,
    downstream,
    behind,
    unacknowledged,
    written: 0,
    confirmed: 0,
    since: ctx.steadyNow,
  }
  state.connections[upstream] = id
  if (downstream !== null) {
    state.connections[downstream] = id
    ctx.send(downstream, {
      ...message,
      downstream: rest,
      copy: newcomers.includes(next!) ? packets : [],
    })
  }
  if (copy.length > 0) ctx.work({ disk: bytesOf(copy) }, { type: 'packetWritten', upstream })
  else packetWritten(state, { type: 'packetWritten', upstream }, ctx)
}

/** Passes a packet on while the disk writes it. After a recovery, it may have it already. */
export function packet(state: DataNode, message: Messages['packet'], ctx: Ctx): void {
  const id = state.connections[ctx.connection]
  if (id === undefined) return
  const receiver = state.receivers[id]!
  const { packets } = state.replicas[id]!
  const end = endOf(message.packet)
  if (end > lengthOf(packets)) amend(state, id, { packets: [...packets, message.packet] })
  if (receiver.confirmed === receiver.unacknowledged.length) receiver.since = ctx.steadyNow
  receiver.unacknowledged.push({ end, isLast: message.isLast })
  if (receiver.downstream !== null) ctx.send(receiver.downstream, message)
  ctx.work({ disk: message.packet.bytes }, { type: 'packetWritten', upstream: receiver.upstream })
}

export function packetWritten(state: DataNode, { upstream }: Messages['packetWritten'], ctx: Ctx): void {
  const id = state.connections[upstream]
  if (id === undefined) return
  const receiver = state.receivers[id]!
  receiver.written++
  if (receiver.downstream === null) receiver.confirmed++
  acknowledge(state, id, ctx)
}

export function pipelineAck(state: DataNode, { failed }: Messages['pipelineAck'], ctx: Ctx): void {
  const id = state.connections[ctx.connection]
  if (id === undefined) return
  if (failed !== null) {
    leave(state, id, failed, ctx)
    return
  }
  state.receivers[id]!.confirmed++
  state.receivers[id]!.since = ctx.steadyNow
  acknowledge(state, id, ctx)
}

/** A packet is acknowledged when it is on this disk and on all behind it. */
function acknowledge(state: DataNode, id: BlockId, ctx: Ctx): void {
  const receiver = state.receivers[id]!
  if (receiver.written === 0 || receiver.confirmed === 0) return
  receiver.written--
  receiver.confirmed--
  const { end, isLast } = receiver.unacknowledged.shift()!
  const replica = amend(state, id, { visible: end })
  if (isLast) {
    store(state, id, { ...replica, state: 'FINALIZED' }, ctx)
    leave(state, id, null, ctx)
  } else ctx.send(receiver.upstream, { type: 'pipelineAck', failed: null })
}

/** Says its last word upstream, where the connection is then closed. */
function leave(state: DataNode, id: BlockId, failed: NodeId | null, ctx: Ctx): void {
  const { upstream, downstream } = state.receivers[id]!
  ctx.send(upstream, { type: 'pipelineAck', failed })
  delete state.receivers[id]
  delete state.connections[upstream]
  if (downstream === null) return
  delete state.connections[downstream]
  ctx.close(downstream)
}

/** Takes no more packets for a block. */
export function stopWriter(state: DataNode, id: BlockId, ctx: Ctx): void {
  if (state.receivers[id] !== undefined) leave(state, id, ctx.self, ctx)
}

export function losePipeline(state: DataNode, ctx: Ctx): void {
  const id = state.connections[ctx.connection]
  if (id !== undefined) leave(state, id, ctx.from, ctx)
}

/** Blames the next node where it has owed an acknowledgement for too long. */
export function checkPipelines(state: DataNode, ctx: Ctx): void {
  for (const [id, { behind, confirmed, unacknowledged, since }] of Object.entries(state.receivers))
    if (
      behind.length > 0 &&
      confirmed < unacknowledged.length &&
      ctx.steadyNow - since > ackTimeout(ctx.options, behind.length)
    )
      leave(state, id, behind[0]!, ctx)
}
