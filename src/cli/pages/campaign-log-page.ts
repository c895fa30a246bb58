import { resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import { requireWritable, writeWhole } from '../../corpus/whole-file.ts'
import type { Chart, Point } from '../../measures/chart.ts'
import { Coverage } from '../../runner/campaign-log/coverage-sketch.ts'
import { type Entry, groupedBy } from '../../runner/campaign-log/log-file.ts'
import { momentText, seedsIn } from '../output/campaign-log-summary.ts'
import { requireReportName } from './html-report.ts'
import { sweepPage } from './sweep-page.ts'

/** Into how many steps time is divided at most. */
const steps = 200

const units = [
  ['days', 86_400_000],
  ['hours', 3_600_000],
  ['minutes', 60_000],
  ['seconds', 1_000],
] as const

/** @throws UsageError unless a page can be written there: before a night's work, and not after it. */
export function requirePageName(target: string): void {
  requireReportName(target)
  requireWritable(target, '--report')
}

/** Writes the charts of a ledger and its news as a page, and says where it is. */
export function writeLedgerPage(target: string, entries: readonly Entry[], news: string): string {
  writeWhole(target, [Buffer.from(sweepPage('What has been tried', ledgerCharts(entries), news))], 'the page')
  return `The ledger as a page: ${pathToFileURL(resolve(target))}`
}

/** Failures, coverage and speed over time, of all scenarios together. */
export function ledgerCharts(entries: readonly Entry[]): Chart[] {
  if (entries.length === 0) return []
  const begin = Date.parse(entries[0]!.run)
  const span = Math.max(1, Date.parse(entries.at(-1)!.at) - begin)
  const [unit, size] = units.find(([, size]) => span >= 3 * size) ?? units[3]
  const groups = [
    ...groupedBy(entries, ({ at }) => Math.floor(((Date.parse(at) - begin) / span) * steps)).values(),
  ]
  const over = (figure: (group: readonly Entry[]) => number): Point[] =>
    groups.map((group) => ({ x: (Date.parse(group.at(-1)!.at) - begin) / size, y: figure(group) }))
  const chart = (title: string, name: string, points: readonly Point[]): Chart => ({
    title,
    x: { label: `${unit} since ${momentText(begin)}`, unit: '' },
    y: { label: name, unit: '' },
    curves: [{ name, points }],
  })
  const seeds = (group: readonly Entry[]) => sumOf(group, (entry) => seedsIn([entry]))
  const failing = (group: readonly Entry[]) =>
    (1_000 * sumOf(group, ({ failed }) => failed)) / Math.max(1, seeds(group))
  // The time between two runs is none in which anything was slow.
  const writtenAt = new Map<string, string>()
  const took = ({ run, at }: Entry) => {
    const from = writtenAt.get(run) ?? run
    writtenAt.set(run, at)
    return Date.parse(at) - Date.parse(from)
  }
  return [
    chart('Failures', 'failing runs for 1,000 seeds', over(failing)),
    chart('Coverage', 'situations reached so far', over(distinctSituations())),
    chart(
      'Speed',
      'seeds a second',
      over((group) => (1_000 * seeds(group)) / Math.max(1, sumOf(group, took))),
    ),
  ]
}

/** Counts on from one group to the next. */
function distinctSituations(): (group: readonly Entry[]) => number {
  const reached = new Map<string, Coverage>()
  return (group) => {
    for (const { scenario, situations } of group) {
      const own = reached.get(scenario) ?? new Coverage()
      own.add(situations)
      reached.set(scenario, own)
    }
    return sumOf([...reached.values()], ({ size }) => size)
  }
}

function sumOf<Item>(items: readonly Item[], figure: (item: Item) => number): number {
  return items.reduce((sum, item) => sum + figure(item), 0)
}
