// A healthy quorum makes progress, whatever happens to the other servers and to the wall clocks.

import {
  at,
  clockJump,
  cluster,
  constant,
  crash,
  delayMessages,
  everyChangeIsAnswered,
  everyOperationReturns,
  keyValueClient,
  logClient,
  ms,
  multiPaxos,
  multiPaxosInvariants,
  partition,
  partitionOneWay,
  percent,
  raft,
  raftAdministrator,
  raftInvariants,
  registerWorkload,
  Simulation,
  scenario,
  seconds,
  simulate,
  wipe,
} from 'lightcone'
import {
  membershipService,
  storeAdministrator,
  storeInvariants,
  storeNode,
  storeSafety,
} from 'lightcone/consistent-hashing'
import { viewstampedReplication } from 'lightcone/viewstamped-replication'
import { describe, expect, test } from 'vitest'
import { getCurrentConfiguration } from '../../src/protocols/raft/log.ts'

const three = ['n1', 'n2', 'n3']
const five = [...three, 'n4', 'n5']

/** Runs a scenario that must pass, and returns the final states. */
function run(parts) {
  const network = { latency: constant(ms(1)) }
  const simulation = new Simulation(scenario({ title: 'Availability', network, ...parts }), {
    seed: 1,
  })
  expect(simulation.run().violations).toEqual([])
  return simulation.states
}

describe.each([
  ['Raft', (range) => raft({ electionTimeout: range })],
  ['Raft with leases', (range) => raft({ electionTimeout: range, reads: 'lease' })],
  ['Multi-Paxos', (range) => multiPaxos({ leaderTimeout: range })],
  [
    'Multi-Paxos with leases',
    (range) => multiPaxos({ leaderTimeout: range, masterLease: ms(200) }),
  ],
  ['viewstamped replication', (range) => viewstampedReplication({ primaryTimeout: range })],
])('%s, led by n1, goes on', (_name, server) => {
  test.each([
    [
      'the leader dies and clocks step back',
      [crash('n1'), clockJump('n2', -seconds(60)), clockJump('n3', -seconds(60))],
    ],
    ['the leader cannot receive', [partitionOneWay(['n2', 'n3'], ['n1'])]],
    ['the leader cannot send', [partitionOneWay(['n1'], ['n2', 'n3'])]],
    ['a follower cannot receive', [partitionOneWay(['n1', 'n2'], ['n3'])]],
  ])('when %s', (_fault, faults) => {
    run({
      nodes: {
        ...cluster(3, server([ms(200), ms(300)])),
        n1: server([ms(150), ms(190)]),
        client: logClient({ servers: three, operations: 8, thinkTime: [ms(100), ms(200)] }),
      },
      faults: faults.map((fault) => at(ms(600), fault)),
      until: seconds(5),
      holds: [everyOperationReturns()],
    })
  })
})

const change = (time: number, members: string[]) =>
  ({ at: ms(time), request: { type: 'changeMembership', members } }) as const

/** Five Raft servers, of which n1 leads the first three. */
function runRaft(options, administrators, faults) {
  const settings = { members: three, electionTimeout: [ms(100), ms(150)], ...options }
  const states = run({
    nodes: {
      ...cluster(5, raft(settings)),
      n1: raft({ ...settings, electionTimeout: [ms(60), ms(70)] }),
      ...Object.fromEntries(
        Object.entries(administrators).map(([id, steps]) => [
          id,
          raftAdministrator({ servers: five, steps, timeout: ms(200) }),
        ]),
      ),
    },
    faults,
    until: seconds(3),
    holds: [...raftInvariants, everyChangeIsAnswered()],
  })
  return { ...states, ...getCurrentConfiguration(states.n1) }
}

describe.each(['joint', 'single-server'])('a %s change of Raft', (membershipChange) => {
  test.each([
    ['removes a dead voter safely', 'n3', ['n1'], { admin: { fulfilled: 1 }, voters: ['n1'] }],
    [
      'to members without a live majority is refused',
      'n3',
      ['n1', 'n3'],
      { admin: { refused: 1 }, voters: three },
    ],
    [
      'to a dead new server is refused',
      'n4',
      [...three, 'n4'],
      { admin: { refused: 1 }, voters: three, learners: [] },
    ],
  ])('%s', (_name, dead, members, expected) => {
    const faults = [at(ms(499), crash(dead))]
    expect(runRaft({ membershipChange }, { admin: [change(500, members)] }, faults)).toMatchObject(
      expected,
    )
  })

  test('that was refused does not run when a late copy arrives', () => {
    const administrators = {
      first: [change(300, [...three, 'n4'])],
      second: [change(400, [...three, 'n5'])],
    }
    const faults = [
      at(0, crash('n4', { lasts: seconds(1) })),
      at(0, delayMessages({ from: ['first'], duplicate: true, by: seconds(1) })),
    ]
    expect(runRaft({ membershipChange }, administrators, faults)).toMatchObject({
      first: { refused: 1 },
      second: { fulfilled: 1 },
      voters: [...three, 'n5'],
    })
  })
})

test.each([
  ['is down', [at(0, crash('n3')), at(ms(510), partition([['n1'], ['n2']], { lasts: ms(200) }))]],
  ['dies as a candidate', [{ when: ({ n3 }) => n3.role.type === 'candidate', fault: crash('n3') }]],
])('a transfer to a Raft server that %s is not reported as done', (_name, faults) => {
  const admin = [{ at: ms(500), request: { type: 'transferLeadership', to: 'n3' } }]
  expect(runRaft({}, { admin }, faults)).toMatchObject({ admin: { fulfilled: 0, refused: 1 } })
})

test.each([
  ['the rebuild of another member', [], [at(ms(900), wipe('n1', { lasts: ms(10) }))], 5],
  ['its own rebuild', [], [at(ms(497), wipe('n6', { lasts: ms(1) }))], 5],
  ['a join', [{ after: seconds(1), join: { id: 'n7' } }], [], 6],
  ['the leave of another member', [{ after: seconds(1), leave: 'n5' }], [], 4],
])('a dead store node leaves although it blocks %s', (_name, earlier, faults, size) => {
  const members = [...five, 'n6']
  const quorums = { replicas: 4, readQuorum: 2, writeQuorum: 3 }
  const { membership } = run({
    nodes: {
      membership: membershipService({ members, replicas: 4 }),
      ...cluster(7, storeNode({ membership: 'membership', ...quorums, virtualNodes: 2 })),
      admin: storeAdministrator({
        membership: 'membership',
        changes: [...earlier, { after: seconds(1), leave: 'n6' }],
      }),
      client: keyValueClient({
        servers: three,
        workload: registerWorkload({ keys: 3 }),
        operations: 12,
      }),
    },
    faults: [...faults, at(ms(501), crash('n6'))],
    until: seconds(7),
    holds: [...storeSafety, ...storeInvariants],
  })
  expect(membership.view).toMatchObject({ complete: true, baseNumber: 1 })
  expect(membership.view.members).toHaveLength(size)
})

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
