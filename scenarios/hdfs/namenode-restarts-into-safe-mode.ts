import { always, at, crash, ms, partition, scenario, seconds, sometimes } from 'lightcone'
import {
  everyRequestIsAnswered,
  hdfsCluster,
  hdfsLiveness,
  hdfsUser,
  nameNode,
  noReplicationBeforeTheThreshold,
} from 'lightcone/hdfs'
import { fileWithBlocks, path } from './sample-files.ts'

const { nodes, machines, client } = hdfsCluster({
  racks: { r1: ['d1', 'd2'], r2: ['d3', 'd4'], r3: ['d5', 'd6'] },
  files: { '/data': fileWithBlocks(12, 2) },
  heartbeat: ms(500),
  safeModeExtension: seconds(1),
})

export default scenario({
  title:
    'A restarted NameNode stays in safe mode, changing and copying nothing until the DataNodes have reported',
  nodes: {
    ...nodes,
    writer: hdfsUser({
      hdfs: client,
      script: [seconds(2), { type: 'put', path, records: ['one'] }],
    }),
  },
  machines,
  faults: [
    at(seconds(1), crash('nn1', { lasts: ms(100) })),
    at(seconds(1), partition([['nn1'], ['d2', 'd3', 'd4']], { lasts: seconds(3) })),
  ],
  until: seconds(9),
  holds: [
    noReplicationBeforeTheThreshold,
    always('nothing is copied', nameNode, ([nn1]) => Object.keys(nn1!.pending).length === 0),
    ...hdfsLiveness,
    everyRequestIsAnswered,
  ],
  reaches: [sometimes('a change waits for safe mode to end')],
})
