import { mkdirSync } from 'node:fs'
import { dirname } from 'node:path'
import { removeReplacedFile } from '../../../platform/corpus/atomic-write.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import { parseName } from '../../../simulator/kernel/nearest.ts'
import { requireOutputFile } from './output-file.ts'

const REPORTER_NAMES = ['default', 'junit', 'github-actions']

export interface ReporterOptions {
  readonly json?: true
  readonly reporter?: readonly string[]
  readonly outputFile?: string
}

/** The reports to produce besides the text report. */
export interface Reporters {
  /** A `path` of `null` means standard output. */
  readonly junit: { readonly path: string | null } | null
  readonly githubActions: boolean
}

/**
 * Selects the reporters, and creates the folder of the output file.
 * @throws UsageError for an unknown reporter, or an output that cannot be written.
 */
export function parseReporters(options: ReporterOptions): Reporters {
  const { json, reporter = [], outputFile } = options
  for (const name of reporter)
    parseName(name, REPORTER_NAMES, `--reporter to be one of ${REPORTER_NAMES.join(', ')}`)
  const hasJunit = reporter.includes('junit')
  if (outputFile !== undefined && !hasJunit)
    throw new UsageError('Expected --output-file together with --reporter junit, got it alone.')
  if (hasJunit && json && outputFile === undefined)
    throw new UsageError(
      'Expected --json or --reporter junit on standard output, got both: add --output-file junit.xml.',
    )
  if (outputFile !== undefined) prepareOutputFile(outputFile)
  return {
    junit: hasJunit ? { path: outputFile ?? null } : null,
    githubActions: wantsAnnotations(options),
  }
}

/** As in vitest, annotations are automatic under GitHub Actions unless a reporter is named. */
export function wantsAnnotations({ json, reporter = [] }: ReporterOptions): boolean {
  if (reporter.length > 0) return reporter.includes('github-actions')
  return !json && process.env.GITHUB_ACTIONS === 'true'
}

function prepareOutputFile(path: string): void {
  if (path === '') throw new UsageError('Expected --output-file to name a file, got nothing.')
  try {
    mkdirSync(dirname(path), { recursive: true })
  } catch (error) {
    throw new UsageError(
      `Expected --output-file in a folder that can be created, got '${path}': ${(error as Error).message}.`,
    )
  }
  requireOutputFile(path, '--output-file', 'XML')
  // An earlier report must not outlive a run that is killed.
  removeReplacedFile(path)
}
