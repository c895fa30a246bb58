// Decides whether a test has passed. Every front end asks here, and only prints or throws the
// result. A test fails if a run has failed or a declared outcome never occurred. Otherwise it is
// undecided if it did not finish, or if a diagnostic with the level `error` says that it did not
// check what it claims to.

import {
  applyLevels,
  type Diagnostic,
  isErrorLevel,
  type ReportedDiagnostic,
  withExtent,
} from '../../simulator/kernel/diagnostics.ts'
import { hasProperties, type Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import type { Batch } from './batch.ts'
import {
  type BatchScope,
  listBatchDiagnostics,
  listCheckDiagnostics,
  listGaps,
  listPartialBatchDiagnostics,
  listReplayDiagnostics,
} from './batch-diagnostics.ts'
import { evaluateBatch } from './batch-verdict.ts'
import { describeNotExercised, findExtent } from './idle-checks.ts'

export type Verdict = 'passed' | 'failed' | 'undecided'

/** What keeps a test from passing, and the verdict that it leads to. */
export const reasonVerdicts = {
  /** A run hung, or two runs of one seed differed. */
  'run-error': 'failed',
  /** A run violated a property that is not listed under `violates`. */
  violated: 'failed',
  /** A statistic over all seeds is outside its bound. */
  'outside-bound': 'failed',
  'saved-failure': 'failed',
  /** No run violated a property under `violates`. */
  'not-shown': 'failed',
  /** No run reached a goal under `reaches`. */
  'not-reached': 'failed',
  /** A run ended early, or a checker ran out of budget. */
  'undecided-runs': 'undecided',
  /** A statistic has too few samples for a decision. */
  'open-statistic': 'undecided',
  /** A saved failure does not fit its scenario, or its run is undecided. */
  'undecided-saved-failure': 'undecided',
  /** The campaign ended before it had run all its seeds. */
  stopped: 'undecided',
  'no-property': 'undecided',
  /** A diagnostic has the level `error`. */
  diagnostic: 'undecided',
  /** Under `--strict`, a property or a kind of fault was not exercised. */
  strict: 'undecided',
} as const satisfies Record<string, Exclude<Verdict, 'passed'>>

export type ReasonType = keyof typeof reasonVerdicts

export interface Reason {
  readonly type: ReasonType
  /** The properties that it concerns, if any. */
  readonly names: readonly string[]
}

export interface Decision {
  readonly verdict: Verdict
  /** Empty if the test has passed. */
  readonly reasons: readonly Reason[]
  readonly diagnostics: readonly ReportedDiagnostic[]
}

/** How a front end has run a campaign, and what it has found beside the batch. */
export interface CampaignScope extends BatchScope {
  /** Reasons that the batch does not show, such as a saved failure that still fails. */
  readonly reasons?: readonly ReasonType[]
  readonly diagnostics?: readonly Diagnostic[]
  /** The reasons that this kind of test reports as diagnostics instead. */
  readonly tolerates?: readonly TolerableReason[]
  /** Whether the batch is one run that the test has asked for, and not a campaign of one seed. */
  readonly isReplay?: boolean
  /** Whether a scenario without properties is undecided. */
  readonly needsProperty?: boolean
  readonly isStrict?: boolean
  /** Whether the scenario is not the user's, who cannot act on a mere warning about it. */
  readonly isShipped?: boolean
  /** Whether the runs' other diagnostics are reported elsewhere, as by each point of a sweep. */
  readonly hasOnlyGaps?: boolean
  /** Selects the diagnostics that count, for a test that is one of several over the same code. */
  readonly select?: (diagnostics: readonly Diagnostic[]) => readonly Diagnostic[]
}

/** The diagnostics into which a tolerated reason turns. */
const toleratedReasons = {
  violated: (names) =>
    names.map((name) => ({
      code: 'not-checked',
      subject: name,
      message: `'${name}' was violated in a run that assert skipped with fc.pre.`,
    })),
  'outside-bound': (names) =>
    names.map((name) => ({
      code: 'hidden-failure',
      case: 'swept-bound',
      subject: name,
      message: `'${name}' does not hold.`,
    })),
  'open-statistic': () => [],
  'not-shown': (names) => names.map((name) => describeMissedGoal(name, 'violates')),
  'not-reached': (names) => names.map((name) => describeMissedGoal(name, 'reaches')),
  'undecided-runs': (_names, { undecided, seeds }) => [
    {
      code: 'not-checked',
      case: 'unfinished-run',
      subject: 'undecided-runs',
      message: `${undecided} of ${seeds} runs are undecided, because they ended early or a checker ran out of budget. Raise events, the budget or until.`,
    },
  ],
} as const satisfies {
  [Type in ReasonType]?: (names: readonly string[], batch: Batch) => Diagnostic[]
}

export type TolerableReason = keyof typeof toleratedReasons

function describeMissedGoal(name: string, verb: 'violates' | 'reaches'): Diagnostic {
  return { code: 'not-exercised', subject: name, message: `no seed ${verb} '${name}'.` }
}

export function decideCampaign(
  scenario: Scenario,
  batch: Batch,
  scope: CampaignScope = {},
): Decision {
  const { tolerates = [], select = (all) => all } = scope
  const given = (scope.reasons ?? []).map((type): Reason => ({ type, names: [] }))
  const isStopped = given.some(({ type }) => type === 'stopped' || type === 'run-error')
  const reasons: Reason[] = []
  const found = [...(scope.diagnostics ?? []), ...listFound(scenario, batch, scope, isStopped)]
  for (const reason of listBatchReasons(scenario, batch, isStopped)) {
    const tolerated = tolerates.find((type) => type === reason.type)
    if (tolerated === undefined) reasons.push(reason)
    else if (!scope.hasOnlyGaps) found.push(...toleratedReasons[tolerated](reason.names, batch))
  }
  reasons.push(...given)
  if (scope.needsProperty && !hasProperties(scenario))
    reasons.push({ type: 'no-property', names: [] })
  if (scope.isStrict && reasons.length === 0 && isAnythingIdle(scenario, batch))
    reasons.push({ type: 'strict', names: [] })
  const extent = scope.isReplay ? 'sample' : findExtent(scenario, batch, scope)
  return decide(reasons, applyLevels(withExtent(select(found), extent), scenario.diagnostics))
}

/**
 * The same for a test of one run or history, or of none.
 * @param outcome The run's verdict, if the test does not expect it.
 */
export function decideRun(
  { diagnostics: levels }: Pick<Scenario, 'diagnostics'>,
  outcome: 'passed' | 'violated' | 'undecided',
  diagnostics: readonly Diagnostic[],
): Decision {
  const types = { passed: [], violated: ['violated'], undecided: ['undecided-runs'] } as const
  const reasons = types[outcome].map((type) => ({ type, names: [] }))
  return decide(reasons, applyLevels(diagnostics, levels))
}

/** Adds the errors among diagnostics to the reasons. */
export function decide(
  found: readonly Reason[],
  diagnostics: readonly ReportedDiagnostic[],
): Decision {
  const reasons = [...found]
  if (diagnostics.some(isErrorLevel)) reasons.push({ type: 'diagnostic', names: [] })
  const verdict = combineVerdicts(reasons.map(({ type }) => reasonVerdicts[type]))
  return { verdict, reasons, diagnostics }
}

/** The verdict of several tests together. */
export function combineVerdicts(verdicts: readonly Verdict[]): Verdict {
  if (verdicts.includes('failed')) return 'failed'
  return verdicts.includes('undecided') ? 'undecided' : 'passed'
}

export function hasReason({ reasons }: Decision, ...types: readonly ReasonType[]): boolean {
  return reasons.some(({ type }) => types.includes(type))
}

function listBatchReasons(scenario: Scenario, batch: Batch, isStopped: boolean): Reason[] {
  const { violated, open, notShown, notReached, statisticalVerdicts } = evaluateBatch(
    scenario,
    batch,
  )
  const isStatistical = (name: string) => Object.hasOwn(statisticalVerdicts, name)
  // A sample that ends at a failure cannot decide a statistic.
  const isFairSample = !isStopped || batch.failed === 0
  // What has not occurred might have, had all runs been made, and each to its end.
  const isFinished = !isStopped && batch.undecided === 0
  const named: Reason[] = [
    { type: 'violated', names: violated.filter((name) => !isStatistical(name)) },
    { type: 'outside-bound', names: isFairSample ? violated.filter(isStatistical) : [] },
    { type: 'open-statistic', names: isFairSample ? open : [] },
    { type: 'not-shown', names: isFinished ? notShown : [] },
    { type: 'not-reached', names: isFinished ? notReached : [] },
  ]
  const reasons = named.filter(({ names }) => names.length > 0)
  return batch.undecided > 0 ? [...reasons, { type: 'undecided-runs', names: [] }] : reasons
}

function listFound(
  scenario: Scenario,
  batch: Batch,
  scope: CampaignScope,
  isStopped: boolean,
): readonly Diagnostic[] {
  // A run that fails or is cut short ends before it has exercised everything.
  const isCut =
    batch.failed > 0 || (batch.undecided > 0 && !scope.tolerates?.includes('undecided-runs'))
  const covered: BatchScope = isCut ? { ...scope, extent: 'sample' } : scope
  if (scope.hasOnlyGaps) return listGaps(scenario, batch, covered)
  // A systematic run may fail before any seed could exercise anything.
  if (batch.seeds === 0 && batch.failed > 0) return listCheckDiagnostics(batch)
  if (isStopped) return listPartialBatchDiagnostics(scenario, batch)
  if (scope.isReplay) return listReplayDiagnostics(scenario, batch)
  if (!scope.isShipped) return listBatchDiagnostics(scenario, batch, covered)
  return [...listCheckDiagnostics(batch), ...listGaps(scenario, batch, covered)]
}

function isAnythingIdle(scenario: Scenario, batch: Batch): boolean {
  const { notExercised } = evaluateBatch(scenario, batch)
  return applyLevels(describeNotExercised(batch, notExercised), scenario.diagnostics).length > 0
}
