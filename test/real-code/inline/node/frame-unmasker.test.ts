import { expect, it } from 'vitest'
import { FrameUnmasker } from '../../../../src/real-code/inline/node/frame-unmasker.ts'

function encodeFrames(mask: readonly number[]): string {
  const frames = [[0], [5], [126, 1, 0], [127, 0, 0, 0, 0, 0, 1, 0, 0]].map(([short, ...rest]) => {
    const length = rest.length === 0 ? short! : rest.reduce((sum, byte) => sum * 256 + byte)
    const payload = Buffer.alloc(length, 'abc').map((byte, index) => byte ^ mask[index % 4]!)
    return Buffer.concat([Buffer.of(0x82, 0x80 | short!, ...rest, ...mask), payload])
  })
  return Buffer.concat(frames).toString('latin1')
}

it.each([3, 1e6])('frames written %i bytes at a time get a mask of zeros', (size) => {
  const [masked, unmasker] = [encodeFrames([1, 200, 3, 4]), new FrameUnmasker()]
  let output = ''
  for (let start = 0; start < masked.length; start += size)
    output += unmasker.unmask(masked.slice(start, start + size))
  expect(output === encodeFrames([0, 0, 0, 0])).toBe(true)
})
