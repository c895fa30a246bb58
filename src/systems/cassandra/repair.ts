import type { NodeId } from '../../node/context.ts'
import { differences, leafOf, merkleTree } from './merkle-tree.ts'
import type { Messages } from './messages.ts'
import { isOfRing, keep, purge } from './replica.ts'
import { isSystemKey } from './ring.ts'
import { digestOf, lastDeleted, type Row } from './rows.ts'
import { answer, type CassandraNode, type Ctx, layoutOf, type Repair } from './state.ts'

/**
 * Anti-entropy: a node compares all keys of which it is the first replica with the others that hold them, by Merkle trees, and they
 * exchange the rows of those leaves in which they differ.
 */
export function repair(state: CassandraNode, { command }: Messages['repair'], ctx: Ctx): void {
  beginRound(state, { command, caller: ctx.caller, round: 1 }, ctx)
}

function beginRound(state: CassandraNode, of: Pick<Repair, 'command' | 'caller' | 'round'>, ctx: Ctx): void {
  const { ring } = state
  if (ring === null || ring.moving !== null) return
  const name = `${state.generation}.${++state.requestCount}`
  const digests = digestsOf(state, ctx.self, ctx)
  const others = ring.members.filter((member) => member !== ctx.self)
  state.repair = { ...of, name, hasLearned: false, digests, waitsFor: others, differing: {} }
  ctx.broadcast({ type: 'validation', repair: name, epoch: ring.epoch }, others)
}

/** Digests of the rows that a node has, and of which `primary` is the first replica. */
function digestsOf(state: CassandraNode, primary: NodeId, ctx: Ctx): Record<string, number> {
  const layout = layoutOf(state.ring!, ctx)
  const keys = Object.keys(state.rows).filter(
    (key) => !isSystemKey(key) && layout.replicasOf(key).natural[0] === primary,
  )
  return Object.fromEntries(keys.map((key) => [key, digestOf(state.rows[key]!)]))
}

export function validate(state: CassandraNode, { repair, epoch }: Messages['validation'], ctx: Ctx): void {
  if (isOfRing(state, epoch, ctx))
    ctx.reply({ type: 'validated', repair, tree: merkleTree(digestsOf(state, ctx.from, ctx)) })
}

export function compareTrees(state: CassandraNode, message: Messages['validated'], ctx: Ctx): void {
  const repair = current(state, message.repair)
  if (repair === null || repair.differing[ctx.from] !== undefined) return
  const layout = layoutOf(state.ring!, ctx)
  const shared = Object.entries(repair.digests).filter(([key]) =>
    layout.replicasOf(key).natural.includes(ctx.from),
  )
  const leaves = differences(merkleTree(Object.fromEntries(shared)), message.tree)
  repair.differing[ctx.from] = leaves
  if (leaves.length === 0) settle(state, repair, ctx)
  else
    ctx.reply({
      type: 'sync',
      repair: repair.name,
      leaves,
      rows: rowsIn(state, leaves, ctx.self, ctx.from, ctx),
    })
}

/** The rows in some leaves of the tree of `primary` that another replica has as well, or ought to. */
function rowsIn(
  state: CassandraNode,
  leaves: readonly number[],
  primary: NodeId,
  other: NodeId,
  ctx: Ctx,
): Readonly<Record<string, Row>> {
  const layout = layoutOf(state.ring!, ctx)
  const rows = Object.entries(state.rows).filter(([key]) => {
    const { natural } = layout.replicasOf(key)
    return (
      !isSystemKey(key) && natural[0] === primary && natural.includes(other) && leaves.includes(leafOf(key))
    )
  })
  ctx.measure('rows sent by a repair', rows.length)
  return Object.fromEntries(rows)
}

export function synchronise(state: CassandraNode, message: Messages['sync'], ctx: Ctx): void {
  const { repair, leaves, rows } = message
  const own = rowsIn(state, leaves, ctx.from, ctx.from, ctx)
  for (const [key, row] of Object.entries(rows)) keep(state, key, row, ctx)
  ctx.reply({ type: 'synced', repair, rows: own })
}

export function synchronised(state: CassandraNode, message: Messages['synced'], ctx: Ctx): void {
  const repair = current(state, message.repair)
  if (repair === null) return
  for (const [key, row] of Object.entries(message.rows)) {
    keep(state, key, row, ctx)
    repair.hasLearned ||= digestOf(state.rows[key] ?? row) !== repair.digests[key]
  }
  ctx.note('a repair finds a difference')
  settle(state, repair, ctx)
}

const current = ({ repair }: CassandraNode, name: string) => (repair?.name === name ? repair : null)

/** Once it has compared with everybody, tombstones that all have may go when their time has come. */
function settle(state: CassandraNode, repair: Repair, ctx: Ctx): void {
  repair.waitsFor = repair.waitsFor.filter((node) => node !== ctx.from)
  if (repair.waitsFor.length > 0) return
  if (repair.round === 1 && repair.hasLearned) {
    beginRound(state, { ...repair, round: 2 }, ctx)
    return
  }
  const layout = layoutOf(state.ring!, ctx)
  const agreed = Object.entries(repair.digests).filter(([key]) => {
    const row = state.rows[key]
    const others = layout.replicasOf(key).natural.slice(1)
    return (
      row !== undefined &&
      lastDeleted(row) !== null &&
      others.every((node) => !repair.differing[node]!.includes(leafOf(key)))
    )
  })
  const digests = Object.fromEntries(agreed)
  if (agreed.length > 0) ctx.broadcast({ type: 'agreed', digests }, state.ring!.members)
  answer(repair.caller, { type: 'done', command: repair.command }, ctx)
  state.repair = null
}

export function agree(state: CassandraNode, { digests }: Messages['agreed'], ctx: Ctx): void {
  for (const [key, digest] of Object.entries(digests)) {
    if (state.rows[key] === undefined) continue
    state.repaired[key] = digest
    purge(state, ctx, key)
  }
}
