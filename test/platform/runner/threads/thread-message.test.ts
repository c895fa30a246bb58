import { expect, test } from 'vitest'
import {
  pack,
  packForMainThread,
  unpack,
} from '../../../../src/platform/runner/threads/thread-message.ts'

test('a buffer stays one wherever it is, and another array of bytes does not become one', () => {
  const value = {
    list: [Buffer.from('a'), new Uint8Array([1]), null],
    map: new Map([[Buffer.from('b'), new Set([Buffer.from('c')])]]),
  }
  Object.assign(value, { cycle: value })
  expect(unpack(structuredClone(pack(value)))).toStrictEqual(value)
})

test.each([
  ['records', (next) => ({ next }), ({ next }) => next],
  ['maps', (next) => new Map([[0, next]]), (map) => map.get(0)],
])('a chain of %s that is too deep for the stack reaches the main thread', (_, wrap, open) => {
  const links: unknown[] = [Buffer.from('end')]
  while (links.length < 10_000) links.push(wrap(links.at(-1)))
  const { chain, list } = unpack(
    structuredClone(packForMainThread({ chain: links.at(-1), list: links })),
  )
  expect(chain === list.at(-1)).toBe(true)
  expect(links.slice(1).reduce(open, chain)).toStrictEqual(Buffer.from('end'))
})
