import { expect, it } from 'vitest'
import { equal } from '../../../src/simulator/data/equal.ts'
import { measureJson } from '../../../src/simulator/data/json-size.ts'
import { deserialize, serialize } from '../../../src/simulator/data/serialize.ts'
import { createBytes, listBinaries } from './graphs.ts'

it('long binary data survives base64', () => {
  for (const value of listBinaries(createBytes(1_000))) {
    const text = serialize(value, { usesBase64: true })
    expect(text.length).toBeLessThan(1_400)
    expect(equal(deserialize(text), value)).toBe(true)
  }
})

it('long binary data that differs in any one byte is not equal', () => {
  const bytes = createBytes(259)
  for (const [index, byte] of bytes.entries())
    expect(equal(bytes, bytes.with(index, byte ^ 1))).toBe(false)
})

it.each([256, 1_000, 1_008])('binary data of %i bytes has the size of its JSON', (length) => {
  const bytes = createBytes(length)
  const expand = (_: string, part: unknown) => {
    if (part instanceof ArrayBuffer || part instanceof DataView) return [...bytes]
    return typeof part === 'bigint' ? `${part}` : part
  }
  for (const value of listBinaries(bytes))
    expect(measureJson({ value })).toBe(JSON.stringify({ value }, expand).length)
})
