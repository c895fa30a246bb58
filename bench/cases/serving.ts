import authentication from '../../scenarios/authentication/letters-under-chaos.ts'
import caching from '../../scenarios/caching/two-regions-converge-after-chaos.ts'
import capacity from '../../scenarios/capacity/scaler-settles-after-chaos.ts'
import lease from '../../scenarios/checkpoint-lease/replicas-take-turns-under-chaos.ts'
import hdfs from '../../scenarios/hdfs/files-under-chaos.ts'
import balancing from '../../scenarios/load-balancing/every-policy-recovers-from-chaos.ts'
import search from '../../scenarios/search/searches-under-chaos.ts'
import { type Scenario, simulate } from '../../src/index.ts'
import { nanosecondsPer } from '../stopwatch.ts'

const scenarios: Readonly<Record<string, Scenario>> = {
  authentication,
  hdfs,
  lease,
  search,
  balancing,
  caching,
  capacity,
}

/** Nanoseconds per seed of a system's chaos scenario with all its properties. */
export function servingChaos(system: string): number {
  let seed = 0
  return nanosecondsPer(() => {
    simulate(scenarios[system]!, { seed: ++seed })
    return 1
  }, 3_000)
}
