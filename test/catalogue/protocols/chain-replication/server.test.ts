import { describe, expect, it } from 'vitest'
import forgetful from '../../../../scenarios/chain-replication/bugs/sends-nothing-again.ts'
import {
  at,
  cluster,
  constant,
  crash,
  delayMessages,
  keyValueStore,
  type LogRequest,
  ms,
  type Scenario,
  Simulation,
  scenario,
  seconds,
  simulate,
} from '../../../../src/engine.ts'
import {
  type ChainMaster,
  type ChainServer,
  chainMaster,
  chainServer,
  inprocessRequests,
} from '../../../../src/entries/chain-replication.ts'
import {
  append,
  getResponses,
  read,
  register,
  scriptedClient,
} from '../../../protocols/problems/scripted-log-client.ts'

function createSimulation(
  requests: readonly (readonly [time: number, server: string, request: LogRequest])[],
  faults: Scenario['faults'] = [],
  reads: 'tail' | 'any' = 'tail',
) {
  return new Simulation(
    scenario({
      title: 'A chain of three',
      nodes: {
        ...cluster(3, chainServer({ master: 'master', reads })),
        master: chainMaster({ servers: ['n1', 'n2', 'n3'] }),
        asker: scriptedClient({ requests }),
      },
      network: { latency: constant(ms(1)) },
      faults: faults as never,
      until: seconds(5),
    }),
    { seed: 1 },
  )
}

const server = (run: Simulation, id: string) => run.states[id] as ChainServer
const master = (run: Simulation) => run.states.master as ChainMaster
const responses = (run: Simulation) => getResponses(run.states.asker)

describe('chain replication (van Renesse & Schneider 2004)', () => {
  it('answers an update from the tail, once it has gone down the chain, and a query at once (§3)', () => {
    const run = createSimulation([
      [ms(100), 'n1', register],
      [ms(200), 'n3', read],
    ])
    run.runUntil(ms(103.999))
    expect(responses(run)).toEqual([])
    run.runUntil(ms(104))
    expect(responses(run)).toEqual([{ type: 'registered', session: 's1' }])
    expect(server(run, 'n1').sent).toHaveLength(1)
    run.runUntil(ms(202))
    expect(responses(run)).toHaveLength(2)
    expect(server(run, 'n1').sent).toEqual([])
  })

  it.each([
    ['head', 'n1'],
    ['middle', 'n2'],
    ['tail', 'n3'],
  ])('continues without its %s, which rejoins as the new tail (§3.2)', (_, dead) => {
    const others = ['n1', 'n2', 'n3'].filter((id) => id !== dead)
    const run = createSimulation(
      [
        [ms(100), 'n1', register],
        [ms(110), 'n1', append(1)],
        [ms(600), others[0]!, append(2)],
        [ms(1_500), dead, read],
      ],
      [at(ms(200), crash(dead, { lasts: ms(600) }))],
    )
    run.runUntil(ms(700))
    expect(master(run).configuration.chain).toEqual(others)
    expect(responses(run)).toHaveLength(3)
    run.runUntil(seconds(2))
    expect(master(run).configuration.chain).toEqual([...others, dead])
    expect(responses(run).at(-1)).toEqual({ type: 'result', output: [1, 2] })
  })
})

// The master detects a crash at 190 ms at time 400 ms.
it.each([
  ['tail', 'n3', 2],
  ['middle', 'n2', 5],
])(
  'answers an update held up by its crashed %s, %s, %i message delays after the detection',
  (_, dead, delays) => {
    const run = createSimulation([[ms(200), 'n1', register]], [at(ms(190), crash(dead))])
    run.runUntil(ms(399.999))
    expect(master(run).configuration.chain).toContain(dead)
    run.runUntil(ms(400 + delays) - 1)
    expect(responses(run)).toEqual([])
    run.runUntil(ms(400 + delays))
    expect(responses(run)).toHaveLength(1)
  },
)

it('gets an update past a crashed middle server 4 message delays after the detection (§4)', () => {
  const run = createSimulation([[ms(200), 'n1', register]], [at(ms(190), crash('n2'))])
  run.runUntil(ms(404) - 1)
  expect(server(run, 'n3').applied).toBe(0)
  run.runUntil(ms(404))
  expect(server(run, 'n3').applied).toBe(1)
})

it.each([
  ['head', 'n1', register],
  ['tail', 'n3', read],
])('lets a new %s serve requests 1 message delay after the detection (§4)', (_, dead, request) => {
  const answered = (sent: number) => {
    const run = createSimulation([[sent, 'n2', request]], [at(ms(190), crash(dead))])
    run.runUntil(ms(410))
    return responses(run).filter(({ type }) => type !== 'notLeader').length
  }
  expect([ms(400) - 1, ms(400) + 1].map(answered)).toEqual([0, 1])
})

it.each(['n1', 'n2'])('keeps answering queries while %s is removed (§4)', (dead) => {
  const times = [300, 399, 400, 401, 402, 403, 404].map(ms)
  const run = createSimulation(
    times.map((time) => [time, 'n3', read]),
    [at(ms(190), crash(dead))],
  )
  for (const [earlier, time] of times.entries()) {
    run.runUntil(time + ms(2))
    expect(responses(run)[earlier]).toEqual({ type: 'result', output: [] })
  }
})

it('RP1 is detected immediately even if states are large', { tags: 'slow' }, () => {
  const machine = { ...keyValueStore, initial: () => ({ ballast: ['x'.repeat(200_000)] }) }
  const heavy = cluster(3, chainServer({ master: 'master', bug: 'sends-nothing-again', machine }))
  const [light] = simulate(forgetful, { seed: 1 }).violations
  const { violations } = simulate(
    { ...forgetful, nodes: { ...forgetful.nodes, ...heavy } },
    { seed: 1 },
  )
  expect(violations).toMatchObject([
    { at: light!.at, message: expect.stringMatching(/^after \d+ updates n3 has state/) },
  ])
})

it('RP1 breaks the Inprocess Requests Invariant', () => {
  const { violations } = simulate({ ...forgetful, violates: [inprocessRequests] }, { seed: 1 })
  expect(violations).toMatchObject([{ property: inprocessRequests.name }])
})

it.each([
  ['a clean key at once', 'other', 202],
  ['a dirty key by the version of the tail', 'k', 204],
])('CRAQ reads %s', (_, key, time) => {
  const query = { type: 'query', command: { f: 'read', key } } as const
  const run = createSimulation(
    [
      [ms(100), 'n1', register],
      [ms(195), 'n1', append(1)],
      [ms(200), 'n1', query],
    ],
    [at(ms(190), crash('n2'))],
    'any',
  )
  run.runUntil(ms(time) - 1)
  expect(responses(run)).toHaveLength(1)
  run.runUntil(ms(time))
  expect(responses(run)[1]).toEqual({ type: 'result', output: [] })
})

it('serves if the whole first chain starts late, once the master has confirmed it', () => {
  const subject = scenario({
    title: 'Every server crashes before its first start is durable',
    nodes: {
      ...cluster(2, chainServer({ master: 'master' })),
      master: chainMaster({ servers: ['n1', 'n2'] }),
      asker: scriptedClient({ requests: [[ms(100), 'n1', register]] }),
    },
    storage: { persist: ms(2) },
    faults: [at(ms(1), crash('n1', { lasts: ms(20) })), at(ms(1), crash('n2', { lasts: ms(20) }))],
    until: seconds(1),
  })
  const run = new Simulation(subject, { seed: 1 })
  run.run()
  expect(server(run, 'n1').starts).toBe(1)
  expect(responses(run)).toEqual([{ type: 'registered', session: 's1' }])
})

it('stops if all predecessors die before they admit the new tail, which may lack answered updates', () => {
  const run = createSimulation(
    [[ms(1_500), 'n3', read]],
    [
      at(ms(100), crash('n1')),
      at(ms(400), crash('n3', { lasts: ms(10) })),
      { when: ({ n3 }) => n3.starts === 2 && n3.isComplete, fault: crash('n2') },
    ],
  )
  run.runUntil(seconds(2))
  expect(master(run).configuration.chain).toEqual(['n3'])
  expect(responses(run)).toEqual([{ type: 'notLeader', leader: null }])
})

const silentMaster = at(
  0,
  delayMessages({ from: ['master'], to: ['n2'], by: seconds(1), lasts: seconds(1) }),
)

it.each([
  [
    'whose clock has an offset, even if the master is silent',
    { n2: { offset: ms(7) } },
    [silentMaster],
  ],
  ['that starts late and hears from the master', {}, [at(ms(1), crash('n2', { lasts: ms(20) }))]],
])('asks for no confirmation from a server %s', (_, clocks, faults) => {
  const subject = scenario({
    title: 'A first start',
    nodes: {
      ...cluster(2, chainServer({ master: 'master' })),
      master: chainMaster({ servers: ['n1', 'n2'] }),
      asker: scriptedClient({ requests: [[ms(100), 'n2', read]] }),
    },
    storage: { persist: ms(2) },
    clocks,
    faults,
    until: ms(500),
  })
  const run = new Simulation(subject, { seed: 1 })
  run.run()
  expect(responses(run)).toEqual([{ type: 'result', output: [] }])
  const { trace } = simulate(subject, { seed: 1, record: true })
  const heartbeats = [...trace.events]
    .map(({ detail }) => detail)
    .filter((detail) => detail?.type === 'alive')
  expect(heartbeats.length).toBeGreaterThan(10)
  expect(heartbeats.filter((heartbeat) => heartbeat.needsConfirmation)).toEqual([])
})

it('gets Sent again from a predecessor that never heard of its removal', () => {
  // n2 starts late, and accepts n1's connection under the first chain before it learns of its
  // removal. It rejoins behind n3. When n3 dies, n1 sees n2 as its successor once more.
  const subject = scenario({
    title: 'A predecessor skips every configuration without its successor',
    nodes: {
      ...cluster(3, chainServer({ master: 'master' })),
      master: chainMaster({ servers: ['n1', 'n2', 'n3'] }),
      asker: scriptedClient({ requests: [[ms(900), 'n1', register]] }),
    },
    network: { latency: constant(ms(1)) },
    storage: { persist: ms(2) },
    faults: [
      at(ms(1), crash('n2', { lasts: ms(550) })),
      at(
        ms(100),
        delayMessages({ to: ['n1'], type: 'configure', by: seconds(5), lasts: ms(1_400) }),
      ),
      at(ms(500), delayMessages({ from: ['n2'], type: 'alive', by: ms(100), lasts: ms(150) })),
      at(ms(1_000), crash('n3')),
    ],
    until: seconds(3),
  })
  const run = new Simulation(subject, { seed: 1 })
  run.run()
  expect(master(run).configuration.chain).toEqual(['n1', 'n2'])
  expect(responses(run)).toEqual([{ type: 'registered', session: 's1' }])
})
