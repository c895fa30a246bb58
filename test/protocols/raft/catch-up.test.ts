import {
  at,
  cluster,
  constant,
  crash,
  keyValueWorkload,
  logClient,
  ms,
  type RaftOptions,
  type RaftServer,
  raft,
  Simulation,
  scenario,
  seconds,
} from 'lightcone'
import { expect, test } from 'vitest'

const servers = ['n1', 'n2', 'n3']

/** n1 leads. n3 misses 300 ms of writes, which go on. A snapshot takes dozens of round trips. */
function startLoadedCluster(options: RaftOptions) {
  const workload = {
    ...keyValueWorkload(),
    next: (_random: unknown, client: string, number: number) => ({
      f: 'write',
      key: `${client}.${number % 20}`,
      value: ['x'],
    }),
  }
  const server = (timeout: number) =>
    raft({ snapshotChunk: 25, electionTimeout: [ms(timeout), ms(timeout)], ...options })
  const world = scenario({
    title: 'A follower returns under load',
    nodes: {
      n1: server(100),
      n2: server(300),
      n3: server(300),
      ...cluster(2, logClient({ servers, workload, operations: 500, thinkTime: [0, ms(1)] }), 'c'),
    },
    network: { latency: constant(ms(2)) },
    faults: [at(ms(200), crash('n3', { lasts: ms(300) }))],
    until: seconds(2),
  })
  const simulation = new Simulation(world, { seed: 1 })
  return { simulation, read: (id: string) => simulation.states[id] as RaftServer }
}

test.each([
  { snapshotThreshold: 10 },
  { snapshotThreshold: 1 },
  { snapshotThreshold: 10, batch: 1 },
])('a follower catches up although a transfer outlasts the snapshot threshold: %j', (options) => {
  const { simulation, read } = startLoadedCluster(options)
  simulation.runUntil(seconds(1.5))
  expect(read('n1').commitIndex).toBeGreaterThan(250)
  expect(read('n3').commitIndex).toBeGreaterThan(read('n1').commitIndex - 5)
  expect(read('n1').log.length).toBeLessThan(15)
})

test('compaction resumes if the follower dies during the transfer', () => {
  const { simulation, read } = startLoadedCluster({ snapshotThreshold: 10 })
  while (read('n1').log.length < 15 && simulation.step());
  expect(read('n3').incoming).not.toBeNull()
  simulation.inject({ type: 'crash', node: 'n3' })
  simulation.runUntil(simulation.now + ms(150))
  expect(read('n1').log.length).toBeLessThan(15)
})
