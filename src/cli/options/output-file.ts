// Keeps a mistyped or misplaced argument from replacing one of the user's files.

import { extname } from 'node:path'
import { requireWritable } from '../../corpus/atomic-write.ts'
import { isFile } from '../../corpus/project.ts'
import { readTextFile, readTextPrefix } from '../../corpus/text-file.ts'
import { UsageError } from '../../simulator/kernel/errors.ts'

/** A checkpoint can have gigabytes, so a file is judged by its start where that is enough. */
const PREFIX_BYTES = 1 << 16

/** These files may begin and end with the same tag. */
const markupExtensions = /\.(mdx?|html?|vue|svelte|astro)$/i
const startOfCodeOrMarkup = /^(import .*['"{]|export (default|const|function) |\/[/*]|\{|<[?!])/
const punctuationOfCodeOrProse = /[{}[=<]|[,;] |[.;]$/

const recognizers = {
  XML: isXml,
  CSV: isCsv,
  JSON: isJson,
  checkpoint: (start: string) => start.startsWith('{"format":"lightcone checkpoint"'),
  part: (start: string) => start.startsWith('{"format":"lightcone-part/'),
} satisfies Record<string, (start: string, path: string) => boolean>

export type OutputFormat = keyof typeof recognizers

/**
 * Checks an output path before the work starts.
 * @throws UsageError if it cannot be written, or holds a non-empty file of another format.
 */
export function requireOutputFile(path: string, option: string, format: OutputFormat): void {
  requireWritable(path, option)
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

/** Without a declaration, one root element must enclose the file. */
function isXml(start: string, path: string): boolean {
  if (start.startsWith('<?xml')) return true
  if (!start.startsWith('<') || markupExtensions.test(path)) return false
  const text = readTextFile(path)
    .replace(/<!--.*?-->|<!DOCTYPE[^>]*>/gs, '')
    .trim()
  return /^<(?!(?:html|script|template|div|p)[\s>])([\w:.-]+)(?:[^>]*\/>|[\s>].*<\/\1\s*>)$/is.test(
    text,
  )
}

function isJson(_start: string, path: string): boolean {
  return JSON.parse(readTextFile(path)) !== undefined
}

/** Almost any text is a CSV of one column, so it needs the extension, or rows of equal width. */
function isCsv(start: string, path: string): boolean {
  if (startOfCodeOrMarkup.test(start) || start.includes('\0')) return false
  if (extname(path).toLowerCase() === '.csv') return true
  const rows = readTextFile(path)
    .replace(/"[^"]*"/g, 'quoted')
    .trim()
    .split(/[\r\n]+/)
  if (rows.length < 2 || punctuationOfCodeOrProse.test(rows[0]!)) return false
  return [',', ';', '\t'].some((separator) => {
    const widths = new Set(rows.map((row) => row.split(separator).length))
    return widths.size === 1 && !widths.has(1)
  })
}
