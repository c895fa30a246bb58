import {
  at,
  cluster,
  constant,
  crash,
  delayMessages,
  eventually,
  everyKeyValueOperationReturns,
  everyOperationReturns,
  everyPaxosNodeDecides,
  keyValueClient,
  logClient,
  membershipService,
  ms,
  partitionOneWay,
  paxos,
  raft,
  scenario,
  seconds,
  simulate,
  storeAdministrator,
  storeNode,
} from 'lightcone'
import { everyChangeIsAnswered, raftAdministrator } from 'lightcone/raft'
import { expect, test } from 'vitest'

const servers = ['n1', 'n2', 'n3']

function findViolations(nodes, latency, property, overrides = {}) {
  const network = { latency: constant(latency) }
  const subject = scenario({
    title: 'Slow links',
    nodes,
    network,
    until: seconds(90),
    holds: [property],
    ...overrides,
  })
  return simulate(subject, { seed: 1 }).violations
}

const createStore = (clientOptions) => ({
  membership: membershipService({ members: servers }),
  ...cluster(3, storeNode({ membership: 'membership', virtualNodes: 1, repairEvery: seconds(9) })),
  client: keyValueClient({ servers, operations: 1, ...clientOptions }),
})

test.for([[['n1']], [servers]])(
  'the proposers %j decide although a round trip outlasts their backoff',
  ([proposers]) => {
    const nodes = cluster(3, paxos({ proposers }))
    expect(findViolations(nodes, ms(150), everyPaxosNodeDecides())).toEqual([])
  },
)

test('a log client is served although responses take over 300 ms', () => {
  const nodes = {
    n1: raft({ electionTimeout: [seconds(3), seconds(6)] }),
    client: logClient({ servers: ['n1'], operations: 1 }),
  }
  expect(findViolations(nodes, ms(200), everyOperationReturns())).toEqual([])
})

test('a key-value client is served although responses take over 300 ms', () => {
  expect(findViolations(createStore({}), ms(90), everyKeyValueOperationReturns())).toEqual([])
})

test('a store operation completes although a round trip outlasts its retries', () => {
  const nodes = createStore({ timeout: seconds(20) })
  expect(findViolations(nodes, ms(1_100), everyKeyValueOperationReturns())).toEqual([])
})

test('a proposer decides although its next prepare overtakes each accept', () => {
  const nodes = cluster(3, paxos({ proposers: ['n1'] }))
  const faults = [at(0, delayMessages({ type: 'accept', by: ms(300), count: 10_000 }))]
  expect(findViolations(nodes, ms(1), everyPaxosNodeDecides(), { faults })).toEqual([])
})

test('a proposer does not back off further for a rival that cannot receive', () => {
  const nodes = cluster(4, paxos({ proposers: ['n1', 'n3'] }))
  const faults = [
    at(0, partitionOneWay(['n2', 'n3', 'n4'], ['n1'])),
    at(0, partitionOneWay(['n1'], ['n3', 'n4'])),
    at(0, crash('n3', { lasts: seconds(75) })),
    // The promise of n4 follows the rejection of n2.
    at(0, delayMessages({ from: ['n4'], type: 'promise', by: ms(5), count: 10_000 })),
  ]
  const decides = eventually('a node decides', paxos, (states) =>
    states.some(({ decided }) => decided !== null),
  )
  expect(findViolations(nodes, ms(1), decides, { faults })).toEqual([])
})

test('a store administrator continues although responses take over 200 ms', () => {
  const changes = [{ after: 0, leave: 'n1' }]
  const nodes = {
    ...createStore({ operations: 0 }),
    administrator: storeAdministrator({ membership: 'membership', changes }),
  }
  const isAccepted = eventually('accepted', storeAdministrator, ([{ accepted }]) => accepted === 1)
  expect(findViolations(nodes, ms(110), isAccepted)).toEqual([])
})

test('a Raft administrator is answered although responses outlast its timeout', () => {
  const steps = [{ at: 0, request: { type: 'changeMembership', members: ['n1'] } }]
  const nodes = {
    n1: raft({ electionTimeout: [seconds(3), seconds(6)] }),
    administrator: raftAdministrator({ servers: ['n1'], steps, timeout: ms(100) }),
  }
  expect(findViolations(nodes, ms(60), everyChangeIsAnswered())).toEqual([])
})

test('a learner decides although its acceptors report several ballots apart', () => {
  const nodes = cluster(5, paxos({ proposers: ['n1'], inquireEvery: ms(50) }))
  const delay = (from, by) => at(0, delayMessages({ from: [from], to: ['n5'], by, count: 10_000 }))
  const faults = [at(0, crash('n4')), delay('n2', seconds(1)), delay('n3', seconds(2))]
  const decides = eventually('n5 decides', paxos, (states) => states.at(-1).decided === 'n1')
  expect(findViolations(nodes, ms(1), decides, { faults, until: seconds(10) })).toEqual([])
})

test('a learner that is not notified decides although its polls never see the same ballot', () => {
  const roles = { proposers: ['n1'], acceptors: servers, learners: ['n3'] }
  const nodes = cluster(4, paxos({ ...roles, backOff: [ms(10), ms(20)], inquireEvery: ms(100) }))
  const delay = (from, to) =>
    at(0, delayMessages({ type: 'inquire', from, to, by: ms(50), count: 10_000 }))
  const faults = [at(0, crash('n3')), delay(['n1', 'n4'], ['n2']), delay(['n2'], ['n1'])]
  const decides = eventually('n4 decides', paxos, (states) => states.at(-1).decided === 'n1')
  expect(findViolations(nodes, ms(1), decides, { faults, until: seconds(10) })).toEqual([])
})

test('a learner decides although two acceptors report hundreds of ballots late', {
  tags: 'slow',
}, () => {
  const roles = { proposers: ['n1'], acceptors: ['n1', 'n2', 'n3'], learners: ['n4'] }
  const nodes = cluster(4, paxos({ ...roles, backOff: [ms(5), ms(10)], inquireEvery: ms(20) }))
  const late = { from: ['n2', 'n3'], to: ['n4'], by: seconds(18), count: 100_000 }
  const faults = [at(0, delayMessages(late))]
  const decides = eventually('n4 decides', paxos, (states) => states.at(-1).decided === 'n1')
  expect(findViolations(nodes, ms(1), decides, { faults, until: seconds(20) })).toEqual([])
})

test('a store client gets past a dead server that it lists more than once', () => {
  const nodes = createStore({ servers: ['n2', 'n1', 'n1'] })
  const overrides = { faults: [at(0, crash('n1'))], until: seconds(3) }
  expect(findViolations(nodes, ms(1), everyKeyValueOperationReturns(), overrides)).toEqual([])
})

test('a log client gets past a dead server that it lists more than once', () => {
  const client = logClient({ servers: ['n2', 'n1', 'n1'], operations: 2 })
  const nodes = { ...cluster(3, raft()), c1: client, c2: client, c3: client }
  const overrides = { faults: [at(0, crash('n1'))], until: seconds(3) }
  expect(findViolations(nodes, ms(1), everyOperationReturns(), overrides)).toEqual([])
})
