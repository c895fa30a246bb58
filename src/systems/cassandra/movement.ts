import { ms } from '../../kernel/time.ts'
import type { Answer, Messages } from './messages.ts'
import { membersAfter, type Ring, ringKey } from './ring.ts'
import { answer, type CassandraNode, type Ctx, type Moving } from './state.ts'
import { stream, takeStream } from './streaming.ts'

const AGAIN = ms(200)

export const newMoving = (): Moving => ({ commands: [], proposed: null, knownTo: [], streamed: [] })

/**
 * A node that joins or leaves takes the whole cluster from one ring to the next. First writes go to the old replicas and to the new
 * ones, then reads go to the new ones, then writes leave out the old ones. Every ring is agreed on by a lightweight transaction among
 * the keepers, and no step is taken before all members know of the last: so two quorums always meet, be their coordinators a ring apart.
 */
export function move(state: CassandraNode, ctx: Ctx): void {
  const { ring, moving } = state
  if (ring === null) {
    if (ctx.peers.length > 0) ctx.send(ctx.randomPeer(), { type: 'ringWanted' })
  } else if (ring.moving?.node === ctx.self) {
    if (!isWaiting(state, ring, ctx)) change(state, nextRing(ring), ctx)
  } else {
    const type = wish(state, ring, ctx)
    if (type === null) {
      for (const { caller, command } of moving.commands) answer(caller, { type: 'done', command }, ctx)
      moving.commands = []
      return
    }
    if (ring.moving === null)
      change(state, { ...ring, epoch: ring.epoch + 1, moving: { node: ctx.self, type, reads: 'old' } }, ctx)
  }
  ctx.after(AGAIN, 'move')
}

function wish({ moving, hasLeft }: CassandraNode, { members }: Ring, ctx: Ctx): 'join' | 'leave' | null {
  if (members.includes(ctx.self)) return moving.commands.length > 0 ? 'leave' : null
  return ctx.options.bootstrap && !hasLeft ? 'join' : null
}

/** Has this node leave. */
export function decommission(state: CassandraNode, { command }: Messages['decommission'], ctx: Ctx): void {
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
  move(state, ctx)
}

function nextRing(ring: Ring): Ring {
  const epoch = ring.epoch + 1
  if (ring.moving!.reads === 'old') return { ...ring, epoch, moving: { ...ring.moving!, reads: 'new' } }
  return { ...ring, epoch, members: membersAfter(ring), moving: null }
}

/** Whether somebody has yet to hear of the ring, or the keys that change hands are still to come. */
function isWaiting(state: CassandraNode, ring: Ring, ctx: Ctx): boolean {
  const { knownTo, streamed } = state.moving
  const others = ring.members.filter((member) => member !== ctx.self)
  const unaware = others.filter((member) => !knownTo.includes(member))
  if (!ctx.options.rules.mayGoOn(unaware.length)) {
    ctx.broadcast({ type: 'ring', ring }, unaware)
    return true
  }
  const { type, reads } = ring.moving!
  const left = others.filter((member) => !streamed.includes(member))
  if (reads === 'new' || left.length === 0) return false
  if (type === 'join') ctx.broadcast({ type: 'streamWanted', ring }, left)
  else for (const member of left) stream(state, member, ctx)
  return true
}

/** Has the keepers agree on the ring that follows the one that this node knows. */
function change({ moving }: CassandraNode, next: Ring, ctx: Ctx): void {
  if (moving.proposed !== null) return
  moving.proposed = next
  const before = next.epoch - 1
  ctx.send(ctx.self, {
    type: 'update',
    key: ringKey,
    if: { epoch: before === 1 ? null : before },
    set: { epoch: next.epoch, ring: next },
    consistency: 'QUORUM',
  })
}

/** What the keepers have agreed on, if this answer to the node's own transaction tells. */
export function agreedRing({ moving }: CassandraNode, message: Answer): Ring | null {
  const { proposed } = moving
  moving.proposed = null
  if (message.type !== 'compared') return null
  return message.isApplied ? proposed : ((message.columns.ring as Ring | undefined) ?? null)
}

export function ringKnown(state: CassandraNode, { epoch }: Messages['ringKnown'], ctx: Ctx): void {
  takeNote(state, 'knownTo', epoch, ctx)
}

export function streamTaken(state: CassandraNode, { epoch }: Messages['streamTaken'], ctx: Ctx): void {
  takeNote(state, 'streamed', epoch, ctx)
}

export function streamCame(state: CassandraNode, message: Messages['stream'], ctx: Ctx): void {
  if (!takeStream(state, message, ctx)) return
  if (state.ring!.moving?.node === ctx.self) takeNote(state, 'streamed', message.epoch, ctx)
  else ctx.reply({ type: 'streamTaken', epoch: message.epoch })
}

/** The node that moves goes on as soon as the last of the others has answered. */
function takeNote(
  { ring, moving }: CassandraNode,
  of: 'knownTo' | 'streamed',
  epoch: number,
  ctx: Ctx,
): void {
  if (ring?.moving?.node !== ctx.self || epoch !== ring.epoch || moving[of].includes(ctx.from)) return
  moving[of].push(ctx.from)
  const others = ring.members.filter((member) => member !== ctx.self)
  if (others.every((member) => moving[of].includes(member))) ctx.after(1, 'move')
}
