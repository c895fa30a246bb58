// Finds the line at which a thread is stuck. A probe (see `probe-call.ts`) captures the frames in
// that thread, and the thread that has called it applies the source maps.
//
// The interrupted code may be slow but finite, and its run must not depend on real time. So a probe
// performs no I/O, calls no function that a run has installed, and restores what it changes. Nor
// does it use a regular expression, as every formatter of stack traces does. All matches of a thread
// share one backtracking stack, which V8 moves as it grows. An interrupted match keeps the old
// address, and so crashes the process.

import type { SourceMap } from 'node:module'
import {
  formatFileName,
  isUserPath,
  parseProgramUrl,
  toFramePath,
} from '../../../simulator/kernel/stack-frames.ts'
import { type ScriptMap, scriptMaps } from '../../compiler/script-maps.ts'
import type { Position } from '../../compiler/source-map.ts'

const stackFramesMax = 100
const callersMax = 3
const probeKey = Symbol.for('lightcone.probe')
/** Read before a run can replace it. */
const { captureStackTrace } = Error

/** The extensions of files that Node.js can run as they are. */
const scriptExtensions = ['.js', '.mjs', '.cjs']

/** A frame of the user's code, with a position in the code that V8 runs. */
export interface StalledFrame extends Position {
  readonly fileName: string
  /** Empty if the function is anonymous. */
  readonly functionName: string
  /** The `mappings` of the file's source map. */
  readonly mappings: string | undefined
  /** Whether the file may have been compiled by a tool whose source map is not known. */
  readonly isUnmapped: boolean
}

/** Lets other threads call `probe` in this one. Its result must be plain JSON. */
export function registerProbe(probe: () => unknown): void {
  Object.defineProperty(globalThis, probeKey, { value: probe, configurable: true })
}

/** What a probe knows of the files that a test runner has compiled. */
interface RunnerScripts {
  findMap(path: string): ScriptMap | undefined
  readonly compilesJavaScript: boolean
}

/** For a probe: returns the innermost frame of the user's code, and its first callers. */
export function captureStalledFrames(runner?: RunnerScripts): StalledFrame[] {
  const [innermost, ...outer] = listCompiledFrames().flatMap(parseUserFrame)
  if (innermost === undefined) return []
  // The innermost function may be one that the loop calls.
  const callers = outer.filter(({ path }) => !path.includes('/node_modules/')).slice(0, callersMax)
  return [innermost, ...callers].map(({ url, path, functionName, position }) => {
    const map = scriptMaps.get(url) ?? runner?.findMap(path)
    const mayBeCompiled =
      runner?.compilesJavaScript || !scriptExtensions.some((extension) => path.endsWith(extension))
    return {
      ...(map?.undoLowering?.(position) ?? position),
      fileName: formatFileName(path),
      functionName,
      mappings: map?.mappings,
      isUnmapped: map === undefined && mayBeCompiled,
    }
  })
}

/**
 * Returns a sentence with the lines of the frames, after a space; empty without frames. It uses
 * nothing from this module, so its source can be sent to a worker.
 */
export function describeStalledFrames(
  frames: readonly StalledFrame[],
  Decoder: typeof SourceMap,
): string {
  const locations = frames.map(({ fileName, functionName, line, column, mappings, isUnmapped }) => {
    if (isUnmapped && functionName !== '') return `${fileName}:${line} in ${functionName}`
    if (mappings === undefined) return `${fileName}:${line}`
    const rest = { version: 3, file: '', sourceRoot: '', sourcesContent: [], names: [] }
    const entry = new Decoder({ ...rest, sources: [''], mappings }).findEntry(line - 1, column - 1)
    return `${fileName}:${'originalLine' in entry ? entry.originalLine + 1 : 1}`
  })
  const remark = frames.some(({ isUnmapped }) => isUnmapped)
    ? ' (without source maps, so the lines may differ)'
    : ''
  return frames.length === 0 ? '' : ` It is at ${locations.join(', from ')}${remark}.`
}

/** Lists the interrupted frames without source maps, innermost first. */
function listCompiledFrames(): string[] {
  const { prepareStackTrace, stackTraceLimit } = Error
  // If the interrupted code is a formatter, V8 calls no other, and gives this same format.
  const separator = '\n    at '
  try {
    Error.prepareStackTrace = (_, sites) => ['', ...sites].join(separator)
    Error.stackTraceLimit = stackFramesMax
    const error = new Error()
    captureStackTrace(error, Reflect.get(globalThis, probeKey))
    const [_heading, _probeExpression, ...frames] = String(error.stack).split(separator)
    return frames
  } catch {
    // The stall is still worth reporting without its line.
    return []
  } finally {
    Object.assign(Error, { prepareStackTrace, stackTraceLimit })
  }
}

/** Parses `name (url:1:2)` or `url:1:2`. Returns nothing for a frame that is not the user's. */
function parseUserFrame(frame: string) {
  const text = frame.startsWith('async ') ? frame.slice('async '.length) : frame
  const nameEnd = text.endsWith(')') ? text.indexOf(' (') : -1
  const parts = (nameEnd < 0 ? text : text.slice(nameEnd + ' ('.length, -1)).split(':')
  const url = parts.slice(0, -2).join(':')
  const path = toFramePath(parseProgramUrl(url) ?? url)
  if (path === '' || path === '<anonymous>' || !isUserPath(path)) return []
  const position = { line: Number(parts.at(-2)), column: Number(parts.at(-1)) }
  return [{ url, path, functionName: text.slice(0, Math.max(0, nameEnd)), position }]
}
