import { writeFileSync } from 'node:fs'
import { resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import { estimateInWords } from '../../checkers/distribution.ts'
import type { Overview } from '../../explore/measured.ts'
import { UsageError } from '../../kernel/errors.ts'
import { didYouMean } from '../../kernel/nearest.ts'
import { parseTime } from '../../kernel/time.ts'
import { chartsSvg } from '../../measures/chart.ts'
import { inUnit } from '../../measures/in-unit.ts'
import type { ScenarioOutcome } from '../../runner/campaign/campaign.ts'
import { runScenarios } from '../../runner/campaign/scenario-runner.ts'
import type { RunWorkers } from '../../runner/campaign/seed-pool.ts'
import type { SeedRange } from '../../runner/campaign/seed-range.ts'
import { type LoadedScenario, oneScenario } from '../../runner/loader/scenario-loader.ts'
import { withParameters } from '../../simulation/parameters.ts'
import type { Parameters } from '../../simulation/scenario.ts'
import { type ExitCode, exitCodes } from '../exit-codes.ts'
import { interruption } from '../interruption.ts'
import { requirePlace } from '../options/export-target.ts'
import { combinations, parseVaried, type Varied } from '../options/sweep-parameters.ts'
import { aligned } from '../output/columns.ts'
import { console } from '../output/console.ts'
import { overviews } from '../output/metrics-report.ts'
import { ProgressLine } from '../output/progress-line.ts'
import { requireReportName } from '../pages/html-report.ts'
import { chartsOfSweep, type Figure, figures, type SweptPoint } from '../pages/sweep-charts.ts'
import { sweepPage } from '../pages/sweep-page.ts'

export interface SweepCommandOptions {
  readonly vary: readonly string[]
  readonly seeds: string
  readonly measure: readonly string[]
  readonly figure: string
  readonly jobs?: string
  readonly json?: true
  readonly export?: string
  readonly report?: string
  readonly stall: string
}

/** `lightcone sweep`: what a scenario measures as its parameters change. */
export async function sweepCommand(
  name: string,
  options: SweepCommandOptions,
  seeds: SeedRange,
  workers: RunWorkers,
): Promise<ExitCode> {
  const figure = figureOf(options.figure)
  if (options.report !== undefined) requireReportName(options.report)
  if (options.export !== undefined && !options.export.endsWith('.svg'))
    throw new UsageError(
      `Expected --export to name an SVG file, such as sweep.svg, got '${options.export}'; --json prints the figures.`,
    )
  if (options.export !== undefined) requirePlace(options.export, '--export')
  if (options.report !== undefined) requirePlace(options.report, '--report')
  const loaded = await oneScenario(name)
  const varied = variedOf(loaded, options.vary)
  const worlds = combinations(varied).map((parameters) => varyBy(loaded, parameters))
  const interrupted = interruption()
  const line = new ProgressLine(process.stderr)
  const points: SweptPoint[] = []
  const troubles: string[] = []
  for await (const outcome of runScenarios(worlds, {
    workers,
    seeds,
    stall: parseTime(options.stall) / 1000,
    strategy: 'random',
    untilQuiet: null,
    checkDeterminism: false,
    signal: interrupted,
    progress: (_, file) =>
      line.show(() => `${points.length} of ${worlds.length} done: ${inWords(file.parameters!)}`),
  })) {
    const { parameters } = outcome.file
    const point = { parameters: parameters!, measures: overviews(outcome.batch) }
    troubles.push(...troubleOf(outcome))
    if (!outcome.complete && outcome.trouble === null) continue
    points.push(point)
    if (options.json) process.stdout.write(`${JSON.stringify({ type: 'point', ...point })}\n`)
  }
  line.clear()
  const measures = measuresOf(points, options.measure, loaded)
  const shown = [...(points.length > 0 ? tables(points, varied, measures) : []), ...troubles].join('\n')
  if (options.json) console.error(shown)
  else console.log(shown)
  const charts = chartsOfSweep(points, varied, measures, figure)
  if (options.export !== undefined) {
    write(options.export, chartsSvg(charts))
    console.error(`The curves: ${options.export}`)
  }
  if (options.report !== undefined) {
    const tablesOfPage = tables(points, varied, measures).join('\n')
    write(options.report, sweepPage(loaded.scenario.title, charts, tablesOfPage))
    console.error(`The curves as a page: ${pathToFileURL(resolve(options.report))}`)
  }
  if (interrupted.aborted) return exitCodes.interrupted
  return troubles.length > 0 ? exitCodes.violated : exitCodes.ok
}

/** @throws UsageError unless something is varied, and nothing twice. */
function variedOf({ scenario }: LoadedScenario, given: readonly string[]): Varied[] {
  const varied = given.map(parseVaried)
  const names = Object.keys(scenario.variable?.parameters ?? {})
  if (varied.length === 0)
    throw new UsageError(
      `Expected --vary with a parameter and values for it, such as --vary ${names[0] ?? 'servers'}=1..20, got none.`,
    )
  const twice = varied.find(({ name }, index) => varied.findIndex((other) => other.name === name) < index)
  if (twice)
    throw new UsageError(`Expected each parameter to be varied once, got --vary ${twice.name} twice.`)
  return varied
}

function varyBy({ file, scenario }: LoadedScenario, parameters: Parameters): LoadedScenario {
  return { file: { ...file, parameters }, scenario: withParameters(scenario, parameters) }
}

/** What went wrong at a point: its measures are those of a broken system. */
function troubleOf({ file, trouble, batch }: ScenarioOutcome): string[] {
  const where = `With ${inWords(file.parameters!)}`
  if (trouble !== null) return [`${where}, seed ${trouble.seed}: ${trouble.sentence}`]
  const [failure] = batch.failures
  if (failure === undefined) return []
  return [`${where}, ${failure.property} does not hold in seed ${failure.seed}: ${failure.message}`]
}

function inWords(parameters: Parameters): string {
  return Object.entries(parameters)
    .map(([name, value]) => `${name}=${value}`)
    .join(' ')
}

/** The measures that are asked for; all unless told. @throws UsageError for one that is none. */
function measuresOf(
  points: readonly SweptPoint[],
  asked: readonly string[],
  { scenario }: LoadedScenario,
): string[] {
  const all = [...new Set(points.flatMap(({ measures }) => Object.keys(measures)))]
  if (points.length > 0 && all.length === 0)
    throw new UsageError(
      `Expected '${scenario.title}' to measure something, by ctx.measure('latency', …) or measures: { every: ms(100) }, got nothing to draw.`,
    )
  for (const name of asked)
    if (points.length > 0 && !all.includes(name))
      throw new UsageError(
        `Expected --measure to name what is measured (${all.join(', ')}), got '${name}'.${didYouMean(name, all)}`,
      )
  return asked.length > 0 ? [...asked] : all
}

function figureOf(name: string): Figure {
  const found = figures.find((figure) => figure === name)
  if (found) return found
  throw new UsageError(
    `Expected --figure to be one of ${figures.join(', ')}, got '${name}'.${didYouMean(name, figures)}`,
  )
}

/** For each measure, a row for each point. */
function tables(
  points: readonly SweptPoint[],
  varied: readonly Varied[],
  measures: readonly string[],
): string[] {
  const names = varied.map(({ name }) => name)
  return measures.flatMap((measure, index) => [
    ...(index === 0 ? [] : ['']),
    measure,
    ...aligned([
      [...names, 'mean', 'median', '90 %', '99 %'],
      ...points.map(({ parameters, measures: found }) => [
        ...names.map((name) => String(parameters[name])),
        ...cells(found[measure]),
      ]),
    ]),
  ])
}

function cells(overview: Overview | undefined): string[] {
  if (overview === undefined) return ['nothing', '', '', '']
  const { unit, mean, median, p90, p99 } = overview
  return [estimateInWords(mean, unit), ...[median, p90, p99].map((figure) => inUnit(figure.mean, unit))]
}

/** @throws UsageError when the file can't be written. */
function write(path: string, text: string): void {
  try {
    writeFileSync(path, text)
  } catch (error) {
    throw new UsageError(`Expected to write '${path}', but ${(error as Error).message}.`)
  }
}
