import { expect, it } from 'vitest'
import { formatMessage, formatMessageLabel } from '../../../src/simulator/trace/message-text.ts'

it.each([
  [{ type: 'vote', term: 3 }, 'vote {term: 3}'],
  [{ type: 'beat' }, 'beat'],
  [{ type: 'log.vote', message: { type: 'vote', term: 3 } }, 'log.vote {term: 3}'],
  [
    { type: 'ranges.vote', part: 'a-m', message: { type: 'vote', term: 3 } },
    'ranges.vote a-m {term: 3}',
  ],
  [{ type: 'forward', message: { type: 'vote' } }, 'forward {message: {type: "vote"}}'],
])('%j is formatted as %s', (message, text) => {
  expect(formatMessage(message)).toBe(text)
})

it.each([
  [{ type: 'vote', term: 3 }, 'vote'],
  [{ type: 'DATA', bytes: 'PUT /next HTTP/1.1\r\nhost: n1\r\n\r\n7' }, 'PUT /next'],
  [{ type: 'DATA', bytes: 'HTTP/1.1 200 OK\r\n\r\n7' }, '200 OK'],
  [{ type: 'DATA', bytes: '\x81\x02hi' }, "'hi'"],
  [{ type: 'DATA', bytes: 'a'.repeat(99) }, `'${'a'.repeat(23)}…`],
  [{ type: 'DATA', bytes: 'abc', sequence: 1 }, 'DATA'],
])('the arrow of %j is labelled %s', (message, label) => {
  expect(formatMessageLabel(message)).toBe(label)
})
