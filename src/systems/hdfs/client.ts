import { UsageError } from '../../kernel/errors.ts'
import { configured } from '../../node/configured.ts'
import { defineNode } from '../../node/define-node.ts'
import type { NodeFactory } from '../../node/definition.ts'
import * as is from '../../options/checks.ts'
import { enqueue } from './blocks.ts'
import { callNameNode, resume, retry, settled } from './client/calls.ts'
import { blockData, loseHolder, read, takeLocations } from './client/reading.ts'
import {
  type Ctx,
  type HdfsClient,
  keepWatch,
  type Message,
  type OutputStream,
  type Timeout,
} from './client/state.ts'
import { advance, dropNode, open, pipelineAck, takeResult } from './client/writing.ts'
import { type Messages, sizes } from './messages.ts'
import { ackTimeout, checkPath, recordsShape } from './options.ts'
import {
  done,
  type HdfsAnswer,
  type HdfsClientOptions,
  type HdfsRequest,
  type NamespaceRequest,
  type Records,
  refused,
} from './requests.ts'

type RequestOf<Type> = Extract<HdfsRequest, { readonly type: Type }>

const definition = defineNode<HdfsClient, Message, HdfsClientOptions, Timeout>('hdfs-client', {
  initial() {
    return {
      name: '',
      nameNode: 0,
      epoch: 0,
      callId: 1,
      calls: [],
      postponed: {},
      postponements: 0,
      renewedAt: 0,
      outputs: {},
      paths: {},
      inputs: {},
      suspects: {},
      isWatching: false,
    }
  },
  sizes,
  boot(state, ctx) {
    state.name = `${ctx.self}_${ctx.random.int(0, 999_999_999)}`
  },
  on: {
    locate: forward,
    list: forward,
    rename: forward,
    delete: forward,
    setReplication: forward,
    recoverLease: forward,
    decommission: forward,
    leaveSafeMode: forward,
    read: (state, request, ctx) => read(state, valid(request), ctx),
    create: openFile,
    append: openFile,
    put(state, request, ctx) {
      const { records: _records, bytes: _bytes, ...file } = valid(request)
      const output = open(state, { ...file, type: 'create' }, ctx)
      if (output === null) return
      write(output, request)
      output.closer = ctx.caller
    },
    write: useFile,
    hflush: useFile,
    close: useFile,
    nameNodeReply,
    pipelineAck,
    blockData,
    disconnected(state, _message, ctx) {
      pipelineAck(state, { failed: ctx.from }, ctx)
      loseHolder(state, ctx.connection, ctx)
    },
  },
  timeout: { retry, postponed: resume, watch },
  steady: ['retry', 'postponed', 'watch'],
})

const checkOptions = is.options<HdfsClientOptions>(
  {
    nameNodes: is.satisfying('those of hdfsCluster(…).client', Array.isArray),
    packetSize: is.integer(),
    heartbeat: is.time(),
    timeout: is.time(),
    softLimit: is.time(),
  },
  ['nameNodes', 'packetSize', 'heartbeat', 'timeout', 'softLimit'],
)

/**
 * The client library of HDFS, to be a `part` of the nodes that use it: they ask it an `HdfsRequest`, and get one
 * `HdfsAnswer`. Its options are `hdfsCluster(…).client`.
 */
export const hdfsClient: NodeFactory<HdfsClient, HdfsClientOptions> = configured(
  definition,
  (options: HdfsClientOptions) => checkOptions(options, 'hdfsClient()'),
)

/** @throws UsageError for a request that makes no sense. */
function valid<Asked extends HdfsRequest>(asked: Asked): Asked {
  const request: HdfsRequest = asked
  if (request.type === 'decommission' || request.type === 'leaveSafeMode') return asked
  const { type, path } = request
  const where = `the request '${type}'`
  if (type !== 'list' || path !== '/') checkPath(path, `path of ${where}`)
  if (type === 'put' || type === 'write') {
    recordsShape.records(request.records, `records of ${where}`)
    recordsShape.bytes(request.bytes ?? 0, `bytes of ${where}`)
  }
  if (type === 'put' || type === 'create') is.integer()(request.replication ?? 1, `replication of ${where}`)
  if (type === 'setReplication') is.integer()(request.replication, `replication of ${where}`)
  if (type === 'read' || type === 'locate') is.integer(undefined, 0)(request.block ?? 0, `block of ${where}`)
  if (type === 'rename') {
    checkPath(request.to, `to of ${where}`)
    if (request.to.startsWith(`${path}/`))
      throw new UsageError(`Expected to of ${where} to lie outside '${path}', got '${request.to}'.`)
  }
  return asked
}

function forward(state: HdfsClient, request: NamespaceRequest, ctx: Ctx): void {
  callNameNode(state, valid(request), { caller: ctx.caller }, ctx)
}

function openFile(state: HdfsClient, request: RequestOf<'create' | 'append'>, ctx: Ctx): void {
  open(state, valid(request), ctx)?.flushes.push({ caller: ctx.caller, records: 0 })
}

function write(output: OutputStream, { records, bytes }: Records): void {
  enqueue(output.backlog, records, bytes)
  output.written += records.length
}

function useFile(state: HdfsClient, request: RequestOf<'write' | 'hflush' | 'close'>, ctx: Ctx): void {
  const output = state.outputs[valid(request).path]
  if (output === undefined || output.closer !== null) {
    ctx.reply(refused('notOpen'))
    return
  }
  if (request.type === 'write') {
    write(output, request)
    ctx.reply(done)
  } else if (request.type === 'hflush') {
    output.isReliedOn = true
    output.flushes.push({ caller: ctx.caller, records: output.written })
  } else output.closer = ctx.caller
  advance(state, output, ctx)
}

function nameNodeReply(state: HdfsClient, reply: Messages['nameNodeReply'], ctx: Ctx): void {
  const pending = settled(state, reply, ctx)
  if (!pending?.asker) return
  const { call, asker } = pending
  if ('caller' in asker) ctx.replyTo(asker.caller, reply.result as HdfsAnswer)
  else if ('input' in asker) takeLocations(state, asker.input, reply.result!, ctx)
  else takeResult(state, state.outputs[asker.path]!, call, reply.result!, ctx)
}

/** Gives up on DataNodes that take too long, and renews the leases. */
function watch(state: HdfsClient, ctx: Ctx): void {
  const { options, steadyNow } = ctx
  const inputs = Object.entries(state.inputs)
  const outputs = Object.values(state.outputs)
  state.isWatching = false
  if (inputs.length + outputs.length > 0) keepWatch(state, ctx)
  for (const [connection, { since }] of inputs)
    if (steadyNow - since > options.timeout) loseHolder(state, connection, ctx)
  for (const output of outputs) {
    if (output.isCalling || output.pipeline === null) continue
    const { isSetUp, unacknowledged, since, nodes } = output.pipeline
    const isWaiting = !isSetUp || unacknowledged.length > 0
    if (isWaiting && steadyNow - since > ackTimeout(options, nodes.length))
      dropNode(state, output, nodes[0]!, ctx)
  }
  if (
    outputs.length > 0 &&
    state.calls.length === 0 &&
    2 * (steadyNow - state.renewedAt) >= options.softLimit
  )
    callNameNode(state, { type: 'renewLease' }, null, ctx)
}
