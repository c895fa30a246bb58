// The membership service of the consistent-hashing store. It issues numbered views (memberships). A
// view is complete once its members have finished their *transfer*: fetching their new keys from
// `base`, the previous view's members.

import type { Context, NodeId } from '../../simulator/node/context.ts'
import { defineNode } from '../../simulator/node/define-node.ts'
import { withParsedOptions } from '../../simulator/node/parsed-options.ts'
import * as is from '../../simulator/options/checks.ts'
import { addOnce, without } from '../problems/node-lists.ts'
import { checkBug, selectRules } from './bugs.ts'
import { checkMember, createMembership } from './placement/membership.ts'
import type { Member } from './placement/placement.ts'
import type { MembershipChange, StoreMessage } from './store-messages.ts'
import { isMember, isNewer, listInvolvedNodes, type View } from './view.ts'

/** Options for `membershipService`. */
export interface MembershipOptions {
  /** The initial members: ids of store nodes, optionally with weights. */
  readonly members: readonly (NodeId | Member)[]
  /**
   * The replication factor N, as for `storeNode()`. A leave that would leave fewer members is
   * ignored. @defaultValue 3
   */
  readonly replicas?: number
  /** A planted bug, by its name in `consistentHashingBugs`. */
  readonly bug?: string
}

/** A queued view change that admits a node's new incarnation and transfers all its keys to it. */
interface Rebuild {
  /** The node to rebuild. */
  readonly rebuild: NodeId
  readonly incarnation: number
  /** Present once every admitted incarnation of the node is known to be dead. */
  readonly confirmed?: true
}

type QueuedChange = MembershipChange | Rebuild

/** The state of the membership service. */
export interface MembershipService {
  view: View
  /** Pending changes, applied one at a time. */
  queue: QueuedChange[]
  /** The members that have finished their transfer in the current view. */
  transferred: NodeId[]
  /** The admitted incarnations of each node, in the order of admission. At most one is alive. */
  admitted: Record<NodeId, number[]>
  /** The sequence number of each administrator's latest request. */
  sequences: Record<NodeId, number>
  /** The number of hellos since views began to wait for a member that is queued to leave. */
  blockedHellos?: number
}

type Ctx = Context<StoreMessage, MembershipOptions>

/*
 * A store node announces itself with periodic `hello` messages, and may serve keys once it is
 * admitted. A node that loses its disk restarts as a new incarnation, with a random number. The
 * numbers have no order, so a `hello` from an unknown incarnation proves nothing: it may be a late
 * message from a dead one. Such a `hello` only queues a rebuild, which is harmless if the node is
 * intact.
 *
 * The only risky step is to complete a view without a member's transfer, which is needed when the
 * member lost its disk during the change. The service first sends the node `confirmLoss`. A reply
 * from an unadmitted incarnation proves that it was alive after all admitted ones had started. A
 * node's incarnations never overlap, so the admitted ones are dead.
 */
const definition = defineNode<MembershipService, StoreMessage, MembershipOptions>(
  'membership-service',
  {
    initial: ({ members }) => ({
      view: createFirstView(members),
      queue: [],
      transferred: [],
      admitted: {},
      sequences: {},
    }),
    persistent: ['view', 'queue', 'transferred', 'admitted', 'sequences'],
    boot(state, ctx) {
      for (const { id } of state.view.members)
        is.node(ctx.nodes)(id, 'each of membershipService({ members })')
    },
    on: {
      hello(state, message, ctx) {
        admit(state, ctx.from, message.incarnation)
        abandonBlockedView(state, ctx)
        advanceViews(state, ctx)
        if (isNewer(state.view, message) || !message.admitted) sendView(state, ctx.from, ctx)
      },
      // `admissions` echoes the number of incarnations that had been admitted when this was asked.
      lossConfirmed(state, { incarnation, admissions }, ctx) {
        const admitted = state.admitted[ctx.from]
        if (admitted?.length !== admissions || admitted.includes(incarnation)) return
        queueRebuild(state, { rebuild: ctx.from, incarnation, confirmed: true })
        advanceViews(state, ctx)
      },
      transferred(state, { incarnation, view }, ctx) {
        if (view !== state.view.number || state.view.complete) return
        if (!state.admitted[ctx.from]?.includes(incarnation)) return
        addOnce(state.transferred, ctx.from)
        advanceViews(state, ctx)
      },
      change(state, { sequence, change }, ctx) {
        if (sequence > (state.sequences[ctx.from] ?? 0)) {
          state.sequences[ctx.from] = sequence
          state.queue.push(change)
        }
        ctx.reply({ type: 'accepted', sequence })
        advanceViews(state, ctx)
      },
    },
  },
)

const checkOptions = is.options<MembershipOptions>(
  {
    members: is.list(is.either((value) => typeof value === 'string', is.name(), checkMember)),
    replicas: is.integer(),
    bug: checkBug,
  },
  ['members'],
)

/**
 * Issues the store's views, one at a time. These are Dynamo's explicit membership changes (DeCandia
 * et al. 2007, §4.8.1), but decided centrally instead of by gossip. No read or write goes through
 * this node. It may be slow, partitioned or down, but must never lose its disk. In practice it
 * would be a replicated log.
 */
export const membershipService = withParsedOptions(definition, (options: MembershipOptions) => {
  const { members, replicas = 3 } = checkOptions(options, 'membershipService()')
  createMembership(createFirstView(members).members)
  is.ensure(
    members.length >= replicas,
    'Expected membershipService({ members }) to name at least as many nodes as a key has replicas ' +
      `(${replicas}), got ${members.length}.`,
  )
  return options
})

/**
 * Admits an incarnation that cannot have lost anything: a node's first, or one of a node that holds
 * no keys. Any other is queued for a rebuild.
 */
function admit(state: MembershipService, node: NodeId, incarnation: number): void {
  const incarnations = state.admitted[node]
  if (incarnations?.includes(incarnation)) return
  const rebuild = findRebuild(state, node)
  if (incarnations === undefined || !listInvolvedNodes(state.view).includes(node)) {
    state.admitted[node] = [...(incarnations ?? []), incarnation]
    // This incarnation may be alive, so a view that the node joins must await its transfer.
    if (rebuild?.confirmed) state.queue = without(state.queue, rebuild)
  } else if (!rebuild?.confirmed) queueRebuild(state, { rebuild: node, incarnation })
}

/** Rebuilds go before joins and leaves, and each node has at most one. */
function queueRebuild(state: MembershipService, rebuild: Rebuild): void {
  const previous = findRebuild(state, rebuild.rebuild)
  state.queue = [rebuild, ...without(state.queue, previous)]
}

function findRebuild({ queue }: MembershipService, node: NodeId): Rebuild | undefined {
  return queue.find((change): change is Rebuild => 'rebuild' in change && change.rebuild === node)
}

/** Completes the view if possible, and starts the next one that is queued. */
function advanceViews(state: MembershipService, ctx: Ctx): void {
  for (;;) {
    if (!state.view.complete && !tryToComplete(state, ctx)) return
    const next = state.queue.shift()
    if (next === undefined) return
    if (beginChange(state, next, ctx)) announce(state, ctx)
  }
}

/** For how many hellos of each member, about 3 s, a view waits for one that is queued to leave. */
const blockedHellosMax = 12

/**
 * A dead member would block the view, and thus its own leave. So the view is replaced by one that
 * also has the queued joins and leaves up to that one. This is safe even if the member is only slow.
 */
function abandonBlockedView(state: MembershipService, ctx: Ctx): void {
  const { view, queue, transferred } = state
  if (view.complete) return
  // A member with a queued rebuild has to transfer again before any leave begins.
  const isAwaited = (id: NodeId) => !transferred.includes(id) || findRebuild(state, id)
  let { members } = view
  const last = queue.findIndex((change) => {
    if ('rebuild' in change) return false
    members = applyChange(members, change, ctx) ?? members
    return view.members.some(({ id }) => isAwaited(id) && !isMember(members, id))
  })
  if (last === -1) return
  state.blockedHellos = (state.blockedHellos ?? 0) + 1
  if (state.blockedHellos < blockedHellosMax * view.members.length) return
  ctx.note('a blocked view is abandoned')
  delete state.blockedHellos
  state.queue = queue.filter((change, index) => index > last || 'rebuild' in change)
  const { number, baseNumber = number - 1 } = view
  beginView(state, cloneView({ ...view, number: number + 1, members, baseNumber }))
  announce(state, ctx)
}

/** Completes the view if each member has either finished its transfer or provably lost its disk. */
function tryToComplete(state: MembershipService, ctx: Ctx): boolean {
  const { skipsMember } = selectRules(ctx.options.bug ?? undefined)
  const unconfirmed: NodeId[] = []
  for (const { id } of state.view.members) {
    if (state.transferred.includes(id)) continue
    const rebuild = findRebuild(state, id)
    if (rebuild === undefined) return false
    if (!skipsMember(rebuild.confirmed === true)) unconfirmed.push(id)
  }
  // No retry timer is needed: each periodic `hello` runs this function again.
  for (const id of unconfirmed)
    ctx.send(id, { type: 'confirmLoss', admissions: state.admitted[id]!.length })
  if (unconfirmed.length > 0) return false
  state.view = { ...cloneView(state.view), complete: true }
  announce(state, ctx)
  return true
}

/** Starts a new view for `change`. Returns false if the change needs none. */
function beginChange(state: MembershipService, change: QueuedChange, ctx: Ctx): boolean {
  const { number, members: base } = state.view
  const begin = (members: readonly Member[], rebuilding: readonly NodeId[]) =>
    beginView(state, cloneView({ number: number + 1, members, base, rebuilding, complete: false }))
  if (!('rebuild' in change)) {
    // Not for a rebuild, or a member that keeps losing its disk would postpone its leave for ever.
    delete state.blockedHellos
    const members = applyChange(base, change, ctx)
    if (members !== null) begin(members, [])
    return members !== null
  }
  const { rebuild, incarnation } = change
  state.admitted[rebuild] = [...(state.admitted[rebuild] ?? []), incarnation]
  if (!isMember(base, rebuild)) return false
  begin(base, [rebuild])
  return true
}

/** Returns the members after a join or leave, or `null` if it is ignored. */
function applyChange(
  members: readonly Member[],
  change: MembershipChange,
  ctx: Ctx,
): Member[] | null {
  if ('join' in change) return isMember(members, change.join.id) ? null : [...members, change.join]
  const mayLeave = isMember(members, change.leave) && members.length > (ctx.options.replicas ?? 3)
  return mayLeave ? members.filter(({ id }) => id !== change.leave) : null
}

function beginView(state: MembershipService, view: View): void {
  state.view = view
  state.transferred = []
}

function cloneView({ number, members, base, baseNumber, rebuilding, complete }: View): View {
  const cloneMembers = (list: readonly Member[]) =>
    list.map(({ id, weight = 1 }): Member => ({ id, weight }))
  return {
    number,
    members: cloneMembers(members),
    base: cloneMembers(base),
    ...(baseNumber !== undefined && { baseNumber }),
    rebuilding: [...rebuilding],
    complete,
  }
}

function announce(state: MembershipService, ctx: Ctx): void {
  for (const node of listInvolvedNodes(state.view)) sendView(state, node, ctx)
}

function sendView(state: MembershipService, node: NodeId, ctx: Ctx): void {
  ctx.send(node, {
    type: 'view',
    view: cloneView(state.view),
    admitted: [...(state.admitted[node] ?? [])],
  })
}

function createFirstView(members: MembershipOptions['members']): View {
  const list = members.map((member) => (typeof member === 'string' ? { id: member } : member))
  return cloneView({ number: 1, members: list, base: [], rebuilding: [], complete: true })
}
