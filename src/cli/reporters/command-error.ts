import { mkdirSync, writeFileSync } from 'node:fs'
import { dirname } from 'node:path'
import { requireOutputFile } from '../options/output-file.ts'
import { type ReporterOptions, wantsAnnotations } from '../options/reporters.ts'
import { formatAnnotations } from './github-actions.ts'
import { formatJunit } from './junit.ts'
import type { TestResult } from './test-result.ts'

/**
 * Reports to CI that a command ended without a verdict, replacing any earlier JUnit file.
 * @param options The command's options, which may be invalid. `junit` is that of `grade`.
 */
export function reportCommandError(
  options: ReporterOptions & { readonly junit?: string },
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
  if (path === undefined) return
  try {
    mkdirSync(dirname(path), { recursive: true })
    requireOutputFile(path, '--output-file', 'XML')
    writeFileSync(path, formatJunit([result], 0))
  } catch {
    // The error that is being reported matters more, and may be about this path.
  }
}
