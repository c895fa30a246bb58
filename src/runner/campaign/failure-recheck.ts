import type { Failure } from '../../explore/batch.ts'
import type { Micros } from '../../kernel/time.ts'
import { type Plan, planOf } from '../../simulation/plan.ts'
import { type Run, Simulation } from '../../simulation/simulation.ts'
import type { ScenarioFile } from '../loader/scenario-files.ts'
import { type LoadedScenario, untouchedScenario } from '../loader/scenario-loader.ts'
import { doneHere } from '../threads/main-thread.ts'
import { inThread } from '../threads/thread-task.ts'
import type { ReplayAnswer, ReplayTask } from '../workers/replay-worker.ts'

type Ended = Pick<Run, 'hash' | 'violations'>

interface RepeatOptions {
  /** Where the run was told to end, µs. */
  readonly until: Micros | undefined
  /** How long a handler may take, ms of real time. */
  readonly stall: number
}

/**
 * Runs a failure again where no run has been before; a sentence that says why, if it goes
 * another way there, and else `null`.
 */
export async function whyNotRepeated(
  { file, scenario }: LoadedScenario,
  { seed, property, at, hash, plan }: Failure,
  { until, stall }: RepeatOptions,
): Promise<string | null> {
  const made = { ...(plan ?? planOf(scenario, seed)), ...(until !== undefined && { until }) }
  const violationIn = ({ violations }: Ended) => violations.find((one) => one.property === property)
  const isSame = (run: Ended) => run.hash === hash && violationIn(run)?.at === at
  const here = await runOfCopy(file, made)
  if (here !== null && isSame(here)) return null
  const task = { file, seed, failure: null, made, until: null, exportTo: null, transcript: false }
  const runAlone = () =>
    inThread<ReplayTask, string, ReplayAnswer>('replay-worker', task, {
      stall,
      nodes: Object.keys(scenario.nodes),
    })
  const alone = await runAlone()
  if (isSame(alone)) return null
  const how = violationIn(alone) === undefined ? `${property} holds` : 'it goes another way'
  const isSteady = (await runAlone()).hash === alone.hash
  return isSteady
    ? `This does not replay: in a run by itself, ${how}. So the protocol keeps something outside its state, such as a counter, a cache or a Set in a module, which each run finds as the one before has left it. Keep it in the state that initial returns; run --check-determinism names the first difference.`
    : `This does not replay: in a run by itself, ${how}, and a second such run is another again. Unless a handler reads what changes outside of the run, such as a file, this is a mistake of lightcone's own: please report it.`
}

/** Most failures repeat, which this shows long before another thread has loaded the engine. */
async function runOfCopy(file: ScenarioFile, plan: Plan): Promise<Ended | null> {
  const copy = await untouchedScenario(file)
  if (copy === null) return null
  return doneHere(() => new Simulation(copy, { plan, record: true }).run())?.answer ?? null
}
