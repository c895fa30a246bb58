// The clocks that a Node.js program sees. All derive from virtual time: `steadyNow` is the
// process's monotonic clock, and `blockedTime` the time it has spent in synchronous calls during
// this event.

import { parseInUtc, toUtcArgument } from '../../../simulator/data/dates.ts'
import { epoch } from '../../../simulator/kernel/epoch.ts'
import { currentProcess, isInProcess, perProcess } from '../emulated-process.ts'
import { defineLocalMethods, fromLocalTime } from '../realm/time-zone.ts'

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

function parse(value: unknown): number {
  return parseInUtc(value, NodeDate.parse, fromLocalTime)
}

/** A `Date` whose local time zone is the program's and whose default locale is en-US. */
class ProgramDate extends NodeDate {}
Object.defineProperty(ProgramDate, 'name', { value: 'Date' })
defineLocalMethods(ProgramDate.prototype)

export function createDate(time: number): Date {
  return new ProgramDate(time)
}

/** Each process has its own `Date`, because programs may replace `Date.now`. */
export const getDateClass = perProcess(() => {
  function ProcessDate(...args: unknown[]): unknown {
    if (new.target === undefined) return createDate(now()).toString()
    return Reflect.construct(
      NodeDate,
      [args.length === 0 ? now() : toUtcArgument(args, NodeDate, fromLocalTime)],
      new.target === ProcessDate ? ProgramDate : new.target,
    )
  }
  ProcessDate.prototype = ProgramDate.prototype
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
Object.defineProperty(ProgramDate.prototype, 'constructor', {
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
