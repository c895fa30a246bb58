import { at, diskFault, ms, scenario, seconds, sometimes } from 'lightcone'
import { hdfsCluster, hdfsLiveness, hdfsUser, readConsistency } from 'lightcone/hdfs'
import { fileWithBlocks } from './sample-files.ts'

const { nodes, machines, client } = hdfsCluster({
  racks: { r1: ['d1'], r2: ['d2', 'd3'] },
  files: { '/data': fileWithBlocks(6) },
  heartbeat: ms(500),
})

export default scenario({
  title:
    'A reader detects bit rot by its checksum and uses another replica, and the corrupt one is replaced',
  nodes: {
    ...nodes,
    reader: hdfsUser({
      hdfs: client,
      script: [{ type: 'read', path: '/data' }, seconds(1), { type: 'read', path: '/data' }],
    }),
  },
  machines,
  faults: [at(ms(900), diskFault('d1', 'bit-rot', { lasts: ms(500) }))],
  until: seconds(4),
  holds: [readConsistency, ...hdfsLiveness],
  reaches: [sometimes('a reader finds a wrong checksum'), sometimes('a block is copied')],
})
