import { pause, scenario, seconds } from 'lightcone'
import { outputCommitsOnce, sparkCluster } from 'lightcone/spark'
import { range } from '../../big-data/sample-data.ts'

const spark = sparkCluster({
  bug: 'lets-copies-commit',
  speculation: true,
  applications: [{ name: 'export', program: (sc) => sc.parallelize(range(8), 4).save('/numbers') }],
})

export default scenario({
  title: 'A task stalls as it commits, and its speculative copy commits the same partition',
  nodes: spark.nodes,
  machines: spark.machines,
  faults: [
    {
      when: ({ w2 }) => Object.values(w2!.attempts).some(({ phase }) => phase === 'committing'),
      fault: pause('w2', { lasts: seconds(2) }),
    },
  ],
  until: seconds(4),
  violates: [outputCommitsOnce],
})
