import { at, ms, pause, scenario, seconds, sometimes } from 'lightcone'
import {
  closedFileReadsBack,
  hdfsCluster,
  hdfsLiveness,
  hdfsReads,
  hdfsUser,
  noNamespaceChangeLost,
  singleWriter,
} from 'lightcone/hdfs'
import { path, slowWrite } from './sample-files.ts'

const { nodes, machines, client } = hdfsCluster({
  racks: { r1: ['d1'], r2: ['d2', 'd3'] },
  standby: true,
  heartbeat: ms(500),
})

export default scenario({
  title:
    'The Active pauses during a write; the Standby closes the file, and the old Active is fenced when it resumes',
  nodes: {
    ...nodes,
    writer: hdfsUser({ hdfs: client, script: [...slowWrite, { type: 'read', path }] }),
  },
  machines,
  faults: [at(seconds(1), pause('nn1', { lasts: seconds(4) }))],
  until: seconds(6),
  holds: [singleWriter, noNamespaceChangeLost, closedFileReadsBack, ...hdfsReads, ...hdfsLiveness],
  reaches: [sometimes('a Standby takes over'), sometimes('an Active loses the journal')],
})
