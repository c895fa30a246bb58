import { readFileSync } from 'node:fs'
import { at, crash, gigabits, megabytes, scenario, seconds, simulate } from 'lightcone'
import {
  everyJobSucceeds,
  mapReduceCluster,
  mapReduceSafety,
  teraGen,
  teraSort,
} from 'lightcone/mapreduce'
import { kMeans, type Point, type SparkDriver, sparkCluster } from 'lightcone/spark'
import { expect, it } from 'vitest'
import { defaultSetting, formatTable, runEngines } from '../../../bench/big-data/comparison.ts'
import { renderDiagram } from '../../../bench/big-data/picture.ts'
import { range } from '../../../scenarios/big-data/sample-data.ts'

it('the manual has the table and the chart that the comparison generates', () => {
  const all = runEngines(defaultSetting)
  expect(readFileSync('docs/systems/spark.md', 'utf8')).toContain(formatTable(all))
  expect(readFileSync('docs/systems/mapreduce-and-spark.svg', 'utf8')).toBe(
    renderDiagram(all, defaultSetting.lossAt),
  )
})

// The paper on RDDs has 58 s, 80 s and 58 s. The costs here are chosen to match; what is tested is
// the shape.
it('k-means on 75 machines with 400 tasks is slower in the iteration that loses one, and only in that', () => {
  const { nodes, machines } = sparkCluster({
    racks: 5,
    machinesPerRack: 15,
    cpus: 4,
    files: { '/points': range(400).map((x) => [x]) },
    hdfs: { blockSize: 8, packetSize: 8, heartbeat: seconds(30) },
    taskOverhead: seconds(19),
    measured: true,
    applications: [
      {
        name: 'k-means',
        program: (sc) => kMeans(sc.textFile<Point>('/points').costing(seconds(20)), [[0], [1]], 8),
      },
    ],
  })
  const faults = [
    {
      when: ({ driver }: { driver: SparkDriver }) => driver.actions.length === 5,
      fault: crash({ machine: 'm1' }),
    },
  ]
  const { measures } = simulate(
    scenario({ title: 'k-means', nodes, machines, faults, until: seconds(700) }),
    { seed: 1 },
  )
  const [fifth, sixth, seventh] = [...measures['action time']!.values].slice(4) as [
    number,
    number,
    number,
  ]
  expect(sixth / fifth).toBeGreaterThan(1.2)
  expect(sixth / fifth).toBeLessThan(1.6)
  expect(seventh / fifth).toBeCloseTo(1, 1)
})

it("a 1 % scale run of the MapReduce paper's sort takes the times given in the manual", () => {
  const rows = teraGen(6_000)
  const took = (speculation: boolean, killAt?: number) => {
    const hadoop = mapReduceCluster({
      racks: 3,
      machinesPerRack: 6,
      cpus: 1,
      files: { '/rows': rows },
      scale: 16_000,
      hdfs: { blockSize: megabytes(64), replication: 2 },
      speculation,
      measured: true,
      jobs: [teraSort({ input: '/rows', output: '/sorted', reducers: 40, sample: rows })],
    })
    const world = scenario({
      title: 'A sort',
      nodes: hadoop.nodes,
      machines: hadoop.machines,
      hardware: { card: gigabits(1), uplink: gigabits(0.5), disk: megabytes(30) },
      faults: killAt
        ? (['w1', 'w7'] as const).map((worker) =>
            at(seconds(killAt), crash(worker, { lasts: seconds(1) })),
          )
        : [],
      until: seconds(400),
      holds: [...mapReduceSafety(hadoop), everyJobSucceeds],
    })
    const { measures, violations } = simulate(world, { seed: 1 })
    expect(violations).toEqual([])
    return `${Math.round(measures['job time']!.values[0]! / seconds(1))} s`
  }
  const killed = [15, 40, 80].map((time) => took(true, time)).join(', ')
  expect(readFileSync('docs/systems/mapreduce.md', 'utf8')).toContain(
    `| here | ${took(true)} | ${took(false)} | ${killed} |`,
  )
})
