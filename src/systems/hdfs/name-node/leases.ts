import type { Micros } from '../../../kernel/time.ts'
import { type Block, versionOf } from '../blocks.ts'
import type { Messages } from '../messages.ts'
import type { FileId } from './directories.ts'
import { logEdit, sync } from './edit-log.ts'
import { goodHolders, isHeard, located } from './locations.ts'
import { type BlockInfo, incompleteBlocksOf, lastBlockOf } from './namespace.ts'
import { discard, examine } from './redundancy.ts'
import { type Ctx, isInCharge, type NameNode } from './state.ts'

/** Who holds a lease while it is being recovered; no client has that name. */
const recoverer = 'NameNode'

/** After how many heartbeats the recovery of a block is begun anew. */
const recoveryHeartbeats = 30

/** The length of a block is known. */
export function commit(state: NameNode, block: Block, ctx: Ctx): void {
  if (state.namespace.blocks[block.id]!.state !== 'underConstruction') return
  logEdit(state, { type: 'updateBlock', block, state: 'committed' })
  const replicas = state.replicas[block.id] ?? {}
  if (ctx.options.rules.trustsOldReportsAtCommit())
    for (const [node, replica] of Object.entries(replicas))
      if (replica.generationStamp < block.generationStamp)
        replicas[node] = { ...replica, ...block, state: 'FINALIZED' }
  examine(state, block.id, ctx)
}

export function abandonLastBlock(state: NameNode, file: FileId, ctx: Ctx): void {
  const { id } = lastBlockOf(state.namespace, file)!
  logEdit(state, { type: 'abandonBlock', file })
  discard(state, [id], ctx)
}

/** Closes a file if each of its committed blocks is reported too: the two come in any order. */
export function tryToClose(state: NameNode, file: FileId, isDue = true): boolean {
  const blocks = incompleteBlocksOf(state.namespace, file)
  if (!blocks.every((block) => block.state === 'committed' && goodHolders(state, block).length > 0))
    return false
  logEdit(state, { type: 'close', file }, isDue)
  for (const block of blocks) {
    delete state.pipelines[block.id]
    state.audit.push({ type: 'completed', block: located(state, block) })
  }
  return true
}

export function hasExpired({ namespace, leases }: NameNode, file: FileId, limit: Micros, ctx: Ctx): boolean {
  const holder = namespace.holders[file]!
  return holder === recoverer || ctx.steadyNow - leases[holder]! > limit
}

/** Takes a file from its writer, and the next step towards closing it; whether it is closed. */
export function recoverLease(state: NameNode, file: FileId, ctx: Ctx): boolean {
  const holder = state.namespace.holders[file]
  if (holder === undefined) return true
  if (holder !== recoverer) logEdit(state, { type: 'assignLease', file, holder: recoverer })
  const last = lastBlockOf(state.namespace, file)
  if (last?.state === 'allocated') abandonLastBlock(state, file, ctx)
  if (last?.state === 'underConstruction') recoverBlock(state, last, ctx)
  if (!tryToClose(state, file, ctx.options.rules.syncsRecoveredFile())) return false
  ctx.note('a lease is recovered')
  return true
}

/** Has the holder that was heard last bring the replicas to one length, under a new stamp, which names the attempt. */
function recoverBlock(state: NameNode, block: BlockInfo, ctx: Ctx): void {
  const { rules, heartbeat } = ctx.options
  const running = state.recoveries[block.file]
  if (running !== undefined && ctx.steadyNow < running.until) return
  const locations = located(state, block).locations.filter((node) =>
    rules.takesPartInRecovery(isHeard(state, node, ctx)),
  )
  const [primary] = locations
    .flatMap((node) => state.dataNodes[node] ?? [])
    .sort((a, b) => b.heardAt - a.heardAt)
  if (primary === undefined) return
  logEdit(state, { type: 'nextGenerationStamp' })
  const recoveryId = state.namespace.generationStamp
  state.recoveries[block.file] = { recoveryId, until: ctx.steadyNow + recoveryHeartbeats * heartbeat }
  primary.commands.push({ type: 'DNA_RECOVERBLOCK', block: versionOf(block), recoveryId, locations })
}

export function commitBlockSynchronization(
  state: NameNode,
  { block }: Messages['commitBlockSynchronization'],
  ctx: Ctx,
): void {
  const file = state.namespace.blocks[block.id]?.file
  if (
    !isInCharge(state) ||
    file === undefined ||
    state.recoveries[file]?.recoveryId !== block.generationStamp
  )
    return
  ctx.note('a block is recovered')
  delete state.recoveries[file]
  if (block.length === 0) abandonLastBlock(state, file, ctx)
  else commit(state, block, ctx)
  recoverLease(state, file, ctx)
  sync(state, ctx)
}

export function checkLeases(state: NameNode, ctx: Ctx): void {
  for (const file of Object.keys(state.namespace.holders))
    if (hasExpired(state, file, ctx.options.hardLimit, ctx)) recoverLease(state, file, ctx)
}
