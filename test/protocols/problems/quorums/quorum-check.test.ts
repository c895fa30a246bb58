import {
  at,
  clockJump,
  cluster,
  constant,
  crash,
  everyOperationReturns,
  logClient,
  ms,
  multiPaxos,
  partitionOneWay,
  raft,
  Simulation,
  scenario,
  seconds,
  uniform,
} from 'lightcone'
import { viewstampedReplication } from 'lightcone/viewstamped-replication'
import { describe, expect, test } from 'vitest'

const three = ['n1', 'n2', 'n3']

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

test('two Multi-Paxos replicas that hear only each other do not keep deposing the leader', () => {
  const five = [...three, 'n4', 'n5']
  run({
    nodes: {
      ...cluster(5, multiPaxos({ leaderTimeout: [ms(150), ms(170)] })),
      client: logClient({
        servers: five,
        operations: 10,
        thinkTime: [ms(200), ms(201)],
        timeout: ms(50),
      }),
    },
    network: { latency: uniform(ms(2), ms(10)) },
    faults: [at(0, partitionOneWay(three, ['n4', 'n5']))],
    until: seconds(6),
    holds: [everyOperationReturns()],
  })
})
