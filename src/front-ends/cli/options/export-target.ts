import { dirname } from 'node:path'
import { isFolder } from '../../../platform/corpus/project.ts'
import { type ExportTarget, formats } from '../../../platform/runner/reports/export-file.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import { requireReplaceable } from './output-file.ts'

export interface ExportOptions {
  readonly export?: string
  readonly format?: string
}

/**
 * Resolves `--export` and `--format` (by default, inferred from the extension). Returns `null`
 * without `--export`.
 * @throws UsageError if the format is unknown or the path is not a valid output file.
 */
export function parseExportTarget({ export: path, format }: ExportOptions): ExportTarget | null {
  if (path === undefined) {
    if (format === undefined) return null
    throw new UsageError(`Expected --export with the file to write, got --format alone.`)
  }
  const names = Object.keys(formats) as (keyof typeof formats)[]
  const found =
    format === undefined
      ? names.find((name) => path.endsWith(formats[name].extension))
      : names.find((name) => name === format)
  if (found === undefined) {
    const known = names.map((name) => `${formats[name].extension} (${name})`).join(', ')
    throw new UsageError(
      format === undefined
        ? `Expected --export to name a file that ends in ${known}, got '${path}'; name another, or the format with --format.`
        : `Expected --format to be one of ${names.join(', ')}, got '${format}'.`,
    )
  }
  requireExportFile(path)
  return { path, format: found, isInferred: format === undefined }
}

/**
 * Validates the path of `--export`, which may be a device, before long-running work starts.
 * @throws UsageError if it is a directory or another kind of file, or its parent does not exist.
 */
export function requireExportFile(path: string): void {
  if (isFolder(path))
    throw new UsageError(`Expected --export to name a file, got the folder '${path}'.`)
  if (!isFolder(dirname(path)))
    throw new UsageError(
      `Expected --export to name a file in a folder that exists, got '${path}'; make the folder '${dirname(path)}' first.`,
    )
  requireReplaceable(path, '--export', 'export')
}
