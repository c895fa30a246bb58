import { ms } from '../../../kernel/time.ts'
import type { Connection } from '../../../node/context.ts'
import type { Ctx } from './context.ts'
import { deliver } from './delivery.ts'
import { lengthOf, lengthUpTo, type Transaction } from './history.ts'
import { look } from './looking.ts'
import type { Messages, Vote } from './messages.ts'
import { installSnapshot } from './snapshots.ts'
import type { Following, ZabServer } from './state.ts'

/** Follows a leader, which has to bring it up to date in time. */
export function follow(server: ZabServer, vote: Vote, ctx: Ctx): void {
  const { tick, initLimit } = ctx.options
  const connection = ctx.connect(vote.leader)
  server.role = { type: 'following', vote, connection, phase: 'discovery', unlogged: [] }
  ctx.send(connection, { type: 'cEpoch', acceptedEpoch: server.acceptedEpoch })
  ctx.after(tick * initLimit, 'limit')
}

/** What its leader says to a follower; anybody else has been left. */
export function asFollower<Message>(
  act: (server: ZabServer, role: Following, message: Message, ctx: Ctx) => void,
): (server: ZabServer, message: Message, ctx: Ctx) => void {
  return (server, message, ctx) => {
    const { role } = server
    if (role.type === 'following' && role.connection === ctx.connection) act(server, role, message, ctx)
  }
}

export function leave(server: ZabServer, { connection }: Following, ctx: Ctx): void {
  ctx.close(connection)
  look(server, ctx)
}

/** Promises to follow no leader of an earlier epoch (phase 1). */
export function newEpoch(
  server: ZabServer,
  role: Following,
  { epoch }: Messages['newEpoch'],
  ctx: Ctx,
): void {
  if (epoch < server.acceptedEpoch) {
    leave(server, role, ctx)
    return
  }
  // The promise may have been given to another leader, which has the epoch then.
  const isPromise = epoch > server.acceptedEpoch
  server.acceptedEpoch = epoch
  role.phase = 'synchronization'
  const lastZxid = ctx.options.rules.lastZxid(server)
  ctx.reply({ type: 'ackEpoch', currentEpoch: isPromise ? server.currentEpoch : null, lastZxid })
}

/** Drops what its leader does not have (phase 2). */
export function trunc(server: ZabServer, _role: Following, { zxid }: Messages['trunc'], ctx: Ctx): void {
  ctx.note('a follower truncates its history')
  server.history.splice(lengthUpTo(server, zxid) - server.purged.length)
  server.lastCommitted = Math.min(server.lastCommitted, lengthOf(server))
}

/** It lacks transactions that its leader has purged. */
export function snap(server: ZabServer, _role: Following, { snapshot }: Messages['snap'], ctx: Ctx): void {
  ctx.note('a follower is sent a snapshot')
  installSnapshot(server, snapshot)
}

export function diff(server: ZabServer, role: Following, { transactions }: Messages['diff'], ctx: Ctx): void {
  const { rules } = ctx.options
  if (rules.waitsForDisk('diff')) {
    for (const transaction of transactions) writeLater(server, transaction, null, ctx)
    return
  }
  role.unlogged = role.unlogged.concat(transactions)
  if (rules.logsAtOnce()) log(server, role)
}

function writeLater(server: ZabServer, transaction: Transaction, leader: Connection | null, ctx: Ctx): void {
  if (server.unwritten.length === 0) ctx.after([ms(1), ms(500)], 'write')
  server.unwritten.push({ transaction, leader })
}

/** The disk has come to what waits for it. */
export function write(server: ZabServer, ctx: Ctx): void {
  const { role, unwritten, history } = server
  server.unwritten = []
  for (const { transaction, leader } of unwritten) {
    history.push(transaction)
    if (leader !== null && role.type === 'following' && role.connection === leader)
      ctx.send(leader, { type: 'ack', zxid: transaction.zxid })
  }
}

function log(server: ZabServer, role: Following): void {
  for (const transaction of role.unlogged) server.history.push(transaction)
  role.unlogged = []
}

/** The epoch comes after the history: should it crash between them, it has not been in that epoch. */
export function newLeader(
  server: ZabServer,
  _role: Following,
  { epoch }: Messages['newLeader'],
  ctx: Ctx,
): void {
  server.currentEpoch = epoch
  ctx.reply({ type: 'ackLd' })
}

export function commitLd(server: ZabServer, role: Following, { zxid }: Messages['commitLd'], ctx: Ctx): void {
  log(server, role)
  role.phase = 'broadcast'
  deliver(server, zxid, ctx)
  hearLeader(ctx)
}

/** Phase 3. */
export function propose(
  server: ZabServer,
  role: Following,
  { transaction }: Messages['propose'],
  ctx: Ctx,
): void {
  if (server.unwritten.length > 0 || ctx.options.rules.waitsForDisk('proposal')) {
    writeLater(server, transaction, ctx.connection, ctx)
    return
  }
  log(server, role)
  server.history.push(transaction)
  ctx.reply({ type: 'ack', zxid: transaction.zxid })
}

export function commit(server: ZabServer, _role: Following, { zxid }: Messages['commit'], ctx: Ctx): void {
  deliver(server, zxid, ctx)
}

export function hearLeader(ctx: Ctx): void {
  const { tick, syncLimit } = ctx.options
  ctx.after(tick * syncLimit, 'limit')
}
