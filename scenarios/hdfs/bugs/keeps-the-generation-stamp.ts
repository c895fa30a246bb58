import { at, crash, scenario, seconds } from 'lightcone'
import { hdfsCluster, hdfsUser, replicasAgree } from 'lightcone/hdfs'
import { slowWrite } from '../sample-files.ts'

const { nodes, machines, client } = hdfsCluster({
  racks: { r1: ['d1'], r2: ['d2', 'd3'] },
  bug: 'keeps-the-generation-stamp',
})

export default scenario({
  title: 'A partial replica has the same generation stamp as the complete one',
  nodes: { ...nodes, writer: hdfsUser({ hdfs: client, script: slowWrite }) },
  machines,
  faults: [at(seconds(1), crash('d3'))],
  until: seconds(5),
  violates: [replicasAgree],
})
