import { describe, expect, it } from 'vitest'
import { decodeText } from '../../src/runner/text-stream.ts'

async function read(bytes: Uint8Array, length = 3): Promise<string> {
  async function* pieces() {
    for (let at = 0; at < bytes.length; at += length) yield bytes.subarray(at, at + length)
  }
  let text = ''
  for await (const piece of decodeText(pieces())) text += piece
  return text
}

const text = '{:type :ok, :value "Grüße 😀"}\n'
const utf16 = Buffer.from(text, 'utf16le')

describe('a text is read', () => {
  it.each([
    ['UTF-8', Buffer.from(text)],
    ['UTF-8 with a byte-order mark', Buffer.from(`\uFEFF${text}`)],
    ['UTF-16, as PowerShell saves it', Buffer.from(`\uFEFF${text}`, 'utf16le')],
    ['UTF-16 with the other order of bytes', Buffer.from(`\uFEFF${text}`, 'utf16le').swap16()],
    ['UTF-16 without a mark', utf16],
  ])('from %s', async (_name, bytes) => {
    expect(await read(bytes)).toBe(text)
    expect(await read(bytes, 1)).toBe(text)
  })

  it('from empty input and from a single character', async () => {
    expect([await read(Buffer.from('')), await read(Buffer.from('{'))]).toEqual(['', '{'])
  })
})

it('invalid bytes are rejected with their line number', async () => {
  await expect(read(Buffer.from(`${text}{:value "Gr\xFC\xDFe"}`, 'latin1'), 1000)).rejects.toThrow(
    /^line 1: expected text in UTF-8 or UTF-16/,
  )
  await expect(
    read(Buffer.concat([Buffer.from(text), Buffer.from('"Gr\xFC\xDFe"', 'latin1')])),
  ).rejects.toThrow(/^line 2: expected text in UTF-8 or UTF-16/)
  expect(await read(Buffer.from('\uFFFD'), 3)).toBe('\uFFFD')
})
