import { version } from '../../corpus/version.ts'
import { equal } from '../../data/equal.ts'
import { type Explanation, explain } from '../../explore/explain/explain.ts'
import type { ToldFailure } from '../../explore/recording/page-origin.ts'
import { recordingOf } from '../../explore/recording/recording.ts'
import { judgedByOne } from '../../explore/shrink/trials.ts'
import { drawnCharts } from '../../measures/drawn-charts.ts'
import type { Plan } from '../../simulation/plan.ts'
import type { Scenario } from '../../simulation/scenario.ts'
import { SourceLines } from '../loader/function-locations.ts'
import type { ScenarioFile } from '../loader/scenario-files.ts'
import { reportPage } from './report-page.ts'
import { packScenario } from './scenario-bundle.ts'

/** A run that is to be shown. */
export interface PageTask {
  readonly file: ScenarioFile
  readonly plan: Plan
  /** The only property to judge by; all of the scenario's when `null`. */
  readonly property: string | null
  /** What is known of the failure; `null` to find out in some seconds, if there is one. */
  readonly explanation: Explanation | null
  readonly commands: readonly string[]
}

export interface RunPageOptions {
  /** Where another thread can see that this one is alive. */
  readonly vitals: Int32Array
  /** How long a failure may be shrunk, ms of real time; `lightcone explain` takes its time. */
  readonly budget: number
  /** Whether the page may ask the server that it comes from for news. */
  readonly isServed?: boolean
}

/** Runs a plan, and makes its page; with why it carries no code, if it does not. */
export async function runPage(
  scenario: Scenario,
  task: PageTask,
  { vitals, budget, isServed = false }: RunPageOptions,
): Promise<{ readonly html: string; readonly problem: string | null }> {
  const { file, plan, property, commands } = task
  const judged = property === null ? scenario : judgedByOne(scenario, property)
  const recording = recordingOf(judged, plan, ({ measures, endedAt }) =>
    drawnCharts(measures, endedAt, scenario.measures.warmUp),
  )
  const { code, problem } = await packScenario(file.path, property)
  const violated = property ?? recording.violations[0]?.property
  const explanation =
    task.explanation ??
    (recording.verdict === 'violated' && violated !== undefined
      ? explainWithin(budget, scenario, plan, violated, vitals)
      : null)
  const told = explanation && toldFailure(explanation, plan)
  const origin = { engine: version, scenario: file.name, commands, notLive: problem, told }
  return { html: reportPage(recording, origin, code, isServed), problem }
}

function explainWithin(
  budget: number,
  scenario: Scenario,
  plan: Plan,
  property: string,
  vitals: Int32Array,
): Explanation {
  const begun = Date.now()
  const lines = new SourceLines()
  try {
    return explain(scenario, plan, property, {
      vitals,
      sourceOf: (handler) => lines.of(handler),
      stop: () => Date.now() - begun > budget,
    })
  } finally {
    lines.close()
  }
}

function toldFailure(
  { plan, script, minimal, necessary, sentences, brief }: Explanation,
  own: Plan,
): ToldFailure {
  return {
    plan: equal(plan, own) ? null : plan,
    script,
    minimal,
    necessary,
    story: sentences.map(({ event, text }) => ({ entry: event, text })),
    steps: brief.steps.map(({ event, text }) => ({ entry: event, text })),
  }
}
