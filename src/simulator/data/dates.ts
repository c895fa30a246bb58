// The simulator's only uses of `Date`. None reads a clock or the machine's time zone.

/** Creates a date from ms since the Unix epoch. */
export function createDate(time: number): object {
  return new Date(time)
}

/** Takes the instant that a time without a zone would be in UTC, and returns the actual one. */
type LocalTimeResolver = (time: number) => number

/** Whether the text of a date names no zone. A date such as `2025-01-15` is in UTC. */
export function isLocalText(text: string): boolean {
  return !/^[+-]?\d{4,6}(-\d\d){0,2}$|(\dZ|:\d\d(\.\d+)? ?[+-]\d\d:?\d\d)$|\b(GMT|UTC?|[ECMP][SD]T)\b/i.test(
    text.trim(),
  )
}

/** The native `parse`, except that a time without a zone is read as UTC. */
export function parseInUtc(
  value: unknown,
  parse: (text: string) => number,
  resolve: LocalTimeResolver,
): number {
  const text = String(value).trim()
  if (!isLocalText(text)) return parse(text)
  return resolve(parse(/\dT\d/.test(text) ? `${text}Z` : `${text} UTC`))
}

/** Turns one or more arguments of `new Date` into one that means the same in UTC. */
export function toUtcArgument(
  args: readonly unknown[],
  native: Pick<DateConstructor, 'parse' | 'UTC'>,
  resolve: LocalTimeResolver,
): unknown {
  if (args.length > 1) return resolve(Reflect.apply(native.UTC, null, args))
  return typeof args[0] === 'string' ? parseInUtc(args[0], native.parse, resolve) : args[0]
}
