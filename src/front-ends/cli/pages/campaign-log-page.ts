// Charts the campaign log, in which `run --for` records its results. In an entry, `run` is the
// start time of that command, and `at` the time at which the entry was written.

import { writeFileAtomically } from '../../../platform/corpus/atomic-write.ts'
import { CoverageSketch } from '../../../platform/runner/campaign-log/coverage-sketch.ts'
import type { LogEntry } from '../../../platform/runner/campaign-log/log-file.ts'
import { getOrCreate, groupBy, sumBy } from '../../../simulator/data/collections.ts'
import type { Chart, Point } from '../../../simulator/metrics/chart.ts'
import { countDistinctSeeds, formatTimestamp } from '../output/campaign-log-summary.ts'
import { formatReportLink } from './html-report.ts'
import { renderSweepHtml } from './sweep-page.ts'

const MAX_TIME_BUCKETS = 200

const units = [
  ['days', 86_400_000],
  ['hours', 3_600_000],
  ['minutes', 60_000],
  ['seconds', 1_000],
] as const

/** Writes the campaign log's charts and summary as an HTML report. Returns the message to print. */
export function writeLogReport(
  target: string,
  entries: readonly LogEntry[],
  summary: string,
): string {
  writeFileAtomically(
    target,
    renderSweepHtml('What has been tried', createLogCharts(entries), summary),
    'the report',
  )
  return formatReportLink(target)
}

/** Charts failures, coverage and speed over time, across all scenarios. */
export function createLogCharts(entries: readonly LogEntry[]): Chart[] {
  if (entries.length === 0) return []
  const startTime = Date.parse(entries[0]!.run)
  const spanMs = Math.max(1, Date.parse(entries.at(-1)!.at) - startTime)
  const [unit, unitMs] = units.find(([, unitMs]) => spanMs >= 3 * unitMs) ?? units[3]
  const groups = [
    ...groupBy(entries, ({ at }) =>
      Math.floor(((Date.parse(at) - startTime) / spanMs) * MAX_TIME_BUCKETS),
    ).values(),
  ]
  const toSeries = (getValue: (group: readonly LogEntry[]) => number): Point[] =>
    groups.map((group) => ({
      x: (Date.parse(group.at(-1)!.at) - startTime) / unitMs,
      y: getValue(group),
    }))
  const chart = (title: string, name: string, points: readonly Point[]): Chart => ({
    title,
    x: { label: `${unit} since ${formatTimestamp(startTime)}`, unit: '' },
    y: { label: name, unit: '' },
    curves: [{ name, points }],
  })
  const countSeedsIn = (group: readonly LogEntry[]) =>
    sumBy(group, (entry) => countDistinctSeeds([entry]))
  const failureRate = (group: readonly LogEntry[]) =>
    (1_000 * sumBy(group, ({ failed }) => failed)) / Math.max(1, countSeedsIn(group))
  // Exclude the idle time between runs from the speed.
  const writtenAt = new Map<string, string>()
  const getDurationMs = ({ run, at }: LogEntry) => {
    const from = writtenAt.get(run) ?? run
    writtenAt.set(run, at)
    return Date.parse(at) - Date.parse(from)
  }
  return [
    chart('Failures', 'failing runs per 1,000 seeds', toSeries(failureRate)),
    chart('Coverage', 'abstract states reached so far', toSeries(createCoverageCounter())),
    chart(
      'Speed',
      'seeds a second',
      toSeries((group) => (1_000 * countSeedsIn(group)) / Math.max(1, sumBy(group, getDurationMs))),
    ),
  ]
}

/**
 * Returns a function that adds a group of entries and returns the estimated number of distinct
 * abstract states (`situations`) so far.
 */
function createCoverageCounter(): (group: readonly LogEntry[]) => number {
  const reached = new Map<string, CoverageSketch>()
  return (group) => {
    for (const { scenario, situations } of group) {
      getOrCreate(reached, scenario, () => new CoverageSketch()).add(situations)
    }
    return sumBy([...reached.values()], ({ size }) => size)
  }
}
