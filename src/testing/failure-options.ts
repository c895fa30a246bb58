import * as is from '../simulator/options/checks.ts'

/**
 * Validators for the options that control how a failure is explained: `budget` is the time limit
 * for shrinking in µs, and `file` the scenario's file.
 */
export const explanationChecks = { budget: is.time({ min: 0 }), file: is.name() }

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
