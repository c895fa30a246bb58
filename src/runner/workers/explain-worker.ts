import { type Explanation, explain } from '../../explore/explain/explain.ts'
import type { FailureRecord } from '../../explore/replay/failure-record.ts'
import { judgedAsSaved } from '../../explore/replay/replay.ts'
import { otherFailures } from '../../explore/shrink/other-failures.ts'
import type { PlanSize } from '../../explore/shrink/plan-size.ts'
import { UsageError } from '../../kernel/errors.ts'
import { type Plan, planOf } from '../../simulation/plan.ts'
import { simulate } from '../../simulation/simulate.ts'
import { SourceLines } from '../loader/function-locations.ts'
import type { ScenarioFile } from '../loader/scenario-files.ts'
import { loadScenario } from '../loader/scenario-loader.ts'
import { type ThreadTask, threadWork } from '../threads/thread-task.ts'
import { pulseLayout } from '../threads/watchdog.ts'

export interface ExplainTask {
  readonly file: ScenarioFile
  readonly seed: string | null
  /** Explained instead of a seed. */
  readonly failure: FailureRecord | null
  /** The first that is violated when `null`. */
  readonly property: string | null
  /** Seeds that are known to fail as well; without any, some are looked for. */
  readonly also: readonly string[]
  /** Whether it is to be this failure, though another may fail with less. */
  readonly alone: boolean
  /** How long to shrink, ms of real time. */
  readonly budget: number
}

export interface ExplainNote {
  readonly size: PlanSize
  readonly trials: number
}

/** Shrinks and tells; `null` when nothing is violated (of a saved failure, its property). */
export default threadWork(async (task: ExplainTask & ThreadTask): Promise<Explanation | null> => {
  const { file, seed, failure, also, alone, budget, pulse, port } = task
  const scenario = await loadScenario(file)
  const vitals = new Int32Array(pulse)
  const judged = failure ? judgedAsSaved(scenario, failure) : scenario
  const plan = failure?.plan ?? planOf(scenario, seed!)
  const violated = simulate(judged, { plan, vitals }).violations.map(({ property }) => property)
  const property = task.property ?? violated[0]
  if (property === undefined) return null
  if (!violated.includes(property))
    throw new UsageError(
      `Expected --property to be one that ${failure ? 'the failure' : `seed ${seed}`} of ${file.name} violates (${violated.join(', ') || 'none'}), got '${property}'.`,
    )
  const begun = Date.now()
  let toldAt = begun
  const lines = new SourceLines()
  const stop = () => Date.now() - begun > budget || Atomics.load(vitals, pulseLayout.stopAt) === 1
  const fails = (other: Plan) =>
    simulate(judged, { plan: other, vitals }).violations.some((violation) => violation.property === property)
  const others = () =>
    also.length === 0
      ? otherFailures(scenario, plan, property, { stop, vitals })
      : also.map((other) => planOf(scenario, other)).filter(fails)
  return explain(scenario, plan, property, {
    sourceOf: (handler) => lines.of(handler),
    vitals,
    stop,
    // Who hands on what has been shrunk means that.
    ...(!alone && !plan.network && { others }),
    progress: (size, trials) => {
      if (Date.now() - toldAt < 100) return
      toldAt = Date.now()
      port.postMessage({ size, trials } satisfies ExplainNote)
    },
  })
})
