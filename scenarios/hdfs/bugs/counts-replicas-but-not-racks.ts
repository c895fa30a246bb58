import { at, crash, ms, scenario, seconds } from 'lightcone'
import { hdfsCluster, hdfsUser, survivesTheLossOfARack } from 'lightcone/hdfs'
import { path } from '../sample-files.ts'

const { nodes, machines, client } = hdfsCluster({
  racks: { r1: ['d1', 'd2', 'd3'], r2: ['d4'] },
  heartbeat: ms(500),
  bug: 'counts-replicas-but-not-racks',
})

export default scenario({
  title: 'A block that was written while one rack was down stays on a single rack',
  nodes: {
    ...nodes,
    writer: hdfsUser({ hdfs: client, script: [{ type: 'put', path, records: ['one'] }] }),
  },
  machines,
  faults: [at(0, crash({ rack: 'r2' }, { lasts: seconds(2) }))],
  until: seconds(5),
  violates: [survivesTheLossOfARack],
})
