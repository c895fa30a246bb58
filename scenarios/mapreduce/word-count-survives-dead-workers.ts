import { crashes, megabytes, ms, scenario, seconds, sometimes } from 'lightcone'
import {
  everyJobSucceeds,
  mapReduceCluster,
  mapReduceSafety,
  outputAtEnd,
  wordCount,
} from 'lightcone/mapreduce'

const hadoop = mapReduceCluster({
  files: { '/in/file01': ['Hello World Bye World'], '/in/file02': ['Hello Hadoop Goodbye Hadoop'] },
  scale: megabytes(2),
  jobs: [wordCount({ input: '/in', output: '/counts' })],
})

export default scenario({
  title: 'Workers keep crashing, and the word counts equal those of a sequential run',
  nodes: hadoop.nodes,
  machines: hadoop.machines,
  faults: [
    crashes({
      nodes: hadoop.workers,
      atMost: 3,
      every: seconds(1),
      downFor: [ms(100), seconds(2)],
    }),
  ],
  healAt: seconds(15),
  until: seconds(35),
  holds: [
    ...mapReduceSafety(hadoop),
    everyJobSucceeds,
    outputAtEnd(
      'the counts are right',
      hadoop,
      '/counts',
      (counts) => counts.join(' ') === 'Bye,1 Goodbye,1 Hadoop,2 Hello,2 World,2',
    ),
  ],
  reaches: [sometimes('a completed map runs again')],
})
