// Decides how many processes a call of `simulated` may use.

import os from 'node:os'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import {
  describeCurrentTest,
  findVitestExports,
  isAnyVitestCoverageOn,
  type RepeatableTest,
} from '../vitest/vitest-state.ts'

/** With an obstacle, a test uses one process, and says why if it runs for long. */
export type JobSettings =
  | { readonly test: RepeatableTest; readonly poolIds: readonly number[] }
  | { readonly obstacle: string }

const printedNotices = new Set<string>()

/**
 * Must be called while the test calls `simulated`. Returns `null` for one process.
 * @throws UsageError if the environment variable is invalid.
 */
export function readJobSettings(
  option: number | undefined,
  isInOuterProperty: boolean,
): JobSettings | null {
  const requested = option ?? parseJobs(process.env.LIGHTCONE_JOBS)
  if (requested === 1) return null
  if (findVitestExports() === undefined) {
    printObstacle('needs vitest')
    return null
  }
  if (isInOuterProperty) return { obstacle: 'does not apply within a property of fast-check' }
  if (isAnyVitestCoverageOn() || process.env.NODE_V8_COVERAGE)
    return { obstacle: 'does not apply while code coverage is measured' }
  const test = describeCurrentTest()
  if (test === null)
    return {
      obstacle: 'applies only to the first call of simulated() in a test that is not concurrent',
    }
  const cores = os.availableParallelism()
  // Tests derive ports and folders from this id, so it must differ from those of vitest's workers.
  const ownId = Number(process.env.VITEST_POOL_ID ?? 1)
  const workersMax = Math.max(cores, test.config.maxWorkers ?? 0)
  const poolIds = Array.from(
    { length: Math.min(requested, cores) - 1 },
    (_, index) => ownId + (index + 1) * workersMax,
  )
  return { test, poolIds }
}

export function parseJobs(text: string | undefined): number {
  if (!text) return 1
  if (/^[1-9]\d*$/.test(text)) return Number(text)
  throw new UsageError(
    `Expected LIGHTCONE_JOBS to be the number of processes for each test, such as 4, got '${text}'.`,
    { code: 'invalid-value' },
  )
}

export function printObstacle(obstacle: string): void {
  printNoticeOnce(`using one process, because the setting jobs (LIGHTCONE_JOBS) ${obstacle}.`)
}

/** Not a diagnostic, since those do not depend on the number of processes. */
export function printNoticeOnce(notice: string): void {
  if (!printedNotices.has(notice)) process.stderr.write(`lightcone: ${notice}\n`)
  printedNotices.add(notice)
}
