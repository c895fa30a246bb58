import type { Connection, NodeId } from '../../../node/context.ts'
import type { BlockId } from '../blocks.ts'
import type { Messages, ReplicaReport } from '../messages.ts'
import { deadAfter } from '../options.ts'
import { replyWhenSynced } from './edit-log.ts'
import { examine, isRedundant } from './redundancy.ts'
import { type Ctx, type DataNodeDescriptor, isInCharge, type NameNode } from './state.ts'

type FullReport = Pick<Messages['blockReport'], 'epoch' | 'replicas'>

/** What was ordered over an earlier connection is done by now, and shows in the report, or never will be. */
export function register(
  state: NameNode,
  node: NodeId,
  connection: Connection | null,
  report: FullReport,
  ctx: Ctx,
): void {
  const blocks = state.dataNodes[node]?.blocks ?? {}
  for (const id of Object.keys(blocks)) blocks[id] = 'kept'
  state.dataNodes[node] = {
    connection,
    heardAt: ctx.steadyNow,
    reportedIn: 0,
    blocks,
    commands: [],
    isDecommissioned: false,
  }
  state.local[ctx.locate(node).machine] = node
  takeReport(state, node, report, ctx)
}

/** The DataNode that is speaking, if it has registered over this connection. */
function speaker({ dataNodes }: NameNode, ctx: Ctx): DataNodeDescriptor | undefined {
  return dataNodes[ctx.from]?.connection === ctx.connection ? dataNodes[ctx.from] : undefined
}

export function heartbeat(state: NameNode, _message: unknown, ctx: Ctx): void {
  const known = speaker(state, ctx)
  const epoch = state.role === 'active' ? state.epoch : 0
  if (known === undefined) {
    ctx.reply({ type: 'heartbeatReply', epoch, commands: [{ type: 'DNA_REGISTER' }] })
    return
  }
  known.heardAt = ctx.steadyNow
  const reply = { type: 'heartbeatReply', epoch, commands: known.commands.splice(0) } as const
  if (reply.commands.length > 0) replyWhenSynced(state, reply, ctx)
  // An answer without any news is left out, which spares a quiet cluster many events.
  else if (known.reportedIn < epoch) ctx.reply(reply)
}

export function blockReport(state: NameNode, report: FullReport, ctx: Ctx): void {
  if (speaker(state, ctx) !== undefined) takeReport(state, ctx.from, report, ctx)
}

export function incrementalReport(
  state: NameNode,
  { id, replica }: Messages['blockReceivedAndDeleted' | 'reportBadBlocks'],
  ctx: Ctx,
): void {
  if (speaker(state, ctx) !== undefined) record(state, ctx.from, id, replica, ctx)
}

function takeReport(state: NameNode, node: NodeId, { epoch, replicas }: FullReport, ctx: Ctx): void {
  const known = state.dataNodes[node]!
  known.reportedIn = epoch
  const reported = new Set(replicas.map(({ id }) => id))
  for (const id of Object.keys(known.blocks)) if (!reported.has(id)) record(state, node, id, null, ctx)
  for (const replica of replicas) record(state, node, replica.id, replica, ctx)
}

/** Reports are kept as they come, and judged when they are needed: a Standby hears of blocks before it reads of them. */
function record(state: NameNode, node: NodeId, id: BlockId, replica: ReplicaReport | null, ctx: Ctx): void {
  const { blocks } = state.dataNodes[node]!
  state.replicas[id] ??= {}
  const replicas = state.replicas[id]
  if (replica === null) {
    delete blocks[id]
    delete replicas[node]
    if (Object.keys(replicas).length === 0) delete state.replicas[id]
  } else {
    // An order to delete is for one stamp only.
    if (replicas[node]?.generationStamp !== replica.generationStamp) blocks[id] = 'kept'
    replicas[node] = replica
    if (state.pending[id]) state.pending[id] = state.pending[id].filter(({ target }) => target !== node)
  }
  examine(state, id, ctx)
}

/** Forgets the DataNodes that have been silent for too long, and lets those go whose blocks are safe elsewhere. */
export function checkDataNodes(state: NameNode, ctx: Ctx): void {
  const { excluded, blocks } = state.namespace
  for (const [node, known] of Object.entries(state.dataNodes))
    if (ctx.steadyNow - known.heardAt > deadAfter(ctx.options)) {
      ctx.note('a DataNode is declared dead')
      takeReport(state, node, { epoch: 0, replicas: [] }, ctx)
      delete state.dataNodes[node]
    } else if (excluded[node] && !known.isDecommissioned && isInCharge(state)) {
      known.isDecommissioned = Object.keys(known.blocks).every(
        (id) => !blocks[id] || isRedundant(state, blocks[id], ctx),
      )
      if (known.isDecommissioned) ctx.note('a DataNode is decommissioned')
    }
}
