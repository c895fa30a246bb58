import { chaos, crashes, ms, scenario, seconds, sometimes } from 'lightcone'
import {
  everyJobSucceeds,
  haltonFiles,
  haltonPi,
  invertedIndex,
  mapReduceCluster,
  outputAtEnd,
  teraGen,
  teraSort,
  teraValidate,
} from 'lightcone/mapreduce'

const rows = teraGen(10)

const hadoop = mapReduceCluster({
  files: {
    '/rows/a': rows.slice(0, 5),
    '/rows/b': rows.slice(5),
    '/texts/a': [['hamlet', 'to be or not to be']],
    '/texts/b': [['song', 'let it be']],
    ...haltonFiles('/points', 2, 5),
  },
  scale: 50_000,
  taskOverhead: ms(500),
  policy: 'fair',
  preemptAfter: seconds(1),
  localityWait: ms(300),
  workerTimeout: seconds(2),
  jobs: [
    teraSort({ input: '/rows', output: '/sorted', reducers: 2, sample: rows }),
    invertedIndex({ input: '/texts', output: '/index', at: seconds(1) }),
    haltonPi({ input: '/points', output: '/pi', at: seconds(2) }),
  ],
})

export default scenario({
  title:
    'A sort, an inverted index and π share a cluster under chaos, HDFS included, and produce the known results',
  nodes: hadoop.nodes,
  machines: hadoop.machines,
  faults: [
    chaos({ every: ms(700), lastFor: [ms(10), seconds(4)] }),
    crashes({
      nodes: hadoop.workers,
      atMost: 4,
      every: seconds(2),
      downFor: [ms(100), seconds(1)],
    }),
  ],
  healAt: seconds(8),
  until: seconds(60),
  holds: [
    ...hadoop.safety,
    everyJobSucceeds,
    outputAtEnd('TeraValidate confirms the sort', hadoop, '/sorted', (sorted) => {
      const { isSorted, checksum } = teraValidate(sorted)
      return isSorted && checksum === '5b2d1434d'
    }),
    outputAtEnd(
      'both texts have "be"',
      hadoop,
      '/index',
      ([first]) => `${first}` === 'be,hamlet,song',
    ),
    outputAtEnd('ten points make π 3.6', hadoop, '/pi', ([pi]) => pi?.[1] === 3.6),
  ],
  reaches: [sometimes('a worker is lost')],
})
