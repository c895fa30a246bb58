import { runInNewContext } from 'node:vm'
import { each, failure } from '../cases.mjs'

const zoned = Temporal.ZonedDateTime.from('2025-01-31T23:30[America/St_Johns]')
const instant = zoned.toInstant()
const values = [
  instant,
  new Date(0).toTemporalInstant(),
  zoned.toPlainDate(),
  zoned.toPlainTime(),
  zoned.toPlainDate().withCalendar('gregory').toPlainYearMonth(),
  zoned.toPlainDate().withCalendar('gregory').toPlainMonthDay(),
  // Berlin skips this time.
  Temporal.PlainDateTime.from('2025-03-30T02:30'),
]

const inZone = (zone) => (log) => {
  process.env.TZ = zone
  const { Now } = Temporal
  log(Now.timeZoneId(), Now.zonedDateTimeISO().timeZoneId, Now.zonedDateTimeISO('-03:00').offset)
  for (const value of values)
    log(value.toLocaleString('en-GB'), new Intl.DateTimeFormat('en-GB').format(value))
  log(zoned.toLocaleString('en-GB'), Temporal.Duration.from('PT90M').toLocaleString('de'))
  log(new Intl.DateTimeFormat('en-GB').formatRange(instant, instant.add({ hours: 30 })))
  log([instant].toLocaleString('en-GB'), instant.toLocaleString('en-GB', { timeZone: '+04:00' }))
}

const zones = ['Asia/Tokyo', 'Europe/Berlin', 'US/Pacific', ':Asia/Kolkata', 'UTC']

await each({
  ...Object.fromEntries(zones.map((zone) => [zone, inZone(zone)])),
  arithmetic: () => `${zoned.add({ months: 1 })}`,
  members(log) {
    for (const namespace of [Temporal, Temporal.Now])
      log(`${namespace}`, Object.keys(namespace), Object.getOwnPropertyNames(namespace))
    log(Temporal.Now.instant() instanceof Temporal.Instant, instant)
  },
  'an unknown zone': () => failure(() => Temporal.Now.plainDateISO('Mars/Olympus')),
  'the clock of Date'(log) {
    for (const read of [() => Temporal.Now.instant(), runInNewContext('Temporal.Now.instant')]) {
      const [before, { epochMilliseconds }, after] = [Date.now(), read(), Date.now()]
      log(before <= epochMilliseconds && epochMilliseconds <= after)
    }
  },
})
