import * as is from '../options/checks.ts'

/** Validators for the options that control how a failure is explained. */
export const explanationChecks = { budget: is.time({ min: 0 }), file: is.name() }

/** Validators for the options that control where failures are saved. */
export const corpusChecks = {
  corpus: is.satisfying<unknown>(
    'a folder, or false',
    (value) => value === false || (typeof value === 'string' && value !== ''),
  ),
  save: is.boolean(),
}
