import { crashes, ms, scenario, seconds, sometimes } from 'lightcone'
import {
  everyApplicationSucceeds,
  pageRank,
  resultAtEnd,
  sparkCluster,
  sparkSafety,
} from 'lightcone/spark'

const links: [number, number[]][] = [
  [1, [2]],
  [2, [1]],
  [3, [7]],
  [4, [1]],
  [6, [3, 7]],
  [7, [3, 6]],
]

/** The fixed point of r₁ = 0.15 + 0.85 (r₂ + 0.15) and r₂ = 0.15 + 0.85 r₁. */
const expectedRanks = new Map([
  [1, 1.459459],
  [2, 1.390541],
  [4, 0.15],
])

const spark = sparkCluster({
  files: { '/links': links },
  parallelism: 2,
  taskOverhead: ms(20),
  localityWait: ms(100),
  maxStageAttempts: 20,
  applications: [
    {
      name: 'page-rank',
      program: (sc) => pageRank(sc.textFile<(typeof links)[0]>('/links'), 40).collect(),
    },
  ],
})

export default scenario({
  title: 'PageRank converges to its known values, though executors die',
  nodes: spark.nodes,
  machines: spark.machines,
  faults: [
    crashes({ nodes: spark.workers, atMost: 2, every: ms(400), downFor: [ms(50), ms(500)] }),
  ],
  healAt: seconds(2),
  until: seconds(15),
  holds: [
    ...sparkSafety(spark),
    everyApplicationSucceeds,
    resultAtEnd<[number, number][]>('the ranks are near the fixed point', (ranks) =>
      [...expectedRanks].every(
        ([page, rank]) => Math.abs(new Map(ranks).get(page)! - rank) < 0.001,
      ),
    ),
  ],
  reaches: [sometimes('a stage runs again')],
})
