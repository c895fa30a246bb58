import { describe, expect, it } from 'vitest'
import {
  at,
  cluster,
  constant,
  crash,
  delayMessages,
  isolate,
  keyValueClient,
  membershipService,
  ms,
  registerWorkload,
  restart,
  Simulation,
  scenario,
  seconds,
  simulate,
  storeAdministrator,
  storeInvariants,
  storeNode,
  storeSafety,
  UsageError,
  wipe,
} from '../../../src/lightcone.ts'
import { cases } from '../../cases.ts'
import { createStoreSimulation, getService, getStore, getView } from './store-simulation.ts'

const members = ['n1', 'n2', 'n3', 'n4']

function names(simulation: Parameters<typeof getView>[0]): string[] {
  return getView(simulation).members.map(({ id }) => id)
}

describe('the membership service', () => {
  it('begins with view 1, which nodes install as soon as they have said hello', () => {
    const simulation = createStoreSimulation({ members })
    simulation.runUntil(ms(50))
    expect(getView(simulation)).toMatchObject({ number: 1, complete: true })
    for (const id of members) {
      expect(getStore(simulation, id).view?.number).toBe(1)
      expect(getStore(simulation, id).admitted).toBe(true)
    }
  })

  it('makes one change at a time: the next view begins when the last is complete', () => {
    const simulation = createStoreSimulation({
      members,
      others: ['n5', 'n6'],
      changes: [
        { after: ms(500), join: { id: 'n5' } },
        { after: 0, leave: 'n1' },
        { after: 0, join: { id: 'n6' } },
      ],
      faults: [{ at: ms(400), fault: crash('n5') }],
    })
    simulation.runUntil(seconds(2))
    expect(getView(simulation)).toMatchObject({ number: 2, complete: false })
    expect(getService(simulation).queue).toEqual([{ leave: 'n1' }, { join: { id: 'n6' } }])
    simulation.inject(restart('n5'))
    simulation.runUntil(seconds(4))
    expect(getView(simulation)).toMatchObject({ number: 4, complete: true })
    expect(names(simulation)).toEqual(['n2', 'n3', 'n4', 'n5', 'n6'])
  })

  it('ignores the join of a member, the leave of a non-member, and a leave that would break the replication factor', () => {
    const simulation = createStoreSimulation({
      members,
      others: ['n5'],
      changes: [
        { after: ms(500), join: { id: 'n1' } },
        { after: 0, leave: 'n5' },
        { after: 0, leave: 'n4' },
        { after: 0, leave: 'n3' },
      ],
    })
    simulation.runUntil(seconds(2))
    expect(getView(simulation)).toMatchObject({ number: 2, complete: true })
    expect(names(simulation)).toEqual(['n1', 'n2', 'n3'])
  })

  it('lets a member leave that loses its disk again during every rebuild', () => {
    const simulation = createStoreSimulation({
      members,
      store: { virtualNodes: 4 },
      changes: [{ after: ms(500), leave: 'n1' }],
      faults: [
        { at: ms(100), fault: delayMessages({ type: 'pull', by: ms(200), count: 1e6 }) },
        ...Array.from({ length: 60 }, (_, index) => ({
          at: ms(100 * (index + 2)),
          fault: wipe('n1', { lasts: ms(5) }),
        })),
      ],
    })
    simulation.runUntil(seconds(6))
    expect(names(simulation)).toEqual(['n2', 'n3', 'n4'])
    expect(getView(simulation).complete).toBe(true)
  })

  it('lets a member leave whose endless rebuilds wait only for another member', () => {
    const simulation = createStoreSimulation({
      members,
      store: { virtualNodes: 4 },
      changes: [{ after: ms(500), leave: 'n1' }],
      faults: [
        {
          at: ms(100),
          fault: delayMessages({ from: ['n2'], to: ['membership'], by: ms(480), count: 1e6 }),
        },
        ...Array.from({ length: 30 }, (_, index) => ({
          at: ms(310 * (index + 1)),
          fault: wipe('n1', { lasts: ms(5) }),
        })),
      ],
    })
    simulation.runUntil(seconds(8))
    expect(names(simulation)).toEqual(['n2', 'n3', 'n4'])
    expect(getView(simulation).complete).toBe(true)
  })

  it('awaits the transfer of a joiner that lost its disk, left and joined again', () => {
    const simulation = createStoreSimulation({
      members: [...members, 'n5'],
      others: ['n6'],
      store: { replicas: 5, virtualNodes: 4 },
      changes: [
        { after: ms(500), join: { id: 'n6' } },
        { after: ms(500), leave: 'n6' },
        { after: 0, join: { id: 'n6' } },
        { after: 0, leave: 'n1' },
      ],
      faults: [
        at(0, delayMessages({ from: ['n1'], type: 'transferred', by: seconds(9), count: 1e6 })),
        at(0, delayMessages({ from: ['n6'], type: 'pull', by: seconds(1), count: 1e6 })),
        // The loss of n6 is confirmed, and that of n1 never is, so the join stays incomplete.
        at(ms(700), wipe('n1', { lasts: ms(5) })),
        at(ms(750), crash('n1')),
        at(ms(900), wipe('n6', { lasts: ms(5) })),
      ],
      holds: storeInvariants,
    })
    simulation.runUntil(seconds(12))
    expect(simulation.violations).toEqual([])
    expect(names(simulation)).toEqual(['n2', 'n3', 'n4', 'n5', 'n6'])
    expect(getView(simulation).complete).toBe(true)
  })

  it('applies a retried request only once', () => {
    const simulation = createStoreSimulation({
      members,
      others: ['n5'],
      script: [
        {
          after: ms(500),
          to: 'membership',
          message: { type: 'change', sequence: 1, change: { leave: 'n4' } },
        },
        {
          to: 'membership',
          message: { type: 'change', sequence: 2, change: { join: { id: 'n4' } } },
        },
        {
          after: ms(500),
          to: 'membership',
          message: { type: 'change', sequence: 1, change: { leave: 'n4' } },
        },
      ],
    })
    simulation.runUntil(seconds(2))
    expect(names(simulation)).toEqual(['n1', 'n2', 'n3', 'n4'])
    expect(getView(simulation).number).toBe(3)
  })

  it('resumes a change after crashing in the middle of it', () => {
    const simulation = createStoreSimulation({
      members,
      others: ['n5'],
      changes: [{ after: ms(500), join: { id: 'n5' } }],
      faults: [{ at: ms(507), fault: crash('membership', { lasts: seconds(1) }) }],
    })
    simulation.runUntil(ms(1_400))
    expect(getView(simulation)).toMatchObject({ number: 2, complete: false })
    simulation.runUntil(seconds(3))
    expect(getView(simulation)).toMatchObject({ number: 2, complete: true })
  })

  it('eventually delivers a new view to a node that missed it', () => {
    const simulation = createStoreSimulation({
      members,
      changes: [{ after: ms(500), leave: 'n4' }],
      faults: [{ at: ms(400), fault: isolate('n4', { lasts: seconds(1) }) }],
    })
    simulation.runUntil(ms(1_300))
    expect(getView(simulation)).toMatchObject({ number: 2, complete: true })
    expect(getStore(simulation, 'n4').view?.number).toBe(1)
    simulation.runUntil(seconds(2))
    expect(getStore(simulation, 'n4').view).toMatchObject({ number: 2, complete: true })
  })

  it('readmits a member that lost its disk in a new view, in which it gets all its keys again', () => {
    const simulation = createStoreSimulation({
      members,
      faults: [{ at: ms(500), fault: wipe('n2', { lasts: ms(100) }) }],
    })
    simulation.runUntil(ms(604))
    expect(getStore(simulation, 'n2').admitted).toBe(false)
    simulation.runUntil(seconds(2))
    expect(getView(simulation)).toMatchObject({ number: 2, complete: true, rebuilding: ['n2'] })
    expect(names(simulation)).toEqual(members)
    expect(getStore(simulation, 'n2').admitted).toBe(true)
  })

  it('admits without a rebuild a node that lost its disk while it was not a member', () => {
    const simulation = createStoreSimulation({
      members,
      others: ['n5'],
      faults: [{ at: ms(500), fault: wipe('n5', { lasts: ms(100) }) }],
    })
    simulation.runUntil(seconds(2))
    expect(getView(simulation).number).toBe(1)
    expect(getStore(simulation, 'n5').admitted).toBe(true)
  })

  it('does not wait for a node that lost its disk mid-change, and rebuilds it in the next view', () => {
    const simulation = createStoreSimulation({
      members,
      others: ['n5'],
      changes: [{ after: ms(500), join: { id: 'n5' } }],
      faults: [
        { at: ms(400), fault: crash('n5') },
        { at: ms(700), fault: wipe('n2', { lasts: ms(100) }) },
      ],
    })
    simulation.runUntil(seconds(2))
    expect(getView(simulation)).toMatchObject({ number: 2, complete: false, rebuilding: [] })
    simulation.inject(restart('n5'))
    simulation.runUntil(seconds(4))
    expect(getView(simulation)).toMatchObject({ number: 3, complete: true, rebuilding: ['n2'] })
  })

  // Found by a seed that wiped one disk twice within 2 ms: the second incarnation's messages
  // overtook the first's.
  it('handles the first messages of two incarnations of a node in either order', () => {
    for (let seed = 0; seed < cases(200); seed++) {
      const simulation = createStoreSimulation({
        members,
        seed,
        faults: [
          { at: ms(500), fault: wipe('n4', { lasts: ms(1) }) },
          { at: ms(502), fault: wipe('n4', { lasts: ms(1) }) },
        ],
      })
      simulation.runUntil(seconds(3))
      expect(getView(simulation).complete).toBe(true)
      expect(getService(simulation).queue).toEqual([])
      expect(getStore(simulation, 'n4').admitted).toBe(true)
      expect(getStore(simulation, 'n4').view).toEqual(getView(simulation))
    }
  })

  it('rejects fewer members than replicas, and invalid names', () => {
    const nodes = (list: readonly string[]) => () => createStoreSimulation({ members: list })
    expect(nodes(['n1', 'n2'])).toThrow(UsageError)
    expect(nodes(['n1', 'n1', 'n2'])).toThrow(UsageError)
  })

  it('refuses members that the scenario does not have', () => {
    const nodes = {
      membership: membershipService({ members: ['n1', 'n2', 'n9'] }),
      ...cluster(3, storeNode({ membership: 'membership' })),
    }
    const { violations } = simulate(scenario({ title: 'a stranger', nodes, until: seconds(1) }), {
      seed: 1,
    })
    expect(violations[0]).toMatchObject({
      property: 'no-crash',
      message: expect.stringContaining("got 'n9'"),
    })
  })
})

it.each([
  ['the rebuild of another member', [], [at(ms(900), wipe('n1', { lasts: ms(10) }))], 5],
  ['its own rebuild', [], [at(ms(497), wipe('n6', { lasts: ms(1) }))], 5],
  ['a join', [{ after: seconds(1), join: { id: 'n7' } }], [], 6],
  ['the leave of another member', [{ after: seconds(1), leave: 'n5' }], [], 4],
])('a dead store node leaves although it blocks %s', (_name, earlier, faults, size) => {
  const members = ['n1', 'n2', 'n3', 'n4', 'n5', 'n6']
  const quorums = { replicas: 4, readQuorum: 2, writeQuorum: 3 }
  const world = scenario({
    title: 'A member dies during a change',
    network: { latency: constant(ms(1)) },
    nodes: {
      membership: membershipService({ members, replicas: 4 }),
      ...cluster(7, storeNode({ membership: 'membership', ...quorums, virtualNodes: 2 })),
      admin: storeAdministrator({
        membership: 'membership',
        changes: [...earlier, { after: seconds(1), leave: 'n6' }],
      }),
      client: keyValueClient({
        servers: ['n1', 'n2', 'n3'],
        workload: registerWorkload({ keys: 3 }),
        operations: 12,
      }),
    },
    faults: [...faults, at(ms(501), crash('n6'))],
    until: seconds(7),
    holds: [...storeSafety, ...storeInvariants],
  })
  const simulation = new Simulation(world, { seed: 1 })
  expect(simulation.run().violations).toEqual([])
  expect(getView(simulation)).toMatchObject({ complete: true, baseNumber: 1 })
  expect(getView(simulation).members).toHaveLength(size)
})
