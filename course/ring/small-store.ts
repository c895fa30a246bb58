import { cluster, keyValueClient, ms, registerWorkload, type Scenario, seconds } from 'lightcone'
import type * as edition from '../editions/ring.ts'
import world from '../editions/ring.ts'

const nodes = ['n1', 'n2', 'n3', 'n4', 'n5']
const client = keyValueClient({
  servers: ['c1', 'c2', 'c3'],
  workload: registerWorkload({ keys: 1 }),
  operations: 10,
  thinkTime: [0, ms(20)],
})

/** The scenario of `editions/ring.ts`, with a smaller workload. */
export const smallStore = ({ store, coordinator, ringOf }: typeof edition): Scenario => ({
  ...world,
  nodes: {
    ...cluster(5, store()),
    ...cluster(3, coordinator({ ring: ringOf(nodes) }), 'c'),
    ...cluster(3, client, 'client'),
  },
  healAt: seconds(2),
  until: seconds(8),
})
