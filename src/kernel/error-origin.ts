// Two thrown errors are the same bug if they have the same type and come from the same place in the
// user's code, as in Hypothesis. The message does not count, because it usually contains values
// that change as a failure is minimized. Only file names are used, so that machines with different
// folders agree.

interface StackFrame {
  readonly functionName: string
  readonly path: string
  /** Such as `client.js:4:8`. */
  readonly position: string
}

/** Matches a frame of V8 (`at name (path:1:2)`), or of Firefox and Safari (`name@path:1:2`). */
const framePattern = /^(?: +at (?:async )?(?:(.*?) \()?|([^@\s]*)@)(.+):(\d+:\d+)\)?$/gm

/** Functions that throw on behalf of their caller, such as `assertEqual` or `invariant`. */
const assertionHelper = /(?:^|\.)(?:assert|check|ensure|expect|fail|invariant|must|throw)[^.]*$/

/** The folder of lightcone's code. This file is one level deep, both in `src` and in `dist`. */
const libraryFolder = parseFrames(new Error())[0]?.path.replace(/[^/]*\/[^/]*$/, '') ?? ''

/**
 * Returns an error's type and the place that threw it, such as `AssertionError at client.js:4:8`.
 * If the stack has no frame of the user's code, the message without its values stands in for the
 * place.
 */
export function describeErrorOrigin(error: unknown): string {
  if (!(error instanceof Error)) return `${typeof error}: ${maskValues(String(error))}`
  const { code } = error as { code?: unknown }
  const type = typeof code === 'string' ? `${error.name} [${code}]` : error.name
  // The frame in which the stack overflows depends on the JIT compiler.
  const isOverflow = error.name === 'RangeError' && error.message.includes('call stack')
  const frames = isOverflow ? [] : parseFrames(error).filter(isUserFrame)
  if (frames.length === 0) return `${type}: ${maskValues(String(error.message))}`
  const caller = frames.findIndex(({ functionName }) => !assertionHelper.test(functionName))
  const positions = frames.slice(0, Math.max(0, caller) + 1).map(({ position }) => position)
  return `${type} at ${positions.join(' from ')}`
}

function parseFrames({ stack, message }: Error): StackFrame[] {
  // The message may quote another stack.
  const text = typeof stack === 'string' ? stack.replace(message, '') : ''
  return [...text.matchAll(framePattern)].map(([, v8Name, otherName, url, lineAndColumn]) => {
    const path = url!.replaceAll('\\', '/')
    const position = `${path.slice(path.lastIndexOf('/') + 1)}:${lineAndColumn}`
    return { functionName: v8Name ?? otherName ?? '', path, position }
  })
}

function isUserFrame({ path }: StackFrame): boolean {
  const isLibrary = libraryFolder !== '' && path.startsWith(libraryFolder)
  return !isLibrary && !path.startsWith('node:') && !path.includes('/node_modules/')
}

/** Returns a message's first line with `_` for each number, string, list and object. */
function maskValues(message: string): string {
  return message.split('\n', 1)[0]!.replace(/"[^"]*"|\[.*\]|\{.*\}|\d+(?:\.\d+)?/g, '_')
}
