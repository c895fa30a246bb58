import { type Micros, ms, Simulation, withParameters } from 'lightcone'
import type { BatchWorker, MapReduceMaster } from 'lightcone/mapreduce'
import type { SparkDriver } from 'lightcone/spark'
import world from '../../scenarios/big-data/page-rank-on-both.ts'

/** The sampling interval. */
export const interval = ms(250)

export type Activity = 'reading' | 'computing' | 'writing'

export interface Sample {
  /** The activity of each task, by worker. */
  readonly workers: readonly (readonly Activity[])[]
  readonly uplinkBytes: number
}

export interface ObservedRun {
  readonly took: Micros
  readonly attempts: number
  readonly uplinkBytes: number
  /** One for each interval, until the ranks are committed. */
  readonly samples: readonly Sample[]
}

/**
 * Runs PageRank on one engine.
 * @throws Error unless all properties hold, because the timing of a wrong result is meaningless.
 */
export function runAndSample(
  parameters: { engine: string; iterations: number; lossAt: number },
  seed: number,
): ObservedRun {
  const scenario = withParameters(world, parameters)
  const simulation = new Simulation(scenario, { seed })
  const workers = Object.keys(scenario.nodes).filter((id) => id.startsWith('w'))
  const master = () =>
    (simulation.states.master ?? simulation.states.driver) as MapReduceMaster | SparkDriver
  const samples: Sample[] = []
  for (
    let time = interval;
    time <= scenario.until && master().outcomes.length < master().jobCount;
    time += interval
  ) {
    simulation.runUntil(time)
    const { states, uplinkBytes } = simulation
    samples.push({
      workers: workers.map((id) => listActivities(states[id] as BatchWorker)),
      uplinkBytes,
    })
  }
  const { verdict, violations } = simulation.run()
  if (verdict !== 'passed')
    throw new Error(
      `The run of ${JSON.stringify(parameters)} is ${verdict}: ${violations[0]?.message}`,
    )
  const { outcomes, scheduler } = master()
  return {
    took: outcomes.at(-1)!.took,
    attempts: scheduler.launched,
    uplinkBytes: samples.at(-1)!.uplinkBytes,
    samples,
  }
}

function listActivities({ attempts }: BatchWorker): Activity[] {
  return Object.values(attempts).map(({ phase }) =>
    phase === 'reading' || phase === 'computing' ? phase : 'writing',
  )
}
