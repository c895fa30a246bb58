import type { NodeId } from '../../node/context.ts'
import * as is from '../../options/checks.ts'
import { selectRules } from './bugs.ts'
import type { Weights } from './rules.ts'

/**
 * What servers decide: in phase 1 who may propose, as in an election; in phase 2 what is chosen, as in replication. Every quorum of
 * phase 1 has to meet every one of phase 2; those of phase 2 need not meet each other (Howard, Malkhi & Spiegelman, "Flexible Paxos:
 * quorum intersection revisited", 2016).
 */
export type QuorumPhase = 1 | 2

/** Which servers may decide for all: plain data, so that it can stand in a log. Made by `majority`, `weighted`, `hierarchical`, `grid`, `flexible` and `listed`. */
export type Quorums = (
  | { readonly type: 'groups'; readonly groups: readonly Weights[] }
  | { readonly type: 'grid'; readonly rows: readonly (readonly NodeId[])[]; readonly crossed: boolean }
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
  /** Whether they may fail to meet, as `brokenOnPurpose` has it. */
  readonly isBrokenOnPurpose?: true
}

/** More than half of the servers. */
export function majority(servers: readonly NodeId[]): Quorums {
  is.list(is.name())(servers, 'servers of majority(…)')
  const most = Math.floor(servers.length / 2) + 1
  return flexible({ servers, phase1: most, phase2: most })
}

/** More than half of the weight; who weighs nothing has no vote (Gifford, "Weighted voting for replicated data", 1979). */
export function weighted(weights: Weights): Quorums {
  return { type: 'groups', groups: [weights] }
}

/**
 * A majority by weight in each of a majority of groups, such as zones (Kumar, "Hierarchical quorum consensus", 1991), as in
 * ZooKeeper's `QuorumHierarchical`: groups without weight don't count.
 */
export function hierarchical(
  groups: readonly (readonly NodeId[] | Weights)[],
  options: { readonly bug?: string } = {},
): Quorums {
  const { bug } = is.options<typeof options>({ bug: is.name() })(options, 'hierarchical()')
  const weighed = groups.map((group) =>
    Array.isArray(group)
      ? Object.fromEntries((group as readonly NodeId[]).map((server) => [server, 1]))
      : (group as Weights),
  )
  return { type: 'groups', groups: weighed, ...(bug !== undefined && { bug }) }
}

/**
 * Servers in rows and columns: a whole row for phase 1, a whole column for phase 2. Rows don't meet each other, which Raft needs
 * of its elections: `crossed` has them take a column too.
 */
export function grid(
  rows: readonly (readonly NodeId[])[],
  options: { readonly crossed?: boolean } = {},
): Quorums {
  is.list(is.list(is.name()))(rows, 'rows of grid(…)')
  const { crossed } = is.settings({ crossed: is.boolean(false) })(options, 'grid()')
  return { type: 'grid', rows, crossed }
}

/** Any so many servers for phase 1, and any so many for phase 2. */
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
  return { type: 'sizes', ...options }
}

/** Quorums one by one; whoever holds one and more servers besides is a quorum too. */
export function listed(
  phase1: readonly (readonly NodeId[])[],
  phase2: readonly (readonly NodeId[])[],
): Quorums {
  return { type: 'listed', phase1, phase2 }
}

/** The same quorums, which a protocol takes though they don't meet: to see what comes of it. */
export function brokenOnPurpose(quorums: Quorums): Quorums {
  return { ...quorums, isBrokenOnPurpose: true }
}

/** Whether `members` may decide for all in a phase; each of them is named once. */
export function isQuorum(quorums: Quorums, phase: QuorumPhase, members: readonly NodeId[]): boolean {
  const haveAnswered = (servers: readonly NodeId[]) => servers.every((server) => members.includes(server))
  switch (quorums.type) {
    case 'groups':
      return isMostOfMost(quorums.groups, members, quorums.bug)
    case 'grid': {
      const { rows, crossed } = quorums
      const hasColumn = () => columnsOf(rows).some(haveAnswered)
      return phase === 2 ? hasColumn() : rows.some(haveAnswered) && (!crossed || hasColumn())
    }
    case 'sizes': {
      const count = members.filter((member) => quorums.servers.includes(member)).length
      return count >= (phase === 1 ? quorums.phase1 : quorums.phase2)
    }
    case 'listed':
      return (phase === 1 ? quorums.phase1 : quorums.phase2).some(haveAnswered)
    default:
      return quorums satisfies never
  }
}

function isMostOfMost(groups: readonly Weights[], members: readonly NodeId[], bug?: string): boolean {
  const { weightOf } = selectRules(bug)
  let counted = 0
  let won = 0
  for (const group of groups) {
    if (!hasWeight(group)) continue
    counted++
    let weight = 0
    for (const member of members) weight += group[member] ?? 0
    if (2 * weight > weightOf(group, members)) won++
  }
  return 2 * won > counted
}

export function hasWeight(group: Weights): boolean {
  return Object.values(group).some((weight) => weight > 0)
}

export function columnsOf(rows: readonly (readonly NodeId[])[]): NodeId[][] {
  return (rows[0] ?? []).map((_, column) => rows.map((row) => row[column]!))
}

/** All servers that are named, once each; also those without a vote. */
export function serversOfQuorums(quorums: Quorums): readonly NodeId[] {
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

/** Those on whom a decision can hang: ZooKeeper's servers of weight 0, for one, never do, and never lead. */
export function votersOfQuorums(quorums: Quorums): readonly NodeId[] {
  if (quorums.type !== 'groups') return serversOfQuorums(quorums)
  return quorums.groups.flatMap((group) => Object.keys(group).filter((server) => group[server]! > 0))
}
