import { describe, expect, it } from 'vitest'
import { hashText64 } from '../../../../src/search/verify/reduction/text-hash.ts'

describe('text hashes', () => {
  it('differ in both halves for texts that differ in one letter', () => {
    const texts = Array.from({ length: 20_000 }, (_, number) => `0 true 0 [] {"value":${number}}`)
    // Among 20,000 32-bit words, 0.05 equal pairs are expected.
    for (const half of ['high', 'low'] as const)
      expect(new Set(texts.map((text) => hashText64(text)[half])).size).toBeGreaterThan(
        texts.length - 3,
      )
  })
})
