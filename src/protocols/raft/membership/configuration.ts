// Raft cluster configurations: their majorities, and the steps of a membership change. Sections
// cite Ongaro & Ousterhout (2014), and "dissertation" Ongaro (2014).

import type { NodeId } from '../../../simulator/node/context.ts'
import { difference, without } from '../../problems/node-lists.ts'
import {
  isQuorum,
  listQuorumServers,
  listQuorumVoters,
  type QuorumPhase,
  type Quorums,
} from '../../problems/quorums/quorums.ts'

/** The servers of a cluster: C_new, or C_old,new while `outgoing` is set (§6). */
export interface Configuration {
  readonly voters: readonly NodeId[]
  /** C_old of a joint configuration, whose majority is needed as well; else `null`. */
  readonly outgoing: readonly NodeId[] | null
  /**
   * New servers that receive the log, and have no vote until they have caught up (§6; dissertation
   * §4.2.1).
   */
  readonly learners: readonly NodeId[]
  /** A custom quorum system. Without one, majorities are used. */
  readonly quorums?: Quorums
  /** For each administrator, its latest change that is done or refused, or its latest transfer. */
  readonly completed?: readonly ChangeId[]
}

/**
 * Identifies a numbered membership change, as a session identifies a command (dissertation §6.3).
 */
export interface ChangeId {
  readonly administrator: NodeId
  readonly sequence: number
  /** In `completed`, the reason why the change was refused, if it was. */
  readonly refusal?: string
  /** For a leadership transfer, the RPC that asked for it. A retry is a later RPC, and runs again. */
  readonly call?: number
}

/** Whether the configuration records this attempt at a transfer, or a later request of its sender. */
export function isTransferRecorded({ completed = [] }: Configuration, id: ChangeId): boolean {
  return completed.some(
    ({ administrator, sequence, call = 0 }) =>
      administrator === id.administrator && (sequence - id.sequence || call - id.call!) >= 0,
  )
}

/** Returns the response to a change if the configuration records it, or a later one of its sender. */
export function findRecordedResponse(
  { completed = [] }: Configuration,
  id: ChangeId,
):
  | { readonly type: 'refused'; readonly reason: string }
  | { readonly type: 'membershipChanged'; readonly reason?: never }
  | undefined {
  const record = completed.find(({ administrator }) => administrator === id.administrator)
  if (record === undefined || record.sequence < id.sequence) return undefined
  return record.sequence === id.sequence && record.refusal !== undefined
    ? ({ type: 'refused', reason: record.refusal } as const)
    : ({ type: 'membershipChanged' } as const)
}

/** Returns a copy of the configuration that records the change as complete. */
export function markCompleted(configuration: Configuration, id: ChangeId): Configuration {
  const others = configuration.completed?.filter(
    ({ administrator }) => administrator !== id.administrator,
  )
  return { ...configuration, completed: [...(others ?? []), id] }
}

/** How membership changes: by joint consensus (§6), or one server at a time (dissertation §4.1). */
export type MembershipChange = 'joint' | 'single-server'

export function createConfiguration(voters: readonly NodeId[]): Configuration {
  return { voters: [...voters], outgoing: null, learners: [] }
}

/** Servers with weight 0 become learners: they receive the log but neither vote nor lead. */
export function createQuorumConfiguration(quorums: Quorums): Configuration {
  const voters = listQuorumVoters(quorums)
  const learners = difference(listQuorumServers(quorums), voters)
  return { voters: [...voters], outgoing: null, learners, quorums }
}

export function isVoter({ voters, outgoing }: Configuration, server: NodeId): boolean {
  return voters.includes(server) || (outgoing?.includes(server) ?? false)
}

/** All servers that the leader replicates to, once each. */
export function listServers({ voters, outgoing, learners }: Configuration): readonly NodeId[] {
  return outgoing === null && learners.length === 0
    ? voters
    : [...new Set([...voters, ...(outgoing ?? []), ...learners])]
}

/**
 * Returns whether a majority satisfies `predicate`. A joint configuration needs separate majorities
 * of C_old and C_new (§6). Used for elections, reads and leases. With custom quorums, elections use
 * phase 1 and everything else phase 2; the two intersect, so no candidate can win while a phase 2
 * quorum recognises the leader.
 */
export function majoritySatisfies(
  { voters, outgoing, quorums }: Configuration,
  predicate: (server: NodeId) => boolean,
  phase: QuorumPhase = 2,
): boolean {
  if (quorums !== undefined) return isQuorum(quorums, phase, voters.filter(predicate))
  return (
    moreThanHalfSatisfy(voters, predicate) &&
    (outgoing === null || moreThanHalfSatisfy(outgoing, predicate))
  )
}

function moreThanHalfSatisfy(
  servers: readonly NodeId[],
  predicate: (server: NodeId) => boolean,
): boolean {
  let count = 0
  for (const server of servers) if (predicate(server)) count++
  return count * 2 > servers.length
}

/** A cheap precheck: whether this many servers could form a majority. */
export function couldBeMajority({ voters, quorums }: Configuration, serverCount: number): boolean {
  return quorums !== undefined || serverCount * 2 > voters.length
}

export function isMajority(
  configuration: Configuration,
  servers: readonly NodeId[],
  phase: QuorumPhase = 2,
): boolean {
  return majoritySatisfies(configuration, (server) => servers.includes(server), phase)
}

/** The largest value that a majority has reached, which decides commitment. */
export function findMajorityValue(
  { voters, outgoing, quorums }: Configuration,
  valueAt: (server: NodeId) => number,
): number {
  if (quorums !== undefined) return findQuorumValue(quorums, voters, valueAt)
  const reached = median(voters, valueAt)
  return outgoing === null ? reached : Math.min(reached, median(outgoing, valueAt))
}

function findQuorumValue(
  quorums: Quorums,
  voters: readonly NodeId[],
  valueAt: (server: NodeId) => number,
): number {
  const hasReached = (value: number) =>
    isQuorum(
      quorums,
      2,
      voters.filter((server) => valueAt(server) >= value),
    )
  return voters.reduce((reached, server) => {
    const value = valueAt(server)
    return value > reached && hasReached(value) ? value : reached
  }, 0)
}

function median(servers: readonly NodeId[], valueAt: (server: NodeId) => number): number {
  // Descending insertion sort. On these tiny arrays, `sort` would take a sixth of a run's time.
  const values: number[] = []
  for (const server of servers) {
    const value = valueAt(server)
    let index = values.length
    values.push(value)
    for (; index > 0 && values[index - 1]! < value; index--) values[index] = values[index - 1]!
    values[index] = value
  }
  return values[Math.floor(values.length / 2)] ?? 0
}

/** Returns whether the voters are exactly `members` and no change is in progress. */
export function hasExactMembers(
  { voters, outgoing, learners }: Configuration,
  members: readonly NodeId[],
): boolean {
  return outgoing === null && learners.length === 0 && areSameServers(voters, members)
}

/**
 * Returns the next configuration on the way to `members`, or `null` if none is due yet. New servers
 * first become learners. Then either C_old,new and C_new follow, or servers are added and removed
 * one at a time, the silent ones first. No step is taken to voters without a majority that `isUp`.
 */
export function nextConfiguration(
  current: Configuration,
  members: readonly NodeId[] | null,
  strategy: MembershipChange,
  hasCaughtUp: (server: NodeId) => boolean,
  isUp: (server: NodeId) => boolean,
): Configuration | null {
  const { voters, outgoing, learners } = current
  // Any leader completes a joint configuration, even one that it did not begin.
  if (outgoing !== null) return createConfiguration(voters)
  if (members === null) return null
  const added = difference(members, voters)
  if (added.some((server) => !learners.includes(server)))
    return { voters: [...voters], outgoing: null, learners: added }
  if (areSameServers(voters, members))
    return learners.length === 0 ? null : createConfiguration(voters)
  if (strategy === 'joint')
    return added.every(hasCaughtUp) && moreThanHalfSatisfy(members, isUp)
      ? { voters: [...members], outgoing: [...voters], learners: [] }
      : null
  const next = added.find(hasCaughtUp)
  if (next !== undefined && moreThanHalfSatisfy([...voters, next], isUp))
    return {
      voters: [...voters, next],
      outgoing: null,
      learners: without(added, next),
    }
  if (added.length > 0 || !moreThanHalfSatisfy(members, isUp)) return null
  const leaving = difference(voters, members)
  const removed = leaving.find((server) => !isUp(server)) ?? leaving[0]
  const remaining = without(voters, removed)
  return moreThanHalfSatisfy(remaining, isUp) ? createConfiguration(remaining) : null
}

function areSameServers(a: readonly NodeId[], b: readonly NodeId[]): boolean {
  return a.length === b.length && a.every((server) => b.includes(server))
}
