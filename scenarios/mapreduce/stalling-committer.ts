import { pause, seconds } from 'lightcone'
import {
  type BatchWorker,
  type MapReduceBug,
  mapReduceCluster,
  wordCount,
} from 'lightcone/mapreduce'
import { generateLines } from '../big-data/sample-data.ts'

/** Four workers run one reducer each. w1 is paused for ten seconds just as it commits. */
export function stallingCommitter(planted: { bug?: MapReduceBug } = {}) {
  const hadoop = mapReduceCluster({
    files: { '/text': generateLines(8) },
    workerTimeout: seconds(2),
    jobs: [wordCount({ input: '/text', output: '/counts', reducers: 4 })],
    ...planted,
  })
  const when = ({ w1 }: Record<`w${number}`, BatchWorker>) =>
    Object.values(w1!.attempts).some(({ phase }) => phase === 'committing')
  const faults = [{ when, fault: pause('w1', { lasts: seconds(10) }) }]
  return {
    hadoop,
    world: { nodes: hadoop.nodes, machines: hadoop.machines, faults, until: seconds(12) },
  }
}
