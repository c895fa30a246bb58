import { mkdirSync } from 'node:fs'
import { dirname } from 'node:path'
import { writeFileAtomically } from '../../../platform/corpus/atomic-write.ts'
import { type OutputFormat, requireOutputFile } from '../options/output-file.ts'
import { type ReporterOptions, wantsAnnotations } from '../options/reporters.ts'
import { formatAnnotations } from './github-actions.ts'
import { formatGradesForGradescope } from './grade-files.ts'
import { formatJunit } from './junit.ts'
import type { TestResult } from './test-result.ts'

/**
 * Reports to CI or Gradescope that a command ended without a verdict, replacing any earlier results.
 * @param options The command's options, which may be invalid. `junit` and `gradescope` are those of
 *   `grade`.
 */
export function reportCommandError(
  options: ReporterOptions & { readonly junit?: string; readonly gradescope?: string },
  message: string,
): void {
  const summary = message.split('\n')[0]!
  const result: TestResult = {
    name: 'lightcone',
    path: null,
    status: 'undecided',
    summary,
    details: message,
  }
  if (wantsAnnotations(options)) console.error(formatAnnotations([result]).join('\n'))
  const path = options.reporter?.includes('junit') ? options.outputFile : options.junit
  if (path !== undefined) tryWrite(path, 'XML', formatJunit([result], 0), message)
  if (options.gradescope !== undefined) {
    const messages = [
      'The grader failed, so this score is not a grade. Tell your teacher.',
      message,
    ]
    tryWrite(options.gradescope, 'Gradescope', formatGradesForGradescope([], messages), message)
  }
}

function tryWrite(path: string, format: OutputFormat, text: string, message: string): void {
  // After a failed write of this very file, the message says that the file is as it was.
  if (message.includes(` in '${path}', but `)) return
  try {
    mkdirSync(dirname(path), { recursive: true })
    requireOutputFile(path, '--output-file', format)
    writeFileAtomically(path, text, 'the error')
  } catch {
    // The error that is being reported matters more, and may be about this path.
  }
}
