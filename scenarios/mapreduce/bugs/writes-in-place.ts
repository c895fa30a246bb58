import { partition, scenario, seconds } from 'lightcone'
import { mapReduceCluster, outputEqualsSequential, wordCount } from 'lightcone/mapreduce'
import { generateLines } from '../../big-data/sample-data.ts'

const hadoop = mapReduceCluster({
  bug: 'writes-in-place',
  files: { '/text': generateLines(4) },
  jobs: [wordCount({ input: '/text', output: '/counts', reducers: 4 })],
  hdfs: { blockSize: 20 },
})

export default scenario({
  title:
    'A reducer is lost while writing directly to the output, and its partial file remains beside that of its retry',
  nodes: hadoop.nodes,
  machines: hadoop.machines,
  faults: [
    {
      when: ({ w1 }) =>
        Object.values(w1!.attempts).some(
          ({ phase, task }) => phase === 'writing' && task.output.to === 'file',
        ),
      fault: partition([['w1'], ['master']]),
    },
  ],
  until: seconds(6),
  violates: [outputEqualsSequential(hadoop)],
})
