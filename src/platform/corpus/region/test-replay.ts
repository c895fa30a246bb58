// A test has loaded its modules before it replays a failure. What they computed as they loaded, such
// as `new Date(2025, 0, 15)`, is in the machine's region, and may not fit that of the replay.

import { basename } from 'node:path'
import type { FailureRecord } from '../../../failures/replay/failure-record.ts'
import { digestMessage, getOwnMessage } from '../../../failures/replay/message-summary.ts'
import type { Diagnostic } from '../../../simulator/kernel/diagnostics.ts'
import { noCrash } from '../../../simulator/simulation/properties/property-checker.ts'
import type { Run } from '../../../simulator/simulation/simulation.ts'
import { collectEarlierDates, withMovedDates } from './earlier-dates.ts'
import {
  findOtherRegion,
  formatRegion,
  formatRegionVariables,
  hasUsedEarlierFormat,
  type Region,
  requireKnownRegion,
  withRegion,
} from './region.ts'

export interface ReplayRegion {
  /** Where the run took place, unless that is the current region. Its report must be made there. */
  readonly region?: Region
  /** If it passes, but only a process that starts in its region could be sure: sentences on why. */
  readonly doubt?: string
}

/**
 * Replays a failure in the region in which it was found. Another failure that occurs only there does
 * not count, because the values of modules may have caused it.
 * @param judge Says what a result shows.
 * @throws UsageError if it passes, but has depended on a setting that this Node.js does not know.
 */
export function replayWhereFound<Result extends object>(
  failure: FailureRecord,
  replay: () => Result,
  judge: (result: Result) => 'no failure' | 'same failure' | 'other failure',
): Result & ReplayRegion {
  const region = findOtherRegion(failure)
  const replayThere = (): [Result, boolean] =>
    withRegion(region, () => {
      const replayed = replay()
      if (judge(replayed) === 'no failure') requireKnownRegion()
      return [replayed, hasUsedEarlierFormat()]
    })
  const earlierDates = new Set<Date>()
  const [result, usesEarlierFormat] =
    region?.timeZone === undefined ? replayThere() : collectEarlierDates(earlierDates, replayThere)
  if (region === undefined) return result
  const addDoubt = (passing: Result, clause: string) => ({
    ...passing,
    doubt: `${clause} Values that modules compute as they load keep this machine's settings. To be sure, run the test with ${formatRegionVariables(region)}.`,
  })
  const where = `${formatRegion(region)}, where it was found`
  switch (judge(result)) {
    case 'same failure':
      return { ...result, region }
    case 'no failure': {
      const passing = { ...result, region }
      // A date does not show whether it was given in local time, so this failure is only a doubt.
      if (
        earlierDates.size > 0 &&
        judge(withMovedDates(region, earlierDates, replay)) === 'same failure'
      )
        return addDoubt(
          passing,
          `passes with ${where}, but fails if the dates that were made earlier are local times.`,
        )
      return usesEarlierFormat
        ? addDoubt(passing, `passes with ${where}, but uses a format made earlier.`)
        : passing
    }
    case 'other failure': {
      const here = replay()
      return judge(here) === 'no failure'
        ? addDoubt(here, `passes here, but has another error with ${where}.`)
        : here
    }
  }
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

/** @param path Absent for a token. */
export function describeRegionDoubt(path: string | undefined, doubt: string): Diagnostic {
  return {
    code: 'passing-replay',
    subject: path === undefined ? 'token' : basename(path, '.json'),
    message: `the ${path === undefined ? "token's failure" : `saved failure ${path}`} ${doubt}`,
  }
}
