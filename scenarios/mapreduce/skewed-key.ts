import { megabytes, scenario, seconds, sometimes } from 'lightcone'
import {
  everyJobSucceeds,
  mapReduceCluster,
  mapReduceJob,
  mapReduceSafety,
} from 'lightcone/mapreduce'
import { range } from '../big-data/sample-data.ts'

// lightcone sweep mapreduce/skewed-key --vary reducers=1,2,4,8 --vary hotPercent=0,80 --measure
// "job time"
export default scenario({ reducers: 3, hotPercent: 80 }, ({ reducers, hotPercent }) => {
  const hadoop = mapReduceCluster({
    files: { '/clicks': range(100) },
    scale: 200_000,
    hdfs: { blockSize: megabytes(40) },
    measured: true,
    jobs: [
      mapReduceJob<number, number, number>({
        name: 'visitors',
        input: '/clicks',
        output: '/visitors',
        reducers,
        map: (visitor, { emit }) => emit(visitor < hotPercent ? 0 : visitor % 8, visitor),
        reduce: (page, visitors, { emit }) => emit(page, new Set(visitors).size),
      }),
    ],
  })
  return {
    title:
      'Most clicks are on one page, so one reducer has most of the work, and its backup is just as slow',
    nodes: hadoop.nodes,
    machines: hadoop.machines,
    until: seconds(15),
    holds: [...mapReduceSafety(hadoop), everyJobSucceeds],
    reaches: [sometimes('a backup attempt is launched')],
  }
})
