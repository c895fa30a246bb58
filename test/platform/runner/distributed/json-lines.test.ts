import { expect, it } from 'vitest'
import {
  fromJson,
  readLines,
  toJson,
} from '../../../../src/platform/runner/distributed/json-lines.ts'

it('round-trips NaN and infinities', () => {
  const value = { all: [Number.NaN, Number.NEGATIVE_INFINITY, 0.1, null, 'NaN'] }
  expect(fromJson(toJson(value))).toEqual(value)
})

it('reads whole lines, wherever the chunks end and whatever their strings contain', async () => {
  const lines = [toJson({ text: 'a\u2028b\u2029é' }), '{}']
  async function* readBytes() {
    for (const byte of Buffer.from(lines.join('\r\n\n'))) yield Uint8Array.of(byte)
  }
  const path = import.meta.filename
  expect(await Array.fromAsync(readLines(path, 'a part', readBytes))).toEqual([
    { text: lines[0], location: `${path}, line 1` },
    { text: lines[1], location: `${path}, line 3` },
  ])
})
