import { formatRoundedTime } from '../../../../failures/explain/event-text.ts'
import type { Micros } from '../../../../simulator/kernel/time.ts'
import { shortJson } from '../../../../simulator/trace/short-json.ts'
import type { RequestKind } from './steps.ts'

/** A time in µs, and a position in the order of all invocations and returns. */
export interface Moment {
  readonly at: Micros
  readonly position: number
}

/** One call of the adapter's `put`, `get`, `cas` or `delete`. */
export interface Request {
  readonly kind: RequestKind
  readonly server: string
  readonly key: string
  /** The value that a `cas` expects. */
  readonly from?: string
  /** The value that a `put` or `cas` writes. No other request of the run writes it. */
  readonly value?: string
  /** Its index in the run's history. */
  readonly operation: number
  readonly invoked: Moment
  /** Absent while the outcome is open. */
  returned?: Moment
  /** The value that a `get` has read, or whether a write took effect. */
  result?: string | null | boolean
  /** Why the outcome stays open, once the call has failed. */
  error?: string
  /** What the server sent during the call, if that cannot have been meant for another call. */
  reply?: string | undefined
}

export function isAcknowledged({ result }: Request): boolean {
  return result === true
}

export function hasEnded({ returned, error }: Request): boolean {
  return (returned ?? error) !== undefined
}

/** Whether it is a write that may or may not take effect. */
export function isOpenWrite({ kind, returned }: Request): boolean {
  return kind !== 'get' && returned === undefined
}

export function precedes(earlier: Request, later: Request): boolean {
  return earlier.returned !== undefined && earlier.returned.position < later.invoked.position
}

/** For example: put(n1, "k1", "v1"). */
export function formatCall({ kind, server, key, from, value }: Request): string {
  const strings = [key, from, value].filter((text) => text !== undefined)
  return `${kind}(${server}, ${strings.map((text) => `"${text}"`).join(', ')})`
}

export function describeRequest(request: Request): string {
  const { server, invoked, reply } = request
  const quote = reply === undefined ? '' : ` ${server} answered: ${reply}`
  return `At ${formatRoundedTime(invoked.at)}, ${formatCall(request)} ${describeOutcome(request)}.${quote}`
}

function describeOutcome({ kind, returned, result, error }: Request): string {
  if (error !== undefined) return `is called, and fails with ${error}`
  if (returned === undefined) return 'is called, and has not returned'
  const value = result === null ? 'finds no value' : `returns ${shortJson(result)}`
  return `is called, and ${kind === 'put' || kind === 'delete' ? 'is acknowledged' : value} at ${formatRoundedTime(returned.at)}`
}
