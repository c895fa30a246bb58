import { describe, expect, it } from 'vitest'
import { decodeText } from '../../../src/platform/runner/text-stream.ts'

async function read(bytes: Uint8Array, length = 3): Promise<string> {
  async function* pieces() {
    for (let at = 0; at < bytes.length; at += length) yield bytes.subarray(at, at + length)
  }
  let text = ''
  for await (const piece of decodeText(pieces())) text += piece
  return text
}

const text = '{:type :ok, :value "Grüße 😀"}\n'

describe('a text is read', () => {
  it.each([
    ['UTF-8', Buffer.from(text)],
    ['UTF-8 with a byte-order mark', Buffer.from(`\uFEFF${text}`)],
    ['UTF-16, as PowerShell saves it', Buffer.from(`\uFEFF${text}`, 'utf16le')],
    ['UTF-16 with the other order of bytes', Buffer.from(`\uFEFF${text}`, 'utf16le').swap16()],
  ])('from %s', async (_name, bytes) => {
    expect(await read(bytes)).toBe(text)
    expect(await read(bytes, 1)).toBe(text)
  })

  it('from empty input and from a single character', async () => {
    expect([await read(Buffer.from('')), await read(Buffer.from('{'))]).toEqual(['', '{'])
  })
})

const inUtf16 = (text: string) => Buffer.from(`\uFEFF${text}`, 'utf16le')
const latin1 = Buffer.from('"Gr\xFC\xDFe"\n\n', 'latin1')

it.each([
  ['Latin-1', latin1, 1],
  ['Latin-1 after UTF-8', Buffer.concat([Buffer.from(text), latin1]), 2],
  ['Latin-1 after a replacement character', Buffer.concat([Buffer.from('\uFFFD\n\n'), latin1]), 3],
  ['a cut-off character', Buffer.from(`${text}😀`).subarray(0, -1), 2],
  ['a single invalid byte', Buffer.of(0xff), 1],
  ['a lone surrogate in UTF-16', inUtf16(`${text}\uD83Da\n`), 2],
  ['an odd byte in UTF-16', inUtf16(`${text}a`).subarray(0, -1), 2],
])('%s is refused with its line number', async (_name, bytes, line) => {
  for (const length of [1, 3, 1000])
    await expect(read(bytes, length)).rejects.toThrow(`line ${line}: expected text in UTF-8`)
})

it('a replacement character is text', async () => {
  expect(await read(Buffer.from('a\uFFFD'), 1)).toBe('a\uFFFD')
  expect(await read(inUtf16('a\uFFFD'))).toBe('a\uFFFD')
})
