import { at, crash, scenario, seconds, sometimes } from 'lightcone'
import {
  hdfsCluster,
  hdfsLiveness,
  hdfsReads,
  hdfsUser,
  noBlockLosesItsLastReplica,
  replicasAgree,
} from 'lightcone/hdfs'
import { path, slowWrite } from './sample-files.ts'

const { nodes, machines, client } = hdfsCluster({ racks: { r1: ['d1', 'd2'], r2: ['d3', 'd4'] } })

export default scenario({
  title: 'A DataNode returns with a partial block, which its old generation stamp marks as stale',
  nodes: {
    ...nodes,
    writer: hdfsUser({ hdfs: client, script: [...slowWrite, seconds(3), { type: 'read', path }] }),
  },
  machines,
  faults: [at(seconds(1), crash('d3', { lasts: seconds(3) }))],
  until: seconds(10),
  holds: [replicasAgree, noBlockLosesItsLastReplica, ...hdfsReads, ...hdfsLiveness],
  reaches: [sometimes('a stale or corrupt replica is deleted')],
})
