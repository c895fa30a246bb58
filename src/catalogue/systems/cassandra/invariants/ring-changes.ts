// Invariants of joins and leaves. `ring.moving` is the change in progress, and a node's own `moving`
// is its progress.

import { compareBallots } from '../../../../protocols/paxos/ballot.ts'
import { appendTo } from '../../../../simulator/data/collections.ts'
import { equal } from '../../../../simulator/data/equal.ts'
import { getField } from '../../../../simulator/data/kind.ts'
import type { NodeId } from '../../../../simulator/node/context.ts'
import type { CheckResult } from '../../../../simulator/properties/property.ts'
import { createSendProperty } from '../../../../simulator/properties/send-property.ts'
import { cassandra } from '../cassandra.ts'
import {
  type CassandraMessage,
  compareProposals,
  type Messages,
  type PaxosRegisters,
} from '../messages.ts'
import { isSystemKey, type Ring } from '../ring.ts'
import { type CassandraNode, findLayout } from '../state.ts'
import { covers, getEpoch, getRow, indexServers, type Server } from './specification.ts'

type Stream = Messages['stream']

/** A stream has the row and Paxos state of each key that its sender loses to its recipient. */
function checkComplete({ id, state }: Server, to: NodeId, stream: Stream): CheckResult {
  const { old, next } = findLayout(state.ring)!
  const missing = [...Object.keys(state.rows), ...Object.keys(state.paxos)].find((key) => {
    const [before, after] = [old.replicas(key), next.replicas(key)]
    const isMoved =
      before.includes(id) && !after.includes(id) && after.includes(to) && !before.includes(to)
    const isSent =
      equal(getField(stream.rows, key), getField(state.rows, key)) &&
      equal(getField(stream.paxos, key), getField(state.paxos, key))
    return isMoved && !isSent && !isSystemKey(key)
  })
  return missing === undefined || `${id} does not stream all of ${missing} to ${to}`
}

function coversRegisters(own: PaxosRegisters | undefined, streamed: PaxosRegisters): boolean {
  return (
    own !== undefined &&
    compareBallots(own.promised, streamed.promised) >= 0 &&
    (['accepted', 'committed'] as const).every(
      (name) => compareProposals(own[name], streamed[name]) >= 0,
    )
  )
}

const hasApplied = (state: CassandraNode, { rows, paxos }: Stream) =>
  Object.entries(rows).every(([key, row]) => covers(getRow(state, key), row)) &&
  Object.entries(paxos).every(([key, registers]) =>
    coversRegisters(getField(state.paxos, key), registers),
  )

/**
 * A join or leave streams, and takes its next step, only when all members know its ring. Reads
 * switch to the new replicas only when those have stored complete streams.
 */
export const ringChangesAreOrdered = createSendProperty<CassandraMessage>(
  'ring changes take their steps in order',
  [cassandra],
  (nodes) => {
    const servers = indexServers(nodes)
    /** By epoch, sender and recipient. */
    const streams = new Map<string, Stream[]>()
    const storedStreams = new Set<string>()
    let latest: Ring | null = null

    const checkKnown = ({ epoch, members }: Ring): CheckResult => {
      const unaware = members.find(
        (id) => servers.has(id) && getEpoch(servers.get(id)!.state) < epoch,
      )
      return (
        unaware === undefined || `a ring change goes on, though ${unaware} lacks epoch ${epoch}`
      )
    }
    const checkStored = ({ id, state }: Server, sender: NodeId, epoch: number): CheckResult => {
      const name = `${epoch} ${sender} ${id}`
      if (storedStreams.has(name)) return true
      storedStreams.add(name)
      return (
        streams.get(name)?.some((stream) => hasApplied(state, stream)) ||
        `${id} has not stored the stream of ${sender}`
      )
    }
    const checkStep = (ring: Ring, next: Ring): CheckResult => {
      const { epoch, members, moving } = ring
      if (moving === null)
        return (
          (next.moving?.reads !== 'new' && equal(next.members, members)) ||
          `the ring of epoch ${next.epoch} skips a step`
        )
      if (moving.reads === 'new') return checkKnown(ring)
      if (next.moving?.reads !== 'new') return `the ring of epoch ${next.epoch} skips a step`
      const { node, type } = moving
      const unstreamed = members.find(
        (id) =>
          id !== node &&
          !storedStreams.has(type === 'join' ? `${epoch} ${id} ${node}` : `${epoch} ${node} ${id}`),
      )
      return unstreamed === undefined
        ? checkKnown(ring)
        : `reads switch before ${node} has streamed with ${unstreamed}`
    }

    return {
      onSend({ from, to, message }, server: Server) {
        if (message.type === 'streamTaken') return checkStored(server, to, message.epoch)
        if (message.type !== 'stream') return null
        const name = `${message.epoch} ${from} ${to}`
        appendTo(streams, name, message)
        const answer = checkKnown(server.state.ring!)
        return answer === true ? checkComplete(server, to, message) : answer
      },
      onChange({ id }) {
        const server = servers.get(id)!
        const { ring, moving } = server.state
        if (ring === null) return null
        if (ring.moving?.node === id && ring.moving.type === 'join')
          for (const sender of moving.streamed) {
            const answer = checkStored(server, sender, ring.epoch)
            if (answer !== true) return answer
          }
        const previous = latest
        if (previous !== null && ring.epoch <= previous.epoch) return null
        latest = ring
        return previous?.epoch === ring.epoch - 1 ? checkStep(previous, ring) : null
      },
    }
  },
)
