import { cluster, ms, percent, registerWorkload, scenario, seconds, uniform } from 'lightcone'
import { chubbyCluster, chubbyFileClient } from 'lightcone/chubby'

const { nodes, client, safety } = chubbyCluster({
  servers: 1,
  bug: 'counts-an-old-acknowledgement',
})
const workload = registerWorkload({ keys: 1 })

export default scenario({
  title: 'A late acknowledgement makes the master forget a newer cached copy',
  nodes: {
    ...nodes,
    ...cluster(
      3,
      chubbyFileClient({
        servers: client.servers!,
        workload,
        operations: 40,
        thinkTime: [0, ms(20)],
      }),
      'c',
    ),
  },
  network: { latency: uniform(ms(1), ms(20)), loss: percent(10) },
  until: seconds(20),
  violates: safety.filter(({ name }) => name === 'cached copies are current'),
})
