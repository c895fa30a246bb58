import { at, eventually, minutes, scenario, seconds, sometimes, wipe } from 'lightcone'
import { hdfsCluster, hdfsLiveness, hdfsUser } from 'lightcone/hdfs'
import { fileWithBlocks } from './sample-files.ts'

const { nodes, machines, client } = hdfsCluster({
  racks: { r1: ['d1', 'd2'], r2: ['d3', 'd4'], r3: ['d5', 'd6'] },
  files: { '/data': fileWithBlocks(6) },
  recheck: seconds(1),
})

export default scenario({
  title:
    'A rack is lost with all its disks; the file can still be read, and every block gets its three replicas back',
  nodes: {
    ...nodes,
    reader: hdfsUser({ hdfs: client, script: [seconds(2), { type: 'read', path: '/data' }] }),
  },
  machines,
  network: { connections: { keepAlive: minutes(1) } },
  faults: [at(seconds(1), wipe({ rack: 'r2' }))],
  until: seconds(54),
  holds: [
    ...hdfsLiveness,
    eventually(
      'the file is read whole',
      hdfsUser,
      ([reader]) => reader?.answer?.type === 'records' && reader.answer.records.length === 6,
    ),
  ],
  reaches: [sometimes('a DataNode is declared dead'), sometimes('a block is copied')],
})
