import type { NodeId } from '../../../node/context.ts'
import { type Block, type BlockId, upTo, versionOf } from '../blocks.ts'
import type { DataNodeCommand, Messages, ReplicaReport } from '../messages.ts'
import type { Rules } from '../rules.ts'
import { stopWriter } from './pipeline.ts'
import {
  amend,
  isCurrent,
  latestStamp,
  replicaOf,
  reportOf,
  store,
  tellNameNodes,
  verify,
} from './replicas.ts'
import type { Ctx, DataNode } from './state.ts'

/** The primary asks all holders, itself too, to stop writing and to say what they have. */
export function recoverBlock(
  state: DataNode,
  { block, recoveryId, locations }: Extract<DataNodeCommand, { type: 'DNA_RECOVERBLOCK' }>,
  ctx: Ctx,
): void {
  state.recoveries[block.id] = { recoveryId, agreed: null, awaited: locations, replicas: {} }
  ctx.broadcast({ type: 'initReplicaRecovery', block, recoveryId }, locations)
  ctx.after(ctx.options.timeout, 'recovery', block.id)
}

export function initReplicaRecovery(
  state: DataNode,
  { block, recoveryId }: Messages['initReplicaRecovery'],
  ctx: Ctx,
): void {
  const { id } = block
  const own = state.replicas[id]
  // A late copy of the question must not put a recovered replica under recovery again.
  if (own?.generationStamp === recoveryId) return
  const takesPart = isCurrent(own, block) && latestStamp(own) <= recoveryId && verify(state, id, ctx)
  if (takesPart) {
    stopWriter(state, id, ctx)
    amend(state, id, { recoveryId })
  }
  ctx.reply({
    type: 'replicaRecoveryInfo',
    id,
    recoveryId,
    isUpdated: false,
    replica: takesPart ? reportOf(state, id) : null,
  })
}

export function updateReplicaUnderRecovery(
  state: DataNode,
  { block }: Messages['updateReplicaUnderRecovery'],
  ctx: Ctx,
): void {
  const { id, generationStamp: recoveryId, length } = block
  const own = state.replicas[id]
  if (own?.recoveryId === recoveryId && !own.isCorrupt)
    store(state, id, replicaOf(block, 'FINALIZED', upTo(own.packets, length)), ctx)
  const replica = state.replicas[id]?.generationStamp === recoveryId ? reportOf(state, id) : null
  ctx.reply({ type: 'replicaRecoveryInfo', id, recoveryId, isUpdated: true, replica })
}

export function replicaRecoveryInfo(
  state: DataNode,
  { id, recoveryId, isUpdated, replica }: Messages['replicaRecoveryInfo'],
  ctx: Ctx,
): void {
  const recovery = state.recoveries[id]
  if (recovery?.recoveryId !== recoveryId || isUpdated !== (recovery.agreed !== null)) return
  recovery.awaited = recovery.awaited.filter((node) => node !== ctx.from)
  if (replica !== null) recovery.replicas[ctx.from] = replica
  if (recovery.awaited.length === 0) proceed(state, ctx, id)
}

/** Goes on with those who have answered. Without any, the NameNode tries again. */
export function proceed(state: DataNode, ctx: Ctx, id: BlockId): void {
  const { recoveryId, agreed, replicas } = state.recoveries[id]!
  delete state.recoveries[id]
  ctx.cancel('recovery', id)
  if (Object.keys(replicas).length === 0) return
  if (agreed !== null) {
    tellNameNodes(state, { type: 'commitBlockSynchronization', block: agreed }, ctx)
    return
  }
  const { version, participants } = synchronized(replicas, ctx.options.rules)
  const block = { ...version, generationStamp: recoveryId }
  state.recoveries[id] = { recoveryId, agreed: block, awaited: participants, replicas: {} }
  ctx.broadcast({ type: 'updateReplicaUnderRecovery', block }, participants)
  ctx.after(ctx.options.timeout, 'recovery', id)
}

/** The replicas in the best state decide on the length (Hadoop's BlockRecoveryWorker). */
export function synchronized(
  replicas: Readonly<Record<NodeId, ReplicaReport>>,
  { recoveredLength }: Rules,
): { version: Block; participants: NodeId[] } {
  const all = Object.values(replicas)
  const best = (['FINALIZED', 'RBW', 'RWR'] as const).find((wanted) =>
    all.some(({ state }) => state === wanted),
  )
  const agreed = recoveredLength(all.filter(({ state }) => state === best).map(({ length }) => length))
  const takesPart = ({ state, length }: ReplicaReport) =>
    state === best || (best === 'FINALIZED' && state === 'RBW' && length === agreed)
  return {
    version: versionOf(all.find(({ length }) => length === agreed)!),
    participants: Object.keys(replicas).filter((node) => takesPart(replicas[node]!)),
  }
}
