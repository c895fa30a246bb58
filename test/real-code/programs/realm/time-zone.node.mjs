import { each } from '../cases.mjs'

const instants = [
  '2025-01-01T00:00:00Z',
  '2025-03-30T00:59:59.999Z',
  '2025-03-30T01:00:00Z',
  '2025-10-26T00:30:00Z',
  '2025-10-26T01:30:00Z',
  '1985-07-04T23:30:00Z',
  'invalid',
]
const fields = ['FullYear', 'Year', 'Month', 'Date', 'Day', 'Hours', 'Minutes', 'TimezoneOffset']

/** Times that some of the zones skip or repeat. */
const localTimes = [
  [2025, 0, 1],
  [2025, 2, 30, 2, 30],
  [2025, 9, 26, 2, 30],
  [2025, 2, 9, 2, 30],
  [2025, 10, 2, 1, 30],
]

const inZone = (zone) => (log) => {
  process.env.TZ = zone
  for (const instant of instants) {
    const date = new Date(instant)
    log(...fields.map((field) => date[`get${field}`]()))
    log(`${date}`, date.toDateString(), date.toTimeString(), date.toLocaleDateString('en-US'))
    log(new Date(date).setHours(24, 0, 0, 0), new Date(date).setFullYear(2030))
    log(new Date(date).setMonth(6), new Date(date).setMinutes(90), structuredClone(date).getHours())
  }
  for (const parts of localTimes) log(new Date(...parts))
  for (const text of ['2025-07-01', '2025-07-01T12:00', 'July 1, 2025', '2025-07-01T12:00+01:00'])
    log(new Date(text), Date.parse(text))
  const hour = { hour: 'numeric', hourCycle: 'h23' }
  log(new Intl.DateTimeFormat('en-US', hour).format(0))
  return new Date(0).toLocaleTimeString('en-US', { ...hour, timeZone: 'Asia/Tokyo' })
}

const zones = ['Asia/Tokyo', 'Europe/Berlin', 'America/New_York', ':Asia/Kolkata', 'UTC']

await each(Object.fromEntries(zones.map((zone) => [zone, inZone(zone)])))
