import { expect, it } from 'vitest'
import {
  formatJsonAsMessage,
  formatShortBytes,
  formatShortValue,
} from '../../../../src/failures/explain/timeline/payload-text.ts'

const entries = Array.from({ length: 9 }, (_, index) => ({ term: 1, data: `v${index}` }))
const value = { term: 5, entries, commit: 4242 }
const limit = (messageLength: number, important = '\0') => ({
  messageLength,
  isImportant: (text: string) => text.includes(important),
})

it('drops the oldest items of a list, and no field outside it', () => {
  expect(formatShortValue(value, limit(80))).toBe(
    '{term: 5, entries: […8 more, {term: 1, data: "v8"}], commit: 4242}',
  )
})

it('keeps an important item', () => {
  expect(formatShortValue(value, limit(80, 'v3'))).toContain(
    '[…3 more, {term: 1, data: "v3"}, …4 more, ',
  )
})

it('keeps the items of a tuple', () => {
  expect(formatShortValue(['sync', 48, 7, entries], limit(40))).toMatch(/^\["sync", 48, 7, /)
})

it('shortens the JSON body of a request as a value', () => {
  const body = JSON.stringify({ body: `a${'-'.repeat(500)}z`, id: 7 })
  const short = formatShortBytes(`PUT /x HTTP/1.1\r\nHost: a\r\n\r\n${body}`, limit(100))
  expect(short).toMatch(/^PUT \/x \{"body":"a-+…-+z","id":7\}$/)
  expect(short.length).toBeLessThan(100)
})

it('does not round a long integer', () => {
  const body = `{"id":9007199254740993,"text":"${'-'.repeat(500)}"}`
  expect(formatShortBytes(body, limit(100))).toContain('9007199254740993')
})

it.each([
  ['PUT /a {"b":[1,2],"c-d":"e:f, \\"g\\":"}', 'PUT /a {b: [1, 2], "c-d": "e:f, \\"g\\":"}'],
  ['{"id": 12345678901234567890}', '{id: 12345678901234567890}'],
  [`a gets '{"b":1}\\n' from c`, 'a gets {b: 1} from c'],
  [`'set a {"b":1}'`, `'set a {"b":1}'`],
  ['{"a":"b…:1}', '{"a":"b…:1}'],
])('the data %s is printed as %s', (text, printed) => {
  expect(formatJsonAsMessage(text)).toBe(printed)
})
