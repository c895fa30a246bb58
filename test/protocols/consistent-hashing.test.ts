import { describe, expect, it } from 'vitest'
import {
  at,
  cluster,
  constant,
  degrade,
  everyKeyValueOperationReturns,
  hashRing,
  isolate,
  keyValueClient,
  membershipService,
  ms,
  partition,
  percent,
  placementOf,
  rangeTransfers,
  registersLinearizable,
  registerWorkload,
  type Simulation,
  scenario,
  seconds,
  simulate,
  storeInvariants,
  storeLiveness,
  storeNode,
  storeSafety,
  wipe,
} from '../../src/lightcone.ts'
import { cases } from '../cases.ts'
import {
  cell,
  createStoreSimulation,
  getService,
  getStore,
  getView,
} from './consistent-hashing/store-simulation.ts'

const three = ['n1', 'n2', 'n3']
const four = [...three, 'n4']
const holds = [...storeSafety, ...storeInvariants]
const keys = Array.from({ length: 12 }, (_, index) => `k${index}`)
const script = keys.map((key, index) => ({
  after: index === 0 ? ms(50) : 0,
  to: 'n1',
  message: { type: 'put', key, ...cell(1) } as const,
}))

/**
 * The node loses its disk twice, and the `hello` of the incarnation in between arrives at
 * `arrival`.
 */
function lateHello(node: string, arrival: number) {
  const latency = constant(arrival - ms(510))
  return [
    at(ms(500), degrade({ latency }, { from: [node], to: ['membership'], lasts: ms(20) })),
    at(ms(500), wipe(node, { lasts: ms(10) })),
    at(ms(530), wipe(node, { lasts: ms(10) })),
  ]
}

function expectRecovery(simulation: Simulation, members: readonly string[]) {
  simulation.runUntil(seconds(6))
  expect(simulation.violations).toEqual([])
  expect(getView(simulation).complete).toBe(true)
  expect(getView(simulation).members.map(({ id }) => id)).toEqual(members)
  expect(getService(simulation).queue).toEqual([])
  const { settings } = getStore(simulation, members[0]!)
  const placement = placementOf(settings, getView(simulation).members)
  for (const key of keys)
    for (const id of placement.place(key, settings.replicas))
      expect(getStore(simulation, id).cells[key], `${key} on ${id}`).toEqual(cell(1))
}

describe("a dead incarnation's late hello", () => {
  const workload = registerWorkload({ keys: 1 })
  const once = (server: string, input: ReturnType<typeof workload.next>, after: number) =>
    keyValueClient({
      servers: [server],
      workload: { ...workload, next: () => input },
      operations: 1,
      thinkTime: [after, after],
    })

  function staleReads(bug?: string) {
    const subject = scenario({
      title: 'a read during a rebuild',
      nodes: {
        membership: membershipService({ members: three, ...(bug && { bug }) }),
        ...cluster(3, storeNode({ membership: 'membership', repairEvery: seconds(60) })),
        writer: once('n1', { f: 'write', key: 'k1', value: 1 }, ms(100)),
        reader: once('n3', { f: 'read', key: 'k1' }, ms(1100)),
      },
      faults: [
        at(0, partition([['n1'], ['n3']])),
        at(ms(500), partition([['n1'], ['n2']])),
        ...lateHello('n2', ms(1110)),
        at(ms(1100), degrade({ loss: percent(50) }, { from: ['membership'], lasts: ms(50) })),
      ],
      until: seconds(2),
      holds: [registersLinearizable],
    })
    const seeds = Array.from({ length: cases(200, 60) }, (_, index) => index + 1)
    return seeds.filter((seed) => simulate(subject, { seed }).violations.length > 0)
  }

  it('does not let a node serve before its rebuild is over; with the planted bug a client reads null', {
    tags: 'slow',
  }, () => {
    expect(staleReads()).toEqual([])
    expect(staleReads('trusts-a-late-hello')).not.toEqual([])
  })

  it('does not complete a join whose joiner is still waiting for its keys', () => {
    const simulation = createStoreSimulation({
      members: three,
      others: ['n4'],
      script,
      holds,
      changes: [{ after: ms(700), join: { id: 'n4' } }],
      faults: [
        ...lateHello('n4', seconds(1)),
        at(ms(600), partition([['n4'], three], { lasts: seconds(2) })),
      ],
    })
    simulation.runUntil(seconds(2))
    expect(getView(simulation)).toMatchObject({ number: 2, complete: false })
    expectRecovery(simulation, four)
  })

  it('does not stop the store when another node loses its disk at that moment', () => {
    const simulation = createStoreSimulation({
      members: three,
      script,
      holds,
      faults: [...lateHello('n2', seconds(2)), at(ms(1999), wipe('n3', { lasts: ms(10) }))],
    })
    expectRecovery(simulation, three)
  })
})

describe('a store with R < W survives fewer than W lost disks', () => {
  const store = { readQuorum: 1, writeQuorum: 3 }

  it('serves all operations after one wipe', () => {
    const subject = scenario({
      title: 'write to all, read from one',
      nodes: {
        membership: membershipService({ members: three }),
        ...cluster(3, storeNode({ membership: 'membership', ...store })),
        client: keyValueClient({ servers: three, operations: 20 }),
      },
      faults: [at(ms(500), wipe('n2', { lasts: ms(10) }))],
      healAt: seconds(1),
      until: seconds(20),
      holds: [...holds, everyKeyValueOperationReturns(), ...storeLiveness()],
    })
    for (let seed = 1; seed <= cases(20); seed++)
      expect(simulate(subject, { seed }).verdict).toBe('passed')
  })

  it.each([
    ['R = 1, W = 3 of 3', three, store],
    ['R = 2, W = 3 of 4', four, { replicas: 4, readQuorum: 2, writeQuorum: 3 }],
    ['rendezvous hashing', three, { ...store, placement: 'rendezvous' as const }],
  ])('rebuilds two nodes at once: %s', (_, members, options) => {
    const faults = ['n1', 'n2'].map((id) => at(ms(500), wipe(id, { lasts: ms(10) })))
    expectRecovery(
      createStoreSimulation({ members, store: options, script, holds, faults }),
      members,
    )
  })

  it.each([
    ['a join', { join: { id: 'n5' } }, [...four, 'n5']],
    ["another node's leave", { leave: 'n4' }, three],
    ['its own leave', { leave: 'n2' }, ['n1', 'n3', 'n4']],
  ])('finishes %s during which a node loses its disk', (_, change, members) => {
    const simulation = createStoreSimulation({
      members: four,
      others: ['n5'],
      store,
      script,
      holds,
      changes: [{ after: ms(600), ...change }],
      faults: [at(ms(500), wipe('n2', { lasts: ms(300) }))],
    })
    expectRecovery(simulation, members)
  })

  it('stops when W disks are lost', () => {
    const faults = three.map((id) => at(ms(500), wipe(id, { lasts: ms(10) })))
    const simulation = createStoreSimulation({ members: four, store, faults })
    simulation.runUntil(seconds(4))
    expect(getView(simulation)).toMatchObject({ number: 2, complete: false })
  })

  it('fences a leaver with R = 1 even if the only node that receives its keys loses its disk', () => {
    const options = { replicas: 2, readQuorum: 1, writeQuorum: 2, virtualNodes: 2 }
    const ring = (ids: string[]) =>
      hashRing(
        ids.map((id) => ({ id })),
        { virtualNodes: options.virtualNodes },
      )
    const receivers = (ids: string[]) => {
      const ranges = rangeTransfers(ring(ids), ring(ids.slice(1)), 2)
      return [
        ...new Set(
          ranges.flatMap(({ before, after }) => after.filter((id) => !before.includes(id))),
        ),
      ]
    }
    const members = Array.from({ length: 100 }, (_, index) => [
      `a${index}`,
      `b${index}`,
      `c${index}`,
    ]).find((ids) => receivers(ids).length === 1)!
    const [leaver, receiver] = [members[0]!, receivers(members)[0]!]
    const simulation = createStoreSimulation({
      members,
      store: options,
      changes: [{ after: ms(600), leave: leaver }],
      faults: [
        at(ms(500), isolate(leaver, { lasts: seconds(2) })),
        at(ms(500), wipe(receiver, { lasts: ms(300) })),
      ],
    })
    simulation.runUntil(seconds(2))
    expect(getStore(simulation, receiver).admitted).toBe(false)
    expect(getView(simulation)).toMatchObject({ number: 2, complete: false })
    simulation.runUntil(seconds(4))
    expect(getView(simulation)).toMatchObject({ number: 3, complete: true })
  })
})
