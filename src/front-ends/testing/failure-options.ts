import type { Micros } from '../../simulator/kernel/time.ts'
import * as is from '../../simulator/options/checks.ts'

/** How a test's failure is explained. */
export interface ReportOptions {
  /**
   * A limit for shrinking and explaining a failure, in µs of real time.
   * @defaultValue a fixed amount of work, which gives the same result on any machine
   */
  readonly budget?: Micros
  /**
   * Whether to show the whole timeline, as `lightcone explain --full` does.
   * @defaultValue false
   */
  readonly full?: boolean
}

export const reportChecks = { budget: is.time({ min: 0 }), full: is.boolean() }

export const explanationChecks = { ...reportChecks, file: is.name() }

/**
 * Validators for the options that control the folder of saved failures (`corpus`), and whether new
 * ones are saved.
 */
export const corpusChecks = {
  corpus: is.satisfying<unknown>(
    'a folder, or false',
    (value) => value === false || (typeof value === 'string' && value !== ''),
  ),
  save: is.boolean(),
}

/** A number of seeds, or a range of them. */
export const checkSeeds = is.either(
  Array.isArray,
  is.range({ example: '[101, 200]', min: Number.MIN_SAFE_INTEGER }),
  is.integer(),
)
