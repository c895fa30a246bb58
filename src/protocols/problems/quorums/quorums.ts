import { fromKeys, sumBy } from '../../../simulator/data/collections.ts'
import type { NodeId } from '../../../simulator/node/context.ts'
import { findPlantedBug, recordPlantedBug } from '../../../simulator/node/variants/originals.ts'
import * as is from '../../../simulator/options/checks.ts'
import { selectRules } from './bugs.ts'
import type { Weights } from './rules.ts'

/**
 * Phase 1 elects a proposer or leader; phase 2 chooses or replicates a value. Every phase 1 quorum
 * must intersect every phase 2 quorum, but phase 2 quorums need not intersect each other (Howard,
 * Malkhi & Spiegelman, "Flexible Paxos: quorum intersection revisited", 2016).
 */
export type QuorumPhase = 1 | 2

/**
 * A quorum system. It is plain data, so it can be stored in a log. Create one with `majority`,
 * `weighted`, `hierarchical`, `grid`, `flexible` or `listed`.
 */
export type Quorums = (
  | { readonly type: 'groups'; readonly groups: readonly Weights[] }
  | {
      readonly type: 'grid'
      readonly rows: readonly (readonly NodeId[])[]
      /** Whether a phase 1 quorum needs a full column as well as a full row. */
      readonly crossed: boolean
    }
  | {
      readonly type: 'sizes'
      readonly servers: readonly NodeId[]
      readonly phase1: number
      readonly phase2: number
    }
  | {
      readonly type: 'listed'
      readonly phase1: readonly (readonly NodeId[])[]
      readonly phase2: readonly (readonly NodeId[])[]
    }
) & {
  /** A planted bug, by its name in `quorumBugs`. */
  readonly bug?: string
  /** Skips the intersection check. Set by `brokenOnPurpose`. */
  readonly isBrokenOnPurpose?: true
}

/** More than half of the servers. */
export function majority(servers: readonly NodeId[]): Quorums {
  is.list(is.name())(servers, 'servers of majority(…)')
  const majoritySize = Math.floor(servers.length / 2) + 1
  return flexible({ servers, phase1: majoritySize, phase2: majoritySize })
}

/**
 * More than half of the total weight. A server with weight 0 has no vote (Gifford, "Weighted voting
 * for replicated data", 1979).
 */
export function weighted(weights: Weights): Quorums {
  return { type: 'groups', groups: [weights] }
}

/**
 * A majority by weight in each of a majority of groups, such as zones (Kumar, "Hierarchical quorum
 * consensus", 1991), as in ZooKeeper's `QuorumHierarchical`: groups without weight don't count.
 */
export function hierarchical(
  groups: readonly (readonly NodeId[] | Weights)[],
  options: { readonly bug?: string } = {},
): Quorums {
  const { bug } = is.options<typeof options>({ bug: is.name() })(options, 'hierarchical()')
  const weightedGroups = groups.map((group) =>
    Array.isArray(group) ? fromKeys(group, () => 1) : (group as Weights),
  )
  return { type: 'groups', groups: weightedGroups, ...(bug !== undefined && { bug }) }
}

/**
 * Servers in a grid: a full row is a phase 1 quorum and a full column is a phase 2 quorum. Raft
 * needs election quorums to intersect, and rows do not, so `crossed` makes phase 1 require a column
 * too.
 */
export function grid(
  rows: readonly (readonly NodeId[])[],
  options: { readonly crossed?: boolean } = {},
): Quorums {
  is.list(is.list(is.name()))(rows, 'rows of grid(…)')
  const { crossed } = is.settings({ crossed: is.boolean(false) })(options, 'grid()')
  return { type: 'grid', rows, crossed }
}

/** Flexible Paxos quorums: any `phase1` servers in phase 1, and any `phase2` servers in phase 2. */
export function flexible(options: {
  readonly servers: readonly NodeId[]
  readonly phase1: number
  readonly phase2: number
  readonly bug?: string
}): Quorums {
  const size = is.signedInteger()
  is.options({ servers: is.list(is.name()), phase1: size, phase2: size, bug: is.name() }, [
    'servers',
    'phase1',
    'phase2',
  ])(options, 'flexible()')
  const quorums = { type: 'sizes', ...options } as const
  // This bug acts only when the quorums are validated, so no run would select it.
  const bug = findPlantedBug(selectRules(options.bug))
  return bug === undefined ? quorums : recordPlantedBug(quorums, bug)
}

/** Explicitly listed quorums. Any superset of a listed quorum is also a quorum. */
export function listed(
  phase1: readonly (readonly NodeId[])[],
  phase2: readonly (readonly NodeId[])[],
): Quorums {
  return { type: 'listed', phase1, phase2 }
}

/** Makes protocols accept quorums that do not intersect, to demonstrate the resulting failures. */
export function brokenOnPurpose(quorums: Quorums): Quorums {
  return { ...quorums, isBrokenOnPurpose: true }
}

/** Returns whether `members`, which must be distinct, form a quorum for `phase`. */
export function isQuorum(
  quorums: Quorums,
  phase: QuorumPhase,
  members: readonly NodeId[],
): boolean {
  const areAllMembers = (servers: readonly NodeId[]) =>
    servers.every((server) => members.includes(server))
  switch (quorums.type) {
    case 'groups':
      return hasMajorityInMostGroups(quorums.groups, members, quorums.bug)
    case 'grid': {
      const { rows, crossed } = quorums
      const hasColumn = () => getColumns(rows).some(areAllMembers)
      return phase === 2 ? hasColumn() : rows.some(areAllMembers) && (!crossed || hasColumn())
    }
    case 'sizes': {
      const count = members.filter((member) => quorums.servers.includes(member)).length
      return count >= (phase === 1 ? quorums.phase1 : quorums.phase2)
    }
    case 'listed':
      return (phase === 1 ? quorums.phase1 : quorums.phase2).some(areAllMembers)
    default:
      return quorums satisfies never
  }
}

function hasMajorityInMostGroups(
  groups: readonly Weights[],
  members: readonly NodeId[],
  bug?: string,
): boolean {
  const { weightOf } = selectRules(bug)
  let votingGroups = 0
  let groupsWon = 0
  for (const group of groups) {
    if (!hasWeight(group)) continue
    votingGroups++
    const weight = sumBy(members, (member) => group[member] ?? 0)
    if (2 * weight > weightOf(group, members)) groupsWon++
  }
  return 2 * groupsWon > votingGroups
}

export function hasWeight(group: Weights): boolean {
  return Object.values(group).some((weight) => weight > 0)
}

function getColumns(rows: readonly (readonly NodeId[])[]): NodeId[][] {
  return (rows[0] ?? []).map((_, column) => rows.map((row) => row[column]!))
}

/** Returns every server in the quorum system once, including non-voters. */
export function listQuorumServers(quorums: Quorums): readonly NodeId[] {
  switch (quorums.type) {
    case 'groups':
      return quorums.groups.flatMap((group) => Object.keys(group))
    case 'grid':
      return quorums.rows.flat()
    case 'sizes':
      return quorums.servers
    case 'listed':
      return [...new Set([...quorums.phase1, ...quorums.phase2].flat())]
    default:
      return quorums satisfies never
  }
}

/** Returns the voting servers. As in ZooKeeper, a server with weight 0 never votes or leads. */
export function listQuorumVoters(quorums: Quorums): readonly NodeId[] {
  if (quorums.type !== 'groups') return listQuorumServers(quorums)
  return quorums.groups.flatMap((group) =>
    Object.keys(group).filter((server) => group[server]! > 0),
  )
}
