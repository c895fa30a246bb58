// The report of `run` and `merge`, in the order that vitest uses: failures, then one line per
// scenario or folder, then a summary.

import type { UnreadableFile } from '../../../platform/corpus/corpus.ts'
import { unfitAdvice } from '../../../platform/corpus/replay-saved.ts'
import { hasExpectedOutcome, type SavedOutcome } from '../../../platform/corpus/saved-outcome.ts'
import type { LoadedScenario } from '../../../platform/runner/loader/scenario-loader.ts'
import { formatCommand } from '../../../platform/shell-command.ts'
import { addTallies } from '../../../search/campaign/batch.ts'
import { formatPass, needsSummary } from '../../../search/campaign/pass-summary.ts'
import { countEvents, countRuns, searchKinds } from '../../../search/runs/run-kinds.ts'
import { sumBy } from '../../../simulator/data/collections.ts'
import type { DiagnosticCode } from '../../../simulator/kernel/diagnostic-codes.ts'
import type { ReportedDiagnostic } from '../../../simulator/kernel/diagnostics.ts'
import { formatCount, pluralize } from '../../../simulator/kernel/number-format.ts'
import { getMessage, hasOwnMessage } from '../../../simulator/trace/violation-text.ts'
import { type ExitCode, exitCodes } from '../exit-codes.ts'
import type { TestResult } from '../reporters/test-result.ts'
import { formatMark } from './colors.ts'
import { formatMetricsReport, formatStatisticalProblems } from './metrics-report.ts'
import {
  type DecidedOutcome,
  formatCoverageReport,
  formatDiagnostics,
  formatResult,
  formatStatusCounts,
  formatStrictReport,
  formatVerdictTable,
  groupRows,
  type TableOptions,
} from './verdict-table.ts'

/** Everything that a finished or interrupted run has to report. */
export interface RunReport extends TableOptions {
  /** The scenarios that were to run; an interrupted run has fewer outcomes. */
  readonly scenarios: readonly LoadedScenario[]
  readonly outcomes: readonly DecidedOutcome[]
  /** The saved failures that were replayed first. */
  readonly saved: readonly SavedOutcome[]
  /** For each outcome, the lines about its failing seeds. */
  readonly failures: readonly (readonly string[])[]
  /** The files among the saved failures that could not be parsed. */
  readonly unreadable: readonly UnreadableFile[]
  /** For each outcome, the wall-clock ms since the previous one. Scenarios run concurrently. */
  readonly elapsedMs: readonly number[]
  readonly code: ExitCode
}

/** Formats everything but the summary. */
export function formatRunDetails(report: RunReport): string {
  const { outcomes, failures, saved, unreadable, verbose, code } = report
  return [
    formatSavedReport(saved, unreadable),
    ...outcomes.map((outcome, row) => [...failures[row]!, ...formatStatisticalProblems(outcome)]),
    formatVerdictTable(outcomes, report),
    outcomes.flatMap(({ file, batch, decision }) =>
      decision.verdict === 'passed' && needsSummary(batch)
        ? formatPass(batch, { subject: file.name, seedOption: '--seeds' })
        : [],
    ),
    verbose ? formatMetricsReport(outcomes) : [],
    [...splitWarnings(report).shown, ...outcomes.flatMap(formatCoverageReport)],
    code === exitCodes.undecided ? formatStrictReport(outcomes) : [],
  ]
    .map(joinLines)
    .filter((section) => section !== '')
    .join('\n\n')
}

export function formatRunTotals(report: RunReport): string {
  const { scenarios, outcomes, saved, verbose } = report
  const statuses = outcomes.map(({ decision }) => decision.verdict)
  const batches = outcomes.map(({ batch }) => batch)
  const total = {
    ...addTallies(...batches),
    // Shards repeat the run without faults, which only the coverage counts once.
    systematicRuns: sumBy(batches, ({ callCoverage }) => callCoverage?.runs ?? 0),
  }
  const searched = sumBy(searchKinds, (kind) => countRuns(total, kind))
  const labelled = searchKinds
    .filter((kind) => countRuns(total, kind) > 0)
    .map((kind) => `${formatCount(countRuns(total, kind))} ${kind}`)
  const runs = [
    pluralize(total.seeds, 'seed'),
    ...(verbose || searched === 0 ? labelled : [`${pluralize(searched, 'run')} of searches`]),
    ...(saved.length > 0 ? [pluralize(saved.length, 'saved failure')] : []),
  ]
  const events = total.events + sumBy(searchKinds, (kind) => countEvents(total, kind))
  const levels = splitWarnings(report).hidden.map(({ level }) => level)
  const hiddenCounts = {
    warning: levels.filter((level) => level !== 'note').length,
    note: levels.filter((level) => level === 'note').length,
    metric: verbose ? 0 : sumBy(batches, ({ measures }) => Object.keys(measures).length),
  }
  const hidden = Object.entries(hiddenCounts).flatMap(([noun, count]) =>
    count === 0 ? [] : [pluralize(count, noun)],
  )
  return [
    formatStatusCounts(statuses, scenarios.length),
    `     Runs: ${runs.join(', ')} (${pluralize(events, 'event')})`,
    ...(hidden.length > 0 ? [`   Hidden: ${hidden.join(', ')} (show with --verbose)`] : []),
  ].join('\n')
}

function splitWarnings(report: RunReport): { shown: string[]; hidden: ReportedDiagnostic[] } {
  const [shown, hidden]: [string[], ReportedDiagnostic[]] = [[], []]
  for (const row of groupRows(report.outcomes, report))
    for (const outcome of row)
      for (const diagnostic of outcome.decision.diagnostics)
        if (report.verbose || isShownByDefault(diagnostic, row.length === 1))
          shown.push(...formatDiagnostics(outcome, [diagnostic]))
        else hidden.push(diagnostic)
  return { shown, hidden }
}

/** These would flood the report of a folder. */
const frequentCodes: readonly DiagnosticCode[] = [
  'not-exercised',
  'ignored-input',
  'unhandled-message',
  'never-ran',
  'not-searched',
  'identical-runs',
]

/** @param hasOwnRow Whether the scenario has its own line in the table. */
function isShownByDefault({ code, level }: ReportedDiagnostic, hasOwnRow: boolean): boolean {
  if (level === 'error') return true
  return code !== 'coverage-gap' && (hasOwnRow || !frequentCodes.includes(code))
}

/** Lists the results for CI reporters. They all pass only if the exit code is 0. */
export function listTestResults(report: RunReport): TestResult[] {
  const { scenarios, outcomes, failures, saved, unreadable, code } = report
  const results = scenarios.map(({ file: { name, path } }): TestResult => {
    const row = outcomes.findIndex(({ file }) => file.path === path)
    const outcome = outcomes[row]
    if (outcome === undefined)
      return { name, path, status: 'undecided', summary: 'not run', details: '' }
    const details = joinLines([
      ...formatSavedReport(saved.filter(({ scenario }) => scenario === name)),
      ...failures[row]!,
      ...formatStatisticalProblems(outcome),
      ...formatDiagnostics(
        outcome,
        outcome.decision.diagnostics.filter((diagnostic) => isShownByDefault(diagnostic, true)),
      ),
    ])
    const status = outcome.decision.verdict
    const elapsedMs = report.elapsedMs[row]
    return { name, path, status, summary: formatResult(outcome), details, elapsedMs }
  })
  const createRunError = (name: string, summary: string): TestResult => ({
    name,
    path: null,
    status: 'undecided',
    summary,
    details: '',
  })
  results.push(...unreadable.map(({ reason }) => createRunError('saved failures', reason)))
  if (code !== exitCodes.ok && results.every(({ status }) => status === 'passed'))
    results.push(createRunError('run', `stopped early with exit code ${code}`))
  return results
}

function joinLines(lines: readonly string[]): string {
  return lines.join('\n').replace(/^\n+/, '')
}

/** Lists the saved failures that are unreadable or had an unexpected outcome. */
function formatSavedReport(
  outcomes: readonly SavedOutcome[],
  unreadable: readonly UnreadableFile[] = [],
): string[] {
  const unexpected = outcomes.filter((outcome) => !hasExpectedOutcome(outcome))
  return [
    ...unexpected.flatMap(formatUnexpectedOutcome),
    ...unreadable.map(({ reason }) => `${formatMark('undecided')} ${reason}`),
  ]
}

/** See `SavedOutcome` for the parameters. */
export function describeSavedViolation(
  property: string,
  savedProperty: string | undefined,
): string {
  return `'${property}' ${savedProperty === undefined ? 'still ' : ''}does not hold`
}

/** `unfit` means that the failure cannot be replayed. */
function formatUnexpectedOutcome({
  path,
  property,
  savedProperty,
  outcome,
  message,
  note,
  scenarioFile,
  isExpected,
}: SavedOutcome): string[] {
  if (outcome === 'undecided') return [`${formatMark('undecided')} ${path}: ${message}`]
  if (outcome === 'unfit')
    return [`${formatMark('undecided')} ${path} cannot be replayed: ${message}`, `  ${unfitAdvice}`]
  if (isExpected)
    return [`${formatMark('failed')} ${path}: '${property}' holds, but is expected to be violated`]
  return [
    `${formatMark('failed')} ${path}: ${describeSavedViolation(property, savedProperty)}`,
    ...(message !== null && hasOwnMessage({ property, message })
      ? [getMessage({ property, message }).replace(/^/gm, '  ')]
      : []),
    // `explain` takes whichever plan fails.
    ...(note === undefined ? [] : [`  ${note}`]),
    `  ${formatCommand(note === undefined ? 'replay' : 'explain', path, ...(scenarioFile ? [scenarioFile] : []))}`,
  ]
}
