import { commandText } from '../../corpus/command-text.ts'
import { isAsDeclared, isUnanswered, type SavedOutcome } from '../../corpus/replay-saved.ts'
import { type Batch, type BatchVerdict, firstFailures, verdictOf } from '../../explore/batch.ts'
import { formatTime } from '../../kernel/time.ts'
import type { ScenarioOutcome } from '../../runner/campaign/campaign.ts'
import { hasProperties } from '../../simulation/scenario.ts'
import { exitCodes } from '../exit-codes.ts'
import { paint } from './colors.ts'
import { ignoredInWords } from './ignored-messages.ts'
import { grouped } from './number-format.ts'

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
export function verdictTable(outcomes: readonly ScenarioOutcome[], options: TableOptions): string {
  const width = Math.max(8, ...outcomes.map(({ file }) => file.name.length))
  const rows = outcomes.map((outcome) => {
    const { batch, file } = outcome
    const counts = `${batch.seeds} seeds`.padStart(11)
    const text = summary(outcome, findUnexpected(outcome, options.saved).length)
    return `${mark(outcome, options)} ${file.name.padEnd(width)} ${counts}  ${text}`
  })
  return [...rows, '', total(outcomes, options)].join('\n')
}

/**
 * A scenario passes only if all its runs finished, and they and its saved failures went as
 * declared.
 */
export function getStatus(outcome: ScenarioOutcome, saved: readonly SavedOutcome[]): Status {
  const { scenario, batch, trouble, complete } = outcome
  const verdict = verdictOf(scenario, batch)
  const unexpected = findUnexpected(outcome, saved)
  if (trouble !== null || verdict.violated.length > 0 || !unexpected.every(isUnanswered)) return 'failed'
  if (!complete || batch.undecided + verdict.open.length > 0) return 'undecided'
  if (!verdict.asDeclared) return 'failed'
  return unexpected.length > 0 ? 'undecided' : 'passed'
}

function findUnexpected({ file }: ScenarioOutcome, saved: readonly SavedOutcome[]): SavedOutcome[] {
  return saved.filter((one) => one.scenario === file.name && !isAsDeclared(one))
}

function mark(outcome: ScenarioOutcome, { saved, strict }: TableOptions): string {
  const status = getStatus(outcome, saved)
  if (status === 'failed') return paint('red', '✗')
  const isVacuous = strict && verdictOf(outcome.scenario, outcome.batch).notExercised.length > 0
  return status === 'undecided' || isVacuous ? paint('yellow', '?') : paint('green', '✓')
}

function summary({ scenario, batch, trouble, complete }: ScenarioOutcome, unexpectedSaved: number): string {
  if (trouble?.type === 'difference') return `seed ${trouble.seed} went two ways: ${trouble.sentence}`
  if (trouble !== null)
    return `${typeof trouble.seed === 'number' ? 'seed ' : ''}${trouble.seed}: ${trouble.sentence}`
  const verdict = verdictOf(scenario, batch)
  const parts: string[] = []
  if (verdict.violated.length > 0)
    parts.push(`violated ${verdict.violated.join(', ')}${batch.failed > 0 ? ` (${batch.failed} seeds)` : ''}`)
  if (batch.undecided > 0) parts.push(`${batch.undecided} undecided`)
  if (verdict.open.length > 0) parts.push(`not decided: ${verdict.open.join(', ')}`)
  if (complete && verdict.notShown.length > 0)
    parts.push(`no seed violates ${verdict.notShown.join(', ')}, as declared`)
  if (complete && verdict.notReached.length > 0)
    parts.push(`no seed reaches ${verdict.notReached.join(', ')}`)
  if (unexpectedSaved > 0)
    parts.push(`${unexpectedSaved} saved ${unexpectedSaved === 1 ? 'failure does' : 'failures do'} not pass`)
  if (!complete) parts.push('stopped')
  const ofAllSeeds = scenario.violates
    .map(({ name }) => name)
    .filter((name) => verdict.judgements[name]?.answer === 'violated')
  if (parts.length === 0 && !hasProperties(scenario))
    parts.push('no property is checked, only that no handler throws; list properties under holds')
  if (parts.length === 0)
    parts.push(
      asDeclared(scenario.holds.length, [...batch.shown.map(({ property }) => property), ...ofAllSeeds]),
    )
  return parts.join('; ')
}

function asDeclared(held: number, shown: readonly string[]): string {
  const holds = `${held} ${held === 1 ? 'property holds' : 'properties hold'}`
  return shown.length === 0
    ? holds
    : `shows the violation of ${shown.join(', ')}${held > 0 ? `; ${holds}` : ''}`
}

function total(outcomes: readonly ScenarioOutcome[], { scenarios, saved }: TableOptions): string {
  const asDeclaredCount = outcomes.filter((outcome) => getStatus(outcome, saved) === 'passed').length
  const seeds = outcomes.reduce((sum, { batch }) => sum + batch.seeds, 0)
  const events = outcomes.reduce((sum, { batch }) => sum + batch.events, 0)
  const games = outcomes.reduce((sum, { batch }) => sum + batch.games, 0)
  const played = games === 0 ? '' : `; an adversary played ${games} games more`
  return `${asDeclaredCount} of ${scenarios} scenarios behaved as declared (${seeds} runs, ${grouped(events)} events${played})`
}

/** What no seed put at risk, and what faults never met with: a line or two for each scenario that has such. */
export function vacuityReport(outcomes: readonly ScenarioOutcome[]): string[] {
  return outcomes.flatMap(({ scenario, batch, file }) => {
    const { notExercised, neverMet }: BatchVerdict = verdictOf(scenario, batch)
    return [
      ...(notExercised.length === 0 ? [] : [`${file.name}: not exercised: ${notExercised.join(', ')}`]),
      ...neverMet.map((sentence) => `${file.name}: ${sentence}`),
    ]
  })
}

/** What nodes ignored for want of a handler, a line for each type of message. */
export function ignoredReport(outcomes: readonly ScenarioOutcome[]): string[] {
  return outcomes.flatMap(({ scenario, batch, file }) =>
    ignoredInWords(scenario, batch.ignored).map((sentence) => `${file.name}: ${sentence}`),
  )
}

/** Why what behaved as declared is no pass all the same; nothing if all was exercised. */
export function strictReport(outcomes: readonly ScenarioOutcome[]): string[] {
  const vacuous = outcomes.filter(
    ({ scenario, batch }) => verdictOf(scenario, batch).notExercised.length > 0,
  ).length
  return vacuous === 0
    ? []
    : [
        '',
        `Exits with ${exitCodes.undecided} because of --strict: in ${vacuous} of ${outcomes.length} scenarios something was not exercised.`,
      ]
}

/** Whether more seeds would pay, where that was asked; a line for each scenario. */
export function noveltyReport(outcomes: readonly ScenarioOutcome[]): string[] {
  return outcomes.flatMap(({ file, novelty }) => {
    if (novelty === null) return []
    return [
      `${file.name}: ${novelty.runs} seeds reached ${novelty.situations} situations; a further seed would reach a new one with a probability of about ${percentage(novelty.ofNext)}, any of the next 1,000 with at most ${percentage(novelty.ofAny(1_000))}`,
    ]
  })
}

function percentage(probability: number): string {
  const percent = 100 * probability
  return `${percent < 10 ? percent.toPrecision(2) : Math.round(percent)}%`
}

/**
 * The first failing seed of each violation that no scenario declares, and the commands that show it.
 * @param doubts why a scenario's first failure does not replay, if that is so
 */
export function failureReport(
  outcomes: readonly ScenarioOutcome[],
  doubts: readonly (string | null)[],
): string[] {
  return outcomes.flatMap(({ batch, file }, row) => {
    const doubt = doubts[row] ?? null
    return firstFailures(batch).flatMap(({ seed, property, node, at, message, plan }, index) => [
      '',
      `${file.name}, ${plan ? '' : 'seed '}${seed}: ${property} does not hold${node === null ? '' : ` at ${node}`}, after ${formatTime(at)}`,
      ...message.split('\n').map((line) => `  ${line}`),
      ...(index === 0 && doubt !== null ? [`  ${doubt}`] : []),
      // What an adversary did is replayed from where it is saved.
      ...(plan
        ? []
        : [
            `  ${commandText('replay', file.name, '--seed', seed)}`,
            `  ${commandText('explain', file.name, '--seed', seed, '--property', property, ...alsoOf(batch, property))}`,
          ]),
    ])
  })
}

/** Where failures are so rare that explain would find no others to begin with, it is told some. */
function alsoOf({ seeds, failed, failures }: Batch, property: string): string[] {
  const others = failures.filter((failure) => failure.property === property && !failure.plan).slice(1, 5)
  return others.length === 0 || 100 * failed > seeds
    ? []
    : ['--also', others.map(({ seed }) => seed).join(',')]
}
