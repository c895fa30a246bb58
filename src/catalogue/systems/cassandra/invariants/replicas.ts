// Invariants of a replica's storage: its rows and hints, and the replies that vouch for them.

import { equal } from '../../../../simulator/data/equal.ts'
import { getField } from '../../../../simulator/data/kind.ts'
import type { NodeId } from '../../../../simulator/node/context.ts'
import type { CheckResult, Property } from '../../../../simulator/properties/property.ts'
import { createSendProperty } from '../../../../simulator/properties/send-property.ts'
import { cassandra } from '../cassandra.ts'
import type { CassandraMessage, Messages } from '../messages.ts'
import { ANY_RING } from '../replica.ts'
import { isSystemKey } from '../ring.ts'
import { emptyRow, type Row, withoutTombstones } from '../rows.ts'
import { findLayout } from '../state.ts'
import { covers, getEpoch, getRow, indexServers, type Server } from './specification.ts'

/** Checks the change of a row that no longer covers its earlier version. */
function checkLoss(
  server: Server,
  key: string,
  before: Row,
  servers: Iterable<Server>,
): CheckResult {
  const { id, state, options } = server
  if (!covers(getRow(state, key), withoutTombstones(before) ?? emptyRow))
    return `${id} has lost a value of ${key}`
  if (!options.onlyPurgeRepairedTombstones) return true
  const replicas = findLayout(state.ring)?.replicasOf(key).natural ?? []
  for (const other of servers) {
    const live = withoutTombstones(getRow(other.state, key))
    if (live === null || !replicas.includes(other.id)) continue
    for (const [column, cell] of Object.entries(live.cells)) {
      const value = { deletion: null, cells: { [column]: cell } }
      if (covers(before, value) && !covers(getRow(state, key), value))
        return `${id} purged a tombstone of ${key} while ${other.id} has the deleted value`
    }
  }
  return true
}

/** Whether a node that has just installed a ring may drop a key. */
function mayDrop({ id, state: { ring } }: Server, key: string): boolean {
  if (isSystemKey(key) || ring === null || ring.moving?.reads === 'new') return false
  return !findLayout(ring)?.replicasOf(key).natural.includes(id)
}

/**
 * A replica loses a value only to a newer write, or by a ring change that moves the key. With
 * `onlyPurgeRepairedTombstones` it purges no tombstone whose value another replica still has. A
 * crash loses no hint, and a node that has left stays out.
 */
export const replicasKeepTheirRows: Property = {
  name: 'replicas keep their rows and hints',
  type: 'always',
  kinds: [cassandra.kind],
  monitor(nodes) {
    const servers = indexServers(nodes)
    const snapshots = nodes.map(() => ({
      rows: new Map<string, Row>(),
      epoch: 0,
      hintCount: 0,
      hasLeft: false,
    }))
    let checkCount = 0
    return {
      changed({ id, index, up }) {
        const server = servers.get(id)!
        const { state } = server
        const last = snapshots[index]!
        checkCount++
        for (const [key, before] of last.rows) {
          const row = getField(state.rows, key)
          if (row === before) continue
          last.rows.delete(key)
          if (row !== undefined && covers(row, before)) continue
          if (getEpoch(state) > last.epoch && mayDrop(server, key)) continue
          const answer = checkLoss(server, key, before, servers.values())
          if (answer !== true) return answer as string
        }
        for (const key of Object.keys(state.rows)) last.rows.set(key, state.rows[key]!)
        const hintCount = Object.keys(state.hints).length
        if (!up && hintCount < last.hintCount) return `${id} has lost hints in a crash`
        if (last.hasLeft && !state.hasLeft) return `${id} has forgotten that it left`
        last.epoch = getEpoch(state)
        last.hintCount = hintCount
        last.hasLeft = state.hasLeft
        return null
      },
      exercised: () => checkCount,
    }
  },
}

/** What a coordinator has sent to replicas under one request id. */
interface SentRequest {
  readonly incarnation: number
  readonly key: string
  readonly epochs: Set<number>
  /** The row of its mutation or read repair. */
  row: Row
}

/**
 * A replica replies only under the coordinator's ring, and acknowledges a write or hint only if it
 * has stored it. The ids of requests and hints are never reused, and a hint is stored until it is
 * acknowledged or expires.
 */
export const replicasStoreWhatTheyAcknowledge = createSendProperty<CassandraMessage>(
  'replicas store what they acknowledge',
  [cassandra],
  (nodes) => {
    const servers = indexServers(nodes)
    /** By the coordinator, and the id of the request or hint. */
    const requests = new Map<string, SentRequest>()
    const hints = new Map<string, Messages['hint']>()
    const acknowledgedHints = new Set<string>()
    const lastEpochs = new Map<NodeId, number>()

    const checkHint = ({ id, state }: Server, hint: Messages['hint']): CheckResult => {
      const name = `${id} ${hint.hint}`
      if (!equal(hints.get(name) ?? hint, hint)) return `${id} has changed the hint ${hint.hint}`
      hints.set(name, hint)
      return (
        acknowledgedHints.has(name) ||
        equal(state.hints[hint.hint]?.row, hint.row) ||
        `${id} sends the hint ${hint.hint}, which it does not store`
      )
    }
    const checkStored = (
      { id, state }: Server,
      { key, row }: { key: string; row: Row },
    ): CheckResult =>
      // A ring change may have dropped the key since.
      getEpoch(state) !== lastEpochs.get(id) ||
      covers(getRow(state, key), row) ||
      `${id} acknowledged a write of ${key} that it has not stored`

    return {
      onChange({ id }) {
        lastEpochs.set(id, getEpoch(servers.get(id)!.state))
        return null
      },
      onSend({ from, to, message, incarnation }, server: Server) {
        if (message.type === 'hint') return checkHint(server, message)
        if (message.type === 'hinted') {
          const hint = hints.get(`${to} ${message.hint}`)
          acknowledgedHints.add(`${to} ${message.hint}`)
          const replicas = hint && findLayout(server.state.ring)?.replicasOf(hint.key)
          if (!replicas?.natural.includes(from) && !replicas?.pending.includes(from)) return null
          return checkStored(server, hint!)
        }
        if (!('request' in message)) return null
        if ('epoch' in message) {
          const name = `${from} ${message.request}`
          const { key } = message
          const sent = requests.get(name) ?? { incarnation, key, epochs: new Set(), row: emptyRow }
          requests.set(name, sent)
          sent.epochs.add(message.epoch)
          if ('row' in message) {
            if (sent.row !== emptyRow && !equal(sent.row, message.row))
              return `${from} sends two different rows as request ${message.request}`
            sent.row = message.row
          }
          return sent.incarnation === incarnation || `${from} reuses the id ${message.request}`
        }
        const sent = requests.get(`${to} ${message.request}`)
        if (sent === undefined) return null
        const { epochs } = sent
        const epoch = getEpoch(server.state)
        if (!epochs.has(epoch) && !epochs.has(lastEpochs.get(from)!) && !epochs.has(ANY_RING))
          return `${from} served ${to} under the ring of epoch ${epoch}, which ${to} did not use`
        return message.type === 'mutated' ? checkStored(server, sent) : true
      },
    }
  },
)
