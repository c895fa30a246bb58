import { at, crash, ms, partition, scenario, seconds } from 'lightcone'
import { hdfsCluster, noReplicationBeforeTheThreshold } from 'lightcone/hdfs'
import { fileWithBlocks } from '../sample-files.ts'

const { nodes, machines } = hdfsCluster({
  racks: { r1: ['d1', 'd2'], r2: ['d3', 'd4'], r3: ['d5', 'd6'] },
  files: { '/data': fileWithBlocks(12, 2) },
  heartbeat: ms(500),
  bug: 'skips-safe-mode',
})

export default scenario({
  title: 'A restarted NameNode re-replicates blocks whose DataNodes are merely slow to report',
  nodes,
  machines,
  faults: [
    at(seconds(1), crash('nn1', { lasts: ms(100) })),
    at(seconds(1), partition([['nn1'], ['d2', 'd3', 'd4']], { lasts: seconds(3) })),
  ],
  until: seconds(4),
  violates: [noReplicationBeforeTheThreshold],
})
