// Describes an exception by the student's line and function. The engine reports one as a failure of
// whatever called the answer, such as a judge's property, which the student has never seen.

import { InternalError, PredicateError, UsageError } from '../../../simulator/kernel/errors.ts'
import type { Violation } from '../../../simulator/simulation/properties/violation.ts'
import { shortJson } from '../../../simulator/trace/short-json.ts'
import { listAnswerLocations } from './answer-locations.ts'

/** Of the line that throws and those that have called it, this many are named. */
const locationsMax = 3

/** The latest value without a stack trace that the answer has thrown, and a trace from there. */
let latestThrow: { readonly value: unknown; readonly site: Error } | null = null
/** The latest exception that has left an exported function, and the name of the export. */
let latestEscape: { readonly value: unknown; readonly name: string } | null = null

/** A compiled answer has `throw slot.value = x` for `throw x`, with this as the slot. */
export const throwSlot = Object.freeze({
  set value(value: unknown) {
    if (!(value instanceof Error)) latestThrow = { value, site: new Error('thrown') }
  },
})

/** Calls an exported function of the answer, and records an exception that leaves it. */
export function callExport<Result>(name: string, call: () => Result): Result {
  try {
    return call()
  } catch (value) {
    latestEscape = { value, name }
    throw value
  }
}

/** Whether an exception has left an exported function since `forgetExceptions`. */
export function hasEscapedException(): boolean {
  return latestEscape !== null
}

/** Call this before a run whose exceptions will be described. */
export function forgetExceptions(): void {
  latestThrow = null
  latestEscape = null
}

/**
 * Describes an exception that has ended a test or the loading of an answer.
 * @throws the error if it is a bug in lightcone, which says nothing about the answer.
 */
export function describeError(error: unknown): string {
  if (error instanceof InternalError) throw error
  const thrown = error instanceof UsageError && 'cause' in error ? error.cause : error
  const own = describeOwnException(thrown)
  if (own !== null) return own
  if (error instanceof PredicateError)
    return `The test cannot read what your code has stored or returned (${formatThrown(thrown)}). Keep the names and types that the starter code has.`
  return error instanceof Error ? String(error.message) : `Your code threw ${formatThrown(error)}.`
}

/** Describes an exception of the latest run that the judge has caught; `null` if there is none. */
export function describeCaughtException(): string | null {
  return latestEscape && describeOwnException(latestEscape.value)
}

/**
 * Describes the exception of a handler in the latest run.
 * @param handler The handler's location. It stands in if the engine threw after the handler ended.
 */
export function describeHandlerError(
  { message, stack }: Violation,
  handler: string | null,
): string {
  const thrown = stack === undefined ? latestThrow : null
  const text = thrown
    ? message.replace(/(?<= threw ).*/s, () => formatThrown(thrown.value))
    : message
  const place = formatPlace(stack ?? thrown?.site.stack) ?? (handler && `At ${handler}`)
  return endSentence(place === null ? text.replace(/^a /, 'A ') : `${place}, ${text}`)
}

/** Returns `null` for an exception that has not passed through the answer. */
function describeOwnException(thrown: unknown): string | null {
  const isSame = (other: { readonly value: unknown }) => Object.is(other.value, thrown)
  const site = latestThrow && isSame(latestThrow) ? latestThrow.site : thrown
  const place = formatPlace(site instanceof Error ? site.stack : undefined)
  if (thrown instanceof UsageError) return place && `${place}: ${thrown.message}`
  const name = latestEscape && isSame(latestEscape) ? latestEscape.name : null
  if (place === null && name === null) return null
  const text = `${name ?? 'your code'} threw ${formatThrown(thrown)}`
  return endSentence(place === null ? text : `${place}, ${text}`)
}

function formatPlace(stack: string | undefined): string | null {
  const [innermost, ...callers] = listAnswerLocations(stack).slice(0, locationsMax)
  if (innermost === undefined) return null
  return `At ${innermost}${callers.length === 0 ? '' : ` (called from ${callers.join(', ')})`}`
}

function formatThrown(value: unknown): string {
  try {
    return value instanceof Error ? `${value.name}: ${value.message}` : shortJson(value)
  } catch {
    return 'a value that is not an error'
  }
}

function endSentence(text: string): string {
  return text.replace(/(?<![.?!])$/, '.')
}
