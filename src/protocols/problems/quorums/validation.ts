import type { NodeId } from '../../../simulator/node/context.ts'
import { invalid } from '../../../simulator/options/messages.ts'
import { selectRules } from './bugs.ts'
import { hasWeight, listQuorumServers, type Quorums } from './quorums.ts'

/**
 * The intersections that a protocol needs. Paxos ballots are unique per proposer, but Raft needs
 * election quorums to intersect so that a term has only one leader.
 */
interface QuorumRequirements {
  /** The option name for error messages, such as `raft({ quorums })`. */
  readonly option: string
  /** Whether phase 1 quorums must also intersect each other. */
  readonly oneLeader?: boolean
}

/**
 * @throws UsageError if the quorums are malformed, or do not intersect and are not marked
 *   `brokenOnPurpose`.
 */
export function validateQuorums(
  quorums: Quorums,
  { option, oneLeader = false }: QuorumRequirements,
): void {
  const problem = findShapeError(quorums)
  if (problem !== null) throw invalid(`Expected ${option} ${problem}.`)
  if (quorums.isBrokenOnPurpose) return
  const advice = 'or write brokenOnPurpose(…) around them to see what happens'
  const disjoint = findDisjointQuorums(quorums, 2)
  if (disjoint !== null)
    throw invalid(
      `Expected every quorum of phase 1 of ${option} to intersect every quorum of phase 2, and ${formatPair(disjoint)} have no server in common, so that a new leader may not learn what has been chosen. Choose larger ones, ${advice}.`,
    )
  const disjointElections = oneLeader ? findDisjointQuorums(quorums, 1) : null
  if (disjointElections !== null)
    throw invalid(
      `Expected all quorums of phase 1 of ${option} to intersect each other, and ${formatPair(disjointElections)} have no server in common, so that each could elect a leader in the same term. Choose larger ones (of a grid, { crossed: true }), ${advice}.`,
    )
}

type QuorumPair = readonly [readonly NodeId[], readonly NodeId[]]

const formatPair = ([first, second]: QuorumPair) =>
  `[${first.join(', ')}] and [${second.join(', ')}]`

/**
 * Returns a phase 1 quorum and a quorum of `phase` that are disjoint, or `null` if all such pairs
 * intersect.
 */
export function findDisjointQuorums(quorums: Quorums, phase: 1 | 2): QuorumPair | null {
  switch (quorums.type) {
    case 'groups':
      // Two majorities of groups share a group, and two weighted majorities of that group share a
      // server.
      return null
    case 'grid': {
      const { rows, crossed } = quorums
      // With `crossed`, a phase 1 quorum has a column as well as a row.
      // Every row intersects every column.
      return phase === 2 || crossed || rows.length < 2 ? null : [rows[0]!, rows[1]!]
    }
    case 'sizes': {
      const { servers, phase1 } = quorums
      const size = phase === 1 ? phase1 : quorums.phase2
      // `sizesMeet` tests whether quorums of two sizes always intersect.
      const { sizesMeet } = selectRules(quorums.bug)
      return sizesMeet(phase1, size, servers.length)
        ? null
        : [servers.slice(0, phase1), servers.slice(phase1, phase1 + size)]
    }
    case 'listed': {
      for (const first of quorums.phase1)
        for (const second of phase === 1 ? quorums.phase1 : quorums.phase2)
          if (!first.some((server) => second.includes(server))) return [first, second]
      return null
    }
    default:
      return quorums satisfies never
  }
}

/**
 * Describes what is malformed, to complete the message "Expected <option> …". Returns `null` if
 * nothing is.
 */
function findShapeError(quorums: Quorums): string | null {
  const servers = listQuorumServers(quorums)
  const duplicate = servers.find((server, index) => servers.indexOf(server) !== index)
  if (duplicate !== undefined) return `to name each server once, got ${duplicate} twice`
  if (servers.length === 0) return 'to name servers, got none'
  switch (quorums.type) {
    case 'groups': {
      const weights = quorums.groups.flatMap((group) => Object.entries(group))
      const badWeight = weights.find(([, weight]) => !(Number.isSafeInteger(weight) && weight >= 0))
      if (badWeight !== undefined)
        return `to have whole weights, 0 or more, got ${badWeight[1]} for ${badWeight[0]}`
      return quorums.groups.some(hasWeight)
        ? null
        : 'to give some server a weight above 0, got none'
    }
    case 'grid': {
      const { length } = quorums.rows[0]!
      const badRow = quorums.rows.find((row) => row.length !== length)
      return badRow === undefined
        ? null
        : `to have rows of one length, got one of ${length} and one of ${badRow.length}`
    }
    case 'sizes': {
      const isSize = (size: number) =>
        Number.isSafeInteger(size) && size >= 1 && size <= servers.length
      const { phase1, phase2 } = quorums
      return isSize(phase1) && isSize(phase2)
        ? null
        : `to have sizes from 1 to ${servers.length}, the number of its servers, got phase1: ${phase1}, phase2: ${phase2}`
    }
    case 'listed': {
      const isValidList = (list: readonly (readonly NodeId[])[]) =>
        list.length > 0 && list.every((quorum) => quorum.length > 0)
      return isValidList(quorums.phase1) && isValidList(quorums.phase2)
        ? null
        : 'to list quorums for both phases, none of them empty'
    }
    default:
      return quorums satisfies never
  }
}
