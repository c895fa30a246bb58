import { closeSync, openSync, readFileSync, readSync } from 'node:fs'
import { TextDecoder } from 'node:util'
import { getBOMEncoding } from '@exodus/bytes/encoding-lite.js'

/**
 * Creates a decoder for a text that begins with these bytes: UTF-8, unless a byte order mark says
 * otherwise. Windows PowerShell's `>` writes UTF-16 with such a mark.
 */
export function createDecoder(start: Uint8Array, options?: { fatal: boolean }): TextDecoder {
  return new TextDecoder(getBOMEncoding(start) ?? 'utf-8', options)
}

/** Reads a UTF-8 or UTF-16 text file, without its byte order mark. */
export function readTextFile(path: string): string {
  return decodeBytes(readFileSync(path))
}

/** Like {@link readTextFile}, for the start of a file. */
export function readTextPrefix(path: string, bytesMax: number): string {
  const bytes = new Uint8Array(bytesMax)
  const file = openSync(path, 'r')
  try {
    return decodeBytes(bytes.subarray(0, readSync(file, bytes)))
  } finally {
    closeSync(file)
  }
}

export function decodeBytes(bytes: Uint8Array): string {
  return createDecoder(bytes).decode(bytes)
}
