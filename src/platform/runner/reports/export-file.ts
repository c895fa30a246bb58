import { createSummaryDiagram } from '../../../failures/diagram/summary-diagram.ts'
import { renderDiagramSvg } from '../../../failures/diagram/svg.ts'
import { createTraceDiagram } from '../../../failures/diagram/trace-diagram.ts'
import type { FailureSummary } from '../../../failures/explain/summary/summary-text.ts'
import { ednLinesOf } from '../../../simulator/checkers/formats/edn-lines.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import { type Chart, renderChartsSvg } from '../../../simulator/metrics/chart.ts'
import { createTimeCharts } from '../../../simulator/metrics/run-charts.ts'
import { listPlanNodes } from '../../../simulator/simulation/scenario/plan.ts'
import type { Run } from '../../../simulator/simulation/simulation.ts'
import { chromeTrace } from '../../../simulator/trace/exporters/chrome.ts'
import { traceJsonLines } from '../../../simulator/trace/exporters/json-lines.ts'
import { mermaidDiagram } from '../../../simulator/trace/exporters/mermaid.ts'
import { shivizLog } from '../../../simulator/trace/exporters/shiviz.ts'
import { writeFileAtomically } from '../../corpus/atomic-write.ts'

interface ExportFormat {
  readonly extension: string
  readonly lines: (run: Run, summary?: FailureSummary) => Iterable<string>
}

/** The formats of `--export`, by name. Each turns a recorded run into the lines of a file. */
export const formats = {
  jsonl: { extension: '.jsonl', lines: ({ trace }) => traceJsonLines(trace!.events) },
  shiviz: { extension: '.log', lines: (run) => shivizLog(run.trace!.events, getNodeIds(run)) },
  chrome: { extension: '.json', lines: (run) => chromeTrace(run.trace!.events, getNodeIds(run)) },
  mermaid: {
    extension: '.mmd',
    lines: (run) => mermaidDiagram(run.trace!.events, getNodeIds(run)),
  },
  svg: { extension: '.svg', lines: (run) => [renderChartsSvg(createCharts(run))] },
  diagram: { extension: '.svg', lines: (run, summary) => [drawDiagram(run, summary)] },
  edn: { extension: '.edn', lines: formatHistory },
} satisfies Record<string, ExportFormat>

/** A file to write a run to. */
export interface ExportTarget {
  readonly path: string
  readonly format: keyof typeof formats
  /** Whether the format was inferred from the file's extension. */
  readonly isInferred: boolean
  /** The summary of the run's failure. A diagram then shows only its steps. */
  readonly summary?: FailureSummary
}

/** Two formats share `.svg`: it means the charts if the run has metrics and is not being explained. */
function selectFormat(
  run: Run,
  { format, isInferred, summary }: ExportTarget,
): ExportTarget['format'] {
  if (format !== 'svg' || !isInferred) return format
  return summary || createTimeCharts(run.measures, run.endedAt).length === 0 ? 'diagram' : 'svg'
}

/**
 * Streams a recorded run to a file, and returns the format that it used.
 * @param onChunk called after each chunk is written
 * @throws UsageError if the file cannot be written.
 */
export function writeExport(
  run: Run,
  target: ExportTarget,
  onChunk: () => void,
): ExportTarget['format'] {
  const { path, summary } = target
  const format = selectFormat(run, target)
  const chunks = chunkLines(formats[format].lines(run, summary), onChunk)
  writeFileAtomically(path, chunks, 'the export')
  return format
}

const CHUNK_LENGTH = 65_536

function* chunkLines(lines: Iterable<string>, onChunk: () => void): Generator<Uint8Array> {
  let chunk = ''
  for (const line of lines) {
    chunk += `${line}\n`
    if (chunk.length < CHUNK_LENGTH) continue
    yield Buffer.from(chunk)
    onChunk()
    chunk = ''
  }
  yield Buffer.from(chunk)
}

/** Formats all lines eagerly, so that errors are thrown before the file is opened. */
function formatHistory({ history }: Run): string[] {
  if (history.length === 0)
    throw new UsageError('The run has no history to export: no client called ctx.invoke(…).')
  return [...ednLinesOf(history)]
}

/** @throws UsageError when nothing was measured. */
function createCharts({ measures, endedAt }: Run): Chart[] {
  const charts = createTimeCharts(measures, endedAt)
  if (charts.length === 0)
    throw new UsageError(
      "Expected the run to measure something to draw, by ctx.measure('latency', …) or measures: { every: ms(100) }, got nothing; --format diagram draws its messages.",
    )
  return charts
}

const diagramEventsMax = 500

function drawDiagram(run: Run, summary: FailureSummary | undefined): string {
  const { events } = run.trace!
  const nodes = getNodeIds(run)
  if (summary !== undefined) {
    const title = [summary.headline, summary.message].filter((line) => line !== '')
    return renderDiagramSvg(createSummaryDiagram(summary.steps, events, nodes), { title })
  }
  const first = events.length - diagramEventsMax
  const diagram = createTraceDiagram([...events], nodes, { isShown: ({ index }) => index >= first })
  const omission = `The last ${diagramEventsMax} of ${events.length} events; --until selects earlier ones.`
  return renderDiagramSvg(diagram, { title: first > 0 ? [omission] : [] })
}

function getNodeIds({ plan, trace }: Run): readonly string[] {
  // A shrunk run's inputs (its plan) may list a subset of the nodes.
  return listPlanNodes(trace!.scenario, plan)
}
