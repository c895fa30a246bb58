import mapreduce from '../../scenarios/mapreduce/three-jobs-under-chaos.ts'
import scheduling from '../../scenarios/scheduling/users-share-a-cluster-under-chaos.ts'
import spark from '../../scenarios/spark/two-applications-under-chaos.ts'
import { simulate } from '../../src/index.ts'
import { nanosecondsPer } from '../stopwatch.ts'

const scenarios = { scheduling, mapreduce, spark }

/**
 * Nanoseconds per chaos seed of the scheduler, or of an engine with its HDFS, with all properties.
 */
export function batchChaos(system: string): number {
  const benchScenario = scenarios[system as keyof typeof scenarios]
  let seed = 0
  return nanosecondsPer(() => {
    simulate(benchScenario, { seed: ++seed })
    return 1
  }, 5_000)
}
