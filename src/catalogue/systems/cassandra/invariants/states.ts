// Properties of the servers alone. They hold whatever consistency levels the clients use.

import { compareBallots } from '../../../../protocols/paxos/ballot.ts'
import { equal } from '../../../../simulator/data/equal.ts'
import { formatValue } from '../../../../simulator/data/format.ts'
import { getField } from '../../../../simulator/data/kind.ts'
import { alwaysWithMemory } from '../../../../simulator/properties/always-with-memory.ts'
import { createEndOfRunProperty } from '../../../../simulator/properties/end-of-run.ts'
import { isHealthy } from '../../../../simulator/properties/healthy-nodes.ts'
import {
  type CheckResult,
  filterByKind,
  type Property,
} from '../../../../simulator/properties/property.ts'
import { cassandra } from '../cassandra.ts'
import { compareProposals, type PaxosRegisters } from '../messages.ts'
import type { Ring } from '../ring.ts'
import type { CassandraNode } from '../state.ts'

/**
 * All nodes that know an epoch have the same ring for it, and no node returns to an earlier one.
 */
export const ringsAgree = alwaysWithMemory(
  'rings agree',
  cassandra,
  () => ({ rings: {} as Record<number, Ring>, epochs: {} as Record<string, number> }),
  ({ rings, epochs }, { ring }, { id }) => {
    const epoch = ring?.epoch ?? 0
    const before = epochs[id] ?? 0
    if (epoch < before) return `${id} went back from the ring of epoch ${before} to ${epoch}`
    if (ring === null || epoch === before) return true
    epochs[id] = epoch
    rings[epoch] ??= ring
    return (
      equal(rings[epoch], ring) ||
      `${id} has the ring ${formatValue(ring)}, and another node had ${formatValue(rings[epoch])}`
    )
  },
)

/**
 * An acceptor keeps what it has accepted or committed until a later proposal replaces it.
 *
 * Its promise for a key never decreases, even in a crash, and it accepts nothing below
 * it. Ring changes move these registers between nodes, so each epoch is checked separately.
 */
export const acceptorsKeepPromises = alwaysWithMemory(
  'acceptors keep their promises',
  cassandra,
  (): Record<string, { epoch: number; paxos: Record<string, PaxosRegisters> }> => ({}),
  (previousByNode, { ring, paxos, acceptedBallots = {} }, { id }) => {
    for (const [key, ballots] of Object.entries(acceptedBallots)) {
      const { accepted, committed } = paxos[key] ?? {}
      const last = ballots.at(-1)!
      if ([accepted, committed].every((held) => compareBallots(held?.ballot ?? null, last) < 0))
        return `${id} forgot that it accepted ${formatValue(last)} for ${key}`
    }
    const epoch = ring?.epoch ?? 0
    const earlier = previousByNode[id]
    previousByNode[id] = { epoch, paxos: { ...paxos } }
    if (earlier === undefined || earlier.epoch < epoch) return true
    for (const [key, before] of Object.entries(earlier.paxos)) {
      const after = getField(paxos, key) ?? null
      if (after === before) continue
      if (after === null || compareBallots(after.promised, before.promised) < 0)
        return `${id} forgot its promise of ${formatValue(before.promised)} for ${key}`
      if (compareProposals(after.committed, before.committed) < 0)
        return `${id} forgot that it committed ${formatValue(before.committed!.ballot)} for ${key}`
      const ballot = after.accepted?.ballot ?? null
      const isNew = ballot !== null && compareProposals(after.accepted, before.accepted) !== 0
      // While a node joins or leaves (`ring.moving`), older proposals also arrive by streaming.
      if (isNew && ring?.moving === null && compareBallots(ballot, before.promised) < 0)
        return `${id} accepted ${formatValue(ballot)} for ${key} after promising ${formatValue(before.promised)}`
    }
    return true
  },
)

/**
 * Builds a property that every running member of the ring must satisfy at the end of the run.
 * `check` returns `true` or a violation message.
 */
function createMemberProperty(
  name: string,
  check: (
    state: CassandraNode,
    id: string,
    running: ReadonlySet<string>,
    ring: Ring,
  ) => CheckResult,
): Property {
  return createEndOfRunProperty(name, (nodes) => {
    const servers = filterByKind(nodes, cassandra)
      .filter(isHealthy)
      .filter(({ up, isThere: isMember, state }) => up && isMember !== false && !state.hasLeft)
    const running = new Set(servers.map(({ id }) => id))
    const [latest] = servers
      .flatMap(({ state }) => state.ring ?? [])
      .sort((a, b) => b.epoch - a.epoch)
    if (latest === undefined) return 'no running node has a ring'
    for (const { id, state } of servers) {
      const answer = check(state, id, running, latest)
      if (answer !== true) return answer
    }
    return true
  })
}

/** At the end of the run no join or leave is pending, and all nodes have the latest ring. */
export const ringChangesEnd = createMemberProperty(
  'ring changes end',
  ({ ring, moving: ownProgress }, id, _running, latest) => {
    // `latest.moving` is the join or leave in progress.
    if (latest.moving !== null) return `${latest.moving.node} has yet to ${latest.moving.type}`
    if (ring?.epoch !== latest.epoch) return `${id} lacks the ring of epoch ${latest.epoch}`
    if (!ring.members.includes(id)) return `${id} has not begun to join`
    return ownProgress.commands.length === 0 || `${id} has not begun to leave`
  },
)

/** At the end of the run no running node is considered down, and it has received its hints. */
export const hintsAreDelivered = createMemberProperty(
  'nodes are seen up and get their hints',
  ({ gossip, hints }, id, running) => {
    const suspect = Object.keys(gossip.down).find((node) => running.has(node))
    if (suspect !== undefined) return `${id} considers ${suspect} down`
    const hint = Object.values(hints).find(({ node }) => running.has(node))
    return hint === undefined || `${id} still has a hint for ${hint.node}`
  },
)
