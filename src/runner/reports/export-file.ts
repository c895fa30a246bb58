import { createWriteStream } from 'node:fs'
import { Readable } from 'node:stream'
import { pipeline } from 'node:stream/promises'
import { ednLinesOf } from '../../checkers/formats/edn-lines.ts'
import { UsageError } from '../../kernel/errors.ts'
import { type Chart, chartsSvg } from '../../measures/chart.ts'
import { chartsOverTime } from '../../measures/charts-of-run.ts'
import type { Run } from '../../simulation/simulation.ts'
import { chromeTrace } from '../../trace/exporters/chrome.ts'
import { traceJsonLines } from '../../trace/exporters/json-lines.ts'
import { mermaidDiagram } from '../../trace/exporters/mermaid.ts'
import { shivizLog } from '../../trace/exporters/shiviz.ts'

interface ExportFormat {
  /** How names of such files end. */
  readonly extension: string
  readonly lines: (run: Run) => Iterable<string>
}

export const formats = {
  jsonl: { extension: '.jsonl', lines: ({ trace }) => traceJsonLines(trace!.events) },
  shiviz: { extension: '.log', lines: (run) => shivizLog(run.trace!.events, nodesOf(run)) },
  chrome: { extension: '.json', lines: (run) => chromeTrace(run.trace!.events, nodesOf(run)) },
  mermaid: { extension: '.mmd', lines: (run) => mermaidDiagram(run.trace!.events, nodesOf(run)) },
  svg: { extension: '.svg', lines: (run) => [chartsSvg(chartsOf(run))] },
  edn: { extension: '.edn', lines: formatHistory },
} satisfies Record<string, ExportFormat>

/** A file to write a run to. */
export interface ExportTarget {
  readonly path: string
  readonly format: keyof typeof formats
}

/**
 * Writes a recorded run to a file, a portion of lines at a time.
 * @param written told after each portion
 * @throws UsageError when the file cannot be written.
 */
export async function writeExport(
  run: Run,
  { path, format }: ExportTarget,
  written: () => void,
): Promise<void> {
  try {
    const portions = Readable.from(portionsOf(formats[format].lines(run), written), { objectMode: true })
    await pipeline(portions, createWriteStream(path))
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException
    if (code === undefined) throw error
    throw new UsageError(`Expected to write '${path}', but ${message}.`)
  }
}

const portionLength = 65_536

function* portionsOf(lines: Iterable<string>, written: () => void): Generator<string> {
  let portion = ''
  for (const line of lines) {
    portion += `${line}\n`
    if (portion.length < portionLength) continue
    yield portion
    written()
    portion = ''
  }
  yield portion
}

/** Formats all lines at once, so that a refusal comes before the file is opened. */
function formatHistory({ history }: Run): string[] {
  if (history.length === 0)
    throw new UsageError('The run has no history to export: no client called ctx.invoke(…).')
  return [...ednLinesOf(history)]
}

/** @throws UsageError when nothing was measured. */
function chartsOf({ measures, endedAt }: Run): Chart[] {
  const charts = chartsOverTime(measures, endedAt)
  if (charts.length === 0)
    throw new UsageError(
      "Expected the run to measure something to draw, by ctx.measure('latency', …) or measures: { every: ms(100) }, got nothing.",
    )
  return charts
}

function nodesOf({ plan, trace }: Run): readonly string[] {
  return plan.nodes ?? Object.keys(trace!.scenario.nodes)
}
