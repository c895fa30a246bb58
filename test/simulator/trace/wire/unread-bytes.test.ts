import { expect, test } from 'vitest'
import { UnreadBytes } from '../../../../src/simulator/trace/wire/unread-bytes.ts'

/** Returns what `peek` gives after each piece. */
function feed(start: string, needs: number | string, pieces: Iterable<string>): (string | null)[] {
  const unread = new UnreadBytes()
  unread.append(start)
  unread.waitFor(needs)
  return Array.from(pieces, (piece) => {
    unread.append(piece)
    return unread.peek()
  })
}

test('the bytes are hidden until they have the awaited length', () => {
  expect(feed('a', 3, 'bcd')).toEqual([null, 'abc', 'abcd'])
})

test('the bytes are hidden until a delimiter is complete, wherever packets cut it', () => {
  expect(feed('a<', '<->', '->b')).toEqual([null, 'a<->', 'a<->b'])
  expect(feed('a', '<->', ['<-x<', '-', '>b'])).toEqual([null, null, 'a<-x<->b'])
})

test('taking bytes ends a wait', () => {
  const unread = new UnreadBytes()
  unread.append('abc')
  unread.waitFor(9)
  expect([unread.take(2), unread.peek(), unread.take(1), unread.peek()]).toEqual([
    'ab',
    'c',
    'c',
    null,
  ])
})
