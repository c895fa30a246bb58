import type { NodeId, NodeKind } from '../../../node/context.ts'
import { defineNode } from '../../../node/define-node.ts'
import { type Block, bytesOf, upTo } from '../blocks.ts'
import { type DataNodeCommand, type HdfsMessage, type Messages, sizes } from '../messages.ts'
import {
  initReplicaRecovery,
  proceed,
  recoverBlock,
  replicaRecoveryInfo,
  updateReplicaUnderRecovery,
} from './block-recovery.ts'
import {
  checkPipelines,
  losePipeline,
  packet,
  packetWritten,
  pipelineAck,
  stopWriter,
  writeBlock,
} from './pipeline.ts'
import {
  amend,
  isCurrent,
  latestStamp,
  readFromDisk,
  replicaOf,
  reportOf,
  store,
  tellNameNodes,
  verify,
} from './replicas.ts'
import type { Ctx, DataNode, DataNodeSettings, Replica, Timeout } from './state.ts'

export const dataNodeWith = defineNode<DataNode, HdfsMessage, DataNodeSettings, Timeout>('hdfs-data-node', {
  initial: ({ existing, rackOf }, self) => ({
    replicas: Object.fromEntries(
      existing.map(({ block, packet }) => [block.id, replicaOf(block, 'FINALIZED', [packet])]),
    ),
    epoch: 1,
    rack: rackOf[self]!,
    nameNodes: {},
    receivers: {},
    connections: {},
    temporary: {},
    recoveries: {},
    audit: [],
  }),
  persistent: ['replicas', 'epoch'],
  logs: ['replicas'],
  wiped(state) {
    state.replicas = {}
  },
  sizes,
  boot(state, ctx) {
    const { nameNodes, heartbeat, reportEvery, scanEvery } = ctx.options
    for (const [id, replica] of Object.entries(state.replicas))
      if (replica.state === 'RBW') amend(state, id, { state: 'RWR' })
    for (const node of nameNodes) register(state, node, ctx)
    ctx.after([1, heartbeat], 'heartbeat')
    ctx.after(reportEvery, 'report')
    ctx.after(scanEvery, 'scan')
  },
  on: {
    heartbeatReply,
    writeBlock,
    packet,
    packetWritten,
    pipelineAck,
    readBlock,
    blockData: (_state, read, ctx) => ctx.reply(read),
    checksumError: (state, { id }, ctx) => verify(state, id, ctx),
    copyRead: (_state, { block, packets, target }, ctx) =>
      ctx.send(ctx.connect(target), { type: 'transferBlock', block, packets }),
    transferBlock(state, { block, packets }, ctx) {
      ctx.close(ctx.connection)
      state.temporary[block.id] = true
      ctx.work({ disk: block.bytes }, { type: 'copyWritten', block, packets })
    },
    copyWritten,
    initReplicaRecovery,
    updateReplicaUnderRecovery,
    replicaRecoveryInfo,
    disconnected(state, _message, ctx) {
      if (state.nameNodes[ctx.from] === ctx.connection) delete state.nameNodes[ctx.from]
      else losePipeline(state, ctx)
    },
  },
  timeout: {
    heartbeat(state, ctx) {
      ctx.after(ctx.options.heartbeat, 'heartbeat')
      for (const node of ctx.options.nameNodes)
        if (state.nameNodes[node] === undefined) register(state, node, ctx)
      tellNameNodes(state, { type: 'sendHeartbeat' }, ctx)
      checkPipelines(state, ctx)
    },
    report(state, ctx) {
      ctx.after(ctx.options.reportEvery, 'report')
      tellNameNodes(state, { type: 'blockReport', ...fullReport(state) }, ctx)
    },
    scan(state, ctx) {
      ctx.after(ctx.options.scanEvery, 'scan')
      for (const id of Object.keys(state.replicas)) verify(state, id, ctx)
    },
    recovery: proceed,
  },
  steady: ['heartbeat', 'report', 'scan', 'recovery'],
})

/** The kind of DataNodes, for properties. */
export const dataNode: NodeKind<DataNode> = dataNodeWith

function fullReport(state: DataNode) {
  return { epoch: state.epoch, replicas: Object.keys(state.replicas).map((id) => reportOf(state, id)) }
}

function register(state: DataNode, nameNode: NodeId, ctx: Ctx): void {
  const earlier = state.nameNodes[nameNode]
  if (earlier !== undefined) ctx.close(earlier)
  state.nameNodes[nameNode] = ctx.connect(nameNode)
  ctx.send(state.nameNodes[nameNode], { type: 'registerDatanode', ...fullReport(state) })
}

function heartbeatReply(state: DataNode, { epoch, commands }: Messages['heartbeatReply'], ctx: Ctx): void {
  if (state.nameNodes[ctx.from] !== ctx.connection) return
  if (epoch > state.epoch) {
    // The report is also a promise: nothing in it will be deleted for an earlier Active.
    state.epoch = epoch
    ctx.reply({ type: 'blockReport', ...fullReport(state) })
  }
  for (const command of commands)
    if (epoch === state.epoch || command.type === 'DNA_REGISTER') obey(state, command, ctx)
}

function obey(state: DataNode, command: DataNodeCommand, ctx: Ctx): void {
  if (command.type === 'DNA_REGISTER') register(state, ctx.from, ctx)
  else if (command.type === 'DNA_RECOVERBLOCK') recoverBlock(state, command, ctx)
  else {
    const { block } = command
    const replica = state.replicas[block.id]
    if (replica?.generationStamp !== block.generationStamp) return
    if (command.type === 'DNA_INVALIDATE') invalidate(state, block, ctx)
    else if (verify(state, block.id, ctx))
      ctx.work(
        { disk: block.bytes },
        { type: 'copyRead', block, packets: replica.packets, target: command.target },
      )
  }
}

function invalidate(state: DataNode, block: Block, ctx: Ctx): void {
  stopWriter(state, block.id, ctx)
  delete state.replicas[block.id]
  state.audit.push({ type: 'deleted', block })
  tellNameNodes(state, { type: 'blockReceivedAndDeleted', id: block.id, replica: null }, ctx)
}

/** A copy replaces only what is stale or corrupt: the block may have been appended to since it was ordered. */
function copyWritten(state: DataNode, { block, packets }: Messages['copyWritten'], ctx: Ctx): void {
  delete state.temporary[block.id]
  const own = state.replicas[block.id]
  if (latestStamp(own) > block.generationStamp || isCurrent(own, block)) return
  stopWriter(state, block.id, ctx)
  store(state, block.id, replicaOf(block, 'FINALIZED', packets), ctx)
}

/** The reader verifies the checksums. */
function readBlock(state: DataNode, { block, isUnderConstruction }: Messages['readBlock'], ctx: Ctx): void {
  const replica = state.replicas[block.id]
  if (!isCurrent(replica, block) || (isUnderConstruction && !knowsVisibleLength(replica, block))) {
    ctx.reply({ type: 'blockData', packets: null })
    return
  }
  const packets = upTo(
    readFromDisk(state, block.id, ctx),
    isUnderConstruction ? replica.visible : block.length,
  )
  ctx.work({ disk: bytesOf(packets) }, { type: 'blockData', packets })
}

/** Not after a restart; nor under a stamp that the NameNode does not know yet, as another recovery may end shorter. */
const knowsVisibleLength = ({ state, generationStamp }: Replica, block: Block): boolean =>
  state !== 'RWR' && generationStamp === block.generationStamp
