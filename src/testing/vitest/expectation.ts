import { chai, type MatcherState } from 'vitest'
import type { Palette } from '../palette.ts'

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
  { isMet, text }: Expectation,
): MatcherResult {
  const { isNot, assertion } = state as MatcherState & { readonly assertion?: object }
  if (isMet) return { pass: !isNot, message: () => '' }
  if (assertion === undefined) return { pass: isNot, message: text }
  const error = new Error('An expectation is not met.')
  // Start the stack at the user's call. Capture it now, because doing so later would evaluate the
  // lazy message.
  Error.captureStackTrace(error, matcher)
  /** The user's custom message: `expect(run, 'after the upgrade')`. */
  const customMessage: unknown = chai.util.flag(assertion, 'message')
  Object.defineProperty(error, 'message', {
    configurable: true,
    get() {
      const value = typeof customMessage === 'string' ? `${customMessage}: ${text()}` : text()
      Object.defineProperty(error, 'message', { value, writable: true, configurable: true })
      return value
    },
  })
  throw error
}

/** The colours of the test runner. */
export function getPalette({ utils }: MatcherState): Palette {
  return { violated: utils.RECEIVED_COLOR, heading: utils.BOLD_WEIGHT, faint: utils.DIM_COLOR }
}
