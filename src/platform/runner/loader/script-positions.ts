// Maps the positions that the inspector reports in a compiled script to those of its source.

import type { Debugger } from 'node:inspector'
import { SourceMap, type SourceMapPayload } from 'node:module'
import type { Position } from '../../compiler/source-map.ts'
import { toFilePath } from '../../corpus/caller.ts'

export type ParsedScript = Debugger.ScriptParsedEventDataType

interface VitestWorker {
  readonly evaluatedModules?: {
    getModuleSourceMapById?(id: string): { readonly map: SourceMapPayload } | null
  }
}

/** Returns `null` if no source map covers the position. */
export function applySourceMap(script: ParsedScript, { line, column }: Position): Position | null {
  const payload = readInlineMap(script) ?? findVitestMap(script)
  if (payload === undefined) return null
  const entry = new SourceMap(payload).findEntry(line - 1, column - 1)
  return 'originalLine' in entry
    ? { line: entry.originalLine + 1, column: entry.originalColumn + 1 }
    : null
}

function readInlineMap({ sourceMapURL: url }: ParsedScript): SourceMapPayload | undefined {
  if (!url?.startsWith('data:')) return undefined
  return JSON.parse(Buffer.from(url.slice(url.indexOf(',') + 1), 'base64').toString())
}

/** vitest 5 embeds a map in its script only under a debugger. */
function findVitestMap({ url, startColumn }: ParsedScript): SourceMapPayload | undefined {
  // Node or a program may have loaded the same file. Only vitest's copy starts before column 0.
  if (startColumn >= 0) return undefined
  const { __vitest_worker__: worker } = globalThis as { __vitest_worker__?: VitestWorker }
  return worker?.evaluatedModules?.getModuleSourceMapById?.(toFilePath(url).replaceAll('\\', '/'))
    ?.map
}
