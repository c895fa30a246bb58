// The client's write path: cut records into packets, send them down a pipeline of DataNodes, and
// rebuild the pipeline when a node fails. A pipeline's `since` is when the client began to wait for
// its next acknowledgement.

import { without } from '../../../../protocols/problems/node-lists.ts'
import type { NodeId } from '../../../../simulator/node/context.ts'
import { type Block, createBacklog, cutPacket, toBlockVersion, withPacket } from '../blocks.ts'
import type { Call, Messages } from '../messages.ts'
import type { CallResult } from '../name-node/namespace.ts'
import { done, type HdfsRefusal, refused } from '../requests.ts'
import {
  type Ctx,
  callNameNode,
  ensureWatchTimer,
  type HdfsClient,
  type OutputStream,
  type Pipeline,
} from './state.ts'

/** How many packets may be unacknowledged. */
const packetsInFlightMax = 80

/**
 * Whether a pipeline with `remaining` nodes gets a replacement node (Hadoop's
 * ReplaceDatanodeOnFailure). `isReliedOn` means that the file was flushed or appended to.
 */
export const wantsReplacement = (
  replication: number,
  remaining: number,
  isReliedOn: boolean,
): boolean => remaining < replication && (isReliedOn || 2 * remaining <= replication)

/**
 * Starts opening a file. Refuses the caller and returns `null` if this client already has it open.
 */
export function openOutputStream(
  state: HdfsClient,
  call: Extract<Call, { type: 'create' | 'append' }>,
  ctx: Ctx,
): OutputStream | null {
  const { path } = call
  if (state.outputs[path] !== undefined) {
    ctx.reply(refused('leaseHeld'))
    return null
  }
  state.outputs[path] = {
    path,
    inode: null,
    // Whether the stream is blocked on a NameNode call.
    isCalling: false,
    backlog: createBacklog(),
    // Counts of records: written by the application, sent, and acknowledged.
    written: 0,
    sent: 0,
    acknowledged: 0,
    flushes: [],
    // The caller that waits for the file to close.
    closer: null,
    isReliedOn: call.type === 'append',
    pipeline: null,
    // The last fully written block.
    previous: null,
    excluded: [],
  }
  callForStream(state, state.outputs[path], call, ctx)
  ensureWatchTimer(state, ctx)
  return state.outputs[path]
}

function callForStream(state: HdfsClient, output: OutputStream, call: Call, ctx: Ctx): void {
  output.isCalling = true
  callNameNode(state, call, { path: output.path }, ctx)
}

/**
 * Whether there is a full packet, or records that a flush or a pending close (`closer`) is waiting
 * for.
 */
function hasPacket({ backlog, written, sent, flushes, closer }: OutputStream, ctx: Ctx): boolean {
  return (
    backlog.bytes >= ctx.options.packetSize ||
    sent < (closer === null ? (flushes.at(-1)?.records ?? 0) : written)
  )
}

/** Completes satisfied flushes and takes the stream's next step. */
export function advanceStream(state: HdfsClient, output: OutputStream, ctx: Ctx): void {
  const { inode, flushes, pipeline, previous, excluded } = output
  if (inode === null) return
  while (flushes.length > 0 && flushes[0]!.records <= output.acknowledged)
    ctx.replyTo(flushes.shift()!.caller, done)
  if (output.isCalling) return
  const { file } = inode
  if (pipeline === null) {
    if (hasPacket(output, ctx))
      callForStream(state, output, { type: 'addBlock', file, previous, excluded }, ctx)
    else if (output.closer !== null)
      callForStream(state, output, { type: 'complete', file, previous }, ctx)
  } else if (pipeline.connection === null) recoverPipeline(state, output, pipeline, ctx)
  else if (pipeline.isSetUp) sendPackets(output, pipeline, ctx)
}

function sendPackets(output: OutputStream, pipeline: Pipeline, ctx: Ctx): void {
  const { unacknowledged } = pipeline
  while (
    unacknowledged.length < packetsInFlightMax &&
    !unacknowledged.at(-1)?.isLast &&
    (output.closer !== null || hasPacket(output, ctx))
  ) {
    const capacity = output.inode!.blockSize - pipeline.sent.bytes
    const packet = cutPacket(
      output.backlog,
      pipeline.sent.length,
      Math.min(capacity, ctx.options.packetSize),
    )
    output.sent += packet.records.length
    pipeline.sent = withPacket(pipeline.sent, packet)
    const isLast =
      packet.bytes >= capacity || (output.closer !== null && output.sent === output.written)
    if (unacknowledged.push({ packet, isLast }) === 1) pipeline.since = ctx.steadyNow
    ctx.send(pipeline.connection!, { type: 'packet', packet, isLast })
  }
}

/**
 * Abandons the block if no pipeline was ever established for it (`isBegun`). Otherwise continues
 * with the remaining replicas under a new generation stamp, or fails if only nodes without a
 * replica (`newcomers`) remain.
 */
function recoverPipeline(
  state: HdfsClient,
  output: OutputStream,
  { isBegun, nodes, newcomers }: Pipeline,
  ctx: Ctx,
): void {
  const { file, replication } = output.inode!
  if (!isBegun) {
    output.pipeline = null
    callForStream(state, output, { type: 'abandonBlock', file }, ctx)
  } else if (nodes.every((node) => newcomers.includes(node)))
    failStream(state, output, 'pipelineFailed', ctx)
  else {
    const wantsAnother = wantsReplacement(replication, nodes.length, output.isReliedOn)
    callForStream(
      state,
      output,
      {
        type: 'updateBlockForPipeline',
        file,
        pipeline: nodes,
        excluded: output.excluded,
        wantsAnother,
      },
      ctx,
    )
  }
}

const createPipeline = (block: Block, nodes: readonly NodeId[], isBegun: boolean): Pipeline => ({
  block,
  sent: block,
  newStamp: block.generationStamp,
  nodes,
  newcomers: [],
  isBegun,
  isSetUp: false,
  connection: null,
  unacknowledged: [],
  since: 0,
})

function setUpPipeline(
  state: HdfsClient,
  output: OutputStream,
  newStamp: number,
  added: readonly NodeId[],
  ctx: Ctx,
): void {
  const pipeline = output.pipeline!
  const nodes = [...pipeline.nodes, ...added]
  const newcomers = [...pipeline.newcomers, ...added]
  const connection = ctx.connect(nodes[0]!)
  Object.assign(pipeline, {
    newStamp,
    nodes,
    newcomers,
    connection,
    isSetUp: false,
    since: ctx.steadyNow,
  })
  state.paths[connection] = output.path
  ctx.send(connection, {
    type: 'writeBlock',
    block: pipeline.block,
    newStamp,
    downstream: nodes.slice(1),
    newcomers,
    // The packets for nodes without a replica; the upstream DataNode fills them in.
    copy: [],
  })
}

/** Handles the NameNode's result of a call made for an output stream. */
export function handleCallResult(
  state: HdfsClient,
  output: OutputStream,
  call: Call,
  result: CallResult,
  ctx: Ctx,
): void {
  output.isCalling = false
  if (result.type === 'refused') {
    failStream(state, output, result.why, ctx)
    return
  }
  if (result.type === 'excluded') {
    excludeNode(state, output, result.node, ctx)
    return
  }
  if (call.type === 'complete') {
    delete state.outputs[output.path]
    ctx.replyTo(output.closer!, done)
    return
  }
  if (result.type === 'opened') {
    const { file, replication, blockSize, last } = result
    output.inode = { file, replication, blockSize }
    if (last !== null) output.pipeline = createPipeline(toBlockVersion(last), last.locations, true)
  } else if (result.type === 'allocated') {
    output.pipeline = createPipeline(result.block, [], false)
    setUpPipeline(state, output, result.block.generationStamp, result.pipeline, ctx)
  } else if (result.type === 'stamped') {
    // The NameNode has issued a new generation stamp, and possibly a replacement node.
    if (result.added.length > 0) ctx.note('a DataNode joins a pipeline')
    setUpPipeline(state, output, result.generationStamp, result.added, ctx)
  } else if (call.type === 'updatePipeline') {
    // Data may flow only now, so that any replica with the NameNode's stamp or a later one has all
    // acknowledged data.
    const { connection, unacknowledged } = Object.assign(output.pipeline!, {
      block: call.block,
      isBegun: true,
      since: ctx.steadyNow,
    })
    if (connection !== null)
      for (const sent of unacknowledged) ctx.send(connection, { type: 'packet', ...sent })
  }
  advanceStream(state, output, ctx)
}

export function handlePipelineAck(
  state: HdfsClient,
  { failed }: Pick<Messages['pipelineAck'], 'failed'>,
  ctx: Ctx,
): void {
  const output = state.outputs[state.paths[ctx.connection] ?? '']
  if (output === undefined) return
  const pipeline = output.pipeline!
  pipeline.since = ctx.steadyNow
  if (failed !== null) dropNode(state, output, failed, ctx)
  else if (!pipeline.isSetUp) {
    pipeline.isSetUp = true
    pipeline.newcomers = []
    const block = { ...pipeline.block, generationStamp: pipeline.newStamp }
    callForStream(
      state,
      output,
      { type: 'updatePipeline', file: output.inode!.file, block, pipeline: pipeline.nodes },
      ctx,
    )
  } else {
    const { packet, isLast } = pipeline.unacknowledged.shift()!
    pipeline.block = withPacket(pipeline.block, packet)
    output.acknowledged += packet.records.length
    if (isLast) {
      closePipeline(state, output, ctx)
      // A failed node may have recovered by the next block.
      Object.assign(output, { previous: pipeline.block, pipeline: null, excluded: [] })
    }
    advanceStream(state, output, ctx)
  }
}

export function dropNode(state: HdfsClient, output: OutputStream, failed: NodeId, ctx: Ctx): void {
  ctx.note('a pipeline breaks')
  excludeNode(state, output, failed, ctx)
}

/** Rebuilds the pipeline without a node that has failed or is being decommissioned. */
function excludeNode(state: HdfsClient, output: OutputStream, node: NodeId, ctx: Ctx): void {
  closePipeline(state, output, ctx)
  output.pipeline!.nodes = without(output.pipeline!.nodes, node)
  output.excluded = [...output.excluded, node]
  advanceStream(state, output, ctx)
}

function closePipeline({ paths }: HdfsClient, { pipeline }: OutputStream, ctx: Ctx): void {
  if (!pipeline?.connection) return
  ctx.close(pipeline.connection)
  delete paths[pipeline.connection]
  pipeline.connection = null
}

function failStream(state: HdfsClient, output: OutputStream, why: HdfsRefusal, ctx: Ctx): void {
  const { path, flushes, closer, inode } = output
  closePipeline(state, output, ctx)
  delete state.outputs[path]
  for (const { caller } of flushes) ctx.replyTo(caller, refused(why))
  if (closer !== null) ctx.replyTo(closer, refused(why))
  // Otherwise the client's other calls would keep renewing the lease, and the file would stay open.
  if (why === 'pipelineFailed')
    callNameNode(state, { type: 'releaseLease', file: inode!.file }, null, ctx)
}
