// The clocks that a Node.js program sees. All derive from virtual time: `steadyNow` is the
// process's monotonic clock, and `blockedTime` the time it has spent in synchronous calls during
// this event.

import { epoch } from '../../simulator/kernel/epoch.ts'
import { currentProcess, isInProcess, perProcess } from '../emulated-process.ts'

const NodeDate = Date

/** Returns the node's wall-clock time, in Unix ms. */
export function now(): number {
  const { host, blockedTime } = currentProcess().countClockRead()
  const time = host.environment.now + blockedTime
  return epoch + Math.floor((host.clock?.read(time) ?? time) / 1_000)
}

/** Returns the time since the process started, in ms. */
export function uptime(): number {
  const { steadyNow, startedAt } = currentProcess().countClockRead()
  return (steadyNow - startedAt) / 1_000
}

export function hrtime([seconds, nanos]: readonly [number, number] = [0, 0]): [number, number] {
  const micros = currentProcess().countClockRead().steadyNow - seconds * 1e6 - nanos / 1_000
  return [Math.floor(micros / 1e6), (micros % 1e6) * 1_000]
}
hrtime.bigint = (): bigint => BigInt(currentProcess().countClockRead().steadyNow) * 1_000n

/**
 * `Date.parse`, except that a time without a zone is read as UTC instead of in the real machine's
 * zone.
 */
function parse(value: unknown): number {
  const text = String(value).trim()
  if (
    /^[+-]?\d{4,6}(-\d\d){0,2}$|(\dZ|:\d\d(\.\d+)? ?[+-]\d\d:?\d\d)$|\b(GMT|UTC?|[ECMP][SD]T)\b/i.test(
      text,
    )
  )
    return NodeDate.parse(text)
  return NodeDate.parse(/\dT\d/.test(text) ? `${text}Z` : `${text} UTC`)
}

/** A `Date` whose local time zone is UTC and whose default locale is en-US. */
class UtcDate extends NodeDate {
  override getTimezoneOffset(): number {
    return 0
  }

  getYear(): number {
    return this.getUTCFullYear() - 1_900
  }

  override toDateString(): string {
    return this.toUTCString().replace(/^(\w+), (\d+) (\w+) (\S+).*/, '$1 $3 $2 $4')
  }

  override toTimeString(): string {
    return this.toUTCString().replace(/.* (\S+) GMT/, '$1 GMT+0000 (Coordinated Universal Time)')
  }

  override toString(): string {
    return Number.isNaN(this.getTime())
      ? 'Invalid Date'
      : `${this.toDateString()} ${this.toTimeString()}`
  }
}
Object.defineProperty(UtcDate, 'name', { value: 'Date' })

for (const name of Object.getOwnPropertyNames(NodeDate.prototype)) {
  const method = Reflect.get(NodeDate.prototype, name)
  const replace = (local: string, value: unknown) =>
    Object.defineProperty(UtcDate.prototype, local, { value, writable: true, configurable: true })
  if (/^[gs]etUTC/.test(name)) replace(name.replace('UTC', ''), method)
  if (name.startsWith('toLocale'))
    replace(name, function (this: Date, locale = 'en-US', options?: Intl.DateTimeFormatOptions) {
      return method.call(this, locale, { ...options, timeZone: options?.timeZone ?? 'UTC' })
    })
}

function parseDateArgs(args: unknown[]): unknown {
  if (args.length === 0) return now()
  if (args.length > 1) return Reflect.apply(NodeDate.UTC, null, args)
  return typeof args[0] === 'string' ? parse(args[0]) : args[0]
}

export function createDate(time: number): Date {
  return new UtcDate(time)
}

/** Each process has its own `Date`, because programs may replace `Date.now`. */
export const getDateClass = perProcess(() => {
  function ProcessDate(...args: unknown[]): unknown {
    if (new.target === undefined) return createDate(now()).toString()
    return Reflect.construct(
      NodeDate,
      [parseDateArgs(args)],
      new.target === ProcessDate ? UtcDate : new.target,
    )
  }
  ProcessDate.prototype = UtcDate.prototype
  return Object.defineProperties(Object.assign(ProcessDate, { now, parse, UTC: NodeDate.UTC }), {
    name: { value: 'Date' },
    // `structuredClone` creates native dates, which must also pass `instanceof`.
    [Symbol.hasInstance]: {
      value(this: { prototype: object }, value: object) {
        return Object.prototype.isPrototypeOf.call(
          (this === ProcessDate ? NodeDate : this).prototype,
          value,
        )
      },
    },
  })
})

// Cloning libraries detect dates with `value.constructor === Date`.
Object.defineProperty(UtcDate.prototype, 'constructor', {
  get: () => (isInProcess() ? getDateClass() : Date),
  set(value) {
    Object.defineProperty(this, 'constructor', { value, writable: true, configurable: true })
  },
})

// Node.js timestamps events with the real clock. A program instead sees the virtual time of its
// first read.
const getRealTimestamp = Object.getOwnPropertyDescriptor(Event.prototype, 'timeStamp')?.get
const eventTimestamps = new WeakMap<Event, number>()
if (getRealTimestamp !== undefined)
  Object.defineProperty(Event.prototype, 'timeStamp', {
    get(this: Event) {
      if (isInProcess() && !eventTimestamps.has(this)) eventTimestamps.set(this, uptime())
      return eventTimestamps.get(this) ?? getRealTimestamp.call(this)
    },
  })
