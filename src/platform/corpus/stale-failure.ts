import { basename } from 'node:path'
import type { Diagnostic } from '../../simulator/kernel/diagnostics.ts'

const unreachedAdvice =
  'No run near it fails, but it may no longer detect its bug. If a fix rules that situation out, delete the file. Otherwise save a new failure in its place; if the bug is fixed, undo the fix meanwhile.'

/** @param reason A clause that says what the run lacks. */
export function describeStaleFailure(
  path: string,
  reason: string,
  advice = unreachedAdvice,
): Diagnostic {
  return {
    code: 'stale-failure',
    subject: basename(path, '.json'),
    message: `the saved failure ${path} is stale: ${reason}. ${advice}`,
  }
}
