// Keeps a mistyped or misplaced argument from replacing one of the user's files.

import { extname } from 'node:path'
import { requireWritable } from '../../../platform/corpus/atomic-write.ts'
import { isFile } from '../../../platform/corpus/project.ts'
import { readTextFile, readTextPrefix } from '../../../platform/corpus/text-file.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'

/** A checkpoint can have gigabytes, so a file is judged by its start where that is enough. */
const PREFIX_BYTES = 1 << 16

const startOfCodeOrMarkup = /^(import .*['"{]|export (default|const|function) |\/[/*]|\{|<[?!])/

/** How the formats of `--export` begin. One may replace another. */
const exportStarts = [
  /^\{"index":\d+,"at":/,
  /^\(\?<event>/,
  /^\{"displayTimeUnit":"ms","traceEvents":/,
  /^sequenceDiagram\s+participant p0 as /,
  /^<svg [^>]*(class="lightcone-charts"|aria-label="Space-time diagram of )/,
  /^\{:type .*, :client /,
]

/** A run's page names its generator, and a page of charts has this security policy. */
const reportMarker =
  /content="(lightcone \d|default-src 'none'; style-src 'unsafe-inline'; img-src data:")/

/** XML and CSV that do not begin like lightcone's own need their extension. */
const recognizers = {
  XML: (start: string, path: string) =>
    start.startsWith('<?xml') || (hasExtension(path, '.xml') && hasRootElement(path)),
  CSV: (start: string, path: string) =>
    start.startsWith('"student","points"') ||
    (hasExtension(path, '.csv') && !isCodeOrBinary(start)),
  Gradescope: (_start: string, path: string) => hasScoreOrTests(path),
  checkpoint: (start: string) => start.startsWith('{"format":"lightcone checkpoint"'),
  part: (start: string) => start.startsWith('{"format":"lightcone-part/'),
  export: (start: string) => exportStarts.some((pattern) => pattern.test(start)),
  report: (start: string) => reportMarker.test(start),
} satisfies Record<string, (start: string, path: string) => boolean>

export type OutputFormat = keyof typeof recognizers

/**
 * Checks an output path before the work starts.
 * @throws UsageError if it cannot be written, or holds a non-empty file of another format.
 */
export function requireOutputFile(path: string, option: string, format: OutputFormat): void {
  requireWritable(path, option)
  requireReplaceable(path, option, format)
}

/** @throws UsageError if the path holds a non-empty file of another format. */
export function requireReplaceable(path: string, option: string, format: OutputFormat): void {
  if (isFile(path) && !isReplaceable(path, format))
    throw new UsageError(
      `Expected ${option} to write a new file or replace an earlier ${format} file, but '${path}' holds something else. Name another file, or delete that one first.`,
    )
}

function isReplaceable(path: string, format: OutputFormat): boolean {
  try {
    const start = readTextPrefix(path, PREFIX_BYTES).trimStart()
    return start === '' || recognizers[format](start, path)
  } catch {
    // The file cannot be read or parsed.
    return false
  }
}

function hasExtension(path: string, extension: string): boolean {
  return extname(path).toLowerCase() === extension
}

function hasRootElement(path: string): boolean {
  const text = readTextFile(path)
    .replace(/<!--.*?-->|<!DOCTYPE[^>]*>/gs, '')
    .trim()
  return /^<(?!(?:html|script|template|div|p)[\s>])([\w:.-]+)(?:[^>]*\/>|[\s>].*<\/\1\s*>)$/is.test(
    text,
  )
}

/** Gradescope requires one of the two: "Output format" in its "Autograder Specifications". */
function hasScoreOrTests(path: string): boolean {
  const { score, tests } = JSON.parse(readTextFile(path))
  return typeof score === 'number' || Array.isArray(tests)
}

function isCodeOrBinary(start: string): boolean {
  return startOfCodeOrMarkup.test(start) || start.includes('\0')
}
