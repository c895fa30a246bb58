import { cluster, registerWorkload } from 'lightcone'
import { program } from 'lightcone/host'

const workload = registerWorkload({ keys: 1 })

const client = program('./client.ts', {
  client: true,
  env: { STORE: 'http://store:8080' },
  operations: (random, { self }) =>
    Array.from({ length: 12 }, (_, index) => workload.next(random, self, index + 1)),
})

/** Two clients of the node `store`. */
export const clients = cluster(2, client, 'c')
