/** The built-in protocols in the suites of their problems, through the public API only. */

import { ms, percent, type Scenario } from '../../../src/engine.ts'
import {
  atomicCommitSuite,
  consensusSuite,
  replicatedLogSuite,
} from '../../../src/entries/conformance.ts'
import { multiPaxos, multiPaxosBugs, paxos, paxosBugs } from '../../../src/entries/paxos.ts'
import { raft, raftBugs } from '../../../src/entries/raft.ts'
import { threePhaseCommit, threePhaseCommitBugs } from '../../../src/entries/three-phase-commit.ts'
import {
  coordinator,
  participant,
  twoPhaseCommitBugs,
} from '../../../src/entries/two-phase-commit.ts'
import {
  viewstampedReplication,
  viewstampedReplicationBugs,
} from '../../../src/entries/viewstamped-replication.ts'

export interface BuiltIn {
  readonly bugs: readonly string[]
  /** Creates the suite for the correct protocol, or with a planted bug. */
  createSuite(bug?: string): Scenario
}

function define<Bug extends string>(
  bugs: Readonly<Record<Bug, unknown>>,
  createSuite: (planted: { readonly bug?: Bug }) => Scenario,
): BuiltIn {
  return {
    bugs: Object.keys(bugs),
    createSuite: (bug) => createSuite(bug === undefined ? {} : { bug: bug as Bug }),
  }
}

const permanent = ['crash', 'partition', 'clockJump'] as const

export const builtIns: Readonly<Record<string, BuiltIn>> = {
  raft: define(raftBugs, (planted) =>
    replicatedLogSuite((options) => raft({ ...options, ...planted, snapshotThreshold: 30 }), {
      tolerates: { permanent },
    }),
  ),
  // The algorithm of the paper's Figure 2, with one entry per message.
  'plain raft': define(raftBugs, (planted) =>
    replicatedLogSuite((options) =>
      raft({ ...options, ...planted, preVote: false, checkQuorum: false, batch: 1 }),
    ),
  ),
  'raft with leases': define(raftBugs, (planted) =>
    replicatedLogSuite(
      (options) => raft({ ...options, ...planted, reads: 'lease', driftBound: percent(30) }),
      { tolerates: { clockDrift: percent(30), permanent } },
    ),
  ),
  'multi-paxos': define(multiPaxosBugs, (planted) =>
    replicatedLogSuite((options) => multiPaxos({ ...options, ...planted, snapshotThreshold: 30 }), {
      tolerates: { permanent },
    }),
  ),
  'viewstamped replication': define(viewstampedReplicationBugs, (planted) =>
    replicatedLogSuite((options) => viewstampedReplication({ ...options, ...planted }), {
      tolerates: { majorityCrashes: false, permanent },
    }),
  ),
  paxos: define(paxosBugs, (planted) => consensusSuite(() => paxos({ values: [], ...planted }))),
  'two-phase commit': define(twoPhaseCommitBugs, (planted) =>
    atomicCommitSuite({
      coordinator: () => coordinator(planted),
      participant: (options) => participant({ ...options, ...planted }),
    }),
  ),
  'three-phase commit': define(threePhaseCommitBugs, (planted) => {
    const site = (options = {}) =>
      threePhaseCommit({ ...options, ...planted, bound: ms(40), sendingTime: ms(1) })
    return atomicCommitSuite(
      { coordinator: site, participant: site },
      {
        nonBlocking: true,
        tolerates: {
          loss: false,
          duplicates: false,
          delays: false,
          partitions: false,
          pauses: false,
          clockDrift: false,
          // After a total failure, it waits for the last site to fail, which must then return.
          permanent: [],
        },
      },
    )
  }),
}
