import type { UnreadableFile } from '../../../../platform/corpus/corpus.ts'
import {
  hasExpectedOutcome,
  isInconclusive,
  type SavedOutcome,
} from '../../../../platform/corpus/saved-outcome.ts'
import type { ScenarioOutcome } from '../../../../platform/runner/campaign/parallel-campaign.ts'
import {
  combineVerdicts,
  decideCampaign,
  type ReasonType,
  reasonVerdicts,
} from '../../../../search/campaign/verdict.ts'
import { type ExitCode, exitCodes, exitCodesByVerdict, STDOUT_CLOSED } from '../../exit-codes.ts'
import type { DecidedOutcome } from '../../output/verdict-table.ts'

interface RunPolicy {
  readonly saved: readonly SavedOutcome[]
  readonly isStrict: boolean
  readonly namesOneSeed: boolean
}

export function decideOutcome(
  outcome: ScenarioOutcome,
  { saved, isStrict, namesOneSeed }: RunPolicy,
): DecidedOutcome {
  const { file, scenario, batch, runError, complete } = outcome
  const reasons = listSavedReasons(saved.filter((entry) => entry.scenario === file.name))
  if (runError !== null) reasons.push('run-error')
  if (!complete) reasons.push('stopped')
  const extent = namesOneSeed ? 'sample' : 'whole'
  return { ...outcome, decision: decideCampaign(scenario, batch, { reasons, isStrict, extent }) }
}

function listSavedReasons(saved: readonly SavedOutcome[]): ReasonType[] {
  return saved
    .filter((entry) => !hasExpectedOutcome(entry))
    .map((entry) => (isInconclusive(entry) ? 'undecided-saved-failure' : 'saved-failure'))
}

/** The abort reason when the run cannot continue. */
export const GAVE_UP = 'given up'

interface SessionEnd {
  readonly outcomes: readonly DecidedOutcome[]
  /** Also those of the scenarios that were never reached, and so have no outcome. */
  readonly saved: readonly SavedOutcome[]
  readonly unreadable: readonly UnreadableFile[]
  /** Whether every scenario has run to its end. */
  readonly isComplete: boolean
}

/** Ctrl-C and nondeterminism have their own exit codes. Otherwise it is the worst verdict's. */
export function selectExitCode(
  { aborted, reason }: AbortSignal,
  { outcomes, saved, unreadable, isComplete }: SessionEnd,
): ExitCode {
  if (aborted && reason !== STDOUT_CLOSED && reason !== GAVE_UP) return exitCodes.interrupted
  if (outcomes.some(({ runError }) => runError?.type === 'difference'))
    return exitCodes.nondeterministic
  const reasons = listSavedReasons(saved)
  if (unreadable.length > 0) reasons.push('undecided-saved-failure')
  if (!isComplete || reason === GAVE_UP) reasons.push('stopped')
  return exitCodesByVerdict[
    combineVerdicts([
      ...outcomes.map(({ decision }) => decision.verdict),
      ...reasons.map((type) => reasonVerdicts[type]),
    ])
  ]
}
