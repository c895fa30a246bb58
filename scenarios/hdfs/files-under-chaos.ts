import { chaos, cluster, ms, scenario, seconds, sometimes } from 'lightcone'
import {
  everyRequestIsAnswered,
  hdfsCluster,
  hdfsLiveness,
  hdfsReads,
  hdfsUser,
} from 'lightcone/hdfs'

const { nodes, machines, client, safety } = hdfsCluster({
  racks: { r1: ['d1', 'd2'], r2: ['d3', 'd4'], r3: ['d5'] },
  standby: true,
  heartbeat: ms(500),
  recheck: ms(100),
  timeout: seconds(2),
  softLimit: seconds(2),
  hardLimit: seconds(4),
  safeModeExtension: ms(500),
  copyTimeout: seconds(3),
  failoverAfter: seconds(1),
  rollEvery: seconds(2),
  checkpointEvery: seconds(5),
})

export default scenario({
  title: 'Users append, read, rename and delete files under chaos',
  nodes: { ...nodes, ...cluster(3, hdfsUser({ hdfs: client, operations: 7 }), 'u') },
  machines,
  network: { connections: { keepAlive: seconds(10) } },
  faults: [chaos({ every: seconds(1), lastFor: [ms(100), seconds(8)] })],
  healAt: seconds(14),
  until: seconds(45),
  holds: [...safety, ...hdfsReads, ...hdfsLiveness, everyRequestIsAnswered],
  reaches: [
    sometimes('a Standby takes over'),
    sometimes('a pipeline breaks'),
    sometimes('a DataNode is declared dead'),
    sometimes('a checkpoint is made'),
  ],
})
