// Invariants of the coordinator of plain reads and writes. A request's record is changed in place,
// so a reference to it still shows the replies that were counted after the request has ended.

import { equal } from '../../../../simulator/data/equal.ts'
import type { NodeId } from '../../../../simulator/node/context.ts'
import type { CheckResult } from '../../../../simulator/properties/property.ts'
import { createSendProperty } from '../../../../simulator/properties/send-property.ts'
import { cassandra } from '../cassandra.ts'
import { readsOneReplica } from '../consistency.ts'
import type { CassandraMessage } from '../messages.ts'
import { type Columns, liveColumns, type Row } from '../rows.ts'
import { findLayout, type ReadRequest, type WriteRequest } from '../state.ts'
import { covers, getRow, indexServers, meetsLevel, type Server } from './specification.ts'

interface OpenRequest {
  readonly request: ReadRequest | WriteRequest
  /** Whether the client had its response before the latest handler. */
  isAnswered: boolean
  /** The rows that each replica had when it responded to the read, or that it acknowledged. */
  readonly replies: { readonly node: NodeId; readonly row: Row }[]
  /** The rows of the read's repairs, by their request id. */
  readonly repairs: Map<string, Row>
}

function checkWrite(server: Server, request: WriteRequest, { replies }: OpenRequest): CheckResult {
  const { key, consistency, acknowledgedBy } = request
  const holders = acknowledgedBy.filter((node) => replies.some((reply) => reply.node === node))
  return (
    meetsLevel(server, key, consistency, holders) ||
    `${server.id} reports a write of ${key} at ${consistency} that only [${holders.join(', ')}] acknowledged`
  )
}

function checkRead(
  server: Server,
  { key, consistency, responses, repaired }: ReadRequest,
  { replies }: OpenRequest,
  columns: Columns,
): CheckResult {
  const result = repaired?.row ?? Object.values(responses).find(({ row }) => row !== null)?.row
  if (!result || !equal(liveColumns(result), columns))
    return `${server.id} returns columns of ${key} that are not those of its replicas`
  const listRows = (node: NodeId) => replies.filter((reply) => reply.node === node)
  const responders = Object.keys(responses)
  const ignored = responders.find((node) => !listRows(node).some(({ row }) => covers(result, row)))
  if (ignored !== undefined)
    return `${server.id} returns an older row of ${key} than ${ignored} has`
  const holders = (repaired?.by ?? responders).filter((node) =>
    listRows(node).some(({ row }) => covers(row, result)),
  )
  const isMet = readsOneReplica(consistency)
    ? findLayout(server.state.ring)!
        .replicasOf(key)
        .natural.some((node) => holders.includes(node))
    : meetsLevel(server, key, consistency, holders)
  return (
    isMet ||
    `${server.id} returns a row of ${key} at ${consistency} that only [${holders.join(', ')}] have`
  )
}

/** A write ends with a hint for each replica that missed it, unless that is down for too long. */
function checkHints({ id, state, options }: Server, request: WriteRequest): CheckResult {
  const { key, sentTo, acknowledgedBy, hintedFor } = request
  const missed = sentTo.find(
    (node) =>
      !acknowledgedBy.includes(node) && !hintedFor.includes(node) && !(node in state.gossip.down),
  )
  return (
    !options.hintedHandoff ||
    missed === undefined ||
    `${id} ended a write of ${key} without a hint for ${missed}`
  )
}

/**
 * A coordinator reports a write, or returns a row, only if as many replicas have it as the level
 * requires. It reports no write that it has sent as `unavailable`, and stores hints for missed ones.
 */
export const responsesHaveQuorums = createSendProperty<CassandraMessage>(
  'responses meet their consistency level',
  [cassandra],
  (nodes) => {
    const servers = indexServers(nodes)
    const openByServer = new Map(
      [...servers.keys()].map((id) => [id, new Map<string, OpenRequest>()]),
    )
    /** A read repair's id is that of its read, with an optional suffix. */
    const findOpen = (coordinator: NodeId, id: string) =>
      openByServer.get(coordinator)?.get(id.split('/')[0]!)

    /** The request that the latest handler has answered, unless there are several. */
    const findAnswered = ({ id, state }: Server) => {
      const answered = [...openByServer.get(id)!].filter(
        ([name, open]) =>
          !open.isAnswered && (open.request.caller === null || !(name in state.requests)),
      )
      return answered.length === 1 ? answered[0]![1] : undefined
    }

    return {
      onChange({ id, up }) {
        const server = servers.get(id)!
        const { requests } = server.state
        const open = openByServer.get(id)!
        for (const [name, entry] of open) {
          entry.isAnswered = entry.request.caller === null
          if (name in requests) continue
          open.delete(name)
          const answer = !up || entry.request.type === 'read' || checkHints(server, entry.request)
          if (answer !== true) return answer
        }
        for (const name in requests) {
          const request = requests[name]!
          if (request.type !== 'propose' && !open.has(name))
            open.set(name, {
              request,
              isAnswered: request.caller === null,
              replies: [],
              repairs: new Map(),
            })
        }
        return null
      },
      onSend({ from, to, message }, server: Server) {
        switch (message.type) {
          case 'readRepair':
            findOpen(from, message.request)?.repairs.set(message.request, message.row)
            return null
          case 'readResponse': {
            const open = findOpen(to, message.request)
            open?.replies.push({ node: from, row: getRow(server.state, open.request.key) })
            return null
          }
          case 'mutated': {
            const open = findOpen(to, message.request)
            const row =
              open?.request.type === 'write' ? open.request.row : open?.repairs.get(message.request)
            if (row !== undefined) open!.replies.push({ node: from, row })
            return null
          }
          case 'written': {
            const open = findAnswered(server)
            return open?.request.type === 'write' ? checkWrite(server, open.request, open) : null
          }
          case 'selected': {
            const open = findAnswered(server)
            return open?.request.type === 'read'
              ? checkRead(server, open.request, open, message.columns)
              : null
          }
          case 'unavailable': {
            const request = findAnswered(server)?.request
            // A write that ends with its caller set was reported as unavailable.
            const isRefused = request?.type === 'write' && request.caller !== null
            return !isRefused || `${from} reports a write that it has sent as unavailable`
          }
          default:
            return null
        }
      },
    }
  },
)
