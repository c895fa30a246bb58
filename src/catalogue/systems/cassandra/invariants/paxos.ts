// Invariants of the messages of lightweight transactions, checked against a record of each ballot.

import { type Ballot, compareBallots } from '../../../../protocols/paxos/ballot.ts'
import { equal } from '../../../../simulator/data/equal.ts'
import { formatValue } from '../../../../simulator/data/format.ts'
import { getField } from '../../../../simulator/data/kind.ts'
import type { NodeId } from '../../../../simulator/node/context.ts'
import type { CheckResult } from '../../../../simulator/properties/property.ts'
import { createSendProperty } from '../../../../simulator/properties/send-property.ts'
import { cassandra } from '../cassandra.ts'
import {
  type CassandraMessage,
  compareProposals,
  type Messages,
  type Proposal,
} from '../messages.ts'
import type { PaxosRequest } from '../state.ts'
import { covers, getEpoch, getRow, indexServers, meetsLevel, type Server } from './specification.ts'

/** The messages of one ballot, whether or not they arrived. */
interface BallotRecord {
  readonly key: string
  readonly epoch: number
  readonly promisedBy: NodeId[]
  readonly proposedTo: NodeId[]
  readonly acceptedBy: NodeId[]
  readonly rejectedBy: NodeId[]
  readonly committedBy: NodeId[]
  proposal: Proposal | null
  isChosen: boolean
}

const formatBallot = ({ round, proposer }: Ballot) => `${round}/${proposer}`

const isAbove = (a: Proposal | null, b: Proposal | null) => compareProposals(a, b) > 0

/** Whether the nodes that the coordinator has counted, and that did reply, are a quorum. */
function isQuorum(
  server: Server,
  { statement }: PaxosRequest,
  counted: readonly NodeId[],
  replied: readonly NodeId[],
): boolean {
  const level = statement.type === 'update' ? statement.serial : statement.consistency
  return meetsLevel(
    server,
    statement.key,
    level === 'LOCAL_SERIAL' ? 'LOCAL_QUORUM' : 'QUORUM',
    counted.filter((node) => replied.includes(node)),
  )
}

/** A proposal needs a quorum of promises, and first completes the previous write. */
function checkProposal(server: Server, request: PaxosRequest, record: BallotRecord): CheckResult {
  const { id } = server
  const { key, promisedBy, proposal } = record
  if (!isQuorum(server, request, Object.keys(request.promises), promisedBy))
    return `${id} proposes for ${key} without a quorum of promises`
  const promises = Object.values(request.promises)
  let [accepted, committed]: (Proposal | null)[] = [null, null]
  for (const promise of promises) {
    if (isAbove(promise.accepted, accepted!)) accepted = promise.accepted
    if (isAbove(promise.committed, committed!)) committed = promise.committed
  }
  if (isAbove(accepted!, committed!) && accepted!.row !== null)
    return equal(proposal!.row, accepted!.row) || `${id} ignores an accepted write of ${key}`
  return (
    !promises.some((promise) => isAbove(committed!, promise.committed)) ||
    `${id} proposes for ${key} before a quorum has committed the previous write`
  )
}

/** A compare-and-set writes, and says so, exactly if its whole condition matches what it read. */
function checkCondition({ id }: Server, request: PaxosRequest, { row }: Proposal): CheckResult {
  const { statement, result } = request
  if (statement.type !== 'update' || result?.type !== 'compared') return true
  const matches = Object.entries(statement.if!).every(([column, expected]) =>
    equal(getField(result.columns, column) ?? null, expected),
  )
  return (
    (result.isApplied === matches && (row !== null) === matches) ||
    `${id} wrongly evaluates the condition ${formatValue(statement.if)} on ${formatValue(result.columns)}`
  )
}

/** A promise is recorded, is the only one of its round, and reports what the acceptor has. */
function checkPromise(
  { id, state }: Server,
  promise: Messages['paxosPromise'],
  key: string,
  previous: Ballot | undefined,
): CheckResult {
  const { ballot, accepted, committed } = promise
  const registers = getField(state.paxos, key)
  if (compareBallots(registers?.promised ?? null, ballot) < 0)
    return `${id} has not recorded its promise for ${key}`
  if (previous !== undefined && ballot.round <= previous.round && !equal(ballot, previous))
    return `${id} promises ${formatBallot(ballot)} for ${key} after ${formatBallot(previous)}`
  const held = isAbove(registers!.accepted, registers!.committed)
    ? registers!.accepted
    : registers!.committed
  // The acceptor may have handled this ballot's proposal or a later one since.
  const isHidden =
    isAbove(held, accepted) && isAbove(held, committed) && compareBallots(held!.ballot, ballot) < 0
  return !isHidden || `${id} promises for ${key} without reporting its latest proposal`
}

/**
 * Coordinators propose, commit and respond only with a quorum for the step before, and rerun a
 * statement only if every replica has rejected its write. Acceptors store what they reply.
 */
export const transactionsFollowPaxos = createSendProperty<CassandraMessage>(
  'transactions follow Paxos',
  [cassandra],
  (nodes) => {
    const servers = indexServers(nodes)
    const records = new Map<string, BallotRecord>()
    /** By acceptor, epoch and key. */
    const lastPromises = new Map<string, Ballot>()
    /** The ballot in which each request has proposed its client's write. */
    const ownWrites = new WeakMap<PaxosRequest, BallotRecord>()
    /** Each coordinator's requests that have proposed, by id. */
    const proposing = new Map(
      [...servers.keys()].map((id) => [id, new Map<string, PaxosRequest>()]),
    )

    const onPrepare = ({ id, state }: Server, message: Messages['paxosPrepare']): CheckResult => {
      const { ballot, key, epoch } = message
      const name = formatBallot(ballot)
      const record = records.get(name)
      if (record !== undefined)
        return record.promisedBy.length === 0 || `${id} reuses the ballot ${name}`
      const replies = { promisedBy: [], acceptedBy: [], rejectedBy: [], committedBy: [] }
      records.set(name, { key, epoch, proposedTo: [], ...replies, proposal: null, isChosen: false })
      const write = ownWrites.get(state.requests[message.request] as PaxosRequest)
      return (
        write === undefined ||
        write.proposedTo.every(
          (node) => write.rejectedBy.includes(node) && !write.acceptedBy.includes(node),
        ) ||
        `${id} reruns a statement whose write of ${key} may take effect`
      )
    }

    const onResponse = (server: Server): CheckResult | null => {
      const ended = [...proposing.get(server.id)!].filter(
        ([name]) => !(name in server.state.requests),
      )
      const request = ended.length === 1 ? ended[0]![1] : undefined
      const record = request?.proposal && records.get(formatBallot(request.proposal.ballot))
      if (!record) return null
      const replied = record.proposal?.row ? record.committedBy : record.acceptedBy
      return (
        isQuorum(server, request, request.answeredBy, replied) ||
        `${server.id} responds for ${record.key} without a quorum for its proposal`
      )
    }

    const onReply = (
      server: Server,
      message: Messages['paxosPromise' | 'paxosAccepted' | 'paxosRejected' | 'paxosCommitted'],
      record: BallotRecord,
    ): CheckResult => {
      const { id, state } = server
      const { key, proposal } = record
      const epoch = getEpoch(state)
      // After a ring change, the acceptor may have dropped the key.
      const mayHaveDropped = record.epoch >= 0 && epoch !== record.epoch
      switch (message.type) {
        case 'paxosPromise': {
          record.promisedBy.push(id)
          const name = `${id} ${epoch} ${key}`
          const previous = lastPromises.get(name)
          lastPromises.set(name, message.ballot)
          return mayHaveDropped || checkPromise(server, message, key, previous)
        }
        case 'paxosAccepted': {
          record.acceptedBy.push(id)
          const { accepted = null, committed = null } = getField(state.paxos, key) ?? {}
          const isStored = !isAbove(proposal, accepted) || !isAbove(proposal, committed)
          return mayHaveDropped || isStored || `${id} has not stored what it accepted for ${key}`
        }
        case 'paxosRejected':
          if (message.mayHaveAccepted) return true
          record.rejectedBy.push(id)
          return (
            !proposal?.row ||
            !record.acceptedBy.includes(id) ||
            `${id} rejects a write of ${key} that it has accepted`
          )
        case 'paxosCommitted': {
          record.committedBy.push(id)
          const isStored =
            !isAbove(proposal, getField(state.paxos, key)?.committed ?? null) &&
            covers(getRow(state, key), proposal!.row!)
          return mayHaveDropped || isStored || `${id} has not stored what it committed for ${key}`
        }
      }
    }

    return {
      onChange({ id, state }) {
        const requests = proposing.get(id)!
        for (const name of requests.keys())
          if (!(name in (state as Server['state']).requests)) requests.delete(name)
        return null
      },
      onSend({ from, to, message }, server: Server) {
        if (message.type === 'compared' || message.type === 'selected') return onResponse(server)
        if (message.type === 'paxosPrepare') return onPrepare(server, message)
        if ('ballot' in message) {
          const record = records.get(formatBallot(message.ballot))
          return record === undefined ? null : onReply(server, message, record)
        }
        if (!('proposal' in message)) return null
        const record = records.get(formatBallot(message.proposal.ballot))
        const request = server.state.requests[message.request]
        if (record === undefined || request?.type !== 'propose') return null
        if (message.type === 'paxosCommit') {
          // Only a ballot's own coordinator can be the first to commit it.
          record.isChosen ||= isQuorum(server, request, record.acceptedBy, record.acceptedBy)
          return (
            record.isChosen || `${from} commits a write of ${record.key} that no quorum accepted`
          )
        }
        record.proposedTo.push(to)
        if (record.proposal !== null)
          return equal(record.proposal, message.proposal) || `${from} proposes twice in one ballot`
        record.proposal = message.proposal
        proposing.get(from)!.set(message.request, request)
        if (request.result !== null && message.proposal.row !== null) ownWrites.set(request, record)
        const answer = checkProposal(server, request, record)
        return answer === true ? checkCondition(server, request, message.proposal) : answer
      },
    }
  },
)
