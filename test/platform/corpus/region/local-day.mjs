// A bug that shows only in Tokyo, or with `BY=locale` only in German. `FIXED` corrects it.

import { always, defineNode, ms, scenario, seconds } from 'lightcone'

const { BY, FIXED } = process.env
const earlierFormat =
  BY === 'format' && new Intl.DateTimeFormat('en-US', { hour: 'numeric', hourCycle: 'h23' })
const noon = BY === 'fixture' && new Date(2025, 0, 15, 12)
const midnight = BY === 'date' && !FIXED && new Date(2025, 0, 15)
const offset = BY === 'offset' && new Date(0).getTimezoneOffset()
const instant = new Date('2025-01-15T00:00:00Z')

const checks = {
  zone: () => new Date(0).getHours() !== 9,
  construction: () => new Date(1970, 0, 1, 9).getTime() !== 0,
  locale: () => Number.parseFloat((1.5).toLocaleString()) === 1.5,
  // A handler may not read the clock.
  temporal: (isInline) =>
    isInline ? Temporal.Now.plainTimeISO().hour !== 9 : Temporal.Now.timeZoneId() !== 'Asia/Tokyo',
  navigator: () => navigator.language !== 'de-DE',
  format: () => earlierFormat.format(0) !== '09',
  fixture: () => checks.zone(),
  date: () => midnight.toISOString().startsWith('2025-01-15'),
  offset: () => offset === 0,
  suite: () => true,
}

export function isCorrect(isInline = false) {
  if (!FIXED) return checks[BY](isInline)
  // Correct wherever the whole process runs.
  if (BY === 'fixture' && noon.getHours() !== 12) throw new Error('The fixture is not at noon.')
  if (BY === 'date') return instant.getUTCFullYear() === 2025
  return true
}

const clerk = defineNode('clerk', {
  initial: () => ({ isCorrect: true }),
  boot: (_, ctx) => ctx.after([ms(1), ms(9)], 'bill'),
  timeout: {
    bill(state) {
      state.isCorrect = isCorrect()
    },
  },
})

export default scenario({
  title: 'billing',
  nodes: { clerk: clerk() },
  until: seconds(1),
  seeds: 2,
  holds: [always('bills once', clerk, (all) => all.every((it) => it.isCorrect))],
})
