import { chai, type MatcherState } from 'vitest'
import { runQuietly } from '../../../platform/runner/campaign/quiet-runs.ts'
import type { Palette } from '../palette.ts'
import { listTestFrames } from '../test-call.ts'

/** The result of a matcher's check. */
export interface Expectation {
  /** Whether the assertion passes, with `.not` already taken into account. */
  readonly isMet: boolean
  /** Builds the failure message. Called only if the message is read. */
  readonly text: () => string
}

/** The return value that vitest expects from a matcher. */
export interface MatcherResult {
  readonly pass: boolean
  readonly message: () => string
}

/**
 * Reports the result of `matcher`. For an asymmetric matcher
 * (`toEqual({ run: expect.toUphold(…) })`) it is returned. After `expect(…)`, a failure is thrown
 * with a lazy message instead: vitest would build the message at once, but fast-check tries
 * hundreds of failing plans and only the last needs an explanation.
 */
export function toMatcherResult(
  state: MatcherState,
  matcher: (...received: never[]) => MatcherResult,
  expectation: Expectation,
): MatcherResult {
  const text = () => runQuietly(expectation.text).result
  const { isNot, assertion } = state as MatcherState & { readonly assertion?: object }
  if (expectation.isMet) return { pass: !isNot, message: () => '' }
  if (assertion === undefined) return { pass: isNot, message: text }
  const error = new Error('An expectation is not met.')
  // Start the stack at the user's call, and format it now. Otherwise the message would be built
  // inside `Error.prepareStackTrace`, where the stack traces that real programs need do not work.
  Error.captureStackTrace(error, matcher)
  const frames = listTestFrames(error)
  /** The user's custom message: `expect(run, 'after the upgrade')`. */
  const customMessage: unknown = chai.util.flag(assertion, 'message')
  defineLazily(error, 'message', () =>
    typeof customMessage === 'string' ? `${customMessage}: ${text()}` : text(),
  )
  defineLazily(error, 'stack', () => [`Error: ${error.message}`, ...frames].join('\n'))
  throw error
}

function defineLazily(error: Error, key: 'message' | 'stack', compute: () => string): void {
  const set = (value: string) =>
    Object.defineProperty(error, key, { value, writable: true, configurable: true })[key]
  Object.defineProperty(error, key, { configurable: true, get: () => set(compute()), set })
}

/** The colours of the test runner. */
export function getPalette({ utils }: MatcherState): Palette {
  return { violated: utils.RECEIVED_COLOR, heading: utils.BOLD_WEIGHT, faint: utils.DIM_COLOR }
}
