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

const { nodes, machines, client } = hdfsCluster({
  racks: { r1: ['d1'], r2: ['d2', 'd3'] },
  heartbeat: ms(500),
  softLimit: seconds(2),
})

export default scenario({
  title:
    'A writer dies; after the soft limit another client recovers the lease and appends to the flushed data',
  nodes: {
    ...nodes,
    writer: hdfsUser({ hdfs: client, script: slowWrite }),
    heir: hdfsUser({
      hdfs: client,
      script: [
        seconds(3),
        // This is refused, and begins the recovery.
        { type: 'append', path },
        seconds(1),
        { type: 'append', path },
        { type: 'write', path, records: ['three'] },
        { type: 'close', path },
        { type: 'read', path },
      ],
    }),
  },
  machines,
  faults: [at(seconds(1), crash('writer'))],
  until: seconds(5),
  holds: [replicasAgree, closedFileReadsBack, ...hdfsReads, ...hdfsLiveness],
  reaches: [sometimes('a block is recovered'), sometimes('a lease is recovered')],
})
