import { at, crash, ms, scenario, seconds, sometimes } from 'lightcone'
import {
  closedFileReadsBack,
  hdfsCluster,
  hdfsLiveness,
  hdfsReads,
  hdfsUser,
  replicasAgree,
} from 'lightcone/hdfs'
import { path, slowWrite } from './sample-files.ts'

const { nodes, machines, client } = hdfsCluster({ racks: { r1: ['d1', 'd2'], r2: ['d3', 'd4'] } })

export default scenario({
  title:
    'A DataNode dies during a write: the pipeline recovers under a new generation stamp while a reader follows',
  nodes: {
    ...nodes,
    writer: hdfsUser({ hdfs: client, script: slowWrite }),
    reader: hdfsUser({
      hdfs: client,
      script: [ms(500), { type: 'read', path }, seconds(5), { type: 'read', path }],
    }),
  },
  machines,
  faults: [at(seconds(1), crash('d3'))],
  until: seconds(10),
  holds: [replicasAgree, closedFileReadsBack, ...hdfsReads, ...hdfsLiveness],
  reaches: [
    sometimes('a DataNode joins a pipeline'),
    sometimes('a block is read while it is written'),
  ],
})
