import type { Explanation } from '../../../failures/explain/explain.ts'
import { createRecordFromExplanation } from '../../../failures/recording/create-failure-record.ts'
import { type Recording, recordRun } from '../../../failures/recording/recording.ts'
import type { ExplainedFailure } from '../../../failures/recording/report-origin.ts'
import { restrictToProperty } from '../../../failures/trials/trial-runner.ts'
import { createRunCharts } from '../../../simulator/metrics/run-charts.ts'
import type { Plan } from '../../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../../simulator/simulation/scenario/scenario.ts'
import { selectVariant } from '../../../simulator/simulation/scenario/swarm.ts'
import { createFailureSource } from '../../corpus/host.ts'
import { tokenLengthMax } from '../../corpus/replay-argument.ts'
import { encodeTokenWithOriginal } from '../../corpus/token-original.ts'
import { formatCommand } from '../../shell-command.ts'
import { version } from '../../version.ts'
import { readImportGraph } from '../loader/imported-files.ts'
import type { ScenarioFile } from '../loader/scenario-files.ts'
import { explainWithinBudget } from './budgeted-explanation.ts'
import { renderReportHtml } from './report-page.ts'
import { bundleScenario } from './scenario-bundle.ts'
import { addImportedSources } from './source-excerpts.ts'
import { toViewerExplanation } from './viewer-explanation.ts'

/** A run to show in the viewer. */
export interface RenderTask {
  readonly file: ScenarioFile
  /** The run's inputs: faults, client operations and seed. */
  readonly plan: Plan
  /** The only property to check, or `null` for all. */
  readonly property: string | null
  /** The failure's explanation. If absent and the run fails, one is computed within the budget. */
  readonly explanation?: Explanation
  /** Whether the plan is the result of shrinking, and so is explained as it is. */
  readonly isShrunk?: boolean
  /** Shell commands that reproduce the run, to show in the report. */
  readonly commands: readonly string[]
  /** The verdict that those commands give, if it is not that of the plan's run alone. */
  readonly verdict?: Recording['verdict']
}

interface RenderOptions {
  /** Progress counters read by the watchdog. */
  /** Whether the report may connect to its server for live reload. */
  readonly isServed?: boolean
}

/**
 * Runs a plan and renders its HTML report. `problem` is set if the scenario's code could not be
 * embedded.
 */
export async function runAndRenderReport(
  scenario: Scenario,
  task: RenderTask,
  { isServed = false }: RenderOptions = {},
): Promise<{ html: string; problem: string | null }> {
  const { file, plan, property, commands } = task
  const checkedScenario = property === null ? scenario : restrictToProperty(scenario, property)
  const recorded = recordWithCharts(checkedScenario, plan)
  const recording = { ...recorded, verdict: task.verdict ?? recorded.verdict }
  const { code, problem } = await bundleScenario(file.path, property, mayHaveParts(scenario))
  const violated = property ?? recording.violations[0]?.property
  const explanation =
    task.explanation ??
    (recording.verdict === 'violated' && violated !== undefined
      ? explainWithinBudget(scenario, plan, violated, { isShrunk: task.isShrunk })
      : null)
  const failure =
    explanation && (await describeFailure(explanation, recording, file, code !== null))
  // A variant is the scenario rebuilt with particular values of its parameters.
  const shrunk = failure?.plan
    ? recordWithCharts(
        restrictToProperty(selectVariant(scenario, failure.plan), failure.property),
        failure.plan,
      )
    : null
  const origin = {
    engine: version,
    scenario: file.name,
    commands,
    ...(commands.length > 0 && {
      replay: {
        launcher: formatCommand('replay'),
        shrunk: shrunk && formatShrunkCommand(scenario, file, explanation!),
      },
    }),
    notLive: problem,
    explained: failure,
  }
  const explained = explanation && { scenario, explanation }
  const html = renderReportHtml(recording, origin, code, { shrunk, isServed, explained })
  return { html, problem }
}

/** An imported file may hold credentials, so only a page that has its code anyway shows it. */
async function describeFailure(
  explanation: Explanation,
  recording: Recording,
  { path }: ScenarioFile,
  embedsCode: boolean,
): Promise<ExplainedFailure> {
  const { files, imports } = await readImportGraph(path)
  const failure = toViewerExplanation(explanation, recording, files)
  return embedsCode ? addImportedSources(failure, imports) : failure
}

/** Formats the command that replays the shrunk run. It needs no file, so it works for any reader. */
export function formatShrunkCommand(
  scenario: Scenario,
  { name }: ScenarioFile,
  explanation: Explanation,
): string {
  const record = createRecordFromExplanation(explanation, createFailureSource(name))
  return formatCommand('replay', encodeTokenWithOriginal(scenario, record, tokenLengthMax))
}

/** A scenario with parameters may have other nodes for other values. */
function mayHaveParts({ nodes, variable }: Scenario): boolean {
  return (
    variable !== null || Object.values(nodes).some(({ definition }) => definition.holding !== null)
  )
}

function recordWithCharts(scenario: Scenario, plan: Plan): Recording {
  return recordRun(scenario, plan, ({ measures, endedAt }) =>
    createRunCharts(measures, endedAt, scenario.measures.warmUp),
  )
}
