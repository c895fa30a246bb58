import { crash, megabytes, seconds } from 'lightcone'
import {
  type MapReduceBug,
  type MapReduceMaster,
  mapReduceCluster,
  wordCount,
} from 'lightcone/mapreduce'
import { generateLines } from '../big-data/sample-data.ts'

/**
 * Four workers run one map each. w1 crashes permanently after finishing its map, before any reducer
 * starts.
 */
export function dyingWorker(planted: { bug?: MapReduceBug } = {}) {
  const hadoop = mapReduceCluster({
    files: { '/text': generateLines(8) },
    scale: megabytes(1),
    hdfs: { blockSize: megabytes(40), replication: 4 },
    slowStart: 1,
    jobs: [wordCount({ input: '/text', output: '/counts' })],
    ...planted,
  })
  const when = ({ master }: { master: MapReduceMaster }) =>
    master.running[0]?.mapOutputs.some((output) => output?.worker === 'w1') ?? false
  const { nodes, machines } = hadoop
  return {
    hadoop,
    world: { nodes, machines, faults: [{ when, fault: crash('w1') }], until: seconds(20) },
    when,
  }
}
