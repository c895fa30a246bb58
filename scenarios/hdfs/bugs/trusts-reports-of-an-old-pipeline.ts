import { at, crash, scenario, seconds } from 'lightcone'
import { closedFileReadsBack, hdfsCluster, hdfsUser } from 'lightcone/hdfs'
import { slowWrite } from '../sample-files.ts'

const { nodes, machines, client } = hdfsCluster({
  racks: { r1: ['d1'], r2: ['d2', 'd3'] },
  bug: 'trusts-reports-of-an-old-pipeline',
})

export default scenario({
  title: 'A file is closed based on the report of a DataNode that dropped out of its pipeline',
  nodes: { ...nodes, writer: hdfsUser({ hdfs: client, script: slowWrite }) },
  machines,
  faults: [at(seconds(1), crash('d3'))],
  until: seconds(5),
  violates: [closedFileReadsBack],
})
