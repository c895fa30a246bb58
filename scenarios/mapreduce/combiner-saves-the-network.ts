import { scenario, seconds } from 'lightcone'
import {
  everyJobSucceeds,
  mapReduceCluster,
  mapReduceSafety,
  outputAtEnd,
  wordCount,
} from 'lightcone/mapreduce'
import { commodityHardware, generateLines } from '../big-data/sample-data.ts'

const { combine: _, ...plain } = wordCount({ name: 'plain', input: '/text', output: '/plain' })

const hadoop = mapReduceCluster({
  files: { '/text/a': generateLines(20), '/text/b': generateLines(20) },
  scale: 50_000,
  jobs: [plain, wordCount({ name: 'combined', input: '/text', output: '/combined' })],
})

export default scenario({
  title: 'With a combiner each map sends one count for each word, a tenth of the records',
  nodes: hadoop.nodes,
  machines: hadoop.machines,
  hardware: commodityHardware,
  until: seconds(12),
  holds: [
    ...mapReduceSafety(hadoop),
    everyJobSucceeds,
    outputAtEnd(
      '200 records are shuffled without it',
      hadoop,
      '/plain',
      (_, counters) => counters['shuffled records'] === 200,
    ),
    outputAtEnd(
      '20 are with it',
      hadoop,
      '/combined',
      (_, counters) => counters['shuffled records'] === 20,
    ),
  ],
})
