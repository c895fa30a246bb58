// Finds the user's own frames in stack traces.

import { reportedFiles } from '../../platform/reported-files.ts'
import {
  deepStackLimit,
  findUserFrames,
  parseFrames,
  toFramePath,
} from '../../simulator/kernel/stack-frames.ts'

/** For polling loops, in which a deep stack trace costs far more than an iteration. */
const shallowStackLimit = 14

/** The frames of test runners, and of the compilers that they load, have these paths. */
export const toolFiles =
  /\/node_modules\/(?:@?vitest|vite|tinypool|@?jest|jest-[\w-]+|mocha|ava|tsx|@babel\/register)\//

/** A stack trace that is formatted only when `stack` is read. */
export interface CapturedStack {
  readonly stack?: string
}

export function captureStack(isShallow = false): CapturedStack {
  const { stackTraceLimit } = Error
  const captured = {}
  Error.stackTraceLimit = isShallow ? shallowStackLimit : deepStackLimit
  Error.captureStackTrace(captured)
  Error.stackTraceLimit = stackTraceLimit
  return captured
}

/** Within `body`, the stack trace of an error reaches its async callers. */
export function withDeepStacks<Result>(body: () => Result): Result {
  return withStackLimit(deepStackLimit, body)
}

export function withoutStacks<Result>(body: () => Result): Result {
  return withStackLimit(0, body)
}

function withStackLimit<Result>(limit: number, body: () => Result): Result {
  const { stackTraceLimit } = Error
  Error.stackTraceLimit = limit
  try {
    return body()
  } finally {
    Error.stackTraceLimit = stackTraceLimit
  }
}

/** A loop captures the same stack again and again. */
let lastParsed = { stack: '', frames: [] as readonly string[] }

/** Lists the frames that belong to neither lightcone nor Node.js, innermost first. */
export function listUserAndPackageFrames({ stack = '' }: CapturedStack): string[] {
  if (stack === lastParsed.stack) return [...lastParsed.frames]
  const frames = findUserFrames(stack)
    .filter(({ path }) => path !== '<anonymous>')
    .map(({ text }) => text)
  lastParsed = { stack, frames }
  return [...frames]
}

/** Returns the innermost frame of the user's own code, or else that of a package. */
export function findUserFrame(captured: CapturedStack): string | undefined {
  const frames = listUserAndPackageFrames(captured)
  return frames.find((frame) => !frame.includes('node_modules')) ?? frames[0]
}

/** Lists the paths, as frames have them, of `file` and of the user's own files on the stack. */
export function listUserFiles(file: string | undefined): string[] {
  const paths = findUserFrames(captureStack().stack).map(({ path }) => path)
  const own = paths.filter((path) => !path.includes('/node_modules/'))
  return file === undefined ? own : [toFramePath(file), ...own]
}

/** Formats a frame as `client.ts:12`, or as `p-retry/index.js:40` if it is in a package. */
export function formatFrame(frame: string | undefined): string | null {
  const [parsed] = parseFrames(frame)
  if (parsed === undefined) return null
  if (!parsed.path.includes('/node_modules/')) reportedFiles.add(parsed.path)
  return parsed.location
}

/** Creates an error whose stack trace is that of the call that it rejects, if one was captured. */
export function createRejection(name: string, text: string, origin: CapturedStack | null): Error {
  const error = withoutStacks(() => Object.assign(new Error(text), { name }))
  // Formatted on demand: that is slow, and most of these errors are caught and never read.
  let stack: string | undefined
  return Object.defineProperty(error, 'stack', {
    configurable: true,
    get() {
      stack ??= [`${name}: ${text}`, ...listUserAndPackageFrames(origin ?? {})].join('\n')
      return stack
    },
    set(replacement: string) {
      stack = replacement
    },
  })
}
