import { consistentHashingBugs } from '../../src/protocols/consistent-hashing/bugs.ts'
import { paxosBugs } from '../../src/protocols/paxos/bugs.ts'
import { multiPaxosBugs } from '../../src/protocols/paxos/multi/bugs.ts'
import type { PlantedBug } from '../../src/protocols/problems/planted-bug.ts'
import { raftBugs } from '../../src/protocols/raft/bugs.ts'
import { threePhaseCommitBugs } from '../../src/protocols/three-phase-commit/bugs.ts'
import { twoPhaseCommitBugs } from '../../src/protocols/two-phase-commit/bugs.ts'

/** A planted bug, with its protocol and the name that enables it. */
export interface ZooEntry extends PlantedBug {
  readonly protocol: string
  readonly name: string
}

const bugsByProtocol: Readonly<Record<string, Readonly<Record<string, PlantedBug>>>> = {
  'consistent-hashing': consistentHashingBugs,
  paxos: { ...paxosBugs, ...multiPaxosBugs },
  raft: raftBugs,
  'three-phase-commit': threePhaseCommitBugs,
  'two-phase-commit': twoPhaseCommitBugs,
}

/** The planted bugs that the search is scored on. */
export const bugZoo: readonly ZooEntry[] = Object.entries(bugsByProtocol).flatMap(
  ([protocol, bugs]) =>
    Object.entries(bugs).map(([name, { id, brokenRule, violates }]) => ({
      protocol,
      name,
      id,
      brokenRule,
      violates,
    })),
)
