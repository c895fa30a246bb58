import {
  at,
  cluster,
  delayMessages,
  ms,
  multiPaxos,
  multiPaxosInvariants,
  partition,
  percent,
  raft,
  raftInvariants,
  scenario,
  seconds,
  simulate,
} from 'lightcone'
import { expect, test } from 'vitest'

test.each([
  // The followers are configured to grant shorter leases than n1 relies on.
  [
    'no lease outlasts an election',
    raftInvariants,
    raft({ reads: 'lease', electionTimeout: [ms(900), ms(900)], heartbeat: ms(20) }),
    raft({ reads: 'lease' }),
  ],
  [
    'no master lease outlasts an election',
    multiPaxosInvariants(3),
    multiPaxos({ masterLease: ms(900), leaderTimeout: [ms(1), ms(900)] }),
    multiPaxos({ masterLease: ms(100) }),
  ],
])("'%s' fails if the others do not honour the lease", (name, holds, holder, other) => {
  const create = (drift: number) =>
    scenario({
      title: 'A lease holder is cut off',
      nodes: { ...cluster(3, other), n1: holder },
      clocks: { n2: { drift } },
      faults: [
        // Only n1 can win the first election.
        at(0, partition([['n2'], ['n3']], { lasts: seconds(2) })),
        at(
          0,
          delayMessages({
            to: ['n1'],
            where: ({ type }) => /^(?:preVote|prepareAll|probe)$/.test(type),
            by: seconds(9),
          }),
        ),
        at(seconds(2), partition([['n1'], ['n2', 'n3']])),
      ],
      until: seconds(3),
      holds,
    })
  const findViolations = (drift: number) => simulate(create(drift), { seed: 1 }).violations
  expect(findViolations(0)).toMatchObject([{ property: name }])
  // Leases promise nothing beyond the drift bound.
  expect(findViolations(percent(2))).toEqual([])
})
