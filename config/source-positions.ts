// Applies the source maps of source-hooks.mjs to stack traces. Node would do so itself, but vitest
// installs a formatter that knows only the modules that vitest has compiled.

import { findSourceMap } from 'node:module'

const sourcePosition = /(file:\S+\.ts):(\d+):(\d+)/g
const formatStack = Error.prepareStackTrace!

Error.prepareStackTrace = (error, sites) =>
  formatStack(error, sites).replace(sourcePosition, mapPosition)

function mapPosition(position: string, url: string, line: string, column: string): string {
  const entry = findSourceMap(url)?.findEntry(Number(line) - 1, Number(column) - 1)
  return entry !== undefined && 'originalLine' in entry
    ? `${url}:${entry.originalLine + 1}:${entry.originalColumn + 1}`
    : position
}
