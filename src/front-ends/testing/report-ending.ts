// The last lines of a failing test's report: how to replay, debug, keep and view the failure. The
// command needs no file of the machine that found it.

import type { FailureRecord } from '../../failures/replay/failure-record.ts'
import { replayVariable } from '../../platform/corpus/inline-failure.ts'
import { formatWithVariables, getRunnerVariables } from '../../platform/corpus/test-command.ts'
import { encodeSearchToken, type SearchOptions } from '../../platform/corpus/token.ts'
import { encodeTokenWithOriginal } from '../../platform/corpus/token-original.ts'
import type { LocatedSteps } from '../../platform/runner/debugger/step-methods.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import type { Publication } from './failure-publisher.ts'
import { formatStepNote, listCommand } from './step-debugging.ts'
import type { TestCall } from './test-call.ts'

/** Fits a command line of every shell, and a screen beside the report. */
const tokenLengthMax = 2_000

interface Ending extends Omit<Publication, 'paragraphs'> {
  readonly scenario: Scenario
  readonly call: TestCall
  readonly located: LocatedSteps
  /** The options with which the test finds the failure again. By default, its own do. */
  readonly search?: SearchOptions
  /** Whether the option `save` would keep the failure. */
  readonly offersSaving: boolean
}

export function formatEnding(record: FailureRecord, ending: Ending): string {
  const { call, located, saved, problems, isStorable, link } = ending
  const given = call.hasTakenRequest ? process.env[replayVariable] : undefined
  const target = given ?? (isStorable ? createToken(record, ending) : undefined)
  const variables = {
    ...(target && { [replayVariable]: target }),
    ...getRunnerVariables(call.test.runner),
  }
  const keep = saved
    ? `commit ${[saved.path, saved.stub ?? []].flat().join(' and ')}`
    : problems.length === 0 &&
      isStorable &&
      ending.offersSaving &&
      'add { save: true }, and commit the file'
  return [
    ...problems,
    target && `Replay: ${formatWithVariables(variables, listCommand(call.test))}`,
    `Debug:  ${formatStepNote(located, call.test, variables)}`,
    keep && `Keep:   ${keep}`,
    link && `Viewer: ${link}`,
  ]
    .filter(Boolean)
    .join('\n')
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
