import type { Ctx, LeaderPartition } from '../broker/state.ts'
import type { GroupProtocol, Header, Membership } from '../requests.ts'
import { getCoordinator, refuse } from './coordinator-log.ts'
import { type Group, getCurrentMembers, getOrCreateGroup } from './state.ts'

/** Restarts the timer after which the group coordinator expels a silent member. */
export function renewSession(
  local: LeaderPartition,
  group: string,
  memberId: string,
  ctx: Ctx,
): void {
  ctx.after(ctx.options.groupSessionTimeout, 'member', `${local.partition} ${group} ${memberId}`)
}

/**
 * Renews the sender's session and returns its group, or refuses the request and returns `null`.
 * Passing `protocol` lets new members in.
 */
export function admitMember(
  local: LeaderPartition,
  { member, header }: { readonly member: Membership; readonly header: Header },
  ctx: Ctx,
  protocol?: GroupProtocol,
): Group | null {
  const group = getOrCreateGroup(getCoordinator(local), member.group)
  if (!(member.memberId in getCurrentMembers(group))) {
    // An expelled member must revoke its partitions and rejoin as a new one.
    const isNew = protocol !== undefined && member.generation === 0
    if (
      !isNew ||
      (protocol !== group.protocol && Object.keys(getCurrentMembers(group)).length > 0)
    ) {
      refuse(local, header, isNew ? 'inconsistentGroupProtocol' : 'unknownMemberId', ctx)
      return null
    }
    group.protocol = protocol
  }
  renewSession(local, member.group, member.memberId, ctx)
  return group
}
