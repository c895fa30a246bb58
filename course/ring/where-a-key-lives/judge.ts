import { always, defineNode, monotonicity, ms, replicationFactor, scenario } from 'lightcone'
import { fillIn } from 'lightcone/course'
import type * as edition from '../../editions/ring.ts'

const keys = Array.from({ length: 200 }, (_, index) => `key ${index}`)
const nodes = ['n1', 'n2', 'n3', 'n4', 'n5']
const replicas = 3

/** A placeholder node: placement depends only on the names, so nothing needs to run. */
const map = defineNode('map', { initial: () => ({}) })

export default fillIn<typeof edition>({
  seeds: 1,
  world({ ringOf, preferenceList }) {
    const createPlacement = (members: readonly string[]) => {
      const ring = ringOf(members)
      return {
        nodes: members,
        place: (key: string, count: number) => preferenceList(ring, key, count),
      }
    }
    const holds = (name: string, problem: () => string | null) =>
      always(name, map, () => problem() ?? true)
    return scenario({
      title: 'A ring of five nodes, of which one has just joined',
      nodes: { map: map() },
      until: ms(1),
      holds: [
        holds('each key is on three nodes', () =>
          replicationFactor(createPlacement(nodes), keys, replicas),
        ),
        holds('a node that joins only takes keys', () =>
          monotonicity(createPlacement(nodes.slice(1)), createPlacement(nodes), keys, replicas),
        ),
      ],
    })
  },
})
