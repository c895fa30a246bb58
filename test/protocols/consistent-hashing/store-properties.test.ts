import { describe, expect, it } from 'vitest'
import {
  allReachTheLastView,
  cluster,
  everyKeyOnItsReplicas,
  loadSpreadWithinBound,
  membershipService,
  ms,
  type Property,
  type Run,
  type StoreOptions,
  scenario,
  seconds,
  simulate,
  storeAdministrator,
  storeLiveness,
  storeNode,
  storeSafety,
} from '../../../src/lightcone.ts'
import { cell, probe } from './store-simulation.ts'

/** Four members and a fifth that joins, with a key written to only two nodes. */
function run(property: Property, store: Partial<StoreOptions> = {}): Run {
  const nodes = {
    membership: membershipService({ members: ['n1', 'n2', 'n3', 'n4'] }),
    ...Object.fromEntries(
      ['n1', 'n2', 'n3', 'n4', 'n5'].map((id) => [
        id,
        storeNode({ membership: 'membership', ...store }),
      ]),
    ),
    administrator: storeAdministrator({
      membership: 'membership',
      changes: [{ after: seconds(1), join: { id: 'n5' } }],
    }),
    probe: probe({
      script: [
        {
          after: ms(100),
          to: 'n1',
          message: { type: 'store', operation: 'x', view: 1, key: 'k', cell: cell(1) },
        },
        {
          to: 'n2',
          message: { type: 'store', operation: 'x', view: 1, key: 'k', cell: cell(1) },
        },
      ],
    }),
  }
  const world = scenario({
    title: 'five nodes',
    nodes,
    healAt: seconds(3),
    until: seconds(5),
    holds: [property],
  })
  return simulate(world, { seed: 1 })
}

const getFirstMessage = ({ violations }: Run) => violations[0]?.message ?? null

describe('the properties of the store', () => {
  it('have the names that the planted bugs refer to', () => {
    expect(storeSafety.map(({ name }) => name)).toEqual([
      'linearizability',
      'no acknowledged write lost',
      'replication factor',
      'same members, same placement',
      'bounded movement',
      'load spread',
    ])
    expect(storeLiveness().map(({ name }) => name)).toEqual([
      'all nodes reach the last view',
      'every key on its replicas',
    ])
  })

  it.each(storeSafety.slice(1).map((property) => [property.name, property] as const))(
    '%s is exercised in a run and holds',
    (_name, property) => {
      const done = run(property)
      expect(getFirstMessage(done)).toBeNull()
      if (property.name !== 'no acknowledged write lost')
        expect(done.properties[0]!.exercised).toBeGreaterThan(10)
    },
  )

  it('require every key on its replicas, which fails without anti-entropy', () => {
    expect(getFirstMessage(run(everyKeyOnItsReplicas()))).toBeNull()
    expect(getFirstMessage(run(everyKeyOnItsReplicas(), { repairEvery: seconds(60) }))).toMatch(
      /not true in the 2 s after healAt \(\d+ s\): n\d lacks the version of k that n[12] has/,
    )
  })

  it('require all nodes in the last view, and name those that have not reached it', () => {
    expect(getFirstMessage(run(allReachTheLastView()))).toBeNull()
    const soon = scenario({
      title: 'too early for anybody to have heard of a view',
      nodes: {
        membership: membershipService({ members: ['n1', 'n2', 'n3'] }),
        ...cluster(3, storeNode({ membership: 'membership' })),
      },
      healAt: 0,
      until: ms(1) / 10,
      holds: [allReachTheLastView()],
    })
    expect(getFirstMessage(simulate(soon, { seed: 1 }))).toMatch(
      /n1, n2, n3 have not reached view 1/,
    )
  })

  it("check load spread against each placement's published bound", () => {
    for (const placement of ['ring', 'rendezvous', 'maglev', 'jump', 'modulo'] as const)
      expect(getFirstMessage(run(loadSpreadWithinBound, { placement }))).toBeNull()
  })
})
