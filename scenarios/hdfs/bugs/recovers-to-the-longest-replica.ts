import { at, crash, ms, partition, scenario, seconds } from 'lightcone'
import { hdfsCluster, hdfsUser, replicasAgree } from 'lightcone/hdfs'
import { path, slowWrite } from '../sample-files.ts'

const { nodes, machines, client } = hdfsCluster({
  racks: { r1: ['d1'], r2: ['d2', 'd3'] },
  heartbeat: ms(500),
  bug: 'recovers-to-the-longest-replica',
})

export default scenario({
  title:
    'The writer dies with a packet stuck in the pipeline, and the block is recovered to a length that some replicas lack',
  nodes: {
    ...nodes,
    writer: hdfsUser({ hdfs: client, script: slowWrite }),
    heir: hdfsUser({ hdfs: client, script: [seconds(4), { type: 'recoverLease', path }] }),
  },
  machines,
  faults: [
    at(seconds(2), partition([['d1'], ['d2', 'd3']], { lasts: seconds(2) })),
    at(ms(2_500), crash('writer')),
  ],
  until: seconds(6),
  violates: [replicasAgree],
})
