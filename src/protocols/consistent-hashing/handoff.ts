import { setField } from '../../simulator/data/kind.ts'
import { ms } from '../../simulator/kernel/time.ts'
import type { Cell } from '../problems/key-value.ts'
import { restartPhases } from './coordinator.ts'
import { getPartitioning } from './partitioning.ts'
import { mayReceiveKeys, receivesKey } from './preference-list.ts'
import type { Messages } from './store-messages.ts'
import { mergeCell, type StoreContext, type StoreNode } from './store-state.ts'
import { isMember, isNewer, type View } from './view.ts'

/**
 * Installs a view if it is newer than the node's. The handoff in this file ensures that no
 * acknowledged write is lost, and that reads stay linearizable, when the replicas of a key change.
 *
 * A view is a numbered membership, and R and W are the read and write quorums of N replicas. A
 * phase of an operation counts the replies of one view only, and a replica that has installed a
 * view ignores earlier ones: it is *fenced*. A node that newly holds a key in view e + 1 serves it
 * only when the view is complete, that is, when every member has finished its transfer. A transfer
 * finishes once at most W − 1 nodes of the base (the previous membership) have not handed over
 * their data, and at most min(R, W) − 1 are unfenced.
 *
 * 1. Every read quorum of view e + 1 sees a write that completed in view e. A quorum of nodes that
 *    all held the key before intersects the write quorum, because R + W > N. Any other quorum has a
 *    node that received the key from at least one of the write's W replicas.
 *
 * 2. A phase in view e cannot complete if it starts after a phase has completed in view e + 1. If
 *    the quorum in view e + 1 has only nodes that held the key before, the two quorums share a
 *    fenced node. Otherwise the view was complete, so too few unfenced replicas are left for a
 *    quorum.
 *
 * 3. A node that lost its disk newly holds all its keys. Coordinators may have counted its old
 *    acknowledgements, so it is readmitted in a new view, in which they collect them again. It
 *    hands over no data, and so is one of the W − 1 that a transfer may miss. If W or more disks
 *    are lost at once, the transfer never ends: the store stops rather than serve stale data.
 *
 * The base of a view is the last complete one, so the argument extends to all views by induction.
 * An incomplete view may be abandoned for another with the same base, because only the replicas of
 * the base have served in it.
 */
export function install(
  state: StoreNode,
  view: View,
  ctx: StoreContext,
  wasAdmitted = state.admitted,
): void {
  const before = state.view
  if (before !== null && !isNewer(view, before)) return
  // An incarnation may serve keys once the membership service has *admitted* it. A node that lost
  // its disk is admitted by the view that *rebuilds* it, that is, sends it all its data again. If
  // this incarnation was admitted earlier, the rebuild is for a dead one whose heartbeat (`hello`)
  // arrived late. This incarnation still has its keys, and must keep handing them over in case
  // another node really has lost its disk.
  const hasKeptData =
    wasAdmitted &&
    !view.complete &&
    view.rebuilding.includes(state.id) &&
    !continuesRebuild(state, view)
  state.view = hasKeptData ? { ...view, rebuilding: [] } : view
  dropUnownedKeys(state, view)
  if (before?.number === view.number) return
  // The nodes of the base whose data has been merged, and those that replied without any.
  state.handedOver = []
  if (state.emptySources !== undefined) state.emptySources = []
  state.transferred = false
  // Operations that this node coordinates redo their current quorum phase in the new view.
  restartPhases(state, ctx)
  pull(state, ctx)
}

/** Whether the view replaces an abandoned one, in which this node was being rebuilt. */
function continuesRebuild(
  { id, view: before }: StoreNode,
  { baseNumber = Infinity }: View,
): boolean {
  return before !== null && before.number > baseNumber && before.rebuilding.includes(id)
}

/**
 * Drops the keys that the node no longer replicates. Keys that it may still have to hand over are
 * kept until the view is complete.
 */
function dropUnownedKeys(state: StoreNode, view: View): void {
  const current = getPartitioning(state.settings, view.members)
  const before = getPartitioning(state.settings, view.base)
  for (const key of Object.keys(state.cells)) {
    if (current.preferenceList(key).includes(state.id)) continue
    if (!view.complete && before.preferenceList(key).includes(state.id)) continue
    delete state.cells[key]
  }
}

/**
 * Requests this node's newly assigned keys from the nodes of the base (the previous membership).
 * Repeats until the view is complete.
 */
export function pull(state: StoreNode, ctx: StoreContext): void {
  const { view, admitted } = state
  if (view === null || view.complete || !admitted || !isMember(view.members, state.id)) return
  const hasOwnData = isMember(view.base, state.id) && !view.rebuilding.includes(state.id)
  if (hasOwnData && !state.handedOver.includes(state.id)) state.handedOver.push(state.id)
  if (!reportTransfer(state, view, ctx))
    for (const { id } of view.base)
      if (id !== state.id && !state.handedOver.includes(id)) ctx.send(id, { type: 'pull', view })
  ctx.after(ms(100), 'pull')
}

/** Notifies the membership service if the transfer is finished, and returns whether it is. */
function reportTransfer(state: StoreNode, view: View, ctx: StoreContext): boolean {
  state.transferred = hasEnoughReplies(state, view) || !mustPull(state, view)
  if (state.transferred)
    ctx.send(ctx.options.membership, {
      type: 'transferred',
      incarnation: state.incarnation,
      view: view.number,
    })
  return state.transferred
}

/** Whether fewer than W nodes of the base still owe their data, and fewer than R are unfenced. */
function hasEnoughReplies(
  { id: self, settings, handedOver, emptySources }: StoreNode,
  view: View,
): boolean {
  const withoutData = view.base.filter(({ id }) => !handedOver.includes(id))
  const unfenced = withoutData.filter(({ id }) => id !== self && !emptySources?.includes(id))
  return withoutData.length < settings.writeQuorum && unfenced.length < settings.readQuorum
}

/**
 * Returns whether the node must pull from the base. With R = 1, a leaving node could serve stale
 * reads on its own. The nodes that receive its keys would fence it, but they may all lose their
 * disks first, so every member pulls from it.
 */
function mustPull({ id, settings }: StoreNode, view: View): boolean {
  const isLeave = view.base.some((member) => !isMember(view.members, member.id))
  const mustFenceLeaver = isLeave && settings.readQuorum === 1 && settings.writeQuorum > 1
  return mustFenceLeaver || mayReceiveKeys(settings, view, id)
}

/**
 * Replies to a pull with the keys that the sender newly holds. Installing the view fences this
 * node.
 */
export function handOver(state: StoreNode, { view }: Messages['pull'], ctx: StoreContext): void {
  install(state, view, ctx)
  const installed = state.view!
  if (installed.number !== view.number || installed.complete) {
    ctx.reply({ type: 'newerView', view: installed })
    return
  }
  if (!state.admitted || installed.rebuilding.includes(state.id)) {
    // With R ≥ W, a transfer that has enough data has also fenced enough nodes.
    const { readQuorum, writeQuorum } = state.settings
    if (readQuorum < writeQuorum) ctx.reply({ type: 'empty', view: view.number })
    return
  }
  const cells: Record<string, Cell> = {}
  for (const [key, cell] of Object.entries(state.cells))
    if (receivesKey(state.settings, installed, ctx.from, key)) setField(cells, key, cell)
  ctx.reply({ type: 'handedOver', view: view.number, cells })
}

/** Merges the keys that a node of the base has handed over. */
export function takeOver(
  state: StoreNode,
  { cells }: Messages['handedOver'],
  ctx: StoreContext,
): void {
  const view = state.view!
  if (view.complete || state.handedOver.includes(ctx.from)) return
  for (const [key, cell] of Object.entries(cells)) if (mergeCell(state, key, cell)) state.received++
  state.handedOver.push(ctx.from)
  if (state.admitted && !state.transferred) reportTransfer(state, view, ctx)
}

/** Counts a node of the base that has lost its disk as fenced. */
export function countEmptySource(state: StoreNode, _message: unknown, ctx: StoreContext): void {
  const view = state.view!
  if (view.complete || state.emptySources?.includes(ctx.from)) return
  state.emptySources = [...(state.emptySources ?? []), ctx.from]
  if (state.admitted && !state.transferred) reportTransfer(state, view, ctx)
}
