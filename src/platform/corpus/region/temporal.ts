// The parts of Temporal that depend on the machine: `Temporal.Now`, which reads the clock without
// using `Date`, and `toLocaleString`. Inline nodes, programs and replays each supply their own.

interface ZonedDateTime {
  toPlainDate(): object
  toPlainDateTime(): object
  toPlainTime(): object
}

interface Instant {
  toZonedDateTimeISO(zone: unknown): ZonedDateTime
}

export interface TemporalNamespace {
  readonly Instant: {
    fromEpochMilliseconds(time: number): Instant
    fromEpochNanoseconds(time: bigint): Instant
  }
  readonly Now: { timeZoneId(): string }
}

/** Node.js can be built without Temporal. */
export function findTemporal(realm: object): TemporalNamespace | undefined {
  return Reflect.get(realm, 'Temporal')
}

/**
 * Whether the `toLocaleString` of a class depends on the default time zone. In V8 even that of a
 * `PlainDateTime` does, for a time that the zone skips.
 */
export function formatsInDefaultZone(className: string): boolean {
  return className !== 'ZonedDateTime' && className !== 'Duration'
}

/**
 * Returns the functions of `Temporal.Now` that read the clock. Each takes the time, in Unix ms,
 * before its own argument.
 */
export function createClockReaders(
  { Instant }: TemporalNamespace,
  getDefaultZone: () => string,
): Record<string, (time: number, zone?: unknown) => object> {
  const toZoned = (time: number, zone: unknown = getDefaultZone()) =>
    Instant.fromEpochMilliseconds(time).toZonedDateTimeISO(zone)
  return {
    instant: (time) => Instant.fromEpochMilliseconds(time),
    zonedDateTimeISO: toZoned,
    plainDateISO: (time, zone) => toZoned(time, zone).toPlainDate(),
    plainDateTimeISO: (time, zone) => toZoned(time, zone).toPlainDateTime(),
    plainTimeISO: (time, zone) => toZoned(time, zone).toPlainTime(),
  }
}
