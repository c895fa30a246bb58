import { sumBy } from '../../../simulator/data/collections.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import * as is from '../../../simulator/options/checks.ts'
import { locate } from '../../../simulator/options/messages.ts'
import type { Member } from './placement.ts'

/** The members of a placement, validated, ordered by id (in UTF-16 code units). */
export type Membership = readonly Required<Member>[]

function compareById(a: Member, b: Member): number {
  return a.id < b.id ? -1 : a.id > b.id ? 1 : 0
}

const checkWeight = is.satisfying<number>(
  'a number above 0',
  (value) => Number.isFinite(value) && value > 0,
  1,
)

/**
 * Validates a member and fills in its weight. Other fields are allowed: users pass their own
 * objects.
 */
export const checkMember: is.Check<Required<Member>> = (value, where) => {
  const { id, weight } = is.satisfying<Member>("a member, such as { id: 'n1' }", is.isObject)(
    value,
    where,
  )
  return Object.freeze({
    id: is.name()(id, locate(where, 'id')),
    weight: checkWeight(weight, `the weight of member '${id}'`),
  })
}

/** @throws UsageError for a malformed member, or if two share an id. */
export function createMembership(members: readonly Member[]): Membership {
  const membership = is.list(checkMember)(members, 'members').toSorted(compareById)
  for (const [index, { id }] of membership.entries()) {
    if (membership[index + 1]?.id === id) {
      throw new UsageError(
        `Expected the members to have distinct ids, got '${id}' twice; give each node its own id.`,
      )
    }
  }
  return Object.freeze(membership)
}

/**
 * Returns `membership` with `member` added.
 * @throws UsageError if it is already a member.
 */
export function addMember(membership: Membership, member: Member): readonly Member[] {
  if (membership.some(({ id }) => id === member.id)) {
    throw new UsageError(
      `Expected a new member to join, got '${member.id}', which is one already; let it leave first.`,
    )
  }
  return [...membership, member]
}

/**
 * Returns `membership` without `id`.
 * @throws UsageError if it is not a member.
 */
export function removeMember(membership: Membership, id: string): readonly Member[] {
  const rest = membership.filter((member) => member.id !== id)
  if (rest.length === membership.length) {
    const members = membership.map((member) => `'${member.id}'`).join(', ') || 'none'
    throw new UsageError(`Expected a member to leave, got '${id}'; the members are: ${members}.`)
  }
  return rest
}

/** @throws UsageError if `id` is not a member. */
export function getMember(membership: Membership, id: string): Required<Member> {
  const member = membership.find((candidate) => candidate.id === id)
  if (member === undefined) throw new UsageError(`Expected the id of a member, got '${id}'.`)
  return member
}

export function sumWeights(membership: Membership): number {
  return sumBy(membership, ({ weight }) => weight)
}

/** Rejects weights, for algorithms that do not support them. */
export function requireEqualWeights(membership: Membership, algorithm: string): void {
  for (const { id, weight } of membership) {
    if (weight !== 1) {
      throw new UsageError(
        `Expected members without weights, as ${algorithm} does not support them, got weight ${weight} for '${id}'; ` +
          'use a ring, rendezvous or maglev placement for weights.',
      )
    }
  }
}

/**
 * Returns the ids ordered by length and then alphabetically, for algorithms that number their
 * buckets. Thus `n10` comes after `n9`, and nodes that join as n1, n2, … are appended.
 */
export function sortIntoBuckets(membership: Membership): readonly string[] {
  return listMemberIds(membership).toSorted((a, b) => a.length - b.length || (a < b ? -1 : 1))
}

/** Validates `replicas`, and caps it at the number of available nodes. */
export function clampReplicaCount(replicas: number, available: number): number {
  if (!Number.isInteger(replicas) || replicas < 1) {
    throw new UsageError(
      `Expected the number of replicas to be an integer of at least 1, got ${replicas}.`,
    )
  }
  return Math.min(replicas, available)
}

export function listMemberIds(membership: Membership): readonly string[] {
  return Object.freeze(membership.map(({ id }) => id))
}
