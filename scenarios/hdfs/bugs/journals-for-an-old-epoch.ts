import { at, ms, pause, scenario, seconds } from 'lightcone'
import { hdfsCluster, singleWriter } from 'lightcone/hdfs'

const { nodes, machines } = hdfsCluster({
  racks: { r1: ['d1'], r2: ['d2', 'd3'] },
  standby: true,
  heartbeat: ms(500),
  bug: 'journals-for-an-old-epoch',
})

export default scenario({
  title: 'A paused Active resumes and keeps writing the journal alongside its successor',
  nodes,
  machines,
  faults: [at(ms(700), pause('nn1', { lasts: seconds(3) }))],
  until: seconds(4),
  violates: [singleWriter],
})
