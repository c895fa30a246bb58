// A white-box invariant of the NameNode's decisions about DataNodes. It judges each decision by the
// reports that the NameNode had at the time, and counts them without the NameNode's own functions.

import type { NodeId } from '../../../../simulator/node/context.ts'
import type { NodeView, Property } from '../../../../simulator/properties/property.ts'
import { createSendProperty } from '../../../../simulator/properties/send-property.ts'
import type { BlockId } from '../blocks.ts'
import type { DataNodeCommand, HdfsMessage } from '../messages.ts'
import { recoveryLeaseHolder } from '../name-node/leases.ts'
import { nameNode } from '../name-node/name-node.ts'
import type { NameNode } from '../name-node/state.ts'
import type { Settings } from '../options.ts'

const listUndeletedHolders = ({ replicas, dataNodes }: NameNode, id: BlockId): NodeId[] =>
  Object.keys(replicas[id] ?? {}).filter((node) => dataNodes[node]?.blocks[id] === 'kept')

/** Whether enough intact replicas of the final version remain in service, on enough racks. */
function hasEnoughReplicas(state: NameNode, id: BlockId, { rackOf, rackCount }: Settings): boolean {
  const { blocks, files, excluded } = state.namespace
  const { file, generationStamp, length } = blocks[id]!
  const { replication } = files[file]!
  const holders = listUndeletedHolders(state, id).filter((node) => {
    const replica = state.replicas[id]![node]!
    const isFinal = replica.generationStamp === generationStamp && replica.length === length
    return isFinal && replica.state === 'FINALIZED' && !replica.isCorrupt && !excluded[node]
  })
  const racks = new Set(holders.map((node) => rackOf[node]))
  return holders.length >= replication && racks.size >= Math.min(2, replication, rackCount)
}

function checkRecovery(
  { namespace, dataNodes }: NameNode,
  { block, recoveryId, locations }: Extract<DataNodeCommand, { type: 'DNA_RECOVERBLOCK' }>,
  stampBefore: number,
  { heartbeat }: Settings,
): string | null {
  if (namespace.holders[namespace.blocks[block.id]!.file] !== recoveryLeaseHolder)
    return `recovers ${block.id} without revoking its lease`
  if (recoveryId <= stampBefore) return `reuses the stamp ${recoveryId} for a recovery`
  const latest = Math.max(...Object.values(dataNodes).map(({ heardAt }) => heardAt))
  const silent = locations.find(
    (node) => latest - (dataNodes[node]?.heardAt ?? -Infinity) > 10 * heartbeat,
  )
  return silent === undefined ? null : `waits for the silent ${silent} to recover ${block.id}`
}

function checkSafeModeExit({ audit, namespace, replicas }: NameNode): string | null {
  if (audit.findLast((entry) => entry.type === 'leftSafeMode')?.isForced) return null
  const complete = Object.values(namespace.blocks).filter(({ state }) => state === 'complete')
  const unreported = complete.filter(({ id, generationStamp }) =>
    Object.values(replicas[id] ?? {}).every((replica) => replica.generationStamp < generationStamp),
  )
  return 1_000 * unreported.length > complete.length
    ? `leaves safe mode with ${unreported.length} of ${complete.length} blocks unreported`
    : null
}

/** What a NameNode's previous event left. */
interface Previous {
  /** The length of each DataNode's command queue. */
  readonly queued: Record<NodeId, number>
  readonly decommissioned: Set<NodeId>
  nodeCount: number
  stamp: number
  isInSafeMode: boolean
}

/**
 * Only an Active outside safe mode commands DataNodes. It deletes a replica or releases a DataNode
 * only if enough replicas remain, deletes only after every holder has reported in its epoch, and
 * recovers a block under a new stamp, without its lease and without silent nodes.
 */
export function commandsAreJustified(settings: Settings): Property {
  return createSendProperty<HdfsMessage>('every command is justified', [nameNode], () => {
    /** The full reports sent so far, as DataNode, NameNode and epoch. */
    const reports = new Set<string>()
    const previous = new Map<NodeId, Previous>()

    function checkDeletion(self: NodeId, state: NameNode, node: NodeId, id: BlockId) {
      if (state.dataNodes[node]!.blocks[id] !== 'doomed')
        return `still counts on the replica of ${id} that it deletes at ${node}`
      if (!(id in state.namespace.blocks)) return null
      if (!hasEnoughReplicas(state, id, settings))
        return `deletes ${id} at ${node}, which leaves too few replicas`
      const stale = listUndeletedHolders(state, id).find(
        (holder) => !reports.has(`${holder} ${self} ${state.epoch}`),
      )
      return stale === undefined ? null : `deletes ${id} before ${stale} has reported in its epoch`
    }

    function checkDataNode(self: NodeId, state: NameNode, node: NodeId, before: Previous) {
      const { commands, isDecommissioned, blocks } = state.dataNodes[node]!
      const first = before.queued[node] ?? 0
      before.queued[node] = commands.length
      for (let index = first; index < commands.length; index++) {
        const command = commands[index]!
        if (state.role !== 'active' || state.safeMode !== null)
          return `orders ${command.type} as the Standby or in safe mode`
        const violation =
          command.type === 'DNA_INVALIDATE'
            ? checkDeletion(self, state, node, command.block.id)
            : command.type === 'DNA_RECOVERBLOCK'
              ? checkRecovery(state, command, before.stamp, settings)
              : null
        if (violation !== null) return violation
      }
      if (isDecommissioned && Object.values(state.pipelines).some((nodes) => nodes.includes(node)))
        return `lets a writer use ${node}, which it has released`
      if (!isDecommissioned) before.decommissioned.delete(node)
      if (!isDecommissioned || before.decommissioned.has(node)) return null
      before.decommissioned.add(node)
      const needed = Object.keys(blocks).find(
        (id) => id in state.namespace.blocks && !hasEnoughReplicas(state, id, settings),
      )
      return needed === undefined ? null : `releases ${node}, which ${needed} still needs`
    }

    return {
      onMessage({ from, to, message }) {
        if (message.type === 'blockReport' || message.type === 'registerDatanode')
          reports.add(`${from} ${to} ${message.epoch}`)
        return null
      },
      onChange({ id, state }: NodeView<NameNode>) {
        const before = previous.get(id) ?? {
          queued: {},
          decommissioned: new Set(),
          nodeCount: 0,
          stamp: 0,
          isInSafeMode: false,
        }
        previous.set(id, before)
        const registered = Object.keys(state.dataNodes)
        let violation: string | null = null
        for (const node of registered) {
          const found = checkDataNode(id, state, node, before)
          // A node that was declared dead later in the event still counted for the decision.
          if (registered.length >= before.nodeCount) violation ??= found
        }
        if (before.isInSafeMode && state.safeMode === null) violation ??= checkSafeModeExit(state)
        before.nodeCount = registered.length
        before.stamp = state.namespace.generationStamp
        before.isInSafeMode = state.safeMode !== null && state.isLoaded
        return violation === null || `${id} ${violation}`
      },
    }
  })
}
