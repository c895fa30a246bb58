import { configured } from '../../node/configured.ts'
import type { Context, NodeId } from '../../node/context.ts'
import { defineNode } from '../../node/define-node.ts'
import * as is from '../../options/checks.ts'
import { checkBug, selectRules } from './bugs.ts'
import { checkMember, membershipOf } from './placement/membership.ts'
import type { Member } from './placement/placement.ts'
import type { MembershipChange, StoreMessage } from './store-messages.ts'
import { concernedBy, isMember, isNewer, type View } from './view.ts'

/** Who the members of the store are, and how keys are placed on them. */
export interface MembershipOptions {
  /** Those who are members from the start: names of store nodes, or names with weights. */
  readonly members: readonly (NodeId | Member)[]
  /** N, as for `storeNode()`. A leave that would leave fewer members is ignored. @defaultValue 3 */
  readonly replicas?: number
  /** A planted bug, by its name in `consistentHashingBugs`. */
  readonly bug?: string
}

/** A view to come in which a new incarnation is admitted and receives all its keys. */
interface Rebuild {
  readonly rebuild: NodeId
  readonly incarnation: number
  /** Present once every admitted incarnation of the node is known to be dead. */
  readonly confirmed?: true
}

type QueuedChange = MembershipChange | Rebuild

/** The state of the membership service. */
export interface MembershipService {
  view: View
  /** Changes to come, one at a time. */
  queue: QueuedChange[]
  /** The members that have all they receive in the view. */
  transferred: NodeId[]
  /** The admitted incarnations of each node, in the order of admission. At most one is alive. */
  admitted: Record<NodeId, number[]>
  /** The number of the latest change that each administrator asked for. */
  sequences: Record<NodeId, number>
}

type Ctx = Context<StoreMessage, MembershipOptions>

/*
 * A node that loses its disk restarts as a new incarnation, with a random number. The numbers have
 * no order, so a `hello` from an unknown incarnation proves nothing: it may be a late message from
 * a dead one. Such a `hello` only queues a rebuild, which is harmless if the node is intact.
 *
 * The one risky step is to complete a view without a member's transfer, which is needed when the
 * member lost its disk in mid-change. The service first asks the node. A reply from an incarnation
 * that is not admitted shows that it was alive after all admitted ones were born, so those are
 * dead: a node's incarnations never overlap.
 */
const definition = defineNode<MembershipService, StoreMessage, MembershipOptions>('membership-service', {
  initial: ({ members }) => ({
    view: firstView(members),
    queue: [],
    transferred: [],
    admitted: {},
    sequences: {},
  }),
  persistent: ['view', 'queue', 'transferred', 'admitted', 'sequences'],
  boot(state, ctx) {
    for (const { id } of state.view.members) is.node(ctx.nodes)(id, 'each of membershipService({ members })')
  },
  on: {
    hello(state, message, ctx) {
      admit(state, ctx.from, message.incarnation)
      proceed(state, ctx)
      if (isNewer(state.view, message) || !message.admitted) tell(state, ctx.from, ctx)
    },
    lossConfirmed(state, { incarnation, admissions }, ctx) {
      const admitted = state.admitted[ctx.from]
      if (admitted?.length !== admissions || admitted.includes(incarnation)) return
      queueRebuild(state, { rebuild: ctx.from, incarnation, confirmed: true })
      proceed(state, ctx)
    },
    transferred(state, { incarnation, view }, ctx) {
      if (view !== state.view.number || state.view.complete) return
      if (!state.admitted[ctx.from]?.includes(incarnation)) return
      if (!state.transferred.includes(ctx.from)) state.transferred.push(ctx.from)
      proceed(state, ctx)
    },
    change(state, { sequence, change }, ctx) {
      if (sequence > (state.sequences[ctx.from] ?? 0)) {
        state.sequences[ctx.from] = sequence
        state.queue.push(change)
      }
      ctx.reply({ type: 'accepted', sequence })
      proceed(state, ctx)
    },
  },
})

const checkOptions = is.options<MembershipOptions>(
  {
    members: is.list(is.either((given) => typeof given === 'string', is.name(), checkMember)),
    replicas: is.integer(),
    bug: checkBug,
  },
  ['members'],
)

/**
 * Hands out the store's views, one after the other: Dynamo's explicit changes of membership
 * (DeCandia et al. 2007, §4.8.1), but decided in one place instead of by gossip. No read or write
 * goes through this node. It may be slow, partitioned or down, but must never lose its disk. In
 * practice it would be a replicated log.
 */
export const membershipService = configured(definition, (options: MembershipOptions) => {
  const { members, replicas = 3 } = checkOptions(options, 'membershipService()')
  membershipOf(firstView(members).members)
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
  const known = state.admitted[node]
  if (known?.includes(incarnation)) return
  if (known === undefined || !concernedBy(state.view).includes(node))
    state.admitted[node] = [...(known ?? []), incarnation]
  else if (findRebuild(state, node)?.confirmed !== true) queueRebuild(state, { rebuild: node, incarnation })
}

/** Rebuilds go before joins and leaves, and each node has at most one. */
function queueRebuild(state: MembershipService, rebuild: Rebuild): void {
  const previous = findRebuild(state, rebuild.rebuild)
  state.queue = [rebuild, ...state.queue.filter((queued) => queued !== previous)]
}

function findRebuild({ queue }: MembershipService, node: NodeId): Rebuild | undefined {
  return queue.find((change): change is Rebuild => 'rebuild' in change && change.rebuild === node)
}

/** Completes the view if possible, and starts the next one that is queued. */
function proceed(state: MembershipService, ctx: Ctx): void {
  for (;;) {
    if (!state.view.complete && !tryToComplete(state, ctx)) return
    const next = state.queue.shift()
    if (next === undefined) return
    if (beginChange(state, next, ctx.options.replicas ?? 3)) announce(state, ctx)
  }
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
  // No timer repeats this: the periodic `hello`s lead back here.
  for (const id of unconfirmed) ctx.send(id, { type: 'confirmLoss', admissions: state.admitted[id]!.length })
  if (unconfirmed.length > 0) return false
  state.view = { ...copyOf(state.view), complete: true }
  announce(state, ctx)
  return true
}

/** Begins the view of a change; false when the change changes nothing. */
function beginChange(state: MembershipService, change: QueuedChange, replicas: number): boolean {
  const { members } = copyOf(state.view)
  if ('join' in change) {
    const { id, weight = 1 } = change.join
    if (isMember(members, id)) return false
    beginView(state, [...members, { id, weight }], [])
    return true
  }
  if ('leave' in change) {
    if (!isMember(members, change.leave) || members.length <= replicas) return false
    beginView(
      state,
      members.filter(({ id }) => id !== change.leave),
      [],
    )
    return true
  }
  const { rebuild, incarnation } = change
  state.admitted[rebuild] = [...(state.admitted[rebuild] ?? []), incarnation]
  if (!isMember(members, rebuild)) return false
  beginView(state, members, [rebuild])
  return true
}

function beginView(
  state: MembershipService,
  members: readonly Member[],
  rebuilding: readonly NodeId[],
): void {
  const { number, members: base } = copyOf(state.view)
  state.view = { number: number + 1, members, base, rebuilding, complete: false }
  state.transferred = []
}

/** A view that shares no part with the state. */
function copyOf({ number, members, base, rebuilding, complete }: View): View {
  const each = (list: readonly Member[]) => list.map(({ id, weight = 1 }): Member => ({ id, weight }))
  return { number, members: each(members), base: each(base), rebuilding: [...rebuilding], complete }
}

function announce(state: MembershipService, ctx: Ctx): void {
  for (const node of concernedBy(state.view)) tell(state, node, ctx)
}

function tell(state: MembershipService, node: NodeId, ctx: Ctx): void {
  ctx.send(node, { type: 'view', view: copyOf(state.view), admitted: [...(state.admitted[node] ?? [])] })
}

function firstView(members: MembershipOptions['members']): View {
  const list = members.map((member) =>
    typeof member === 'string' ? { id: member, weight: 1 } : { id: member.id, weight: member.weight ?? 1 },
  )
  return { number: 1, members: list, base: [], rebuilding: [], complete: true }
}
