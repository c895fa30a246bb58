// Formats each scenario's result for `run`. A scenario lists the properties that must hold
// (`holds`) and those expected to fail (`violates`), and `batch` aggregates its runs.

import type { ScenarioOutcome } from '../../../platform/runner/campaign/parallel-campaign.ts'
import type { SaveResult } from '../../../platform/runner/campaign/saved-failures.ts'
import { describeOrigin, formatEnding } from '../../../platform/runner/reports/ending-text.ts'
import { formatCommand } from '../../../platform/shell-command.ts'
import { type Batch, type Failure, firstFailures } from '../../../search/campaign/batch.ts'
import { evaluateBatch } from '../../../search/campaign/batch-verdict.ts'
import { type Decision, hasReason, type Reason } from '../../../search/campaign/verdict.ts'
import { formatRunName, parseRunName } from '../../../search/runs/run-name.ts'
import { appendTo, sumBy } from '../../../simulator/data/collections.ts'
import {
  formatDiagnostic,
  formatErrorKeys,
  type ReportedDiagnostic,
} from '../../../simulator/kernel/diagnostics.ts'
import { pluralize } from '../../../simulator/kernel/number-format.ts'
import { formatTime } from '../../../simulator/kernel/time.ts'
import { identifyFailure } from '../../../simulator/simulation/properties/failure-identity.ts'
import { hasProperties } from '../../../simulator/simulation/scenario/scenario.ts'
import { exitCodes } from '../exit-codes.ts'
import { getSeedArgs } from '../options/parameters.ts'
import { colorize, formatMark, STATUS_COLORS, type Status } from './colors.ts'
import { quoteNames } from './quote.ts'

export interface DecidedOutcome extends ScenarioOutcome {
  readonly decision: Decision
}

export interface TableOptions {
  /** Whether to list every scenario, metric and warning. */
  readonly verbose: boolean
}

/** Counts scenarios by status. Scenarios in `total` that have no status are reported as not run. */
export function formatStatusCounts(statuses: readonly Status[], total: number): string {
  const counts = (['failed', 'undecided', 'passed'] as const).flatMap((status) => {
    const count = statuses.filter((other) => other === status).length
    return count === 0 ? [] : [colorize(STATUS_COLORS[status], `${count} ${status}`)]
  })
  if (statuses.length < total) counts.push(`${total - statuses.length} not run`)
  return `Scenarios: ${counts.join(' | ')} (${total})`
}

/** Formats one line for each row of {@link groupRows}. */
export function formatVerdictTable(
  outcomes: readonly DecidedOutcome[],
  options: TableOptions,
): string[] {
  const cells = groupRows(outcomes, options).map((row) => {
    const first = row[0]!
    const seeds = sumBy(row, ({ batch }) => batch.seeds)
    return {
      status: first.decision.verdict,
      name: row.length === 1 ? first.file.name : getFolder(first),
      seeds: pluralize(seeds, 'seed'),
      text: row.length === 1 ? formatResult(first) : formatFolderResult(row),
    }
  })
  const nameWidth = Math.max(...cells.map(({ name }) => name.length))
  const seedsWidth = Math.max(...cells.map(({ seeds }) => seeds.length))
  return cells.map(
    ({ status, name, seeds, text }) =>
      `${formatMark(status)} ${name.padEnd(nameWidth)}  ${seeds.padStart(seedsWidth)}  ${text}`,
  )
}

/**
 * Divides scenarios into rows: first those that did not pass, one per row, then the rest by folder.
 * A scenario that checks no property keeps its row, which says so.
 */
export function groupRows(
  outcomes: readonly DecidedOutcome[],
  options: TableOptions,
): DecidedOutcome[][] {
  const rows = new Map<string | DecidedOutcome, DecidedOutcome[]>()
  for (const status of ['failed', 'undecided', 'passed'])
    for (const outcome of outcomes.filter(({ decision }) => decision.verdict === status)) {
      const collapses = status === 'passed' && !options.verbose && hasProperties(outcome.scenario)
      const key = (collapses && getFolder(outcome)) || outcome
      appendTo(rows, key, outcome)
    }
  return [...rows.values()]
}

/** Returns the folder with its trailing slash; empty for a scenario at the top level. */
function getFolder({ file: { name } }: ScenarioOutcome): string {
  return name.slice(0, name.lastIndexOf('/') + 1)
}

function formatFolderResult(row: readonly ScenarioOutcome[]): string {
  const expected = row.filter(({ scenario }) => scenario.violates.length > 0).length
  return `${row.length} scenarios${expected > 0 ? ` (${pluralize(expected, 'expected failure')})` : ''}`
}

/** Describes a scenario's result in one line. */
export function formatResult(outcome: DecidedOutcome): string {
  const { scenario, batch, runError, decision } = outcome
  if (runError?.type === 'difference')
    return `${formatRunName(runError.seed)} is nondeterministic: ${runError.message}`
  if (runError !== null) return `${formatRunName(runError.seed)}: ${runError.message}`
  const parts = new Set(decision.reasons.map((reason) => formatReason(reason, outcome)))
  if (parts.size > 0) return [...parts].join('; ')
  const verdict = evaluateBatch(scenario, batch)
  const statisticalViolations = scenario.violates
    .map(({ name }) => name)
    .filter((name) => verdict.statisticalVerdicts[name]?.answer === 'violated')
  const expectedViolations = [
    ...batch.shown.map(({ property }) => property),
    ...statisticalViolations,
  ]
  if (!hasProperties(scenario))
    return 'no property is checked, only that no handler throws; list properties under holds'
  const holdingCount = scenario.holds.length
  const holds = `${holdingCount} ${holdingCount === 1 ? 'property holds' : 'properties hold'}`
  return expectedViolations.length === 0
    ? holds
    : `expected failure: ${quoteNames(expectedViolations)}${holdingCount > 0 ? `; ${holds}` : ''}`
}

function formatReason({ type, names }: Reason, outcome: DecidedOutcome): string {
  const { batch, skippedSeeds, decision } = outcome
  switch (type) {
    case 'run-error':
      return 'a run did not finish'
    case 'violated':
      return `violated ${quoteNames(names)}${batch.failed > 0 ? ` (${pluralize(batch.failed, 'run')})` : ''}`
    case 'outside-bound':
      return `violated ${quoteNames(names)}`
    case 'undecided-runs':
      return `${batch.undecided} undecided`
    case 'open-statistic':
      return `not decided: ${quoteNames(names)}`
    case 'not-shown':
      return `no seed violates ${quoteNames(names)}, which is expected to fail`
    case 'not-reached':
      return `no seed reaches ${quoteNames(names)}`
    case 'saved-failure':
    case 'undecided-saved-failure': {
      const count = decision.reasons.filter((reason) =>
        reason.type.endsWith('saved-failure'),
      ).length
      return `${count} saved ${count === 1 ? 'failure does' : 'failures do'} not pass`
    }
    case 'stopped':
      return skippedSeeds
        ? `to run all seeds, add --seeds ${batch.seeds + skippedSeeds}`
        : 'stopped'
    case 'no-property':
      return 'no property is checked'
    case 'diagnostic':
      return formatErrorKeys(decision.diagnostics)
    case 'strict':
      return 'something was not exercised'
  }
}

export function formatDiagnostics(
  { file }: ScenarioOutcome,
  diagnostics: readonly ReportedDiagnostic[],
): string[] {
  return diagnostics.map((diagnostic) => `${file.name}: ${formatDiagnostic(diagnostic)}`)
}

/** Explains why `--strict` rejected a run that otherwise passed. Empty if it did not. */
export function formatStrictReport(outcomes: readonly DecidedOutcome[]): string[] {
  const vacuous = outcomes.filter(({ decision }) => hasReason(decision, 'strict')).length
  return vacuous === 0
    ? []
    : [
        `Exits with ${exitCodes.undecided} because of --strict: in ${vacuous} of ${pluralize(outcomes.length, 'scenario')} something was not exercised.`,
      ]
}

/** With `--until-quiet`, estimates whether more seeds would add coverage. */
export function formatCoverageReport({ file, novelty }: ScenarioOutcome): string[] {
  if (novelty === null) return []
  return [
    `${file.name}: ${pluralize(novelty.runs, 'seed')} reached ${pluralize(novelty.stateCount, 'abstract state')}; a further seed would reach a new one with a probability of about ${formatPercentage(novelty.nextRunProbability)}, any of the next 1,000 with at most ${formatPercentage(novelty.probabilityWithin(1_000))}`,
  ]
}

function formatPercentage(probability: number): string {
  const percent = 100 * probability
  return `${percent < 10 ? percent.toPrecision(2) : Math.round(percent)}%`
}

/**
 * Lists the first failing seed of each unexpected violation, with commands to replay and explain
 * it.
 * @param replayWarning the reason why the first failure does not reproduce, or `null`
 * @param describe returns the text under a failure's heading
 * @param saved what has become of each failure
 */
export function formatFailureReport(
  { batch, file }: ScenarioOutcome,
  replayWarning: string | null,
  describe: (failure: Failure) => string,
  saved: readonly SaveResult[] = [],
  isVerbose = false,
): string[] {
  return firstFailures(batch).flatMap((failure, index) => {
    const { seed, property, node, at, plan } = failure
    const { path, problem } = saved[index] ?? {}
    const args = getSeedArgs(file, seed)
    // No seed gives the plan of a search. It is in its file, and `explain` can repeat the search.
    const explained = plan
      ? path === undefined
        ? args
        : [path]
      : [...args, '--property', property, ...getAlsoArgs(batch, failure)]
    const ending = formatEnding({
      found: `${describeOrigin(seed).text} To shrink and explain it: ${formatCommand('explain', ...explained)}`,
      replay: plan ? path && formatCommand('replay', path) : formatCommand('replay', ...args),
      keep: problem ?? (path && `commit ${path}`),
    })
    const run = isVerbose || parseRunName(seed) === null ? `, ${formatRunName(seed)}` : ''
    return [
      '',
      `${formatMark('failed')} ${file.name}${run}: '${property}' does not hold${node === null ? '' : ` at ${node}`}, after ${formatTime(at)}`,
      describe(failure).replace(/^/gm, '  '),
      ...(index === 0 && replayWarning !== null ? [`  ${replayWarning}`] : []),
      ...ending.split('\n').map((line) => `  ${line}`),
    ]
  })
}

/** Gives the command that repeats a seed which did not finish. The table has the reason. */
export function formatStuckSeed({ file, runError }: ScenarioOutcome): string[] {
  if (runError?.type !== 'stuck' || typeof runError.seed !== 'number') return []
  return [
    '',
    `${formatMark('failed')} ${file.name}, ${formatRunName(runError.seed)} did not finish`,
    `  ${formatCommand('replay', ...getSeedArgs(file, `${runError.seed}`))}`,
  ]
}

/**
 * If at most 1% of the seeds fail, `explain` is unlikely to find other failures itself, so pass it
 * some.
 */
function getAlsoArgs({ seeds, failed, failures }: Batch, first: Failure): string[] {
  const others = failures
    .filter((failure) => identifyFailure(failure) === identifyFailure(first) && !failure.plan)
    .slice(1, 5)
  return others.length === 0 || 100 * failed > seeds
    ? []
    : ['--also', others.map(({ seed }) => seed).join(',')]
}
