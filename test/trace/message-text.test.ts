import { expect, it } from 'vitest'
import { formatMessage } from '../../src/trace/message-text.ts'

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
