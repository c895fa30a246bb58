import { availableParallelism } from 'node:os'
import { UsageError } from '../../../simulator/kernel/errors.ts'

/**
 * Parses `--jobs`, which defaults to the number of cores.
 * @throws UsageError if it is not an integer from 1 to 256.
 */
export function parseJobs(text: string | undefined): number {
  if (text === undefined) return availableParallelism()
  const jobs = Number(text)
  if (!Number.isInteger(jobs) || jobs < 1 || jobs > 256)
    throw new UsageError(
      `Expected --jobs to be a whole number of threads from 1 to 256, got '${text}'.`,
    )
  return jobs
}

/** Like {@link parseJobs}, but leaves the choice to the pool when `--jobs` is absent. */
export function parseOptionalJobs(text: string | undefined): number | undefined {
  return text === undefined ? undefined : parseJobs(text)
}
