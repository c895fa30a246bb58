// White-box invariants of the edit log: what the JournalNodes promise, and what a NameNode must
// have made durable before it acts.

import { getOrCreate } from '../../../../simulator/data/collections.ts'
import type { NodeId } from '../../../../simulator/node/context.ts'
import {
  type CheckResult,
  filterByKind,
  type NodeView,
} from '../../../../simulator/properties/property.ts'
import { createSendProperty } from '../../../../simulator/properties/send-property.ts'
import { type JournalNode, journalNode } from '../journal-node.ts'
import type { HdfsMessage, JournalRequest, Messages, Segment } from '../messages.ts'
import { nameNode } from '../name-node/name-node.ts'
import type { Edit } from '../name-node/namespace.ts'
import type { NameNode } from '../name-node/state.ts'

const describeEnd = ({ edits }: Segment) => `edit ${edits.at(-1)?.txid} of epoch ${edits[0]?.epoch}`

/** Checks the segments of a JournalNode against those that it had before the event. */
function checkSegments(before: readonly Segment[], after: readonly Segment[]): string | null {
  for (const old of before) {
    if (after.includes(old)) continue
    const segment = after.find(({ first }) => first === old.first)
    if (segment === undefined) return `loses segment ${old.first}`
    const mayShrink = !old.isFinalized && segment.epoch > old.epoch
    if (!mayShrink && (segment.edits.length < old.edits.length || segment.epoch !== old.epoch))
      return `overwrites segment ${old.first} of epoch ${old.epoch}`
  }
  const broken = after.find(
    (segment) =>
      !before.includes(segment) &&
      segment.edits.some(({ txid }, index) => txid !== segment.first + index),
  )
  return broken === undefined ? null : `has a gap or a duplicate in segment ${broken.first}`
}

/**
 * A JournalNode keeps its promise and its segments, also across a crash, and admits only requests of
 * the promised epoch. Finalized segments agree.
 */
export const journalNodesKeepPromises = createSendProperty<HdfsMessage>(
  'JournalNodes keep their promises',
  [journalNode],
  () => {
    const previous = new Map<NodeId, { promisedEpoch: number; segments: Segment[] }>()
    const finalizedEnds = new Map<number, string>()
    /** By NameNode and round. */
    const requests = new Map<string, JournalRequest>()
    return {
      onChange({ id, state: { promisedEpoch, segments } }: NodeView<JournalNode>) {
        const before = previous.get(id) ?? { promisedEpoch: 0, segments: [] }
        if (promisedEpoch < before.promisedEpoch)
          return `${id} forgets its promise of epoch ${before.promisedEpoch}`
        before.promisedEpoch = promisedEpoch
        if (
          segments.length === before.segments.length &&
          segments.every((segment, index) => segment === before.segments[index])
        ) {
          previous.set(id, before)
          return true
        }
        previous.set(id, { promisedEpoch, segments: [...segments] })
        const violation = checkSegments(before.segments, segments)
        if (violation !== null) return `${id} ${violation}`
        for (const segment of segments) {
          if (!segment.isFinalized || before.segments.includes(segment)) continue
          const end = getOrCreate(finalizedEnds, segment.first, () => describeEnd(segment))
          if (end !== describeEnd(segment))
            return `${id} ends segment ${segment.first} with ${describeEnd(segment)}, not ${end}`
        }
        return true
      },
      onMessage({ from, to, message }) {
        if (message.type === 'journalReply') {
          const request = requests.get(`${to} ${message.round}`)
          if (!request || message.isRefused || request.type === 'getJournaledEdits') return null
          return (
            request.epoch === message.promisedEpoch ||
            `${from} admits epoch ${request.epoch} with a promise of ${message.promisedEpoch}`
          )
        }
        if (!('round' in message && 'edits' in message)) return null
        const key = `${from} ${message.round}`
        const { type, epoch } = requests.get(key) ?? message
        requests.set(key, message)
        return (
          (type === message.type && epoch === message.epoch) ||
          `${from} uses the round ${message.round} for two calls`
        )
      },
    }
  },
)

/** The calls that log no edit. */
const readOnlyCalls = ['locate', 'list', 'renewLease']

/**
 * A NameNode replies to a call only when the call's edits are durable, and with a Standby only after
 * a majority has confirmed its epoch since the call was made. Each epoch has one Active, which a
 * majority has promised, and a restart loses neither the epoch nor durable edits.
 */
export const repliesAreDurable = createSendProperty<HdfsMessage>(
  'NameNodes act on durable state',
  [nameNode],
  (nodes) => {
    const journals = filterByKind(nodes, journalNode)
    const isMajority = (count: number) => 2 * count > journals.length
    /** By client and call id. `order` is the position of its first copy among all messages. */
    const calls = new Map<string, { type: string; order: number }>()
    /** By NameNode and JournalNode: the position of the last reply that was no refusal. */
    const confirmations = new Map<string, number>()
    const previous = new Map<NodeId, { epoch: number; txid: number; isActive: boolean }>()
    const activeEpochs = new Set<number>()
    let order = 0

    function checkReply(from: NodeId, { client, id }: Messages['nameNodeReply']): CheckResult {
      const call = calls.get(`${client} ${id}`)
      if (call === undefined) return true
      const confirmed = journals.filter(
        (journal) => (confirmations.get(`${from} ${journal.id}`) ?? 0) > call.order,
      )
      if (journals.length > 0 && !isMajority(confirmed.length))
        return `${from} answers ${call.type} of ${client} without confirming its epoch`
      if (readOnlyCalls.includes(call.type)) return true
      const isAnswer = ({ change }: Edit) =>
        change.type === 'answer' && change.client === client && change.id === id
      const { image, edits } = nodes.find((node) => node.id === from)!.state as NameNode
      const isDurable =
        journals.length === 0
          ? edits.findLast(isAnswer) !== undefined || image.retryCache[client]?.id === id
          : isMajority(
              journals.filter(({ state }) =>
                state.segments.findLast((segment) => segment.edits.some(isAnswer)),
              ).length,
            )
      return isDurable || `${from} answers ${call.type} of ${client} before that is durable`
    }

    function checkTakeover(id: NodeId, epoch: number): CheckResult {
      if (activeEpochs.has(epoch)) return `${id} is the second Active of epoch ${epoch}`
      activeEpochs.add(epoch)
      const promised = journals.filter(({ state }) => state.promisedEpoch >= epoch)
      return (
        journals.length === 0 ||
        isMajority(promised.length) ||
        `${id} is the Active of epoch ${epoch}, which no majority has promised`
      )
    }

    return {
      onMessage({ from, to, message }) {
        order++
        if (message.type === 'journalReply' && !message.isRefused)
          confirmations.set(`${to} ${from}`, order)
        if (message.type === 'nameNodeCall' && !calls.has(`${message.client} ${message.id}`))
          calls.set(`${message.client} ${message.id}`, { type: message.call.type, order })
        return message.type === 'nameNodeReply' && message.result !== null
          ? checkReply(from, message)
          : null
      },
      onChange({ id, state: { epoch, role, image, edits, segment } }: NodeView<NameNode>) {
        const before = previous.get(id) ?? { epoch: 0, txid: 0, isActive: false }
        const txid = edits.at(-1)?.txid ?? image.lastTxid
        const isActive = role === 'active'
        previous.set(id, { epoch, txid, isActive })
        if (epoch < before.epoch) return `${id} forgets its epoch ${before.epoch}`
        if (txid < before.txid) return `${id} loses edit ${before.txid} from its disk`
        if (segment.due < segment.edits.length) return `${id} has an edit that it will not sync`
        return !isActive || before.isActive || checkTakeover(id, epoch)
      },
    }
  },
)
