import { writeFileAtomically } from '../../../platform/corpus/atomic-write.ts'
import { LocalWorkers } from '../../../platform/runner/campaign/local-workers.ts'
import type { ScenarioOutcome } from '../../../platform/runner/campaign/parallel-campaign.ts'
import { runScenarios } from '../../../platform/runner/campaign/scenario-runner.ts'
import {
  type LoadedScenario,
  loadSingleScenario,
} from '../../../platform/runner/loader/scenario-loader.ts'
import { type Batch, mergeBatches, withoutMetrics } from '../../../search/campaign/batch.ts'
import { hasFewSeeds } from '../../../search/campaign/idle-checks.ts'
import {
  combineVerdicts,
  type Decision,
  decideCampaign,
  type TolerableReason,
  type Verdict,
} from '../../../search/campaign/verdict.ts'
import { formatRunName } from '../../../search/runs/run-name.ts'
import {
  formatDiagnostic,
  isErrorLevel,
  type ReportedDiagnostic,
} from '../../../simulator/kernel/diagnostics.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import { parseName } from '../../../simulator/kernel/nearest.ts'
import { parseTime } from '../../../simulator/kernel/time.ts'
import { renderChartsSvg } from '../../../simulator/metrics/chart.ts'
import { withParameters } from '../../../simulator/simulation/scenario/parameters.ts'
import type { Parameters, Scenario } from '../../../simulator/simulation/scenario/scenario.ts'
import { formatMessageSuffix } from '../../../simulator/trace/violation-text.ts'
import {
  createInterruptSignal,
  type ExitCode,
  exitCodes,
  exitCodesByVerdict,
} from '../exit-codes.ts'
import { requireExportFile } from '../options/export-target.ts'
import { parseOptionalJobs } from '../options/jobs.ts'
import { parseSeeds } from '../options/seeds.ts'
import {
  cartesianProduct,
  parseSweepParameter,
  type SweepParameter,
} from '../options/sweep-parameters.ts'
import { formatColumns } from '../output/columns.ts'
import { console, writeJsonLine } from '../output/console.ts'
import { formatAverages, summarizeMetrics } from '../output/metrics-report.ts'
import { ProgressLine } from '../output/progress-line.ts'
import { formatReportLink, requireWritableReport } from '../pages/html-report.ts'
import { createSweepCharts, STATISTICS, type SweepPoint } from '../pages/sweep-charts.ts'
import { renderSweepHtml } from '../pages/sweep-page.ts'

interface SweepCommandOptions {
  /** The `--vary` arguments, such as `servers=1..20`. */
  readonly vary: readonly string[]
  readonly seeds: string
  /** The names of the metrics to show; empty for all. */
  readonly measure: readonly string[]
  /** The statistic to plot, such as `p99`. */
  readonly figure: string
  readonly jobs?: string
  readonly json?: true
  readonly export?: string
  readonly report?: string
  /** Watchdog timeout for one handler, such as `10s`. */
  readonly stall: string
}

/** `lightcone sweep`: reports a scenario's metrics across a range of parameter values. */
export async function sweepCommand(name: string, options: SweepCommandOptions): Promise<ExitCode> {
  const seeds = parseSeeds(options.seeds)
  const workers = new LocalWorkers(parseOptionalJobs(options.jobs), seeds)

  const statistic = parseName(
    options.figure,
    STATISTICS,
    `--figure to be one of ${STATISTICS.join(', ')}`,
  )
  requireWritableReport(options.report)
  if (options.export !== undefined && !options.export.endsWith('.svg'))
    throw new UsageError(
      `Expected --export to name an SVG file, such as sweep.svg, got '${options.export}'; --json prints the figures.`,
    )
  if (options.export !== undefined) requireExportFile(options.export)
  const loaded = await loadSingleScenario(name)
  const sweepParameters = parseSweepParameters(loaded, options.vary)
  const variants = cartesianProduct(sweepParameters).map((parameters) => ({
    file: { ...loaded.file, parameters, measuresOperations: true },
    scenario: withParameters(loaded.scenario, parameters),
  }))
  const interrupted = createInterruptSignal()
  const progressLine = new ProgressLine()
  const points: SweepPoint[] = []
  const failures: string[] = []
  const diagnostics: ReportedDiagnostic[] = []
  const verdicts: Verdict[] = []
  const batches: Batch[] = []
  try {
    for await (const outcome of runScenarios(variants, {
      workers,
      seeds,
      stall: parseTime(options.stall) / 1000,
      // Seeds only, without runs in which a search picks the faults.
      strategy: 'random',
      // Do not stop early when coverage saturates.
      untilQuiet: null,
      checkDeterminism: false,
      signal: interrupted,
      progress: (_, file) =>
        progressLine.show(
          () =>
            `${points.length} of ${variants.length} done: ${formatParameters(file.parameters!)}`,
        ),
    })) {
      const point = {
        parameters: outcome.file.parameters!,
        measures: summarizeMetrics(outcome.batch),
      }
      failures.push(...describeFailure(outcome))
      const { verdict, diagnostics: pointDiagnostics } = decidePoint(outcome)
      verdicts.push(verdict)
      if (!outcome.complete && outcome.runError === null) continue
      batches.push(withoutMetrics(outcome.batch))
      points.push(point)
      diagnostics.push(...pointDiagnostics)
      if (options.json) writeJsonLine({ type: 'point', ...point, diagnostics: pointDiagnostics })
    }
  } finally {
    await workers.end()
  }
  progressLine.clear()
  const metricNames = selectMetrics(points, options.measure, loaded)
  const tables = formatTables(points, sweepParameters, metricNames)
  const reportText = [...(points.length > 0 ? tables : []), ...failures].join('\n')
  if (options.json) console.error(reportText)
  else console.log(reportText)
  if (combineVerdicts(verdicts) === 'passed' && !interrupted.aborted) {
    const whole = decideWhole(variants[0]!.scenario, batches)
    verdicts.push(whole.verdict)
    diagnostics.push(...whole.diagnostics.filter(isErrorLevel))
  }
  for (const diagnostic of diagnostics) console.error(formatDiagnostic(diagnostic))
  const charts = createSweepCharts(points, sweepParameters, metricNames, statistic)
  if (options.export !== undefined) {
    writeFileAtomically(options.export, renderChartsSvg(charts), 'the charts')
    console.error(`Charts: ${options.export}`)
  }
  if (options.report !== undefined) {
    writeFileAtomically(
      options.report,
      renderSweepHtml(loaded.scenario.title, charts, tables.join('\n')),
      'the report',
    )
    console.error(formatReportLink(options.report))
  }
  if (interrupted.aborted) return exitCodes.interrupted
  return exitCodesByVerdict[combineVerdicts(verdicts)]
}

/** @throws UsageError if no parameter is varied, or one is varied twice. */
function parseSweepParameters(
  { scenario }: LoadedScenario,
  args: readonly string[],
): SweepParameter[] {
  const sweepParameters = args.map(parseSweepParameter)
  const names = Object.keys(scenario.variable?.parameters ?? {})
  if (sweepParameters.length === 0)
    throw new UsageError(
      `Expected --vary with a parameter and values for it, such as --vary ${names[0] ?? 'servers'}=1..20, got none.`,
    )
  const duplicate = sweepParameters.find(
    ({ name }, index) => sweepParameters.findIndex((other) => other.name === name) < index,
  )
  if (duplicate)
    throw new UsageError(
      `Expected each parameter to be varied once, got --vary ${duplicate.name} twice.`,
    )
  return sweepParameters
}

/** Describes a failure at one point of the sweep, whose metrics then come from a broken system. */
function describeFailure({ file, runError, batch }: ScenarioOutcome): string[] {
  const where = `With ${formatParameters(file.parameters!)}`
  if (runError !== null) return [`${where}, ${formatRunName(runError.seed)}: ${runError.message}`]
  const [failure] = batch.failures
  if (failure === undefined) return []
  return [
    `${where}, '${failure.property}' does not hold in ${formatRunName(failure.seed)}${formatMessageSuffix(failure)}`,
  ]
}

/** A sweep often looks for the point at which a statistic leaves its bound, or a goal is missed. */
const tolerates: readonly TolerableReason[] = [
  'outside-bound',
  'open-statistic',
  'not-shown',
  'not-reached',
  'undecided-runs',
]

/** One point may exercise nothing, as with a loss of 100%. */
function decidePoint({ file, scenario, batch, runError, complete }: ScenarioOutcome): Decision {
  const reasons =
    runError !== null ? (['run-error'] as const) : complete ? [] : (['stopped'] as const)
  // A sweep measures; it does not search for the faults that break a system.
  const decision = decideCampaign(
    scenario,
    { ...batch, perils: [] },
    { reasons, tolerates, extent: 'sample' },
  )
  const diagnostics = decision.diagnostics.map((diagnostic) => ({
    ...diagnostic,
    message: `with ${formatParameters(file.parameters!)}, ${diagnostic.message}`,
  }))
  return { ...decision, diagnostics }
}

/** Whether the points together have checked what the scenario lists. */
function decideWhole(scenario: Scenario, batches: readonly Batch[]): Decision {
  const batch = mergeBatches(...batches)
  // The points repeat the same seeds.
  const extent = hasFewSeeds(scenario, batches[0]!.seeds) ? 'part' : 'whole'
  return decideCampaign(
    scenario,
    { ...batch, perils: [] },
    { tolerates, extent, hasOnlyGaps: true },
  )
}

function formatParameters(parameters: Parameters): string {
  return Object.entries(parameters)
    .map(([name, value]) => `${name}=${value}`)
    .join(' ')
}

/**
 * Returns the requested metrics, or all by default.
 * @throws UsageError for an unknown metric.
 */
function selectMetrics(
  points: readonly SweepPoint[],
  requested: readonly string[],
  { scenario }: LoadedScenario,
): string[] {
  const all = [...new Set(points.flatMap(({ measures }) => Object.keys(measures)))]
  if (points.length > 0 && all.length === 0)
    throw new UsageError(
      `Expected '${scenario.title}' to measure something, by a client's operations, ctx.measure('latency', …) or measures: { every: ms(100) }, got nothing to draw.`,
    )
  if (points.length > 0)
    for (const name of requested)
      parseName(name, all, `--measure to name what is measured (${all.join(', ')})`)
  return requested.length > 0 ? [...requested] : all
}

/** Formats one table per metric, with one row per point. */
function formatTables(
  points: readonly SweepPoint[],
  sweepParameters: readonly SweepParameter[],
  metricNames: readonly string[],
): string[] {
  const names = sweepParameters.map(({ name }) => name)
  const tables = metricNames.flatMap((metricName) => [
    metricName,
    ...formatColumns([
      [...names, 'mean', 'median', '90 %', '99 %'],
      ...points.map(({ parameters, measures }) => [
        ...names.map((name) => String(parameters[name])),
        ...(measures[metricName] ? formatAverages(measures[metricName]) : ['nothing', '', '', '']),
      ]),
    ]),
    '',
  ])
  return [...tables, 'Each figure is computed for each seed, and then averaged.']
}
