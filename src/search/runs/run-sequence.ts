import type { Plan } from '../../simulator/simulation/scenario/plan.ts'
import type { CallRecording } from '../../simulator/trace/calls/call.ts'
import { parseRunName } from './run-name.ts'

/** The plan of a systematic or race run, or the seed label from which any other run's plan follows. */
export type PlannedRun = Plan | string

/** Returns the options of a systematic or race run, whose search reads its calls. */
export function createRunOptions(plan: Plan): { plan: Plan; recordCalls: CallRecording } {
  return { plan, recordCalls: parseRunName(plan.seed)?.kind === 'race' ? 'with-causes' : true }
}

/** Lists the runs that will probably come next; `null` for one whose plan is not yet known. */
export type RunForecast = () => Iterable<PlannedRun | null>

/** Work that yields between its runs, where the caller may pause or abandon it. */
export type RunSequence<Result = void> = Generator<void, Result, void>

export function runToEnd<Result>(sequence: RunSequence<Result>): Result {
  let step = sequence.next()
  while (!step.done) step = sequence.next()
  return step.value
}
