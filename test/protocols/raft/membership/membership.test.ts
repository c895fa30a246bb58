import {
  addNode,
  at,
  cluster,
  constant,
  crash,
  eventually,
  everyChangeIsAnswered,
  everyOperationReturns,
  later,
  logClient,
  ms,
  percent,
  type RaftServer,
  raft,
  raftAdministrator,
  raftSafety,
  removeNode,
  Simulation,
  scenario,
  seconds,
  simulate,
  uniform,
} from 'lightcone'
import { expect, test } from 'vitest'

test('a server added after the others started replaces one of them (§6)', () => {
  const servers = ['n1', 'n2', 'n3', 'n4']
  const server = raft({ members: ['n1', 'n2', 'n3'] })
  const members = ['n2', 'n3', 'n4']
  const replaced = scenario({
    title: 'A server is replaced',
    nodes: {
      ...cluster(3, server),
      n4: later(server),
      client: logClient({ servers, operations: 20 }),
      administrator: raftAdministrator({
        servers,
        steps: [{ at: seconds(1), request: { type: 'changeMembership', members } }],
      }),
    },
    network: { latency: uniform(ms(1), ms(10)) },
    faults: [at(ms(900), addNode('n4')), at(seconds(3), removeNode('n1'))],
    until: seconds(6),
    holds: [
      ...raftSafety,
      everyOperationReturns(),
      everyChangeIsAnswered(),
      eventually(
        'those who are left have the same log',
        server,
        (states) =>
          states.length === 3 &&
          states.every(
            ({ commitIndex }) => commitIndex > 5 && commitIndex === states[0]!.commitIndex,
          ),
      ),
    ],
  })
  for (let seed = 1; seed <= 10; seed++) expect(simulate(replaced, { seed }).violations).toEqual([])
})

test.each(['administrator', 'n7'])(
  'a request to add %s, which is not a server, is refused',
  (member) => {
    const steps = [
      { at: seconds(1), request: { type: 'changeMembership', members: ['n1', member] } },
    ] as const
    const asked = scenario({
      title: 'No server',
      nodes: {
        ...cluster(3, raft()),
        administrator: raftAdministrator({ servers: ['n1', 'n2', 'n3'], steps }),
      },
      until: seconds(2),
      holds: [
        eventually('refused', raftAdministrator, (all) =>
          all.every(({ refused }) => refused === 1),
        ),
      ],
    })
    expect(simulate(asked, { seed: 1 }).violations).toEqual([])
  },
)

const three = ['n1', 'n2', 'n3']
const four = [...three, 'n4']

function change(members: string[]) {
  const steps = [{ at: ms(400), request: { type: 'changeMembership', members } }] as const
  return raftAdministrator({ servers: three, steps })
}

const answered = (outcome: 'fulfilled' | 'refused') =>
  eventually(outcome, raftAdministrator, ([administrator]) => administrator![outcome] === 1)

test('a learner on a slow link is promoted while clients keep writing (dissertation §4.2.1)', () => {
  const slow = { latency: constant(ms(20)) }
  const busy = scenario({
    title: 'A distant server joins',
    nodes: {
      ...cluster(4, raft({ members: three, snapshotThreshold: 10_000 })),
      client: logClient({
        servers: three,
        operations: 500,
        thinkTime: [0, ms(1)],
        reads: 'command',
      }),
      administrator: change(four),
    },
    network: { latency: constant(ms(1)), links: { 'n4>n1': slow, 'n4>n2': slow, 'n4>n3': slow } },
    until: seconds(1),
    holds: [answered('fulfilled')],
  })
  expect(simulate(busy, { seed: 1 }).violations).toEqual([])
})

test('the duplicate of a request for a change does not refuse the original', () => {
  const duplicating = scenario({
    title: 'Every message arrives twice',
    nodes: { ...cluster(4, raft({ members: three })), administrator: change(four) },
    network: { latency: constant(ms(1)), duplication: percent(100) },
    until: ms(600),
    holds: [answered('fulfilled')],
  })
  expect(simulate(duplicating, { seed: 1 }).violations).toEqual([])
})

test('a configuration that names a server twice is refused', () => {
  const twice = scenario({
    title: 'One server, two votes',
    nodes: { ...cluster(3, raft()), administrator: change(['n1', 'n1', 'n2']) },
    until: ms(600),
    holds: [answered('refused')],
  })
  expect(simulate(twice, { seed: 1 }).violations).toEqual([])
})

test('a server with an empty log keeps its first configuration when it restarts without its peers', () => {
  const deserted = scenario({
    title: 'Two servers are taken away while the third is down',
    nodes: cluster(3, raft()),
    faults: [
      at(ms(1), crash('n3', { lasts: ms(500) })),
      at(ms(400), removeNode('n1')),
      at(ms(400), removeNode('n2')),
    ],
    until: seconds(1),
  })
  const simulation = new Simulation(deserted, { seed: 1 })
  simulation.run()
  expect((simulation.states.n3 as RaftServer).role.type).not.toBe('leader')
})
