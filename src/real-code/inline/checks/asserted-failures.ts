// Finds the failed calls whose failure a test expects, as a test of a 404 does. A failure is known
// by its identifiers: a status, or an error's code, name or message. A call counts as asserted if
// one of its identifiers equals one that a passing assertion has received.

import { types } from 'node:util'
import { hasSucceeded } from '../../../search/systematic/call-sites.ts'
import { isObject } from '../../../simulator/data/kind.ts'
import type { Call } from '../../../simulator/trace/calls/call.ts'
import type { RunState } from '../run/run-state.ts'

/** With `sample`, `expect.objectContaining` holds its argument. */
const fields = ['status', 'statusCode', 'code', 'name', 'message', 'cause', 'response', 'sample']
const depthMax = 4

/** What passes these has the expected value. `not.toBe(200)` passes for a wrong address too. */
const equalityMatchers = /^to(?:Be|(?:Strict)?Equal|MatchObject|Contain(?:Equal)?)$/

/** The status in HTTP/1, gRPC and HTTP/2. */
const statusPatterns = [/^HTTP\/1\.[01] (\d+)/, /\ngrpc-status: (\d+)/, /\n:status: (\d+)/]

/** The errors of `sim.call`, `fetch`, `node:http` and axios for a request without a reply. */
const missingReplyPattern =
  /^(?:(?:Timeout|Abort)Error|ETIMEDOUT|ECONN(?:ABORTED|RESET)|UND_ERR_(?:SOCKET|HEADERS_TIMEOUT))$/

/** What the method of a fake has thrown, by the reply that describes it. */
export const thrownValues = new WeakMap<object, unknown>()

/** Only a run that may be the baseline of systematic runs has an entry. */
const assertedIdentifiers = new WeakMap<RunState, Set<unknown>>()

export function trackAssertedValues(run: RunState): void {
  assertedIdentifiers.set(run, new Set())
}

function listIdentifiers(value: unknown, depth = 0): unknown[] {
  // The name of a built-in class, such as `TypeError`, identifies no failure.
  if (typeof value === 'string') return value === '' || value in globalThis ? [] : [value]
  if (typeof value === 'number') return [value]
  if (!isObject(value) || types.isProxy(value) || depth > depthMax || Object(value).inverse)
    return []
  const parts = Array.isArray(value) ? value : fields.map((field) => readField(value, field))
  return parts.flatMap((part) => listIdentifiers(part, depth + 1))
}

/** A user's getter may throw or change something, but a `DOMException` has only getters. */
function readField(value: object, field: string): unknown {
  return types.isNativeError(value)
    ? Reflect.get(value, field)
    : Object.getOwnPropertyDescriptor(value, field)?.value
}

/** Call it with an error that the test expects, or a value that an assertion has found equal. */
export function noteAssertedValue(run: RunState, value: unknown): void {
  const asserted = assertedIdentifiers.get(run)
  // A `sim.until` that times out is no call.
  if (asserted === undefined || run.expiredWaits.has(value)) return
  for (const identifier of listIdentifiers(value)) asserted.add(identifier)
}

/** Call it when a matcher that is not negated has passed. */
export function notePassedMatcher(
  run: RunState,
  received: unknown,
  matcher: string,
  [expected, propertyValue]: readonly unknown[],
): void {
  if (!assertedIdentifiers.has(run)) return
  if (!types.isProxy(received) && received instanceof Error) noteAssertedValue(run, received)
  else if (equalityMatchers.test(matcher)) noteAssertedValue(run, expected)
  else if (matcher === 'toHaveProperty' && fields.includes(`${expected}`.split(/[.,]/).at(-1)!))
    noteAssertedValue(run, propertyValue)
}

function isAsserted({ reply, outcome }: Call, asserted: ReadonlySet<unknown>): boolean {
  if (reply === null && outcome === 'error') return asserted.has('ECONNREFUSED')
  if (reply === null) return [...asserted].some((name) => missingReplyPattern.test(`${name}`))
  const status = statusPatterns.map((pattern) => pattern.exec(reply.bytes)?.[1]).find(Boolean)
  const failure = status ? Number(status) : thrownValues.get(reply.message)
  return listIdentifiers(failure).some((identifier) => asserted.has(identifier))
}

/** Call it when the test's work has ended. */
export function markAssertedFailures(run: RunState, calls: readonly Call[] = []): void {
  const asserted = assertedIdentifiers.get(run)
  for (const call of asserted?.size ? calls : [])
    if (!hasSucceeded(call) && isAsserted(call, asserted!)) call.isFailureAsserted = true
}
