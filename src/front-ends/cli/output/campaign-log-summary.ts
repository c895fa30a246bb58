// Summarizes the campaign log (the "ledger"), in which `run --for` records its results. A "run"
// here is one invocation of that command, and a "situation" is an abstract state, the unit of
// coverage.

import { countSeeds, mergeRanges } from '../../../platform/runner/campaign/generations.ts'
import { CoverageSketch } from '../../../platform/runner/campaign-log/coverage-sketch.ts'
import {
  ALL_SEEDS,
  type LogEntry,
  type LoggedFailure,
} from '../../../platform/runner/campaign-log/log-file.ts'
import { formatCommand, toOperand } from '../../../platform/shell-command.ts'
import { formatRunName, formatSeedArgument } from '../../../search/runs/run-name.ts'
import { groupBy, sumBy } from '../../../simulator/data/collections.ts'
import { formatCount, pluralize } from '../../../simulator/kernel/number-format.ts'
import { identifyFailure } from '../../../simulator/simulation/properties/failure-identity.ts'
import { formatColumns } from './columns.ts'

/**
 * A failure's status relative to the scenario's previous run: seen for the first time (`new`),
 * reappeared after that run (`back`), seen in both (`still`), or no longer seen (`gone`).
 */
type Status = 'new' | 'back' | 'still' | 'gone'

/** Compares a scenario's recent runs with its earlier ones. Printed by `--json`. */
interface ScenarioSummary {
  readonly scenario: string
  /** Whether the scenario's code changed since the earlier runs; `new` if there are none. */
  readonly code: 'new' | 'changed' | 'same'
  /** Distinct seeds in the recent runs. */
  readonly seeds: number
  /** Distinct seeds run on the latest version of the scenario and of lightcone. */
  readonly seedsOfLatestCode: number
  /** Distinct seeds in the whole log. */
  readonly seedsInAll: number
  /** Failures in the recent runs. */
  readonly failed: number
  /** Estimated number of abstract states that the recent runs reached for the first time. */
  readonly newSituations: number
  /** Estimated number of distinct abstract states in the whole log. */
  readonly situations: number
  readonly failures: readonly (LoggedFailure & { readonly status: Status })[]
}

/**
 * Summarizes each scenario. A run counts as recent by its start time, so that the end of last
 * night's run is not reported twice.
 * @param since a Unix timestamp in ms
 */
export function summarizeLog(entries: readonly LogEntry[], since: number): ScenarioSummary[] {
  const scenarios = [...groupBy(entries, ({ scenario }) => scenario)].sort(([a], [b]) =>
    a < b ? -1 : 1,
  )
  return scenarios.map(([scenario, all]) => {
    const earlier = all.filter(({ run }) => Date.parse(run) < since)
    const recent = all.filter(({ run }) => Date.parse(run) >= since)
    const latest = all.at(-1)!
    const hasLatestCode = ({ code, engine }: LogEntry) =>
      code === latest.code && engine === latest.engine
    const situations = new CoverageSketch(all).size
    return {
      scenario,
      code: earlier.length === 0 ? 'new' : hasLatestCode(earlier.at(-1)!) ? 'same' : 'changed',
      seeds: countDistinctSeeds(recent),
      seedsOfLatestCode: countDistinctSeeds(all.filter(hasLatestCode)),
      seedsInAll: countDistinctSeeds(all),
      failed: sumBy(recent, ({ failed }) => failed),
      newSituations: situations - new CoverageSketch(earlier).size,
      situations,
      failures: recent.length === 0 ? [] : compareFailures(earlier, recent),
    }
  })
}

export function countDistinctSeeds(entries: readonly LogEntry[]): number {
  return sumBy(mergeRanges(entries.flatMap(({ seeds }) => seeds)), countSeeds)
}

function compareFailures(
  earlier: readonly LogEntry[],
  recent: readonly LogEntry[],
): ScenarioSummary['failures'] {
  const allEarlier = collectFailures(earlier)
  const current = collectFailures(recent)
  const previousRun = collectFailures(earlier.filter(({ run }) => run === earlier.at(-1)!.run))
  // Older logs lack the type and place (`origin`) of a thrown error, so theirs match any.
  const includes = (failures: readonly LoggedFailure[], { property, origin }: LoggedFailure) =>
    failures.some(
      (other) =>
        other.property === property && (other.origin === origin || !other.origin || !origin),
    )
  const getStatus = (failure: LoggedFailure): Status => {
    if (!includes(current, failure)) return 'gone'
    return includes(previousRun, failure) ? 'still' : includes(allEarlier, failure) ? 'back' : 'new'
  }
  const latest = new Map([...previousRun, ...current].map((each) => [identifyFailure(each), each]))
  return [...latest.values()]
    .filter((failure) => current.includes(failure) || !includes(current, failure))
    .map((failure) => ({ ...failure, status: getStatus(failure) }))
}

/**
 * Totals each distinct failure. Keeps the first seed of the latest run that failed, which is the
 * most likely to reproduce on the current code.
 */
function collectFailures(entries: readonly LogEntry[]): LoggedFailure[] {
  const all = new Map<string, LoggedFailure>()
  const latestRuns = new Map<string, string>()
  for (const { failures, run } of entries)
    for (const failure of failures) {
      const identity = identifyFailure(failure)
      const before = all.get(identity)
      all.set(identity, {
        ...failure,
        seed: latestRuns.get(identity) === run ? before!.seed : failure.seed,
        count: failure.count + (before?.count ?? 0),
      })
      latestRuns.set(identity, run)
    }
  return [...all.values()]
}

const headings: Readonly<Record<Status, string>> = {
  new: 'New failures:',
  back: 'Failures that are back:',
  still: 'Still failing:',
  gone: 'No longer seen:',
}

/** Formats a timestamp in UTC, to the minute. */
export function formatTimestamp(time: number): string {
  return `${new Date(time).toISOString().slice(0, 16).replace('T', ' ')} UTC`
}

export function formatLogSummary(summaries: readonly ScenarioSummary[], since: number): string {
  if (summaries.length === 0) return 'The ledger has no seeds yet.'
  const rows = summaries.map((summary) => [
    summary.scenario,
    summary.code,
    ...[
      summary.seeds,
      summary.failed,
      summary.newSituations,
      summary.seedsOfLatestCode,
      summary.seedsInAll,
      summary.situations,
    ].map(formatCount),
  ])
  const sections = Object.entries(headings).flatMap(([status, heading]) => {
    const lines = summaries.flatMap((summary) =>
      summary.failures.flatMap((failure) =>
        failure.status === status ? formatLoggedFailure(summary, failure) : [],
      ),
    )
    return lines.length > 0
      ? ['', heading, ...lines]
      : status === 'new'
        ? ['', 'No new failures.']
        : []
  })
  const columns = [
    'code',
    'seeds',
    'failed',
    'new situations',
    'on this code',
    'all seeds',
    'situations',
  ]
  return [
    ...formatColumns([[`Since ${formatTimestamp(since)}`, ...columns], ...rows]),
    ...sections,
  ].join('\n')
}

function formatLoggedFailure(
  { scenario, seeds }: ScenarioSummary,
  { property, origin, seed, count, status }: ScenarioSummary['failures'][number],
): string[] {
  if (status === 'gone' && origin !== undefined)
    return [`  ${scenario}: no ${origin} in ${pluralize(seeds, 'seed')}`]
  if (status === 'gone') return [`  ${scenario}: '${property}' held in ${pluralize(seeds, 'seed')}`]
  if (seed === ALL_SEEDS)
    return [`  ${scenario}: '${property}' does not hold of all seeds together`]
  return [
    `  ${scenario}: '${property}' does not hold in ${count === 1 ? '' : `${formatCount(count)} runs, such as `}${formatRunName(seed)}${origin === undefined ? '' : ` (${origin})`}`,
    `    ${formatCommand('replay', toOperand(scenario), '--seed', formatSeedArgument(seed))}`,
  ]
}
