// Compares the headers of an HTTP request with those of its previous attempt: an earlier request with
// the same target and body that has failed or was delayed, or whose caller has since been stopped or
// has given up another call.

import { getOrCreate } from '../../simulator/data/collections.ts'
import { cutMiddle } from '../../simulator/data/format.ts'
import { readPacket } from '../../simulator/node/packet.ts'
import { headEnd, lineEnd } from '../../simulator/trace/wire/http.ts'
import { type DescribedCall, hasFailed } from './described-calls.ts'
import { getMessage } from './effect-recorder.ts'
import type { Step, StepGraph } from './timeline/steps.ts'

/** Other headers may hold secrets, and reports end up in logs. */
const printedHeaders = /^(?:range|(?:.+-)?idempotency-?(?:key|token))$/
const valueLength = 40

/** By name in lower case. */
type Headers = ReadonlyMap<string, string>

export function addChangedHeaders(
  calls: readonly DescribedCall[],
  { steps }: StepGraph,
): DescribedCall[] {
  const stops = steps.flatMap(({ event }) => (event.kind === 'crash' ? event : []))
  const closings = steps.filter(isClosing)
  /** The failed calls that their callers have not repeated, by caller, recipient and name. */
  const unrepeated = new Map<string, DescribedCall>()
  const followsFailure = (previous: DescribedCall, next: DescribedCall) =>
    [previous, ...unrepeated.values()].some(
      (call) =>
        call.from === next.from &&
        (call === previous || call.request.at >= (previous.reply?.at ?? Infinity)) &&
        isDisruptedBefore(call, next, closings),
    )
  const isRetry = (previous: DescribedCall, next: DescribedCall) =>
    (previous.from === next.from && followsFailure(previous, next)) ||
    stops.some(
      ({ node, index }) =>
        node === previous.from && previous.request.sentIn! < index && index < next.request.sentIn!,
    )
  /** The requests that have had no retry yet. */
  const attempts = new Map<string, { call: DescribedCall; headers: Headers }[]>()
  return calls.map((call) => {
    const route = `${call.from} ${call.to} ${call.name}`
    // An error that no fault has caused, such as a 404, may be an ordinary answer.
    if (hasFailed(call) && (call.outcome !== 'error' || isHit(call))) unrepeated.set(route, call)
    else unrepeated.delete(route)
    if (call.protocol !== 'http' || !call.expectsReply || call.isHandshake) return call
    const { bytes } = call.request
    const headLength = bytes.indexOf(headEnd)
    const [requestLine, ...fields] = bytes.slice(0, headLength).split(lineEnd)
    const key = `${call.to} ${requestLine}${bytes.slice(headLength)}`
    const earlier = getOrCreate(attempts, key, () => [])
    const headers = parseHeaders(fields)
    const candidates = earlier.filter((attempt) => isRetry(attempt.call, call))
    const previous =
      candidates.find((attempt) => listChanges(attempt.headers, headers).length === 0) ??
      candidates.at(-1)
    // Keeping each of a series of equal polls would take quadratic time.
    const latest = earlier.at(-1)
    const isSettled = latest?.call.from === call.from && !isDisrupted(latest.call)
    if (isSettled && listChanges(latest.headers, headers).length === 0) earlier.pop()
    earlier.push({ call, headers })
    if (previous === undefined) return call
    // A caller that starts over repeats only its last request, so its earlier ones are settled too.
    attempts.set(
      key,
      earlier.filter(
        (attempt) =>
          attempt !== previous && (isDisrupted(attempt.call) || !candidates.includes(attempt)),
      ),
    )
    return { ...call, changedHeaders: listChanges(previous.headers, headers).join(', ') }
  })
}

/** A reply that a fault has delayed may arrive after its caller's timeout. */
function isDisrupted(call: DescribedCall): boolean {
  return hasFailed(call) || isHit(call)
}

function isHit({ request, reply }: DescribedCall): boolean {
  return Boolean(request.hitBy ?? reply?.hitBy)
}

function isDisruptedBefore(
  call: DescribedCall,
  next: DescribedCall,
  closings: readonly Step[],
): boolean {
  const { from, to, request, reply, outcome } = call
  // A late body lets concurrent requests in, which are no retries.
  if (request.hitBy !== null && !request.bodyHeldFor) return request.sentIn! < next.request.sentIn!
  if (outcome === 'error' || reply?.hitBy) return (reply ?? request).sentIn! < next.request.sentIn!
  if (!hasFailed(call)) return false
  // Unless a connection between the two has ended, the call is merely in flight.
  return closings.some(({ event, origin }) => {
    const { at } = origin ?? event
    const isBetween = [from, to].every((node) => node === event.node || node === event.peer)
    return isBetween && request.at < at && at <= next.request.at
  })
}

function isClosing({ event }: Step): boolean {
  const message = getMessage(event)
  const type = message && readPacket(message)?.type
  return type === 'FIN' || type === 'RST' || type === 'disconnected'
}

function parseHeaders(fields: readonly string[]): Headers {
  const headers = new Map<string, string>()
  for (const field of fields) {
    const colon = field.indexOf(':')
    if (colon < 0) continue
    const name = field.slice(0, colon).toLowerCase()
    const value = field.slice(colon + 1).trim()
    headers.set(name, headers.has(name) ? `${headers.get(name)}, ${value}` : value)
  }
  return headers
}

function listChanges(before: Headers, after: Headers): string[] {
  const format = (value = 'none') => cutMiddle(value, valueLength)
  return [...new Set([...before.keys(), ...after.keys()])]
    .filter((name) => before.get(name) !== after.get(name))
    .map((name) =>
      printedHeaders.test(name)
        ? `${name} from ${format(before.get(name))} to ${format(after.get(name))}`
        : name,
    )
}
