// A test has loaded its modules before it replays a failure. What they computed as they loaded, such
// as `new Date(2025, 0, 15)`, is in the machine's region, and may not fit that of the replay.

import type { FailureRecord } from '../../../failures/replay/failure-record.ts'
import { digestMessage, getOwnMessage } from '../../../failures/replay/message-summary.ts'
import { escapeForTerminal } from '../../../simulator/data/format.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import { noCrash } from '../../../simulator/simulation/properties/property-checker.ts'
import type { Run } from '../../../simulator/simulation/simulation.ts'
import { describeRunningTest } from '../current-test.ts'
import { replayVariable } from '../inline-failure.ts'
import { formatPath } from '../project.ts'
import { formatWithVariables, getRunnerVariables, listTestCommand } from '../test-command.ts'
import { findReadingModule } from './module-reads.ts'
import {
  findOtherRegion,
  formatRegion,
  getRegionVariables,
  type Region,
  readRegion,
  requireKnownRegion,
  settings,
  withRegion,
} from './region.ts'

export interface ReplayRegion {
  /** Where the run took place, unless that is the current region. Its report must be made there. */
  readonly region?: Region
}

/**
 * Replays a failure in the region in which it was found. If a module has read a setting that differs
 * there, its values may hide the failure or cause another. Then only the same failure counts, or one
 * that occurs in the machine's region too.
 * @param judge Says what a result shows.
 * @throws UsageError if the replay is undecided for that reason, or if it passes but has depended on
 * a setting that this Node.js does not know.
 */
export function replayWhereFound<Result extends object>(
  failure: FailureRecord,
  replay: () => Result,
  judge: (result: Result) => 'no failure' | 'same failure' | 'other failure',
): Result & ReplayRegion {
  const region = findOtherRegion(failure)
  const result = withRegion(region, () => {
    const replayed = replay()
    if (judge(replayed) === 'no failure') requireKnownRegion()
    return replayed
  })
  if (region === undefined) return result
  const [reader] = settings.flatMap((it) => (region[it] && findReadingModule(it)) || [])
  if (reader === undefined || judge(result) === 'same failure') return { ...result, region }
  if (judge(result) === 'other failure') {
    const here = replay()
    if (judge(here) !== 'no failure') return here
  }
  throw new UsageError(
    `The failure was found with ${formatRegion(region)}, but ${formatPath(reader)} read this machine's settings while it loaded. So its replay here is undecided. To decide it, run:\n  ${formatCommandInRegion(region)}`,
  )
}

function formatCommandInRegion(region: Region): string {
  const test = describeRunningTest()
  const requested = process.env[replayVariable]
  const variables = {
    ...getRegionVariables({ ...readRegion(), ...region }),
    ...(requested && { [replayVariable]: requested }),
    ...getRunnerVariables(test.runner),
  }
  return escapeForTerminal(formatWithVariables(variables, listTestCommand(test)))
}

/** A property names its failure. An error is known by its message, unless a token has left that out. */
export function judgeRun(
  { property, messageDigest }: FailureRecord,
  { violations }: Run,
): 'no failure' | 'same failure' | 'other failure' {
  if (violations.length === 0) return 'no failure'
  const isSame = violations.some((violation) =>
    violation.property === noCrash.name
      ? property === noCrash.name &&
        [undefined, digestMessage(getOwnMessage(violation))].includes(messageDigest)
      : true,
  )
  return isSame ? 'same failure' : 'other failure'
}

/** A sentence for the report of a saved failure that still fails. */
export function describeRegion(region: Region): string {
  return `It is replayed with ${formatRegion(region)}, where it was found.`
}
