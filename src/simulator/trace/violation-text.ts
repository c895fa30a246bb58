import { escapeForTerminal } from '../data/format.ts'
import { findUserFrames, type StackFrame } from '../kernel/stack-frames.ts'

/** The error of a suite for real code. Its message is a short account of the whole failure. */
export const conformanceErrorName = 'ConformanceError'

/** For each such error: its property, and the requests or items that contradict it. */
export const findings = new WeakMap<object, { readonly property: string; readonly text: string }>()

export const endlessLoopErrorName = 'EndlessLoopError'

const suiteViolation = new RegExp(`^${conformanceErrorName}: '(.+)' is violated`)

interface ViolationText {
  readonly property: string
  readonly message: string
}

/**
 * Whether the property described its violation. A predicate that returns `false` gets a default
 * message, which only repeats the property's name.
 */
export function hasOwnMessage({ property, message }: ViolationText): boolean {
  return message !== '' && message !== `${property} does not hold`
}

/** Returns the text to show under a heading that already names the property. */
export function getMessage(violation: ViolationText): string {
  return hasOwnMessage(violation)
    ? escapeForTerminal(violation.message)
    : 'The predicate returned false.'
}

/** Returns `: message`, or nothing for the default message. */
export function formatMessageSuffix(violation: ViolationText): string {
  return hasOwnMessage(violation) ? `: ${getMessage(violation)}` : ''
}

/** Formats a violation as a line of a trace. */
export function formatViolationEvent(violation: ViolationText): string {
  return `✗ ${violation.property}${formatMessageSuffix(violation)}`
}

export function isFailedAssertion({ message }: { readonly message: string }): boolean {
  return / threw \w*AssertionError\b/.test(message)
}

/** Returns the part of a `no-crash` message that the thrown error supplied. */
export function getErrorText({ message }: { readonly message: string }): string {
  return message.replace(/^.*? threw (?:\w*AssertionError\b[^:]*: )?/, '')
}

/** Returns the property that a conformance suite's error names, as in `'validity' is violated`. */
export function findSuiteProperty(message: string): string | undefined {
  return suiteViolation.exec(getErrorText({ message }))?.[1]
}

/** Describes a thrown error in a few words: `the assertion at lock.test.ts:12 fails`. */
export function describeThrow(violation: {
  readonly message: string
  readonly stack?: string
  readonly thrownBy?: string
}): string {
  const frame = findThrowingFrame(violation.stack)
  const where = frame === undefined ? '' : ` at ${frame.location}`
  if (violation.thrownBy) return `the check of ${violation.thrownBy}${where} fails`
  const name = /\b\w*Error\b/.exec(violation.message)?.[0] ?? 'error'
  if (name === conformanceErrorName) return "the suite's check fails"
  return isFailedAssertion(violation) ? `the assertion${where} fails` : `uncaught ${name}${where}`
}

/** Returns the innermost frame of the user's own code, or else that of a package. */
export function findThrowingFrame(stack: string | undefined): StackFrame | undefined {
  const frames = findUserFrames(stack)
  return frames.find(({ path }) => !path.includes('/node_modules/')) ?? frames[0]
}
