import { expect, test } from 'vitest'
import { copyValue, defineField } from '../../../src/real-code/inline/values.ts'

test('defineField has the effect of Object.defineProperty', () => {
  const flags = [true, false]
  const fields = flags.flatMap((enumerable) =>
    flags.flatMap((configurable) => [
      ...flags.map((writable) => ({ value: 2, enumerable, configurable, writable })),
      { get: () => 2, enumerable, configurable },
    ]),
  )
  const withSetter = { set a(_: unknown) {} }
  for (const create of [() => ({}), () => [], () => Object.create(withSetter)])
    for (const key of ['a', '3', '__proto__', 'toString', Symbol('a')])
      for (const field of fields) {
        const fast = create()
        defineField(fast, key, field)
        expect(Object.getOwnPropertyDescriptor(fast, key)).toEqual(
          Object.getOwnPropertyDescriptor(Object.defineProperty(create(), key, field), key),
        )
      }
})

test('a copy keeps holes, cycles and a fixed length', () => {
  const list = new Array(3)
  list[1] = list
  const copy = copyValue(list, () => undefined)
  expect([Object.keys(copy), copy.length, copy[1] === copy]).toEqual([['1'], 3, true])
  expect(() =>
    (copyValue(Object.freeze([]), () => undefined) as never as number[]).push(1),
  ).toThrow()
})
