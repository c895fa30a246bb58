import { basename } from 'node:path'
import type { Diagnostic } from '../../simulator/kernel/diagnostics.ts'
import { formatFailureName } from './named-replay.ts'

/**
 * A note, because the file of a fixed bug must not fail a strict test.
 * @param path Absent for a token.
 * @param reason A clause that says why the test does not allow the fault.
 */
export function describeSkippedFault(path: string | undefined, reason: string): Diagnostic {
  const name = formatFailureName({ path })
  return {
    code: 'skipped-fault',
    subject: path === undefined ? 'token' : basename(path, '.json'),
    message: `the ${name} passes without a fault that the test does not allow: ${reason}. Keep it if it fails when you undo the fix.`,
  }
}
