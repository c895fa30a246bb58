import { onceCommitted } from '../broker/leading.ts'
import type { Ctx, Led } from '../broker/state.ts'
import type { Messages } from '../messages.ts'
import type { Assignment, Subscription } from '../requests.ts'
import { heardIn } from './sessions.ts'
import { type Group, groupIn, type Parked, type Rebalance, rosterOf } from './state.ts'
import { coordinatorOf, refuse, write } from './writing.ts'

/** All members have to join again; they find out by their heartbeats. */
function rebalancing(group: Group, ctx: Ctx): Rebalance {
  const { rebalance } = group
  if (rebalance !== null && rebalance.phase !== 'syncing') return rebalance
  for (const { to, header } of Object.values(rebalance?.parked ?? {}))
    ctx.replyTo(to, { type: 'refused', error: 'rebalanceInProgress', header })
  const members = Object.keys(rosterOf(group))
  group.rebalance = {
    phase: members.length === 0 ? 'delayed' : 'joining',
    subscriptions: Object.fromEntries(members.map((id) => [id, null])),
    parked: {},
  }
  return group.rebalance
}

export function joinGroup(at: Led, request: Messages['joinGroup'], ctx: Ctx): void {
  const { member, protocol, subscription, header } = request
  const group = heardIn(at, request, ctx, protocol)
  if (group === null) return
  const rebalance = rebalancing(group, ctx)
  if (rebalance.phase === 'delayed' && !(member.memberId in rebalance.subscriptions))
    ctx.after(ctx.options.initialRebalanceDelay, 'rebalance', `${at.partition} ${member.group}`)
  rebalance.subscriptions[member.memberId] = subscription
  rebalance.parked[member.memberId] = { to: ctx.caller, header }
  completeJoin(at, member.group, group, ctx)
}

export function endInitialDelay(at: Led, ctx: Ctx, name: string): void {
  const group = groupIn(coordinatorOf(at), name)
  if (group.rebalance?.phase !== 'delayed') return
  group.rebalance.phase = 'joining'
  completeJoin(at, name, group, ctx)
}

/** Once all have joined a generation begins, for which the oldest member assigns the partitions. */
function completeJoin(at: Led, name: string, group: Group, ctx: Ctx): void {
  const rebalance = group.rebalance!
  const { phase, subscriptions, parked } = rebalance
  if (phase !== 'joining' || Object.values(subscriptions).includes(null)) return
  const generation = ++group.generation
  const [leader] = Object.keys(subscriptions)
  rebalance.phase = 'syncing'
  rebalance.parked = {}
  for (const [id, { to, header }] of Object.entries(parked))
    ctx.replyTo(to, {
      type: 'joined',
      generation,
      members: id === leader ? ({ ...subscriptions } as Record<string, Subscription>) : null,
      header,
    })
  if (leader === undefined) settle(at, name, group, {}, ctx)
}

export function syncGroup(at: Led, request: Messages['syncGroup'], ctx: Ctx): void {
  const { member, assignment, header } = request
  const group = heardIn(at, request, ctx)
  if (group === null) return
  const { rebalance } = group
  if (member.generation !== group.generation) refuse(at, header, 'illegalGeneration', ctx)
  else if (rebalance === null) tellAssignment(at, group, member.memberId, { to: ctx.caller, header }, ctx)
  else if (rebalance.phase !== 'syncing') refuse(at, header, 'rebalanceInProgress', ctx)
  else {
    rebalance.parked[member.memberId] = { to: ctx.caller, header }
    if (assignment !== null) settle(at, member.group, group, assignment, ctx)
  }
}

function settle(at: Led, name: string, group: Group, assignment: Assignment, ctx: Ctx): void {
  const { protocol, generation, rebalance } = group
  group.rebalance = null
  write(at, [[`group ${name}`, { protocol, generation, assignment }]], ctx)
  for (const [id, parked] of Object.entries(rebalance!.parked)) tellAssignment(at, group, id, parked, ctx)
}

function tellAssignment(
  at: Led,
  { generation, assignment }: Group,
  memberId: string,
  { to, header }: Parked,
  ctx: Ctx,
): void {
  onceCommitted(at, { type: 'assigned', generation, partitions: assignment[memberId]!, header }, ctx, to)
}

export function groupHeartbeat(at: Led, request: Messages['heartbeat'], ctx: Ctx): void {
  const { member, header } = request
  const group = heardIn(at, request, ctx)
  if (group === null) return
  if (group.rebalance !== null) refuse(at, header, 'rebalanceInProgress', ctx)
  else if (member.generation !== group.generation) refuse(at, header, 'illegalGeneration', ctx)
  else ctx.reply({ type: 'done', header })
}

export function removeClassicMember(at: Led, name: string, group: Group, memberId: string, ctx: Ctx): void {
  const { subscriptions, parked } = rebalancing(group, ctx)
  delete subscriptions[memberId]
  delete parked[memberId]
  completeJoin(at, name, group, ctx)
}
