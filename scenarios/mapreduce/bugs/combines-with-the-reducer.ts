import { scenario, seconds } from 'lightcone'
import { mapReduceCluster, mapReduceJob, outputEqualsSequential } from 'lightcone/mapreduce'

const hadoop = mapReduceCluster({
  bug: 'combines-with-the-reducer',
  files: { '/readings/monday': [0, 10, 20], '/readings/tuesday': [50] },
  jobs: [
    mapReduceJob<number, string, number>({
      name: 'mean',
      input: '/readings',
      output: '/mean',
      map: (reading, { emit }) => emit('mean', reading),
      reduce: (key, readings, { emit }) =>
        emit(key, readings.reduce((a, b) => a + b) / readings.length),
    }),
  ],
})

export default scenario({
  title: 'The reducer serves as the combiner, and a mean of means is not the mean',
  nodes: hadoop.nodes,
  machines: hadoop.machines,
  until: seconds(2),
  violates: [outputEqualsSequential(hadoop)],
})
