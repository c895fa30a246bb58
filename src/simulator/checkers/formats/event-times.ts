/**
 * Compares the file order of a history's events with their timestamps.
 *
 * A history is normally checked in file order. If the timestamps disagree (for example, because
 * lines are grouped by client), the two orders can give different verdicts. Only the user knows
 * which is right, since client clocks may differ.
 */
import { getOrCreate } from '../../data/collections.ts'
import type { UsageError } from '../../kernel/errors.ts'
import { createLineError } from './form.ts'

/** A timestamp in any unit. Nanoseconds since 1970 need a bigint. */
export type Timestamp = number | bigint

/** An invocation, or a completion that says whether the operation took effect. */
export interface TimedEvent {
  readonly isInvocation: boolean
  readonly process: string
  readonly line: number
  readonly time: Timestamp | undefined
}

const isoTime =
  /^(\d{4})-(\d\d)-(\d\d)[T ](\d\d):(\d\d):(\d\d)(?:[.,](\d+))? ?(?:([+-])(\d\d):?(\d\d)?)?/

/** Days from 1 March of year 0 to the Unix epoch. */
const daysBefore1970 = 719_468

/** Parses a `time` field into a value that is comparable with the others in its file. */
export function parseTimestamp(time: unknown): Timestamp | undefined {
  if (typeof time !== 'string') return typeof time === 'number' ? time : undefined
  if (/^-?\d+$/.test(time)) return BigInt(time)
  if (/^-?\d+\.\d+$/.test(time)) return Number(time)
  const match = isoTime.exec(time)
  if (match === null) return undefined
  const [
    ,
    year,
    month,
    day,
    hour,
    minute,
    second,
    fraction = '',
    sign,
    zoneHours = 0,
    zoneMinutes = 0,
  ] = match
  const offset = (sign === '-' ? -1 : 1) * (Number(zoneHours) * 60 + Number(zoneMinutes))
  const days = countDays(Number(year), Number(month), Number(day))
  const seconds = ((days * 24 + Number(hour)) * 60 + Number(minute) - offset) * 60 + Number(second)
  return BigInt(seconds) * 1_000_000_000n + BigInt(fraction.padEnd(9, '0').slice(0, 9))
}

/**
 * Days since 1970 in the Gregorian calendar. Years are counted from March, so leap days come last.
 */
function countDays(year: number, month: number, day: number): number {
  const years = month > 2 ? year : year - 1
  const leapDays = Math.floor(years / 4) - Math.floor(years / 100) + Math.floor(years / 400)
  const dayOfYear = Math.floor((153 * ((month + 9) % 12) + 2) / 5) + day - 1
  return years * 365 + leapDays + dayOfYear - daysBefore1970
}

/**
 * Describes the first invocation and completion whose timestamps contradict their order in the
 * file. Two invocations, or two completions, may be in either order: no verdict depends on that.
 */
export function findTimeReversal(events: readonly TimedEvent[]): string | null {
  let latestInvocation: TimedEvent | undefined
  let latestCompletion: TimedEvent | undefined
  const isBefore = (a: TimedEvent, b: TimedEvent | undefined) =>
    b !== undefined && a.time! < b.time!
  for (const event of events) {
    if (event.time === undefined) continue
    const other = event.isInvocation ? latestCompletion : latestInvocation
    if (isBefore(event, other))
      return `line ${event.line}: time goes backwards: this event happened before that of line ${other!.line}.`
    if (event.isInvocation && !isBefore(event, latestInvocation)) latestInvocation = event
    if (!event.isInvocation && !isBefore(event, latestCompletion)) latestCompletion = event
  }
  return null
}

/**
 * Whether the file and the timestamps can both be true records of one execution: no operation
 * precedes another in the file and follows it in time. Jepsen takes an event's time before it
 * appends the event, so its histories have reversals of this harmless kind.
 */
export function areOrdersCompatible(events: readonly TimedEvent[]): boolean {
  /** The latest invocation time of the operations that have completed so far in the file. */
  let latest: Timestamp = -Infinity
  // `earliestEnd` is the earliest completion time that is consistent with the file order.
  const pending = new Map<
    string,
    { readonly invokedAt: Timestamp; readonly earliestEnd: Timestamp }
  >()
  for (const { isInvocation, process, time } of events) {
    if (time === undefined) return false
    if (isInvocation) pending.set(process, { invokedAt: time, earliestEnd: latest })
    else {
      const { invokedAt, earliestEnd } = pending.get(process)!
      if (time < earliestEnd) return false
      if (invokedAt > latest) latest = invokedAt
    }
  }
  return true
}

/**
 * Returns an error that explains why the events cannot be sorted by time, or `null` if they can.
 */
export function findSortError(events: readonly TimedEvent[]): UsageError | null {
  const previous = new Map<string, TimedEvent>()
  for (const event of events) {
    const { process, line, time } = event
    if (time === undefined)
      return createLineError(line, 'expected a `time`, to order the events by.')
    const previousEvent = previous.get(process)
    if (previousEvent !== undefined && time < previousEvent.time!)
      return createLineError(
        line,
        `time goes backwards within process ${process}, since line ${previousEvent.line}.`,
      )
    previous.set(process, event)
  }
  return null
}

/** The position of each event in the order of time. */
export interface TimeRanks {
  /** One order that the times allow. */
  readonly ranks: readonly number[]
  /**
   * Has only the precedences that all such orders have, or fewer; `null` if `ranks` has no others.
   * In it, the operations of one process may overlap.
   */
  readonly relaxedRanks: readonly number[] | null
}

/**
 * Equal times do not show which event came first, so operations that meet at one time overlap: a
 * process's first event at that time goes early if it is an invocation, and its last goes late if it
 * is a completion. The other events keep their order, because each process is sequential.
 *
 * If two processes each complete one operation and invoke the next at one time, the first operation
 * of one of them precedes the second of the other, and the times do not say of which.
 */
export function rankByTime(events: readonly TimedEvent[]): TimeRanks {
  const overlapping = events.map(({ isInvocation }): number => (isInvocation ? -1 : 1))
  const shifts = [...overlapping]
  const latest = new Map<string, number>()
  // By time, the processes that complete and invoke then. A number may equal a bigint.
  const continuing = new Map<string, Set<string>>()
  for (const [position, { isInvocation, process, time }] of events.entries()) {
    const previous = latest.get(process)
    if (isInvocation && previous !== undefined && events[previous]!.time! >= time!) {
      shifts[previous] = shifts[position] = 0
      getOrCreate(continuing, `${time}`, () => new Set()).add(process)
    }
    latest.set(process, position)
  }
  const isAmbiguous = ({ time }: TimedEvent) => (continuing.get(`${time}`)?.size ?? 0) > 1
  const relax = (event: TimedEvent, position: number) =>
    (isAmbiguous(event) ? overlapping : shifts)[position]!
  return {
    ranks: sortIntoRanks(events, shifts),
    relaxedRanks: events.some(isAmbiguous) ? sortIntoRanks(events, events.map(relax)) : null,
  }
}

/** Sorts by time, then by shift, then by position. */
function sortIntoRanks(events: readonly TimedEvent[], shifts: readonly number[]): number[] {
  const compare = (a: Timestamp, b: Timestamp) => (a < b ? -1 : a > b ? 1 : 0)
  const sorted = [...events.keys()].sort(
    (a, b) => compare(events[a]!.time!, events[b]!.time!) || shifts[a]! - shifts[b]!,
  )
  const ranks = new Array<number>(events.length)
  for (const [rank, position] of sorted.entries()) ranks[position] = rank
  return ranks
}
