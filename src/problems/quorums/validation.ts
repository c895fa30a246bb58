import type { NodeId } from '../../node/context.ts'
import { invalid } from '../../options/messages.ts'
import { selectRules } from './bugs.ts'
import { hasWeight, type Quorums, serversOfQuorums } from './quorums.ts'

/** Which quorums have to meet: Paxos tells proposers by their ballots, while a term of Raft may have one leader only. */
export interface QuorumDemands {
  /** Where they were given, such as `raft({ quorums })`. */
  readonly option: string
  /** Whether those of phase 1 have to meet each other as well. */
  readonly oneLeader?: boolean
}

/** @throws UsageError for quorums that can't be, and for those that don't meet, unless they are broken on purpose. */
export function validateQuorums(quorums: Quorums, { option, oneLeader = false }: QuorumDemands): void {
  const complaint = malformed(quorums)
  if (complaint !== null) throw invalid(`Expected ${option} ${complaint}.`)
  if (quorums.isBrokenOnPurpose) return
  const advice = 'or write brokenOnPurpose(…) around them to see what happens'
  const apart = quorumsApart(quorums, 2)
  if (apart !== null)
    throw invalid(
      `Expected every quorum of phase 1 of ${option} to meet every one of phase 2, and ${told(apart)} have no server in common, so that a new leader may not learn what has been chosen. Choose larger ones, ${advice}.`,
    )
  const rivals = oneLeader ? quorumsApart(quorums, 1) : null
  if (rivals !== null)
    throw invalid(
      `Expected all quorums of phase 1 of ${option} to meet each other, and ${told(rivals)} have no server in common, so that each could elect a leader in the same term. Choose larger ones (of a grid, { crossed: true }), ${advice}.`,
    )
}

type Pair = readonly [readonly NodeId[], readonly NodeId[]]

const told = ([one, other]: Pair) => `[${one.join(', ')}] and [${other.join(', ')}]`

/** A quorum of phase 1 and one of another phase that have no server in common; `null` where all meet. */
export function quorumsApart(quorums: Quorums, phase: 1 | 2): Pair | null {
  switch (quorums.type) {
    case 'groups':
      // Two majorities of the groups have one in common, and in it two majorities by weight a server.
      return null
    case 'grid': {
      const { rows, crossed } = quorums
      // Every row meets every column.
      return phase === 2 || crossed || rows.length < 2 ? null : [rows[0]!, rows[1]!]
    }
    case 'sizes': {
      const { servers, phase1 } = quorums
      const size = phase === 1 ? phase1 : quorums.phase2
      const { sizesMeet } = selectRules(quorums.bug)
      return sizesMeet(phase1, size, servers.length)
        ? null
        : [servers.slice(0, phase1), servers.slice(phase1, phase1 + size)]
    }
    case 'listed': {
      for (const one of quorums.phase1)
        for (const other of phase === 1 ? quorums.phase1 : quorums.phase2)
          if (!one.some((server) => other.includes(server))) return [one, other]
      return null
    }
    default:
      return quorums satisfies never
  }
}

/** What is wrong with quorums that are none, as the end of a sentence. */
function malformed(quorums: Quorums): string | null {
  const servers = serversOfQuorums(quorums)
  const twice = servers.find((server, place) => servers.indexOf(server) !== place)
  if (twice !== undefined) return `to name each server once, got ${twice} twice`
  if (servers.length === 0) return 'to name servers, got none'
  switch (quorums.type) {
    case 'groups': {
      const weights = quorums.groups.flatMap((group) => Object.entries(group))
      const odd = weights.find(([, weight]) => !(Number.isSafeInteger(weight) && weight >= 0))
      if (odd !== undefined) return `to have whole weights, 0 or more, got ${odd[1]} for ${odd[0]}`
      return quorums.groups.some(hasWeight) ? null : 'to give some server a weight above 0, got none'
    }
    case 'grid': {
      const { length } = quorums.rows[0]!
      const odd = quorums.rows.find((row) => row.length !== length)
      return odd === undefined
        ? null
        : `to have rows of one length, got one of ${length} and one of ${odd.length}`
    }
    case 'sizes': {
      const isSize = (size: number) => Number.isSafeInteger(size) && size >= 1 && size <= servers.length
      const { phase1, phase2 } = quorums
      return isSize(phase1) && isSize(phase2)
        ? null
        : `to have sizes from 1 to ${servers.length}, the number of its servers, got phase1: ${phase1}, phase2: ${phase2}`
    }
    case 'listed': {
      const isListed = (some: readonly (readonly NodeId[])[]) =>
        some.length > 0 && some.every((quorum) => quorum.length > 0)
      return isListed(quorums.phase1) && isListed(quorums.phase2)
        ? null
        : 'to list quorums for both phases, none of them empty'
    }
    default:
      return quorums satisfies never
  }
}
