// A white-box invariant of the namespace. It replays each Active's edits on a copy of the namespace,
// and checks every edit against the state that precedes it.

import { clone } from '../../../../simulator/data/clone.ts'
import { equal } from '../../../../simulator/data/equal.ts'
import type { NodeId } from '../../../../simulator/node/context.ts'
import type { CheckResult, NodeView } from '../../../../simulator/properties/property.ts'
import { createSendProperty } from '../../../../simulator/properties/send-property.ts'
import type { BlockId } from '../blocks.ts'
import type { Call, HdfsMessage } from '../messages.ts'
import { recoveryLeaseHolder } from '../name-node/leases.ts'
import { nameNode } from '../name-node/name-node.ts'
import {
  applyEdit,
  getBlocks,
  getLastBlock,
  hasFinalLength,
  type Namespace,
  type NamespaceChange,
} from '../name-node/namespace.ts'
import type { NameNode } from '../name-node/state.ts'

/** What is known about one NameNode since it became the Active. */
interface Replay {
  readonly epoch: number
  namespace: Namespace
  /** The id of the latest recovery that it has started for each block. */
  readonly recoveryIds: Map<BlockId, number>
}

/** The namespace before the event that logged an edit. */
type Before = Pick<Namespace, 'holders' | 'generationStamp'>

function checkAnswer(
  { client, id, result }: Extract<NamespaceChange, { type: 'answer' }>,
  call: Call | undefined,
  namespace: Namespace,
  before: Before,
): string | null {
  if (id <= (namespace.retryCache[client]?.id ?? 0)) return `executes call ${id} of ${client} again`
  if (call === undefined || result.type === 'refused' || result.type === 'notYet') return null
  if (!('file' in call)) return null
  if (before.holders[call.file] !== client)
    return `executes ${call.type} for ${client}, which does not hold the lease`
  if (call.type === 'complete' && call.file in namespace.holders)
    return `completes ${call.file} without closing it`
  if (result.type !== 'stamped') return null
  const { generationStamp } = result
  return generationStamp > before.generationStamp && generationStamp <= namespace.generationStamp
    ? null
    : `issues the stamp ${generationStamp}, which is not a new one`
}

function checkChange(change: NamespaceChange, { namespace, recoveryIds }: Replay): string | null {
  const { holders, blocks } = namespace
  if (change.type === 'assignLease' && change.holder !== recoveryLeaseHolder)
    return change.file in holders ? `gives ${change.holder} the lease of an open file` : null
  if (change.type === 'addBlock' || change.type === 'close')
    return getBlocks(namespace, change.file).every(hasFinalLength)
      ? null
      : `logs ${change.type} for ${change.file}, which has a block of unknown length`
  if (change.type === 'abandonBlock')
    return getLastBlock(namespace, change.file)!.length > 0 ? 'abandons a block with records' : null
  if (change.type !== 'updateBlock') return null
  const { id, generationStamp, length } = change.block
  const old = blocks[id]!
  if (generationStamp < old.generationStamp || length < old.length)
    return `takes ${id} back to ${length} records with stamp ${generationStamp}`
  return holders[old.file] === recoveryLeaseHolder && recoveryIds.get(id) !== generationStamp
    ? `accepts the recovery ${generationStamp} of ${id}, which is not its latest`
    : null
}

/**
 * The Active changes its namespace only through edits, and not in safe mode. It executes a call at
 * most once and only for the lease holder, and never lowers a block's stamp or length.
 */
export const editsAreValid = createSendProperty<HdfsMessage>(
  'every edit is valid',
  [nameNode],
  () => {
    /** By client and call id. */
    const calls = new Map<string, Call>()
    const replays = new Map<NodeId, Replay>()

    function replayNewEdits(state: NameNode, replay: Replay): string | null {
      const { namespace } = replay
      const count = state.namespace.lastTxid - namespace.lastTxid
      if (count === 0) return null
      const edits = [...state.edits.slice(-count), ...state.segment.edits].slice(-count)
      // A checkpoint in the same event has already replaced the edits.
      if (edits.length < count) {
        replay.namespace = clone(state.namespace)
        return null
      }
      const before = { ...namespace, holders: { ...namespace.holders } }
      for (const edit of edits) {
        const { change } = edit
        if (edit.txid !== namespace.lastTxid + 1) return `skips edit ${namespace.lastTxid + 1}`
        if (
          state.safeMode !== null &&
          change.type !== 'answer' &&
          change.type !== 'startLogSegment'
        )
          return `logs ${change.type} in safe mode`
        const violation =
          change.type === 'answer'
            ? checkAnswer(change, calls.get(`${change.client} ${change.id}`), namespace, before)
            : checkChange(change, replay)
        if (violation !== null) return violation
        applyEdit(namespace, edit)
      }
      // Whole namespaces are compared only when a file is closed, which bounds the cost.
      const isCompared = edits.some(({ change }) => change.type === 'close')
      return isCompared && !equal(namespace, state.namespace)
        ? 'has a namespace that its edits do not reproduce'
        : null
    }

    function checkActive(id: NodeId, state: NameNode): CheckResult {
      const { epoch, namespace, recoveries } = state
      if (replays.get(id)?.epoch !== epoch)
        replays.set(id, { epoch, namespace: clone(namespace), recoveryIds: new Map() })
      const replay = replays.get(id)!
      const violation = replayNewEdits(state, replay)
      for (const [file, { recoveryId }] of Object.entries(recoveries)) {
        const block = namespace.files[file]?.blocks.at(-1)
        if (block !== undefined) replay.recoveryIds.set(block, recoveryId)
      }
      return violation === null || `${id} ${violation}`
    }

    return {
      onMessage({ message }) {
        if (message.type === 'nameNodeCall')
          calls.set(`${message.client} ${message.id}`, message.call)
        return null
      },
      onChange: ({ id, state }: NodeView<NameNode>) =>
        state.role === 'active' ? checkActive(id, state) : null,
    }
  },
)
