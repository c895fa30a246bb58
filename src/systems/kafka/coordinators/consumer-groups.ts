import { stickyAssignment } from '../assignors.ts'
import { onceCommitted } from '../broker/leading.ts'
import type { Ctx, Led } from '../broker/state.ts'
import type { Messages } from '../messages.ts'
import { heardIn } from './sessions.ts'
import type { Group, Member } from './state.ts'
import { write } from './writing.ts'

/** KIP-848: the coordinator assigns, and each heartbeat takes its member a step towards that, while the others read on. */
export function consumerGroupHeartbeat(at: Led, request: Messages['consumerGroupHeartbeat'], ctx: Ctx): void {
  const { topics, owned, header } = request
  const { group: name, memberId } = request.member
  const group = heardIn(at, request, ctx, 'kip-848')
  if (group === null) return
  if (!(memberId in group.members))
    setMember(at, name, group, memberId, { topics, epoch: 0, assigned: [], revoking: [] }, ctx)
  const before = group.members[memberId]!
  const after = reconciled(before, owned, group.generation, group.assignment[memberId]!, () =>
    ctx.options.rules.awaitsRevocation
      ? Object.values(group.members).flatMap((other) =>
          other === before ? [] : [...other.assigned, ...other.revoking],
        )
      : [],
  )
  if (after !== before) write(at, [[`member ${name} ${memberId}`, after]], ctx)
  onceCommitted(at, { type: 'assigned', generation: after.epoch, partitions: after.assigned, header }, ctx)
}

/**
 * A member first gives back what is no longer for it, in its old epoch; then it enters the group's, and gets its new partitions
 * as others let go of them (`CurrentAssignmentBuilder`).
 */
export function reconciled(
  member: Member,
  owned: readonly string[],
  epoch: number,
  target: readonly string[],
  heldByOthers: () => readonly string[],
): Member {
  if (member.epoch === epoch && member.assigned.length === target.length) return member
  const stillOwned = new Set(owned)
  if (member.revoking.some((partition) => stillOwned.has(partition))) return member
  const wanted = new Set(target)
  const revoking = member.assigned.filter((partition) => !wanted.has(partition))
  if (revoking.length > 0)
    return { ...member, assigned: member.assigned.filter((partition) => wanted.has(partition)), revoking }
  const held = new Set(member.assigned.length === target.length ? [] : heldByOthers())
  const assigned = target.filter((partition) => !held.has(partition))
  return member.epoch === epoch && assigned.length === member.assigned.length
    ? member
    : { ...member, epoch, assigned, revoking }
}

/** A member comes, or with `null` goes: the group gets a new epoch and a new target. */
export function setMember(
  at: Led,
  name: string,
  group: Group,
  memberId: string,
  member: Member | null,
  ctx: Ctx,
): void {
  const claims = Object.entries({ ...group.members, [memberId]: member }).flatMap(([id, each]) =>
    each === null ? [] : [[id, { topics: each.topics, owned: group.assignment[id] ?? [] }] as const],
  )
  const assignment = stickyAssignment(Object.fromEntries(claims), ctx.options.partitionCounts)
  write(
    at,
    [
      [`member ${name} ${memberId}`, member],
      [`group ${name}`, { protocol: 'kip-848', generation: group.generation + 1, assignment }],
    ],
    ctx,
  )
}
