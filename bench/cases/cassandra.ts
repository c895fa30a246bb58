import { cassandra, cassandraClient } from '../../src/entries/cassandra.ts'
import {
  chaos,
  cluster,
  linearizable,
  ms,
  registerModel,
  scenario,
  seconds,
  simulate,
} from '../../src/index.ts'
import { nanosecondsPer } from '../stopwatch.ts'

const nodes = ['n1', 'n2', 'n3', 'n4', 'n5']

const benchScenario = scenario({
  title: 'Cassandra under chaos',
  nodes: {
    ...cluster(5, cassandra({ timeout: ms(300) })),
    ...cluster(4, cassandraClient({ nodes, operations: 25, timeout: ms(500) }), 'client'),
  },
  faults: [chaos()],
  healAt: seconds(7),
  until: seconds(10),
  holds: [linearizable(registerModel())],
})

/** Nanoseconds per seed for five nodes, ten virtual seconds and a hundred statements. */
export function cassandraChaos(): number {
  let seed = 0
  return nanosecondsPer(() => {
    simulate(benchScenario, { seed: ++seed })
    return 1
  }, 3_000)
}
