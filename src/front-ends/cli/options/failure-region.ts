import type { FailureRecord } from '../../../failures/replay/failure-record.ts'
import {
  findOtherRegion,
  formatRegion,
  withRegionAsync,
} from '../../../platform/corpus/region/region.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import { console } from '../output/console.ts'
import { parseSavedFailure } from './run-selection.ts'

/** Runs a command in the region of the first saved failure among its arguments, if there is one. */
export async function inRegionOfFailure<Result>(
  args: readonly string[],
  command: () => Promise<Result>,
): Promise<Result> {
  const [failure] = args.flatMap(readIfFailure)
  const region = failure && findOtherRegion(failure)
  if (region)
    console.error(`Note: this runs with ${formatRegion(region)}, where the failure was found.`)
  return await withRegionAsync(region, command)
}

function readIfFailure(argument: string): FailureRecord[] {
  try {
    const failure = parseSavedFailure(argument)
    return failure ? [failure] : []
  } catch (error) {
    // The command says what is wrong with its argument.
    if (error instanceof UsageError) return []
    throw error
  }
}
