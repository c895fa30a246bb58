import type { Micros } from '../../kernel/time.ts'
import type { Messages, Mutation } from './messages.ts'
import { digestOf, emptyRow, lastDeleted, merged, type Row, withoutTombstones } from './rows.ts'
import { type CassandraNode, type Ctx, layoutOf } from './state.ts'

/** Keeps a write, but for what is older than what the replica has. */
export function keep(state: CassandraNode, key: string, row: Row, ctx: Ctx): void {
  const known = state.rows[key]
  const now = merged(known ?? emptyRow, row)
  if (now === known || now === emptyRow) return
  state.rows[key] = now
  purgeLater(key, now, ctx)
}

/** A tombstone goes when its grace is over. */
function purgeLater(key: string, row: Row, ctx: Ctx): void {
  const deletedAt = lastDeleted(row)
  if (deletedAt !== null) ctx.after(Math.max(1, deletedAt + ctx.options.gcGrace - ctx.now), 'purge', key)
}

export function purge(state: CassandraNode, ctx: Ctx, key: string): void {
  const row = state.rows[key]
  const deletedAt = row === undefined ? null : lastDeleted(row)
  if (deletedAt === null) return
  if (!isOver(deletedAt, ctx)) {
    purgeLater(key, row!, ctx)
    return
  }
  const { onlyPurgeRepairedTombstones, rules } = ctx.options
  // A repair will come back to it.
  if (onlyPurgeRepairedTombstones && !rules.mayPurge(state.repaired[key] === digestOf(row!))) return
  delete state.repaired[key]
  const rest = withoutTombstones(row!)
  if (rest === null) delete state.rows[key]
  else state.rows[key] = rest
  ctx.note('a tombstone goes')
}

const isOver = (deletedAt: Micros, ctx: Ctx) => deletedAt + ctx.options.gcGrace <= ctx.now

/** Timers don't outlive a crash, tombstones do. */
export function purgeAllLater({ rows }: CassandraNode, ctx: Ctx): void {
  for (const [key, row] of Object.entries(rows)) purgeLater(key, row, ctx)
}

/** Stands for the epoch where it does not matter: the keepers of the ring are always the same. */
export const ANY_RING = -1

/**
 * A replica serves who goes by the same ring. Others are told of the later one, so that no statement is served half by the old
 * replicas and half by the new ones.
 */
export function isOfRing(state: CassandraNode, epoch: number, ctx: Ctx): boolean {
  const own = state.ring?.epoch ?? 0
  if (epoch === ANY_RING || ctx.options.rules.isSameRing(own, epoch)) return true
  if (epoch < own) ctx.reply({ type: 'ring', ring: state.ring! })
  else ctx.reply({ type: 'ringWanted' })
  return false
}

export function write(state: CassandraNode, { request, epoch, key, row }: Mutation, ctx: Ctx): void {
  if (!isOfRing(state, epoch, ctx)) return
  keep(state, key, row, ctx)
  ctx.reply({ type: 'mutated', request })
}

export function read(state: CassandraNode, message: Messages['read'], ctx: Ctx): void {
  const { request, epoch, key, isDigest } = message
  if (!isOfRing(state, epoch, ctx)) return
  const row = state.rows[key] ?? emptyRow
  ctx.reply({ type: 'readResponse', request, digest: digestOf(row), row: isDigest ? null : row })
}

/** What was kept for this node while it was away; by now others may have the key. */
export function takeHint(state: CassandraNode, { hint, key, row }: Messages['hint'], ctx: Ctx): void {
  if (state.ring === null) return
  const { natural, pending } = layoutOf(state.ring, ctx).replicasOf(key)
  if (natural.includes(ctx.self) || pending.includes(ctx.self)) keep(state, key, row, ctx)
  ctx.reply({ type: 'hinted', hint })
}
