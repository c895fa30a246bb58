import {
  cluster,
  counterModel,
  counterStore,
  counterWorkload,
  linearizable,
  logClient,
  percent,
  scenario,
  seconds,
} from 'lightcone'
import { raft } from 'lightcone/raft'

const client = logClient({ servers: ['n1', 'n2', 'n3'], workload: counterWorkload() })

export default scenario({
  title:
    'A replicated counter without deduplication counts an addition twice when its response is lost',
  nodes: {
    ...cluster(3, raft({ machine: counterStore, bug: 'no-sessions' })),
    ...cluster(2, client, 'c'),
  },
  network: { loss: percent(10) },
  until: seconds(10),
  violates: [linearizable(counterModel())],
})
