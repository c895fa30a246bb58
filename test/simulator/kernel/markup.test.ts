import { expect, test } from 'vitest'
import { escapeMarkup } from '../../../src/simulator/kernel/markup.ts'

test.each([
  ['a]]>b', 'a]]&gt;b'],
  ['<b title="x">&amp;', '&lt;b title=&quot;x&quot;&gt;&amp;amp;'],
  ['bell\u0007 nul\0 half\uD83D \uFFFF', 'bell\uFFFD nul\uFFFD half\uFFFD \uFFFD'],
  ['µs → 😀\n\t', 'µs → 😀\n\t'],
])('escapes %j', (text, escaped) => {
  expect(escapeMarkup(text)).toBe(escaped)
})
