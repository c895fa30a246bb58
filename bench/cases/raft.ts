import {
  cluster,
  crashes,
  everyOperationReturns,
  keyValueModel,
  linearizable,
  logClient,
  ms,
  partitions,
  percent,
  type Scenario,
  scenario,
  seconds,
  simulate,
  uniform,
} from 'lightcone'
import { leaderIsElected, raft, raftSafety } from 'lightcone/raft'
import { nanosecondsPer } from '../stopwatch.ts'

const servers = ['n1', 'n2', 'n3', 'n4', 'n5']
const length = seconds(10)
/** Warm-up in ms. V8 needs seconds to optimize a protocol of this size. */
const warmUp = 3_000

/** Five servers for ten virtual seconds, a hundred commands, 1 % loss, crashes and partitions. */
function createChaosScenario(properties: boolean): Scenario {
  return scenario({
    title: 'Raft under crashes and partitions',
    nodes: { ...cluster(5, raft()), ...cluster(4, logClient({ servers, operations: 25 }), 'c') },
    network: { latency: uniform(ms(1), ms(10)), loss: percent(1) },
    faults: [
      crashes({ every: seconds(2), downFor: [ms(200), seconds(1)], nodes: servers }),
      partitions({ every: seconds(2), lastFor: [ms(200), seconds(1)], nodes: servers }),
    ],
    healAt: seconds(7),
    until: length,
    holds: properties
      ? [
          ...raftSafety,
          linearizable(keyValueModel()),
          leaderIsElected({ within: seconds(3) }),
          everyOperationReturns(),
        ]
      : [],
  })
}

/** Nanoseconds per event or seed of the chaos scenario. */
export function raftChaos(withProperties: boolean, unit: string): number {
  const benchScenario = createChaosScenario(withProperties)
  let seed = 0
  return nanosecondsPer(() => {
    const { events } = simulate(benchScenario, { seed: ++seed })
    return unit === 'event' ? events : 1
  }, warmUp)
}

/** Nanoseconds per event for three servers and one client while the logs grow to `entries`. */
export function raftLog(entries: number): number {
  const benchScenario = scenario({
    title: 'Raft with a long log',
    nodes: {
      ...cluster(3, raft()),
      ...cluster(
        1,
        logClient({ servers: servers.slice(0, 3), operations: entries, reads: 'command' }),
        'c',
      ),
    },
    network: { latency: uniform(ms(1), ms(2)) },
    until: seconds(10_000_000),
    events: entries * 30,
  })
  return nanosecondsPer(() => simulate(benchScenario, { seed: 1 }).events, warmUp)
}
