import { hasExpectedOutcome, isInconclusive, type SavedOutcome } from '../../corpus/replay-saved.ts'
import { formatCommand } from '../../corpus/shell-command.ts'
import { type Batch, type BatchVerdict, evaluateBatch, firstFailures } from '../../explore/batch.ts'
import { formatTime } from '../../kernel/time.ts'
import type { ScenarioOutcome } from '../../runner/campaign/campaign.ts'
import { hasProperties } from '../../simulation/scenario/scenario.ts'
import { exitCodes } from '../exit-codes.ts'
import { colorize } from './colors.ts'
import { describeIgnoredMessages } from './ignored-messages.ts'
import { formatCount } from './number-format.ts'

export interface TableOptions {
  /** How many scenarios were to run; an interrupted run has fewer outcomes. */
  readonly scenarios: number
  /** The saved failures that were replayed first. */
  readonly saved: readonly SavedOutcome[]
  /** Whether a scenario with an unexercised fault or property is marked as undecided. */
  readonly strict: boolean
}

export type Status = 'passed' | 'failed' | 'undecided'

/** One row for each scenario, and a summary line. */
export function formatVerdictTable(
  outcomes: readonly ScenarioOutcome[],
  options: TableOptions,
): string {
  const width = Math.max(8, ...outcomes.map(({ file }) => file.name.length))
  const rows = outcomes.map((outcome) => {
    const { batch, file } = outcome
    const counts = `${batch.seeds} seeds`.padStart(11)
    const text = formatResult(outcome, findUnexpected(outcome, options.saved).length)
    return `${statusIcon(outcome, options)} ${file.name.padEnd(width)} ${counts}  ${text}`
  })
  return [...rows, '', formatTotals(outcomes, options)].join('\n')
}

/**
 * A scenario passes only if all its runs finished, and they and its saved failures had the expected
 * results.
 */
export function getStatus(outcome: ScenarioOutcome, saved: readonly SavedOutcome[]): Status {
  const { scenario, batch, trouble, complete } = outcome
  const verdict = evaluateBatch(scenario, batch)
  const unexpected = findUnexpected(outcome, saved)
  if (trouble !== null || verdict.violated.length > 0 || !unexpected.every(isInconclusive))
    return 'failed'
  if (!complete || batch.undecided + verdict.open.length > 0) return 'undecided'
  if (!verdict.asDeclared) return 'failed'
  return unexpected.length > 0 ? 'undecided' : 'passed'
}

function findUnexpected({ file }: ScenarioOutcome, saved: readonly SavedOutcome[]): SavedOutcome[] {
  return saved.filter((entry) => entry.scenario === file.name && !hasExpectedOutcome(entry))
}

function statusIcon(outcome: ScenarioOutcome, { saved, strict }: TableOptions): string {
  const status = getStatus(outcome, saved)
  if (status === 'failed') return colorize('red', '✗')
  const isVacuous = strict && evaluateBatch(outcome.scenario, outcome.batch).notExercised.length > 0
  return status === 'undecided' || isVacuous ? colorize('yellow', '?') : colorize('green', '✓')
}

function formatResult(
  { scenario, batch, trouble, complete }: ScenarioOutcome,
  unexpectedSaved: number,
): string {
  if (trouble?.type === 'difference')
    return `seed ${trouble.seed} is nondeterministic: ${trouble.sentence}`
  if (trouble !== null)
    return `${typeof trouble.seed === 'number' ? 'seed ' : ''}${trouble.seed}: ${trouble.sentence}`
  const verdict = evaluateBatch(scenario, batch)
  const parts: string[] = []
  if (verdict.violated.length > 0)
    parts.push(
      `violated ${verdict.violated.join(', ')}${batch.failed > 0 ? ` (${batch.failed} seeds)` : ''}`,
    )
  if (batch.undecided > 0) parts.push(`${batch.undecided} undecided`)
  if (verdict.open.length > 0) parts.push(`not decided: ${verdict.open.join(', ')}`)
  if (complete && verdict.notShown.length > 0)
    parts.push(`no seed violates ${verdict.notShown.join(', ')}, which is expected to fail`)
  if (complete && verdict.notReached.length > 0)
    parts.push(`no seed reaches ${verdict.notReached.join(', ')}`)
  if (unexpectedSaved > 0)
    parts.push(
      `${unexpectedSaved} saved ${unexpectedSaved === 1 ? 'failure does' : 'failures do'} not pass`,
    )
  if (!complete) parts.push('stopped')
  const statisticalViolations = scenario.violates
    .map(({ name }) => name)
    .filter((name) => verdict.judgements[name]?.answer === 'violated')
  if (parts.length === 0 && !hasProperties(scenario))
    parts.push('no property is checked, only that no handler throws; list properties under holds')
  if (parts.length === 0)
    parts.push(
      formatPassed(scenario.holds.length, [
        ...batch.shown.map(({ property }) => property),
        ...statisticalViolations,
      ]),
    )
  return parts.join('; ')
}

function formatPassed(held: number, expectedViolations: readonly string[]): string {
  const holds = `${held} ${held === 1 ? 'property holds' : 'properties hold'}`
  return expectedViolations.length === 0
    ? holds
    : `expected failure: ${expectedViolations.join(', ')}${held > 0 ? `; ${holds}` : ''}`
}

function formatTotals(
  outcomes: readonly ScenarioOutcome[],
  { scenarios, saved }: TableOptions,
): string {
  const passedCount = outcomes.filter((outcome) => getStatus(outcome, saved) === 'passed').length
  const seeds = outcomes.reduce((sum, { batch }) => sum + batch.seeds, 0)
  const events = outcomes.reduce((sum, { batch }) => sum + batch.events, 0)
  const guidedRuns = outcomes.reduce((sum, { batch }) => sum + batch.games, 0)
  const guidedSuffix = guidedRuns === 0 ? '' : `; plus ${guidedRuns} adversarial runs`
  return `${passedCount} of ${scenarios} scenarios passed (${seeds} runs, ${formatCount(events)} events${guidedSuffix})`
}

/**
 * Lists each scenario's unexercised properties and the fault coverage points that were never hit.
 */
export function formatVacuityReport(outcomes: readonly ScenarioOutcome[]): string[] {
  return outcomes.flatMap(({ scenario, batch, file }) => {
    const { notExercised, neverMet }: BatchVerdict = evaluateBatch(scenario, batch)
    return [
      ...(notExercised.length === 0
        ? []
        : [`${file.name}: not exercised: ${notExercised.join(', ')}`]),
      ...neverMet.map((message) => `${file.name}: ${message}`),
    ]
  })
}

/** Lists the message types that nodes ignored because they have no handler. */
export function formatIgnoredReport(outcomes: readonly ScenarioOutcome[]): string[] {
  return outcomes.flatMap(({ scenario, batch, file }) =>
    describeIgnoredMessages(scenario, batch.ignored).map((message) => `${file.name}: ${message}`),
  )
}

/**
 * Explains why `--strict` rejected a run that otherwise passed. Empty if everything was exercised.
 */
export function formatStrictReport(outcomes: readonly ScenarioOutcome[]): string[] {
  const vacuous = outcomes.filter(
    ({ scenario, batch }) => evaluateBatch(scenario, batch).notExercised.length > 0,
  ).length
  return vacuous === 0
    ? []
    : [
        '',
        `Exits with ${exitCodes.undecided} because of --strict: in ${vacuous} of ${outcomes.length} scenarios something was not exercised.`,
      ]
}

/** With `--until-quiet`, estimates for each scenario whether more seeds would add coverage. */
export function formatCoverageReport(outcomes: readonly ScenarioOutcome[]): string[] {
  return outcomes.flatMap(({ file, novelty }) => {
    if (novelty === null) return []
    return [
      `${file.name}: ${novelty.runs} seeds reached ${novelty.stateCount} situations; a further seed would reach a new one with a probability of about ${percentage(novelty.nextRunProbability)}, any of the next 1,000 with at most ${percentage(novelty.probabilityWithin(1_000))}`,
    ]
  })
}

function percentage(probability: number): string {
  const percent = 100 * probability
  return `${percent < 10 ? percent.toPrecision(2) : Math.round(percent)}%`
}

/**
 * Lists the first failing seed of each unexpected violation, with commands to replay and explain
 * it.
 * @param replayWarnings for each scenario, the reason why its first failure does not reproduce, or
 *   `null`
 */
export function formatFailureReport(
  outcomes: readonly ScenarioOutcome[],
  replayWarnings: readonly (string | null)[],
): string[] {
  return outcomes.flatMap(({ batch, file }, row) => {
    const warning = replayWarnings[row] ?? null
    return firstFailures(batch).flatMap(({ seed, property, node, at, message, plan }, index) => [
      '',
      `${file.name}, ${plan ? '' : 'seed '}${seed}: ${property} does not hold${node === null ? '' : ` at ${node}`}, after ${formatTime(at)}`,
      ...message.split('\n').map((line) => `  ${line}`),
      ...(index === 0 && warning !== null ? [`  ${warning}`] : []),
      // A guided run has no seed. It is replayed from its corpus file instead.
      ...(plan
        ? []
        : [
            `  ${formatCommand('replay', file.name, '--seed', seed)}`,
            `  ${formatCommand('explain', file.name, '--seed', seed, '--property', property, ...getAlsoArgs(batch, property))}`,
          ]),
    ])
  })
}

/**
 * If at most 1% of the seeds fail, `explain` is unlikely to find other failures itself, so pass it
 * some.
 */
function getAlsoArgs({ seeds, failed, failures }: Batch, property: string): string[] {
  const others = failures
    .filter((failure) => failure.property === property && !failure.plan)
    .slice(1, 5)
  return others.length === 0 || 100 * failed > seeds
    ? []
    : ['--also', others.map(({ seed }) => seed).join(',')]
}
