import { getField, setField } from '../../simulator/data/kind.ts'
import type { NodeId } from '../../simulator/node/context.ts'
import { type Cell, compareVersions, neverWritten, type Version } from '../problems/key-value.ts'
import { getPartitioning } from './partitioning.ts'
import type { Messages } from './store-messages.ts'
import { getCell, mergeCell, type StoreContext, type StoreNode } from './store-state.ts'

/**
 * Anti-entropy (DeCandia et al. 2007, §4.7): a node periodically compares the keys that it shares
 * with a random peer, and both repair their stale cells (versioned values). It compares the version
 * of every key; Merkle trees would only save bandwidth. A view is a numbered membership of the
 * store.
 */
export function startAntiEntropy(state: StoreNode, ctx: StoreContext): void {
  ctx.after(state.settings.repairEvery, 'repair')
  const { view } = state
  if (view === null) return
  const others = view.members.filter(({ id }) => id !== state.id)
  if (others.length === 0 || others.length === view.members.length) return
  const { id: peer } = ctx.random.pick(others)
  const versions: Record<string, Version> = {}
  for (const key of listSharedKeys(state, peer)) {
    const { counter, writer } = state.cells[key]!
    setField(versions, key, { counter, writer })
  }
  ctx.send(peer, { type: 'compare', view: view.number, versions })
}

/** Handles `compare`: replies with the cells that are newer here, and requests the others. */
export function repairDifferences(
  state: StoreNode,
  { view, versions }: Messages['compare'],
  ctx: StoreContext,
): void {
  const cells: Record<string, Cell> = {}
  for (const key of listSharedKeys(state, ctx.from)) {
    const cell = state.cells[key]!
    const peerVersion = getField(versions, key) ?? neverWritten
    if (compareVersions(cell, peerVersion) > 0) setField(cells, key, cell)
  }
  const wanted = Object.keys(versions).filter(
    (key) => compareVersions(versions[key]!, getCell(state, key)) > 0,
  )
  if (wanted.length > 0 || Object.keys(cells).length > 0)
    ctx.reply({ type: 'repair', view, cells, wanted })
}

/**
 * Handles `repair`: merges the peer's newer cells, and sends it the keys that it asked for
 * (`wanted`).
 */
export function repair(
  state: StoreNode,
  { view, cells, wanted }: Messages['repair'],
  ctx: StoreContext,
): void {
  for (const [key, cell] of Object.entries(cells))
    if (mergeCell(state, key, cell)) ctx.note('replica repaired')
  const requestedCells: Record<string, Cell> = {}
  for (const key of wanted)
    if (Object.hasOwn(state.cells, key)) setField(requestedCells, key, state.cells[key])
  if (Object.keys(requestedCells).length > 0)
    ctx.reply({ type: 'repair', view, cells: requestedCells, wanted: [] })
}

/** Lists the locally stored keys that both this node and `peer` replicate. */
function listSharedKeys(state: StoreNode, peer: NodeId): readonly string[] {
  const partitioning = getPartitioning(state.settings, state.view!.members)
  return Object.keys(state.cells).filter((key) => {
    const replicas = partitioning.preferenceList(key)
    return replicas.includes(peer) && replicas.includes(state.id)
  })
}
