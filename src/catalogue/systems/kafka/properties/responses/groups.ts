import { appendTo, getOrCreate } from '../../../../../simulator/data/collections.ts'
import { equal } from '../../../../../simulator/data/equal.ts'
import type { CheckResult } from '../../../../../simulator/properties/property.ts'
import type { GroupRecord, Member } from '../../coordinators/state.ts'
import type { Entry } from '../../log/log.ts'
import type { Messages } from '../../messages.ts'
import { isInternal } from '../../partitions.ts'
import type { CommittedOffset, Membership, Offsets, Subscription } from '../../requests.ts'
import type { ApiChecker, Exchange } from './checker.ts'

/** A group's offset for one partition, from the entry `since` of the coordinator's log on. */
interface OffsetVersion {
  readonly since: number
  /** `null` before the first commit. */
  readonly offset: number | null
  /** The producers whose open transactions hold another offset. */
  readonly pending: Readonly<Record<string, number>>
}

const noOffset: OffsetVersion = { since: -1, offset: null, pending: {} }

/** Checks that assignments and offsets are committed before members learn of them. */
export function createGroupChecker(): ApiChecker {
  const groups = new Map<string, GroupRecord>()
  /** By group and member id: the members under KIP-848. */
  const membersByGroup = new Map<string, Map<string, Member>>()
  /** By member id: the epoch in which a KIP-848 member was removed. */
  const finalEpochs = new Map<string, number>()
  /** By member id and generation: the partitions of each committed assignment. */
  const assignments = new Map<string, (readonly string[])[]>()
  /** By member id: what it reported when it last joined under the cooperative protocol. */
  const claims = new Map<string, Subscription>()
  /** By group and partition. */
  const offsetVersions = new Map<string, OffsetVersion[]>()
  /** By group, partition and offset: the members that have asked to commit it. */
  const committers = new Map<string, Membership[]>()
  /** The keys of `committers` that a committed entry holds. */
  const stored = new Set<string>()
  /** By log and producer id: the keys of `offsets` that its next marker decides. */
  const undecided = new Map<string, string[]>()

  function checkEntry(partition: string, entry: Entry): CheckResult {
    if (!isInternal(partition)) return true
    const { kind, key, value } = entry
    if (kind !== 'data') {
      applyMarker(partition, entry)
      return true
    }
    const [type, group, name] = key!.split(' ') as [string, string, string]
    if (type === 'group') return checkGroup(group, value as GroupRecord)
    if (type === 'member') return checkMember(group, name, value as Member | null)
    if (type !== 'offset') return true
    applyOffset(partition, `${group} ${name}`, entry)
    const commit = `${group} ${name} ${(value as CommittedOffset).offset}`
    stored.add(commit)
    return (
      committers.get(commit)?.some((member) => isCurrent(member, name)) ||
      `the group ${group} has an offset of ${name} from a member whose assignment was outdated`
    )
  }

  function checkGroup(group: string, record: GroupRecord): CheckResult {
    const { generation, assignment, protocol } = record
    const before = groups.get(group)
    groups.set(group, record)
    if (generation <= (before?.generation ?? 0))
      return `the group ${group} has generation ${generation} after ${before?.generation}`
    if (protocol !== 'kip-848')
      for (const [memberId, partitions] of Object.entries(assignment))
        appendTo(assignments, `${memberId} ${generation}`, partitions)
    const partitions = Object.values(assignment).flat()
    for (const [memberId, retained] of Object.entries(assignment)) {
      const claim = claims.get(memberId)
      if (claim === undefined || claim.generation !== before?.generation) continue
      const taken = claim.owned.find(
        (name) => partitions.includes(name) && !retained.includes(name),
      )
      if (taken !== undefined) return `${taken} was reassigned before ${memberId} had revoked it`
    }
    return (
      new Set(partitions).size === partitions.length ||
      `generation ${generation} of the group ${group} assigns a partition twice`
    )
  }

  function checkMember(group: string, memberId: string, member: Member | null): CheckResult {
    const members = getOrCreate(membersByGroup, group, () => new Map())
    if (member === null) finalEpochs.set(memberId, members.get(memberId)?.epoch ?? 0)
    members.delete(memberId)
    if (member === null) return true
    for (const [otherId, other] of members) {
      const shared = member.assigned.find((partition) => holds(other, partition))
      if (shared !== undefined) return `${memberId} was assigned ${shared}, which ${otherId} holds`
    }
    members.set(memberId, member)
    appendTo(assignments, `${memberId} ${member.epoch}`, member.assigned)
    return true
  }

  function isCurrent({ group, memberId, generation }: Membership, partition: string): boolean {
    const member = membersByGroup.get(group)?.get(memberId)
    if (member !== undefined) return member.epoch === generation && holds(member, partition)
    const record = groups.get(group)
    return record?.generation === generation && memberId in record.assignment
  }

  function applyOffset(log: string, key: string, { offset: since, value, stamp }: Entry): void {
    const { offset } = value as CommittedOffset
    const before = offsetVersions.get(key)?.at(-1) ?? noOffset
    if (stamp === null) appendTo(offsetVersions, key, { ...before, since, offset })
    else {
      const pending = { ...before.pending, [stamp.producerId]: offset }
      appendTo(offsetVersions, key, { ...before, since, pending })
      appendTo(undecided, `${log} ${stamp.producerId}`, key)
    }
  }

  function applyMarker(log: string, { offset: since, kind, stamp }: Entry): void {
    const { producerId } = stamp!
    for (const key of new Set(undecided.get(`${log} ${producerId}`)?.splice(0))) {
      const before = offsetVersions.get(key)!.at(-1)!
      const { [producerId]: decided, ...pending } = before.pending
      const offset = kind === 'commit' ? decided! : before.offset
      appendTo(offsetVersions, key, { since, offset, pending })
    }
  }

  function checkRequest(request: Exchange['request']): CheckResult {
    if (request.type === 'offsetCommit' || request.type === 'txnOffsetCommit')
      for (const commit of listCommits(request)) appendTo(committers, commit, request.member)
    else if (request.type === 'joinGroup' && request.protocol === 'cooperative')
      claims.set(request.member.memberId, request.subscription)
    return true
  }

  function checkResponse({ request, response, watermarkAtRequest }: Exchange): CheckResult {
    if (request.type === 'offsetFetch' && response.type === 'offsets')
      return checkOffsets(request, response.offsets, watermarkAtRequest)
    if (!('member' in request)) return true
    const { memberId, generation } = request.member
    const finalEpoch = finalEpochs.get(memberId) ?? 0
    const wasRemoved = generation > 0 && generation <= finalEpoch
    if (wasRemoved && response.type === 'assigned' && response.generation > finalEpoch)
      return `readmitted ${memberId}, which may still be reading its old partitions`
    if (response.type === 'assigned')
      return (
        assignments
          .get(`${memberId} ${response.generation}`)
          ?.some((partitions) => equal(partitions, response.partitions)) ||
        `gave ${memberId} an assignment that is not committed`
      )
    return (
      !('offsets' in request && response.type === 'done') ||
      listCommits(request).every((commit) => stored.has(commit)) ||
      `acknowledged offsets of ${memberId} that are not committed`
    )
  }

  /** Each offset was current, and in no open transaction, at some time since the request. */
  function checkOffsets(
    { group, partitions }: Messages['offsetFetch'],
    offsets: Offsets,
    watermarkAtRequest: number,
  ): CheckResult {
    for (const partition of partitions) {
      const versions = [noOffset, ...(offsetVersions.get(`${group} ${partition}`) ?? [])]
      const actual = offsets[partition]?.offset ?? null
      const wasCurrent = versions
        .slice(versions.findLastIndex(({ since }) => since < watermarkAtRequest))
        .some(({ offset, pending }) => offset === actual && Object.keys(pending).length === 0)
      if (!wasCurrent)
        return `gave the group ${group} the outdated or undecided offset ${actual} of ${partition}`
    }
    return true
  }

  return { checkEntry, checkRequest, checkResponse }
}

const holds = ({ assigned, revoking }: Member, partition: string) =>
  assigned.includes(partition) || revoking.includes(partition)

const listCommits = ({ member, offsets }: Messages['offsetCommit' | 'txnOffsetCommit']) =>
  Object.entries(offsets).map(([partition, { offset }]) => `${member.group} ${partition} ${offset}`)
