import {
  cluster,
  leaderLearnsOnlyOwnProposals,
  logClient,
  multiPaxos,
  multiPaxosInvariants,
  paxosInvariants,
  scenario,
  seconds,
  simulate,
  UsageError,
} from 'lightcone'
import { expect, test } from 'vitest'
import { itDetects } from '../../invariants.ts'

await itDetects(
  'paxos/bugs/leader-learns-from-a-late-catch-up',
  leaderLearnsOnlyOwnProposals,
  multiPaxosInvariants(5),
)

test.each([1, 100])(
  'they hold for a single replica, with a snapshot every %i slots',
  (snapshotThreshold) => {
    const alone = scenario({
      title: 'One replica accepts and learns in the same step',
      nodes: {
        ...cluster(1, multiPaxos({ snapshotThreshold })),
        client: logClient({ servers: ['n1'] }),
      },
      until: seconds(2),
      holds: [...multiPaxosInvariants(1)],
    })
    expect(simulate(alone, { seed: 1 }).violations).toEqual([])
  },
)

test.each([undefined, 0, '3'])('%j is refused as the number of replicas', (replicas) => {
  expect(() => multiPaxosInvariants(replicas as never)).toThrow(UsageError)
  expect(() => paxosInvariants(replicas as never)).toThrow(UsageError)
})
