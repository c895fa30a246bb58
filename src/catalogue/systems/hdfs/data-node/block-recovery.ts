// Block recovery: after a writer has lost its lease, one DataNode brings all replicas of the last
// block to one length. A replica is FINALIZED, being written (RBW), or waiting to be recovered
// after a restart (RWR).

import { without } from '../../../../protocols/problems/node-lists.ts'
import type { NodeId } from '../../../../simulator/node/context.ts'
import { type Block, type BlockId, packetsUpTo, toBlockVersion } from '../blocks.ts'
import type { DataNodeCommand, ReplicaReport } from '../messages.ts'
import type { Rules } from '../rules.ts'
import { stopWriter } from './pipeline.ts'
import {
  type Ctx,
  createReplica,
  createReplicaReport,
  type DataNode,
  type Handlers,
  isCurrent,
  latestStamp,
  sendToNameNodes,
  storeReplica,
  updateReplica,
  verifyReplica,
} from './state.ts'

/**
 * Starts block recovery on the primary DataNode: asks all replicas, including its own, to stop
 * writing and report their state.
 */
export function recoverBlock(
  state: DataNode,
  { block, recoveryId, locations }: Extract<DataNodeCommand, { type: 'DNA_RECOVERBLOCK' }>,
  ctx: Ctx,
): void {
  // `agreed` will be the block's final version; `awaited` are the nodes that have yet to respond.
  state.recoveries[block.id] = { recoveryId, agreed: null, awaited: locations, replicas: {} }
  ctx.broadcast({ type: 'initReplicaRecovery', block, recoveryId }, locations)
  ctx.after(ctx.options.timeout, 'recovery', block.id)
}

export const recoveryHandlers = {
  initReplicaRecovery(state, { block, recoveryId }, ctx) {
    const { id } = block
    const localReplica = state.replicas[id]
    // A late duplicate must not put a recovered replica under recovery again.
    if (localReplica?.generationStamp === recoveryId) return
    const participates =
      isCurrent(localReplica, block) &&
      latestStamp(localReplica) <= recoveryId &&
      verifyReplica(state, id, ctx)
    if (participates) {
      stopWriter(state, id, ctx)
      updateReplica(state, id, { recoveryId })
    }
    ctx.reply({
      type: 'replicaRecoveryInfo',
      id,
      recoveryId,
      isUpdated: false,
      replica: participates ? createReplicaReport(state, id) : null,
    })
  },
  updateReplicaUnderRecovery(state, { block }, ctx) {
    const { id, generationStamp: recoveryId, length } = block
    const localReplica = state.replicas[id]
    if (localReplica?.recoveryId === recoveryId && !localReplica.isCorrupt)
      storeReplica(
        state,
        id,
        createReplica(block, 'FINALIZED', packetsUpTo(localReplica.packets, length)),
        ctx,
      )
    const replica =
      state.replicas[id]?.generationStamp === recoveryId ? createReplicaReport(state, id) : null
    ctx.reply({ type: 'replicaRecoveryInfo', id, recoveryId, isUpdated: true, replica })
  },
  replicaRecoveryInfo(state, { id, recoveryId, isUpdated, replica }, ctx) {
    const recovery = state.recoveries[id]
    // Ignore responses to another attempt or phase.
    if (recovery?.recoveryId !== recoveryId || isUpdated !== (recovery.agreed !== null)) return
    recovery.awaited = without(recovery.awaited, ctx.from)
    if (replica !== null) recovery.replicas[ctx.from] = replica
    if (recovery.awaited.length === 0) advanceRecovery(state, ctx, id)
  },
} satisfies Handlers

/**
 * Moves to the next phase with the replicas that responded: first choose the block's final version
 * (`agreed`) and update the replicas to it, then report it to the NameNodes. If none responded, the
 * NameNode retries later.
 */
export function advanceRecovery(state: DataNode, ctx: Ctx, id: BlockId): void {
  const { recoveryId, agreed, replicas } = state.recoveries[id]!
  delete state.recoveries[id]
  ctx.cancel('recovery', id)
  if (Object.keys(replicas).length === 0) return
  if (agreed !== null) {
    sendToNameNodes(state, { type: 'commitBlockSynchronization', block: agreed }, ctx)
    return
  }
  const { version, participants } = chooseRecoveredVersion(replicas, ctx.options.rules)
  const block = { ...version, generationStamp: recoveryId }
  state.recoveries[id] = { recoveryId, agreed: block, awaited: participants, replicas: {} }
  ctx.broadcast({ type: 'updateReplicaUnderRecovery', block }, participants)
  ctx.after(ctx.options.timeout, 'recovery', id)
}

/** The replicas in the best state determine the length (Hadoop's BlockRecoveryWorker). */
export function chooseRecoveredVersion(
  replicas: Readonly<Record<NodeId, ReplicaReport>>,
  { recoveredLength }: Rules,
): { version: Block; participants: string[] } {
  const reports = Object.values(replicas)
  const bestState = (['FINALIZED', 'RBW', 'RWR'] as const).find((wanted) =>
    reports.some(({ state }) => state === wanted),
  )
  const agreedLength = recoveredLength(
    reports.filter(({ state }) => state === bestState).map(({ length }) => length),
  )
  const participates = ({ state, length }: ReplicaReport) =>
    state === bestState || (bestState === 'FINALIZED' && state === 'RBW' && length === agreedLength)
  return {
    version: toBlockVersion(reports.find(({ length }) => length === agreedLength)!),
    participants: Object.keys(replicas).filter((node) => participates(replicas[node]!)),
  }
}
