import { scenario, seconds } from 'lightcone'
import { isrModel, strongIsr, weakIsr } from 'lightcone/kafka'

export default scenario({
  title: 'Since KIP-320, every replica in the ISR has all committed records, in any order of steps',
  nodes: { partition: isrModel({ replicas: 2, replication: 'kip-320' }) },
  until: seconds(2),
  holds: [weakIsr, strongIsr],
  verify: {},
})
