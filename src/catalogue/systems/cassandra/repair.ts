import { without } from '../../../protocols/problems/node-lists.ts'
import { fromKeys } from '../../../simulator/data/collections.ts'
import { getField, setField } from '../../../simulator/data/kind.ts'
import type { NodeId } from '../../../simulator/node/context.ts'
import { buildMerkleTree, findDifferingLeaves, leafForKey } from './merkle-tree.ts'
import { applyWrite, checkRingEpoch, isReplica, purgeTombstones } from './replica.ts'
import { isSystemKey } from './ring.ts'
import { digestRow, latestDeletionTime } from './rows.ts'
import { type CassandraNode, type Ctx, getLayout, type Handlers, type Repair } from './state.ts'

function beginRound(
  state: CassandraNode,
  params: Pick<Repair, 'command' | 'caller' | 'round'>,
  ctx: Ctx,
): void {
  const { ring } = state
  // No repair runs while a node is joining or leaving (`moving`).
  if (ring === null || ring.moving !== null) return
  const name = `${state.generation}.${++state.requestCount}`
  const digests = digestPrimaryRange(state, ctx.self, ctx)
  const others = without(ring.members, ctx.self)
  state.repair = { ...params, name, hasLearned: false, digests, waitsFor: others, differing: {} }
  ctx.broadcast({ type: 'validation', repair: name, epoch: ring.epoch }, others)
  if (others.length === 0) completePeer(state, state.repair, ctx)
}

/** Digests of the local rows whose primary replica (the first `natural` one) is `primary`. */
function digestPrimaryRange(
  state: CassandraNode,
  primary: NodeId,
  ctx: Ctx,
): Record<string, number> {
  const placement = getLayout(state, ctx)
  const keys = Object.keys(state.rows).filter(
    (key) => !isSystemKey(key) && placement.replicasOf(key).natural[0] === primary,
  )
  return fromKeys(keys, (key) => digestRow(state.rows[key]!))
}

export const repairHandlers = {
  /**
   * Starts an anti-entropy repair of this node's primary range. The node compares Merkle trees with
   * the other replicas and exchanges the rows of the leaves that differ.
   */
  repair(state, { command }, ctx) {
    beginRound(state, { command, caller: ctx.caller, round: 1 }, ctx)
  },
  validation(state, { repair, epoch }, ctx) {
    if (checkRingEpoch(state, epoch, ctx))
      ctx.reply({
        type: 'validated',
        repair,
        tree: buildMerkleTree(digestPrimaryRange(state, ctx.from, ctx)),
      })
  },
  validated(state, message, ctx) {
    const repair = findRepair(state, message.repair)
    if (repair === null || repair.differing[ctx.from] !== undefined) return
    const placement = getLayout(state, ctx)
    const shared = Object.entries(repair.digests).filter(([key]) =>
      placement.replicasOf(key).natural.includes(ctx.from),
    )
    const leaves = findDifferingLeaves(buildMerkleTree(Object.fromEntries(shared)), message.tree)
    repair.differing[ctx.from] = leaves
    if (leaves.length === 0) completePeer(state, repair, ctx)
    else
      ctx.reply({
        type: 'sync',
        repair: repair.name,
        leaves,
        rows: collectRowsInLeaves(state, leaves, ctx.self, ctx),
      })
  },
  sync(state, { repair, leaves, rows }, ctx) {
    const localRows = collectRowsInLeaves(state, leaves, ctx.from, ctx)
    // The message may be older than the ring.
    for (const [key, row] of Object.entries(rows))
      if (isReplica(state, key, ctx)) applyWrite(state, key, row, ctx)
    ctx.reply({ type: 'synced', repair, rows: localRows })
  },
  synced(state, message, ctx) {
    const repair = findRepair(state, message.repair)
    if (repair === null) return
    for (const [key, row] of Object.entries(message.rows)) {
      applyWrite(state, key, row, ctx)
      repair.hasLearned ||=
        digestRow(getField(state.rows, key) ?? row) !== getField(repair.digests, key)
    }
    ctx.note('a repair finds a difference')
    completePeer(state, repair, ctx)
  },
  /** Records that all replicas have these rows' tombstones, which may now be purged. */
  agreed(state, { digests }, ctx) {
    for (const [key, digest] of Object.entries(digests)) {
      if (!Object.hasOwn(state.rows, key)) continue
      setField(state.repaired, key, digest)
      purgeTombstones(state, ctx, key)
    }
  },
} satisfies Handlers

/** The local rows in the given leaves of `primary`'s range that `other` also replicates. */
function collectRowsInLeaves(
  state: CassandraNode,
  leaves: readonly number[],
  primary: NodeId,
  ctx: Ctx,
) {
  const placement = getLayout(state, ctx)
  const rows = Object.entries(state.rows).filter(([key]) => {
    const { natural } = placement.replicasOf(key)
    return (
      !isSystemKey(key) &&
      natural[0] === primary &&
      natural.includes(ctx.from) &&
      leaves.includes(leafForKey(key))
    )
  })
  ctx.measure('rows sent by a repair', rows.length)
  return Object.fromEntries(rows)
}

const findRepair = ({ repair }: CassandraNode, name: string) =>
  repair?.name === name ? repair : null

/**
 * Marks the sender as compared. After the last peer, announces the tombstones that all replicas
 * have, so that they can be purged.
 */
function completePeer(state: CassandraNode, repair: Repair, ctx: Ctx): void {
  repair.waitsFor = without(repair.waitsFor, ctx.from)
  if (repair.waitsFor.length > 0) return
  // If round 1 brought this node new data (`hasLearned`), round 2 distributes it.
  if (repair.round === 1 && repair.hasLearned) {
    beginRound(state, { ...repair, round: 2 }, ctx)
    return
  }
  const placement = getLayout(state, ctx)
  const agreed = Object.entries(repair.digests).filter(([key]) => {
    const row = getField(state.rows, key)
    const others = placement.replicasOf(key).natural.slice(1)
    return (
      row !== undefined &&
      latestDeletionTime(row) !== null &&
      others.every((node) => !repair.differing[node]!.includes(leafForKey(key)))
    )
  })
  const digests = Object.fromEntries(agreed)
  if (agreed.length > 0) ctx.broadcast({ type: 'agreed', digests }, state.ring!.members)
  ctx.replyTo(repair.caller, { type: 'done', command: repair.command })
  state.repair = null
}
