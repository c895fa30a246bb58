import { bytesOf, versionOf } from '../blocks.ts'
import type { Call, Messages } from '../messages.ts'
import { done, type LocatedBlock, refused } from '../requests.ts'
import { entryAt, type FileId, fileAt, filesBelow, isFree } from './directories.ts'
import { logEdit, replyWhenSynced } from './edit-log.ts'
import { abandonLastBlock, commit, hasExpired, recoverLease, tryToClose } from './leases.ts'
import { located, targetsFor } from './locations.ts'
import { blocksOf, type CallResult, lastBlockOf, nextBlock, nextFile } from './namespace.ts'
import { discard, examine } from './redundancy.ts'
import { leaveSafeMode } from './safe-mode.ts'
import type { Ctx, NameNode } from './state.ts'

type Serve<Asked> = (state: NameNode, call: Asked, ctx: Ctx, client: string) => CallResult

const notYet = { type: 'notYet' } as const

/** The calls that leave the namespace as it is, and so are served in safe mode too. */
const readOnly: ReadonlySet<Call['type']> = new Set(['locate', 'list', 'renewLease', 'leaveSafeMode'])

/** A client makes one call at a time, and repeats it until it is answered. */
export function nameNodeCall(
  state: NameNode,
  { client, id, epoch, call }: Messages['nameNodeCall'],
  ctx: Ctx,
): void {
  const reply = { type: 'nameNodeReply', client, id, epoch: state.epoch } as const
  // An Active that has not noticed its successor yet would be asked about blocks that it has never heard of.
  if (state.role !== 'active' || epoch > state.epoch) {
    ctx.reply({ ...reply, result: null })
    return
  }
  const last = state.namespace.retryCache[client]
  if (last !== undefined && id < last.id) return
  state.leases[client] = ctx.steadyNow
  const isRepeated = id === last?.id
  const result = isRepeated ? last.result : serve(state, call, ctx, client)
  // A refusal is remembered too, lest a late copy of the call succeed.
  if (!isRepeated && !readOnly.has(call.type)) logEdit(state, { type: 'answer', client, id, result })
  replyWhenSynced(state, { ...reply, result }, ctx)
}

function serve(state: NameNode, call: Call, ctx: Ctx, client: string): CallResult {
  if (state.safeMode !== null && !readOnly.has(call.type)) {
    ctx.note('a change waits for safe mode to end')
    return notYet
  }
  if ('file' in call && state.namespace.holders[call.file] !== client) return refused('leaseLost')
  return (handlers[call.type] as Serve<Call>)(state, call, ctx, client)
}

const handlers: { readonly [Type in Call['type']]: Serve<Extract<Call, { readonly type: Type }>> } = {
  locate(state, { path, block: index }) {
    const { root, files, blocks } = state.namespace
    const file = fileAt(root, path)
    if (file === undefined) return refused('notFound')
    const ids = index === undefined ? files[file]!.blocks : files[file]!.blocks.slice(index, index + 1)
    const found = ids
      .filter((id) => blocks[id]!.state !== 'allocated')
      .map((id) => located(state, blocks[id]!))
    if (state.safeMode !== null && found.some(({ locations }) => locations.length === 0)) return notYet
    return { type: 'located', file, blocks: found }
  },
  list: ({ namespace }, call) => ({
    type: 'listed',
    files: filesBelow(namespace.root, call.path).map(([path, file]) => {
      const blocks = blocksOf(namespace, file)
      const length = blocks.reduce((sum, block) => sum + block.length, 0)
      return { path, bytes: bytesOf(blocks), length, isOpen: file in namespace.holders }
    }),
  }),
  create(state, { path, overwrite, replication }, ctx, holder) {
    const { namespace } = state
    if (overwrite && fileAt(namespace.root, path) !== undefined) remove(state, path, ctx)
    if (!isFree(namespace.root, path)) return refused('exists')
    const file = nextFile(namespace)
    const { blockSize, replication: usual } = ctx.options
    logEdit(state, { type: 'create', path, holder, replication: replication ?? usual, blockSize })
    return opened(state, file, null)
  },
  append(state, { path }, ctx, holder) {
    const { namespace } = state
    const file = fileAt(namespace.root, path)
    if (file === undefined) return refused('notFound')
    if (
      file in namespace.holders &&
      !(hasExpired(state, file, ctx.options.softLimit, ctx) && recoverLease(state, file, ctx))
    )
      return refused('leaseHeld')
    const block = lastBlockOf(namespace, file)
    const last =
      block !== undefined && block.bytes < namespace.files[file]!.blockSize ? located(state, block) : null
    if (last?.locations.length === 0) return refused('blockMissing')
    logEdit(state, { type: 'assignLease', file, holder })
    if (last !== null) {
      logEdit(state, { type: 'updateBlock', block: versionOf(last), state: 'underConstruction' })
      examine(state, last.id, ctx)
    }
    return opened(state, file, last)
  },
  addBlock(state, { file, previous, excluded }, ctx) {
    if (previous !== null) commit(state, previous, ctx)
    const count = state.namespace.files[file]!.replication
    const local = state.local[ctx.locate(ctx.from).machine]
    const pipeline = targetsFor(
      state,
      { count, existing: [], local, isEligible: (node) => !excluded.includes(node) },
      ctx,
    )
    if (pipeline.length === 0) return refused('pipelineFailed')
    const block = nextBlock(state.namespace)
    logEdit(state, { type: 'addBlock', file })
    return { type: 'allocated', block, pipeline }
  },
  abandonBlock(state, { file }, ctx) {
    abandonLastBlock(state, file, ctx)
    return done
  },
  updateBlockForPipeline(state, { file, pipeline, excluded, wantsAnother }, ctx) {
    const { namespace } = state
    logEdit(state, { type: 'nextGenerationStamp' })
    const current = lastBlockOf(namespace, file)!.generationStamp
    const count = wantsAnother ? 1 : 0
    return {
      type: 'stamped',
      generationStamp: ctx.options.rules.stampOfRecovery(current, namespace.generationStamp),
      added: targetsFor(
        state,
        { count, existing: pipeline, isEligible: (node) => !excluded.includes(node) },
        ctx,
      ),
    }
  },
  updatePipeline(state, { block, pipeline }) {
    logEdit(state, { type: 'updateBlock', block, state: 'underConstruction' })
    state.pipelines[block.id] = pipeline
    return done
  },
  complete(state, { file, previous }, ctx) {
    if (previous !== null) commit(state, previous, ctx)
    return tryToClose(state, file) ? done : notYet
  },
  renewLease: () => done,
  releaseLease(state, { file }, ctx) {
    recoverLease(state, file, ctx)
    return done
  },
  recoverLease(state, { path }, ctx) {
    const file = fileAt(state.namespace.root, path)
    if (file === undefined) return refused('notFound')
    return recoverLease(state, file, ctx) ? done : notYet
  },
  rename(state, { path, to }) {
    const { root } = state.namespace
    if (entryAt(root, path) === undefined) return refused('notFound')
    if (!isFree(root, to)) return refused('exists')
    logEdit(state, { type: 'rename', path, to })
    return done
  },
  delete(state, { path }, ctx) {
    if (entryAt(state.namespace.root, path) === undefined) return refused('notFound')
    remove(state, path, ctx)
    return done
  },
  setReplication(state, { path, replication }, ctx) {
    const file = fileAt(state.namespace.root, path)
    if (file === undefined) return refused('notFound')
    logEdit(state, { type: 'setReplication', file, replication })
    for (const id of state.namespace.files[file]!.blocks) examine(state, id, ctx)
    return done
  },
  decommission(state, { node }, ctx) {
    if (!Object.hasOwn(ctx.options.rackOf, node)) return refused('notFound')
    logEdit(state, { type: 'exclude', node })
    for (const id of Object.keys(state.dataNodes[node]?.blocks ?? {})) examine(state, id, ctx)
    return done
  },
  leaveSafeMode(state, _call, ctx) {
    leaveSafeMode(state, true, ctx)
    return done
  },
}

function opened({ namespace }: NameNode, file: FileId, last: LocatedBlock | null): CallResult {
  const { replication, blockSize } = namespace.files[file]!
  return { type: 'opened', file, replication, blockSize, last }
}

function remove(state: NameNode, path: string, ctx: Ctx): void {
  const { root, files } = state.namespace
  const blocks = filesBelow(root, path).flatMap(([, file]) => files[file]!.blocks)
  logEdit(state, { type: 'delete', path })
  discard(state, blocks, ctx)
}
