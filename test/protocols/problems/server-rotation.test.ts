import {
  at,
  clockDrift,
  cluster,
  crash,
  everyChangeIsAnswered,
  everyOperationReturns,
  logClient,
  ms,
  multiPaxos,
  partition,
  partitionOneWay,
  raft,
  raftAdministrator,
  Simulation,
  scenario,
  seconds,
  simulate,
} from 'lightcone'
import { kafka } from 'lightcone/kafka'
import { leaseLock, leaseLockCluster } from 'lightcone/lease-lock'
import { rangeCluster, rangeSession } from 'lightcone/ranges'
import { expect, test } from 'vitest'
import { runUsers } from '../../catalogue/systems/scripted-user.ts'

const servers = ['n1', 'n2', 'n3', 'n4', 'n5']
const steps = [{ at: ms(300), request: { type: 'transferLeadership', to: 'n4' } }] as const

test.for([
  {
    name: 'a log client',
    client: logClient({ servers, operations: 1, thinkTime: [ms(300), ms(300)] }),
    property: everyOperationReturns(),
  },
  {
    name: 'a Raft administrator',
    client: raftAdministrator({ servers, steps }),
    property: everyChangeIsAnswered(),
  },
])('$name gets past a follower that hints at a deposed leader for ever', ({ client, property }) => {
  const split = scenario({
    title: 'The old leader keeps one follower, and never steps down',
    nodes: {
      ...cluster(5, raft({ checkQuorum: false })),
      n1: raft({ checkQuorum: false, electionTimeout: [ms(50), ms(60)] }),
      client,
    },
    faults: [at(ms(200), partition([servers.slice(0, 2), servers.slice(2)]))],
    until: seconds(13),
    holds: [property],
  })
  expect(simulate(split, { seed: 1 }).violations).toEqual([])
})

/** Slows all clocks but the leader's at first, so that it wins the first election. */
const elect = (leader, all) =>
  all
    .filter((id) => id !== leader)
    .flatMap((id) => [at(0, clockDrift(id, -900_000)), at(seconds(2), clockDrift(id, 0))])

/** The first server leads and dies. The second is cut off, and too slow to forget its leader. */
const createStaleHint = ([leader, follower, ...rest]) => [
  ...elect(leader, [follower, ...rest]),
  at(ms(2_500), clockDrift(follower, -999_999)),
  at(seconds(3), crash(leader)),
  at(seconds(3), partition([[follower], rest])),
]

function run(nodes, faults, until) {
  const subject = scenario({ title: 'A follower hints at a dead leader', nodes, faults, until })
  const simulation = new Simulation(subject, { seed: 1 })
  simulation.run()
  return simulation.states
}

test('a log client that gives up its operations gets past a stale hint', () => {
  const client = logClient({
    servers,
    operations: 30,
    thinkTime: [ms(500), ms(500)],
    giveUpAfter: ms(700),
  })
  const states = run({ ...cluster(5, multiPaxos()), client }, createStaleHint(servers), seconds(15))
  expect(states.n3.lastApplied).toBeGreaterThan(states.n2.lastApplied)
})

test('a lease lock gets past a stale hint', () => {
  const service = leaseLockCluster({ servers: 5, ttl: seconds(2) })
  const script = { 3100: { type: 'lock', name: 'a' } }
  const faults = createStaleHint(service.servers)
  const { received } = runUsers(leaseLock, service, { ann: script }, faults, seconds(13))
  expect(received.ann).toMatchObject([{ type: 'locked' }])
})

test('a Kafka broker gets past a stale hint', () => {
  const nodes = kafka({
    brokers: 1,
    controllers: 5,
    electionTimeout: ms(500),
    sessionTimeout: seconds(1),
    topics: { orders: { replicationFactor: 1 } },
  })
  const { b1 } = run(nodes, createStaleHint(['c1', 'c2', 'c3', 'c4', 'c5']), seconds(15))
  expect(['c3', 'c4', 'c5']).toContain(b1.controller)
})

test("a range session gets past the driver's hint at a dead last member", () => {
  const service = rangeCluster()
  const faults = [
    ...elect('s3', service.stores),
    at(seconds(3), partitionOneWay(service.stores, ['driver'])),
    at(seconds(3), crash('s3')),
  ]
  const script = { 3100: { type: 'read', key: 'k' } }
  const { received } = runUsers(rangeSession, service, { ann: script }, faults, seconds(13))
  expect(received.ann).toMatchObject([{ type: 'done' }])
})
