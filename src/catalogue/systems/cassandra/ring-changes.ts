// Joins and leaves of nodes; see `advanceRingChange`.

import { compareBallots } from '../../../protocols/paxos/ballot.ts'
import { difference, without } from '../../../protocols/problems/node-lists.ts'
import { fromKeys } from '../../../simulator/data/collections.ts'
import { getField, setField } from '../../../simulator/data/kind.ts'
import { ms } from '../../../simulator/kernel/time.ts'
import type { NodeId } from '../../../simulator/node/context.ts'
import type { NodeSpec } from '../../../simulator/node/definition.ts'
import type { SameKindCheck } from '../../../simulator/node/parts/part-context.ts'
import { compareProposals, type PaxosRegisters, type StatementResponse } from './messages.ts'
import type { CassandraOptions } from './options.ts'
import { applyWrite } from './replica.ts'
import { createInitialRing, isSystemKey, membersAfterMove, type Ring, ringKey } from './ring.ts'
import {
  type CassandraNode,
  type Ctx,
  getLayout,
  type Handlers,
  type RingChangeProgress,
} from './state.ts'

const RETRY_INTERVAL = ms(200)

export const createRingChangeProgress = (): RingChangeProgress => ({
  // Decommission commands that await a reply.
  commands: [],
  // The ring that this node is proposing.
  proposed: null,
  // The members that have acknowledged the current ring, and those that have finished streaming.
  knownTo: [],
  streamed: [],
})

const listServers = (ctx: Ctx) => (ctx as Ctx & SameKindCheck).listSameKindDeclarations()

const canFound = ({ options }: NodeSpec) => !(options as CassandraOptions | undefined)?.bootstrap

/**
 * Returns the first ring, or `null` if this node must fetch a ring from its peers. Its members are
 * the servers that are present at the start of the run. If none of those can found the cluster,
 * the later servers without `bootstrap` are members too.
 *
 * All founders must compute the same ring, so it cannot come from `ctx.peers`: when a founder
 * restarts before it has stored its ring, they may include a joining node or lack a removed one.
 */
export function getFirstRing(ctx: Ctx): Ring | null {
  if (ctx.options.bootstrap) return null
  const servers = listServers(ctx)
  const isFoundedAtStart = servers.some(([, spec]) => !spec.isLater && canFound(spec))
  const members = servers
    .filter(([, spec]) => !spec.isLater || (!isFoundedAtStart && canFound(spec)))
    .map(([node]) => node)
  return members.includes(ctx.self) ? createInitialRing(members) : null
}

/**
 * Drives this node's join or leave, which moves the cluster through three rings: writes go to both
 * old and new replicas, then reads switch to the new replicas, then writes drop the old ones. A
 * fixed set of nodes (`Ring.keepers`) agrees on each ring with a lightweight transaction, and no
 * step starts until all members know the previous one. Quorums therefore intersect even when their
 * coordinators are one epoch apart.
 */
export function advanceRingChange(state: CassandraNode, ctx: Ctx): void {
  // `state.moving` is this node's progress; `ring.moving` is the join or leave that the ring
  // records.
  const { ring, moving } = state
  if (ring === null) requestRing(ctx)
  else if (ring.moving?.node === ctx.self) {
    if (!requestOutstandingAcks(state, ring, ctx)) proposeRing(state, computeNextRing(ring), ctx)
  } else {
    const type = getDesiredChange(state, ring, ctx)
    // The operator may switch this node off once it is done, so a member must have the last ring.
    if (state.hasLeft && moving.commands.length > 0 && moving.knownTo.length === 0)
      ctx.broadcast({ type: 'ring', ring }, ring.members)
    else if (type === null) {
      for (const { caller, command } of moving.commands)
        ctx.replyTo(caller, { type: 'done', command })
      moving.commands = []
      return
    } else if (ring.moving === null)
      proposeRing(
        state,
        { ...ring, epoch: ring.epoch + 1, moving: { node: ctx.self, type, reads: 'old' } },
        ctx,
      )
  }
  ctx.after(RETRY_INTERVAL, 'move')
}

function requestRing(ctx: Ctx): void {
  const message = { type: 'ringWanted' } as const
  const others = listServers(ctx).filter(([node]) => node !== ctx.self)
  const knowsFounder = others.some(
    ([node, spec]) => ctx.peers.includes(node) && (!spec.isLater || canFound(spec)),
  )
  if (knowsFounder) ctx.send(ctx.randomPeer(), message)
  // This node started before all founders, and `ctx.peers` does not grow.
  else for (const [node] of others) ctx.send(node, message)
}

function getDesiredChange(
  { moving, hasLeft }: CassandraNode,
  { members }: Ring,
  ctx: Ctx,
): 'join' | 'leave' | null {
  if (members.includes(ctx.self)) return moving.commands.length > 0 ? 'leave' : null
  return hasLeft ? null : 'join'
}

export const ringChangeHandlers = {
  /** Starts removing this node from the ring. */
  decommission(state, { command }, ctx) {
    const { ring, moving } = state
    if (ring === null) return
    if (ring.keepers.includes(ctx.self)) {
      ctx.note('a keeper of the ring is to leave, and stays')
      return
    }
    moving.commands = [
      ...moving.commands.filter((known) => known.command !== command),
      { command, caller: ctx.caller },
    ]
    advanceRingChange(state, ctx)
  },
  ringKnown(state, { epoch }, ctx) {
    if (!state.hasLeft) recordAck(state, 'knownTo', epoch, ctx)
    else if (epoch >= state.ring!.epoch && state.moving.knownTo.length === 0) {
      state.moving.knownTo.push(ctx.from)
      advanceRingChange(state, ctx)
    }
  },
  streamTaken(state, { epoch }, ctx) {
    recordAck(state, 'streamed', epoch, ctx)
  },
  stream(state, { epoch, rows, paxos }, ctx) {
    if (epoch !== state.ring?.epoch) return
    for (const [key, row] of Object.entries(rows)) applyWrite(state, key, row, ctx)
    for (const [key, registers] of Object.entries(paxos))
      setField(state.paxos, key, mergeRegisters(getField(state.paxos, key) ?? registers, registers))
    if (state.ring.moving?.node === ctx.self) recordAck(state, 'streamed', epoch, ctx)
    else ctx.reply({ type: 'streamTaken', epoch })
  },
} satisfies Handlers

function computeNextRing(ring: Ring): Ring {
  const epoch = ring.epoch + 1
  if (ring.moving!.reads === 'old')
    return { ...ring, epoch, moving: { ...ring.moving!, reads: 'new' } }
  return { ...ring, epoch, members: membersAfterMove(ring), moving: null }
}

/**
 * Contacts the members that have not acknowledged the ring or finished streaming. Returns whether
 * the step must wait for any.
 */
function requestOutstandingAcks(state: CassandraNode, ring: Ring, ctx: Ctx): boolean {
  const { knownTo, streamed } = state.moving
  const others = without(ring.members, ctx.self)
  const unaware = difference(others, knownTo)
  // The next step must wait until no member is unaware of this ring.
  if (!ctx.options.rules.mayGoOn(unaware.length)) {
    ctx.broadcast({ type: 'ring', ring }, unaware)
    return true
  }
  const { type, reads } = ring.moving!
  const unstreamed = difference(others, streamed)
  if (reads === 'new' || unstreamed.length === 0) return false
  if (type === 'join') ctx.broadcast({ type: 'streamWanted', ring }, unstreamed)
  else for (const member of unstreamed) streamKeysTo(state, member, ctx)
  return true
}

/** Proposes the next ring to the keepers with a compare-and-set on the epoch. */
function proposeRing({ moving }: CassandraNode, next: Ring, ctx: Ctx): void {
  if (moving.proposed !== null) return
  moving.proposed = next
  const previousEpoch = next.epoch - 1
  ctx.send(ctx.self, {
    type: 'update',
    key: ringKey,
    if: { epoch: previousEpoch === 1 ? null : previousEpoch },
    set: { epoch: next.epoch, ring: next },
    consistency: 'QUORUM',
  })
}

/**
 * Clears the pending proposal and returns the agreed ring, or `null` if the response does not
 * reveal it.
 */
export function takeAgreedRing({ moving }: CassandraNode, message: StatementResponse): Ring | null {
  const { proposed } = moving
  moving.proposed = null
  if (message.type !== 'compared') return null
  return message.isApplied ? proposed : ((message.columns.ring as Ring | undefined) ?? null)
}

/** Records a member's acknowledgement, and advances the ring change after the last one. */
function recordAck(
  { ring, moving }: CassandraNode,
  field: 'knownTo' | 'streamed',
  epoch: number,
  ctx: Ctx,
): void {
  if (ring?.moving?.node !== ctx.self || epoch !== ring.epoch || moving[field].includes(ctx.from))
    return
  moving[field].push(ctx.from)
  const others = without(ring.members, ctx.self)
  if (others.every((member) => moving[field].includes(member))) ctx.after(1, 'move')
}

// Moves data to its new replicas when a node joins or leaves.

/** Sends `to` the rows and Paxos state of the keys that it takes over from this node. */
export function streamKeysTo(state: CassandraNode, to: NodeId, ctx: Ctx): void {
  const { epoch } = state.ring!
  const gained = keysToStream(state, to, ctx)
  const pickGained = <Value>(byKey: Record<string, Value>) =>
    fromKeys(
      gained.filter((key) => Object.hasOwn(byKey, key)),
      (key) => byKey[key]!,
    )
  ctx.send(to, {
    type: 'stream',
    epoch,
    rows: pickGained(state.rows),
    paxos: pickGained(state.paxos),
  })
}

/**
 * The replica that loses a key streams it to the one that gains it, so every quorum that had a
 * write still has it. If no replica loses the key (there were fewer nodes than the replication
 * factor), the primary streams it.
 */
function keysToStream(state: CassandraNode, to: NodeId, ctx: Ctx): readonly string[] {
  const { old: oldPlacement, next: newPlacement } = getLayout(state, ctx)
  const keys = new Set([...Object.keys(state.rows), ...Object.keys(state.paxos)])
  return [...keys].filter((key) => {
    if (isSystemKey(key)) return false
    const before = oldPlacement.replicas(key)
    const after = newPlacement.replicas(key)
    if (!after.includes(to) || before.includes(to)) return false
    const losing = difference(before, after)
    return (losing[0] ?? before[0]) === ctx.self
  })
}

function mergeRegisters(a: PaxosRegisters, b: PaxosRegisters): PaxosRegisters {
  const pickLater = (name: 'accepted' | 'committed') =>
    compareProposals(a[name], b[name]) >= 0 ? a[name] : b[name]
  return {
    promised: compareBallots(a.promised, b.promised) >= 0 ? a.promised : b.promised,
    accepted: pickLater('accepted'),
    committed: pickLater('committed'),
  }
}

/**
 * Drops the keys that this node no longer replicates (is no `natural` replica of), so that they are
 * not stale if it regains them.
 */
export function dropUnownedKeys(state: CassandraNode, ctx: Ctx): void {
  const placement = getLayout(state, ctx)
  for (const records of [state.rows, state.paxos, state.acceptedBallots ?? {}, state.repaired])
    for (const key of Object.keys(records))
      if (!isSystemKey(key) && !placement.replicasOf(key).natural.includes(ctx.self))
        delete records[key]
}
