import { ms, scenario, seconds, sometimes, wipe } from 'lightcone'
import { hdfsCluster, hdfsLiveness, hdfsUser } from 'lightcone/hdfs'
import { fileWithBlocks } from './sample-files.ts'

const { nodes, machines, client } = hdfsCluster({
  racks: { r1: ['d1'], r2: ['d2', 'd3'] },
  files: { '/data': fileWithBlocks(12, 1) },
  heartbeat: ms(500),
})

export default scenario({
  title:
    'A DataNode is switched off once its blocks are elsewhere, so even a file with one replica loses nothing',
  nodes: {
    ...nodes,
    admin: hdfsUser({ hdfs: client, script: [{ type: 'decommission', node: 'd1' }] }),
  },
  machines,
  faults: [{ when: ({ nn1 }) => nn1.dataNodes.d1?.isDecommissioned === true, fault: wipe('d1') }],
  until: seconds(4),
  holds: hdfsLiveness,
  reaches: [sometimes('a block is copied'), sometimes('a DataNode is decommissioned')],
})
