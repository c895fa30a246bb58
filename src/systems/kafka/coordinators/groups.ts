import { onceCommitted } from '../broker/leading.ts'
import type { Ctx, Led } from '../broker/state.ts'
import type { Messages } from '../messages.ts'
import type { Membership, Offsets } from '../requests.ts'
import { removeClassicMember } from './classic-groups.ts'
import { setMember } from './consumer-groups.ts'
import { heardIn, renewSession } from './sessions.ts'
import { type Change, type Group, groupIn, rosterOf } from './state.ts'
import { coordinatorOf, refuse, stampFor, write } from './writing.ts'

export function resumeGroups(at: Led, ctx: Ctx): void {
  for (const [name, { assignment }] of Object.entries(coordinatorOf(at).groups))
    for (const memberId in assignment) renewSession(at, name, memberId, ctx)
}

function remove(at: Led, name: string, group: Group, memberId: string, ctx: Ctx): void {
  if (group.protocol === 'kip-848') setMember(at, name, group, memberId, null, ctx)
  else removeClassicMember(at, name, group, memberId, ctx)
}

export function expireMember(at: Led, ctx: Ctx, name: string, memberId: string): void {
  const group = groupIn(coordinatorOf(at), name)
  // Who waits for the others sends no heartbeats.
  if (group.rebalance?.parked[memberId] !== undefined) renewSession(at, name, memberId, ctx)
  else if (memberId in rosterOf(group)) {
    ctx.note('a member is expelled')
    remove(at, name, group, memberId, ctx)
  }
}

export function leaveGroup(at: Led, request: Messages['leaveGroup'], ctx: Ctx): void {
  const group = heardIn(at, request, ctx)
  if (group === null) return
  remove(at, request.member.group, group, request.member.memberId, ctx)
  onceCommitted(at, { type: 'done', header: request.header }, ctx)
}

/** Whether nobody else can have been given these partitions since the member read them. */
function mayCommit(group: Group, { memberId, generation }: Membership, offsets: Offsets): boolean {
  const member = group.members[memberId]
  if (member === undefined) return generation === group.generation
  const held = new Set([...member.assigned, ...member.revoking])
  return generation === member.epoch && Object.keys(offsets).every((partition) => held.has(partition))
}

export function commitOffsets(
  at: Led,
  request: Messages['offsetCommit' | 'txnOffsetCommit'],
  ctx: Ctx,
): void {
  const { member, offsets, header } = request
  const group = heardIn(at, request, ctx)
  if (group === null) return
  const stamp = request.type === 'txnOffsetCommit' ? stampFor(request.producer) : null
  if (!mayCommit(group, member, offsets)) refuse(at, header, 'illegalGeneration', ctx)
  else if (stamp !== null && stamp.producerEpoch < (at.log.producers.byId[stamp.producerId]?.epoch ?? 0))
    refuse(at, header, 'invalidProducerEpoch', ctx)
  else {
    write(
      at,
      Object.entries(offsets).map(
        ([partition, offset]): Change => [`offset ${member.group} ${partition}`, offset],
      ),
      ctx,
      stamp,
    )
    onceCommitted(at, { type: 'done', header }, ctx)
  }
}

/** A new owner waits for the end of a transaction that has the old owner's offsets (KIP-447). */
export function fetchOffsets(
  at: Led,
  { group, partitions, header }: Messages['offsetFetch'],
  ctx: Ctx,
): void {
  const coordinator = coordinatorOf(at)
  const asked = new Set(partitions)
  if (
    Object.values(coordinator.pendingOffsets)
      .flat()
      .some((pending) => pending.group === group && asked.has(pending.partition))
  ) {
    refuse(at, header, 'unstableOffsetCommit', ctx)
    return
  }
  const { offsets } = groupIn(coordinator, group)
  const known = partitions.filter((partition) => partition in offsets)
  onceCommitted(
    at,
    {
      type: 'offsets',
      offsets: Object.fromEntries(known.map((partition) => [partition, offsets[partition]!])),
      header,
    },
    ctx,
  )
}
