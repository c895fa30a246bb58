import { describe, expect, it } from 'vitest'
import { crash, ms, preferenceList, restart, seconds } from '../../../src/lightcone.ts'
import {
  cell,
  createStoreSimulation,
  findHolders,
  getResponses,
  getStore,
  getView,
  type Probe,
} from './store-simulation.ts'

const members = ['n1', 'n2', 'n3', 'n4']
const keys = Array.from({ length: 24 }, (_, index) => `k${index + 1}`)
const written: readonly Probe[] = keys.map(
  (key, index): Probe => ({
    after: index === 0 ? ms(100) : 0,
    to: 'n1',
    message: { type: 'put', key, ...cell(1) },
  }),
)
const join = { join: { id: 'n5' } } as const
const settings = { placement: 'ring', virtualNodes: 128, bug: null, replicas: 3 } as const

function getReplicasAmong(nodes: readonly string[], key: string): readonly string[] {
  return preferenceList(
    settings,
    nodes.map((id) => ({ id })),
    key,
  )
}

const moving = keys.filter((key) => getReplicasAmong([...members, 'n5'], key).includes('n5'))
const [moved] = moving as [string]

describe('a join', () => {
  const simulation = createStoreSimulation({
    members,
    others: ['n5'],
    script: written,
    changes: [{ after: seconds(1), ...join }],
  })
  simulation.runUntil(ms(900))

  it('gives the new node the keys whose preference list it is on, and removes them from displaced replicas', () => {
    for (const key of keys) expect(findHolders(simulation, members, key)).toHaveLength(3)
    simulation.runUntil(seconds(2))
    expect(getView(simulation)).toMatchObject({ number: 2, complete: true })
    expect(moving.length).toBeGreaterThan(0)
    for (const key of keys)
      expect(findHolders(simulation, [...members, 'n5'], key)).toEqual(
        [...getReplicasAmong([...members, 'n5'], key)].sort(),
      )
    expect(getStore(simulation, 'n5').received).toBe(moving.length)
  })

  it('transfers keys only to the new node', () => {
    expect(members.map((id) => getStore(simulation, id).received)).toEqual([0, 0, 0, 0])
    expect(simulation.run().stats.messages.pull?.sent).toBe(members.length)
  })
})

describe('a handover', () => {
  const others = ['n5']
  const changes = [{ after: seconds(1), ...join }]

  it('waits for all but min(R, W) − 1 of the previous members: one may be down, two may not', () => {
    const down = (nodes: readonly string[]) =>
      nodes.map((id) => ({ at: ms(900), fault: crash(id) }))
    const one = createStoreSimulation({
      members,
      others,
      script: written,
      changes,
      faults: down(['n2']),
    })
    one.runUntil(seconds(3))
    // The crashed node receives nothing in this view, but still has to report that.
    expect(getStore(one, 'n5')).toMatchObject({ transferred: true, received: moving.length })
    const two = createStoreSimulation({
      members,
      others,
      script: written,
      changes,
      faults: down(['n2', 'n3']),
    })
    two.runUntil(seconds(3))
    expect(getStore(two, 'n5').transferred).toBe(false)
    two.inject(restart('n2'))
    two.runUntil(seconds(4))
    expect(getStore(two, 'n5').transferred).toBe(true)
  })

  const halted = () =>
    createStoreSimulation({
      members,
      others,
      changes,
      faults: [{ at: ms(900), fault: crash('n2') }],
      script: [
        ...written,
        {
          after: seconds(2),
          to: 'n5',
          message: { type: 'query', operation: 'x', view: 2, key: moved },
        },
        {
          to: 'n5',
          message: { type: 'store', operation: 'x', view: 2, key: moved, cell: cell(2) },
        },
      ],
    })

  it('excludes the new node from quorums until the view is complete, but keeps the writes that it gets meanwhile', () => {
    const simulation = halted()
    simulation.runUntil(seconds(5))
    expect(getView(simulation)).toMatchObject({ number: 2, complete: false })
    expect(getResponses(simulation).slice(-2)).toEqual([null, null])
    expect(getStore(simulation, 'n5').cells[moved]).toEqual(cell(2))
  })

  it('merges transferred cells by version, so that nothing newer is overwritten', () => {
    const simulation = halted()
    simulation.runUntil(seconds(5))
    simulation.inject(restart('n2'))
    simulation.runUntil(seconds(6))
    expect(getView(simulation).complete).toBe(true)
    expect(getStore(simulation, 'n5').cells[moved]).toEqual(cell(2))
  })

  it('lets previous replicas keep their keys until the view is complete', () => {
    const simulation = halted()
    simulation.runUntil(seconds(5))
    for (const key of moving)
      for (const id of getReplicasAmong(members, key))
        expect(getStore(simulation, id).cells[key]).toBeDefined()
  })

  it('fences the previous view: a node that has handed over accepts no more of its writes', () => {
    const owner = getReplicasAmong(members, moved).find((id) => id !== 'n2')!
    const simulation = createStoreSimulation({
      members,
      others,
      changes,
      faults: [{ at: ms(900), fault: crash('n2') }],
      script: [
        ...written,
        {
          after: seconds(2),
          to: owner,
          message: { type: 'store', operation: 'x', view: 1, key: moved, cell: cell(9) },
        },
      ],
    })
    simulation.runUntil(seconds(5))
    expect(getResponses(simulation).at(-1)).toBeNull()
    expect(getStore(simulation, owner).cells[moved]).toEqual(cell(1))
  })

  it('survives a crash of the joiner in the middle of it', () => {
    const simulation = createStoreSimulation({
      members,
      others,
      script: written,
      changes,
      faults: [{ at: ms(1_008), fault: crash('n5', { lasts: ms(500) }) }],
    })
    simulation.runUntil(seconds(3))
    expect(getView(simulation)).toMatchObject({ number: 2, complete: true })
    for (const key of moving) expect(getStore(simulation, 'n5').cells[key]).toEqual(cell(1))
  })
})
