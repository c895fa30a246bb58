import { leaderIsElected, raft, raftSafety } from '../../src/entries/raft.ts'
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
  rewind,
  type Scenario,
  Simulation,
  scenario,
  seconds,
  simulate,
  uniform,
} from '../../src/index.ts'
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

/**
 * Nanoseconds per event, seed or virtual second of the chaos scenario. Mode `checked` adds
 * properties, `recorded` allows inspecting the trace later, and `kept` writes the journal and
 * checkpoints during the run.
 */
export function raftChaos(mode: string, unit: string): number {
  const benchScenario = createChaosScenario(mode === 'checked')
  let seed = 0
  const run = () => {
    const options = { seed: ++seed, record: mode === 'recorded' || mode === 'kept' }
    return mode === 'kept'
      ? new Simulation(benchScenario, options).run()
      : simulate(benchScenario, options)
  }
  return nanosecondsPer(() => {
    const { events } = run()
    return unit === 'event' ? events : unit === 'seed' ? 1 : length / seconds(1)
  }, warmUp)
}

/** Nanoseconds to seek to the end of a recorded run, which is the slowest seek. */
export function seek(): number {
  const benchScenario = createChaosScenario(true)
  const traces = Array.from(
    { length: 20 },
    (_, seed) => simulate(benchScenario, { seed, record: true }).trace!,
  )
  let next = 0
  return nanosecondsPer(() => {
    rewind(traces[next++ % traces.length]!, length)
    return 1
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
