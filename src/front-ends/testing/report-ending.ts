// Fills in the ending of a failing test's report. Its command needs no file of the machine that
// found the failure.

import type { FailureRecord } from '../../failures/replay/failure-record.ts'
import { replayVariable } from '../../platform/corpus/inline-failure.ts'
import type { FailureToReplay } from '../../platform/corpus/replay-notes.ts'
import { isTentative } from '../../platform/corpus/replay-selected.ts'
import {
  formatWithVariables,
  getRunnerVariables,
  listTestCommand,
} from '../../platform/corpus/test-command.ts'
import { encodeSearchToken, type SearchOptions } from '../../platform/corpus/token.ts'
import { encodeTokenWithOriginal } from '../../platform/corpus/token-original.ts'
import type { LocatedSteps } from '../../platform/runner/debugger/step-methods.ts'
import {
  type FailureOrigin,
  formatEnding,
  formatFound,
} from '../../platform/runner/reports/ending-text.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { addHiddenValuesNote } from '../../simulator/trace/credentials.ts'
import type { ReportOptions } from './failure-options.ts'
import type { Publication } from './failure-publisher.ts'
import { formatStepNote } from './step-debugging.ts'
import type { TestCall } from './test-call.ts'

/** Fits a command line of every shell, and a screen beside the report. */
const tokenLengthMax = 2_000

interface Ending extends Publication {
  readonly options: ReportOptions
  /** Whether more time may shrink the failure further. */
  readonly advisesBudget: boolean
  readonly scenario: Scenario
  readonly call: TestCall
  readonly located: LocatedSteps
  /** The options with which the test finds the failure again. By default, its own do. */
  readonly search?: SearchOptions
  /** Whether the option `save` would keep the failure. */
  readonly offersSaving: boolean
}

/** Returns the paragraphs of a published failure, followed by its ending. */
export function formatReport(record: FailureRecord, ending: Ending): string {
  const { paragraphs, origin, options, call, located, saved, problem, isStorable, link } = ending
  const given = call.hasTakenRequest ? process.env[replayVariable] : undefined
  const target = given ?? (isStorable ? createToken(record, ending) : undefined)
  const variables = {
    ...(target && { [replayVariable]: target }),
    ...getRunnerVariables(call.test.runner),
  }
  const keep = saved
    ? `commit ${[saved.path, saved.stub ?? []].flat().join(' and ')}`
    : isStorable && ending.offersSaving && 'add { save: true }, and commit the file'
  const lines = formatEnding({
    found: formatFound(origin, options, 'options', ending.advisesBudget),
    replay: target && formatWithVariables(variables, listTestCommand(call.test)),
    debug: formatStepNote(located, call.test, variables),
    keep: problem ?? keep,
    viewer: link,
  })
  return `${addHiddenValuesNote(paragraphs.filter(Boolean).join('\n\n'))}\n\n${lines}`
}

/**
 * Describes a saved failure or a token that fails again.
 * @param notes Sentences on how it was replayed.
 */
export function describeSavedOrigin(
  saved: FailureToReplay,
  ...notes: (string | false | null)[]
): FailureOrigin {
  // A computed title may belong to a call that has not run yet.
  const formerOwner =
    saved.failure.testTitle === undefined
      ? 'which was saved under another title or path'
      : 'whose test has been renamed, moved or deleted'
  const ofFile = isTentative(saved)
    ? `The saved failure ${saved.path}, ${formerOwner}, fails in this test.`
    : `The saved failure ${saved.path} still fails.`
  const sentence = saved.path === undefined ? 'The given token fails.' : ofFile
  return { text: [sentence, ...notes].filter(Boolean).join(' ') }
}

function createToken(record: FailureRecord, { scenario, call, search = {} }: Ending): string {
  // A replay that shrank the plan again would renumber its steps.
  const failure = {
    ...record,
    ...call.identity,
    ...(!record.original && { isShrunk: true as const }),
  }
  const token = encodeTokenWithOriginal(scenario, failure, tokenLengthMax)
  return token.length <= tokenLengthMax ? token : encodeSearchToken({ failure, search })
}
