// Each way in which code sees the local time zone or the default locale.

const times = [
  0,
  Date.UTC(2024, 11, 31, 23, 59, 59, 500),
  Date.UTC(2025, 2, 30, 0, 59),
  Date.UTC(2025, 2, 30, 1),
  Date.UTC(2025, 9, 26, 0, 30),
  Date.UTC(2025, 9, 26, 1, 30),
  Date.UTC(2011, 11, 30, 10),
  Number.NaN,
]
// Some are skipped or repeated in one of the zones.
const localTimes = [
  [2025, 0],
  [99, 0, 1],
  [2025, 2, 30, 2, 30],
  [2025, 9, 26, 2, 30],
  [2025, 2, 9, 2, 30],
  [2025, 10, 2, 1, 30],
  [2011, 11, 30, 12],
  [2025, Number.NaN],
]
const texts = [
  '2025-03-30',
  '2025-03-30T02:30',
  '2025-03-30 02:30:00',
  '2025-03-30T02:30:00.000Z',
  '2025-03-30T02:30+09:00',
  '2025-3-5',
  '3/30/2025',
  'March 30, 2025 10:00 PM',
  'Sun Mar 30 2025 02:30:00 GMT+0200 (Central European Summer Time)',
  'never',
]
const methods = Object.getOwnPropertyNames(Date.prototype)

export function probeDates() {
  const call = (pattern, ...args) =>
    methods
      .filter((name) => pattern.test(name))
      .map((name) => `${name} ${times.map((time) => new Date(time)[name](...args))}`)
  return [
    ...call(/^get|^to(?:Date|Time|Locale.*)?String/),
    ...call(/^set/, 2),
    ...call(/^setHours/, 2, 30, 0, 0),
    ...localTimes.map((fields) => `${fields} ${new Date(...fields).getTime()}`),
    ...texts.map((text) => `${text} ${Date.parse(text)} ${new Date(text).getTime()}`),
    new Intl.DateTimeFormat('en-GB', { timeStyle: 'long' }).format(0),
    Intl.DateTimeFormat().resolvedOptions().timeZone,
    Temporal.Now.timeZoneId(),
    Temporal.Now.zonedDateTimeISO().timeZoneId,
    new Temporal.Instant(0n).toLocaleString(),
    new Temporal.ZonedDateTime(0n, 'Asia/Dubai').toLocaleString(),
    Temporal.PlainDateTime.from('2025-03-30T02:30').toLocaleString(),
    new Date(0).toLocaleString('en-US', { timeZone: 'Asia/Dubai' }),
    `${new Date(0).constructor === Date} ${new Date(0) instanceof Date}`,
  ]
}

export function probeLocale() {
  return [
    (1234.5).toLocaleString(),
    (1234.5).toLocaleString('default'),
    (1234.5).toLocaleString([], { style: 'percent' }),
    (1234.5).toLocaleString('en-IN'),
    1234n.toLocaleString(),
    [1234.5, new Date(0)].toLocaleString(),
    ['z', 'ä', 'ı', 'i'].sort((a, b) => a.localeCompare(b)).join(),
    ['z', 'ä', 'ı', 'i'].sort(new Intl.Collator().compare).join(),
    'IŞ'.toLocaleLowerCase(),
    new Intl.ListFormat().format(['a', 'b']),
    new Intl.RelativeTimeFormat().format(-1, 'day'),
    Intl.NumberFormat().resolvedOptions().locale,
    Temporal.Duration.from({ hours: 1234 }).toLocaleString(),
    navigator.language,
    navigator.languages.join(),
  ]
}
