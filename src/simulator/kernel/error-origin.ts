// Two thrown errors are the same bug if they have the same type and come from the same place in the
// user's code, as in Hypothesis. The message does not count, because it usually contains values
// that change as a failure is minimized. Only file names are used, so that machines with different
// folders agree.

import { isStackOverflow } from './errors.ts'
import { findUserFrames, type StackFrame } from './stack-frames.ts'
import { removeUrlPasswords } from './url-passwords.ts'

/** Functions that throw on behalf of their caller, such as `assertEqual` or `invariant`. */
const assertionHelper = /(?:^|\.)(?:assert|check|ensure|expect|fail|invariant|must|throw)[^.]*$/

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
  const frames = isStackOverflow(error) ? [] : listOwnFrames(error)
  if (frames.length === 0) return `${type}: ${maskValues(String(error.message))}`
  const caller = frames.findIndex(({ functionName }) => !assertionHelper.test(functionName))
  const positions = frames
    .slice(0, Math.max(0, caller) + 1)
    .map(({ location, column }) => `${location}:${column}`)
  return `${type} at ${positions.join(' from ')}`
}

/** Returns the frames of the user's code, without those of packages. */
export function listOwnFrames({ stack, message }: Pick<Error, 'stack' | 'message'>): StackFrame[] {
  // The message may quote another stack.
  const text = typeof stack === 'string' ? stack.replace(message, '') : ''
  return findUserFrames(text).filter(({ path }) => !path.includes('/node_modules/'))
}

/** Returns a message's first line with `_` for each number, string, list and object. */
function maskValues(message: string): string {
  // Campaign logs store the result.
  const line = removeUrlPasswords(message.split('\n', 1)[0]!)
  return line.replace(/"[^"]*"|\[.*\]|\{.*\}|\d+(?:\.\d+)?/g, '_')
}
