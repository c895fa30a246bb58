// The source maps of the files that a test runner has compiled, for a stall's probe. The runner's
// own functions for reading them use regular expressions, which a probe must not.

import { findSourceMap } from 'node:module'
import { type ScriptMap, scriptMaps } from '../../platform/compiler/script-maps.ts'
import { captureFrames } from '../../platform/corpus/caller.ts'
import { isUserPath, toFramePath } from '../../simulator/kernel/stack-frames.ts'
import { listVitestModules } from './exported-scenarios.ts'

const callerFramesMax = 10
const inlineMapStart = '//# sourceMappingURL=data:'

// Read before a test can replace them.
const { parse } = JSON
const toBuffer = Buffer.from.bind(Buffer)

export const runnerScripts = {
  findMap: findVitestMap,
  compilesJavaScript: process.env.JEST_WORKER_ID !== undefined,
}

/**
 * Reads ahead the maps that Node.js has for the calling files, as under tsx. It offers no list of
 * the other files.
 */
export function readCallerMaps(): void {
  if (!process.sourceMapsEnabled) return
  for (const frame of captureFrames(callerFramesMax, readCallerMaps)) {
    const url = frame.getFileName()
    if (!url || scriptMaps.has(url) || !isUserPath(toFramePath(url))) continue
    const payload = findSourceMap(url)?.payload
    if (payload !== undefined) scriptMaps.set(url, { mappings: payload.mappings })
  }
}

function findVitestMap(path: string): ScriptMap | undefined {
  const meta = listVitestModules().find(({ file, meta }) => file === path && meta?.code)?.meta
  // vitest 5 keeps the map beside the code.
  const json = meta?.sourceMap ?? readInlineMap(meta?.code ?? '')
  return json === undefined ? undefined : { mappings: parse(json).mappings }
}

function readInlineMap(code: string): string | undefined {
  const start = code.lastIndexOf(inlineMapStart)
  if (start < 0) return undefined
  const [comment] = code.slice(start).split('\n')
  return toBuffer(comment!.slice(comment!.indexOf(',') + 1), 'base64').toString()
}
