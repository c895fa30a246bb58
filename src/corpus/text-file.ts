import { closeSync, openSync, readFileSync, readSync } from 'node:fs'

/**
 * Detects a file's encoding from its byte order mark or from a zero byte in its first character.
 * Windows PowerShell's `>` writes UTF-16.
 */
export function detectEncoding([first, second]: Uint8Array): 'utf-8' | 'utf-16le' | 'utf-16be' {
  if ((first === 0xff && second === 0xfe) || (first !== 0 && second === 0)) return 'utf-16le'
  if ((first === 0xfe && second === 0xff) || (first === 0 && second !== 0)) return 'utf-16be'
  return 'utf-8'
}

/** Reads a UTF-8 or UTF-16 text file, without its byte order mark. */
export function readTextFile(path: string): string {
  return decodeText(readFileSync(path))
}

/** Like {@link readTextFile}, for the start of a file. */
export function readTextPrefix(path: string, bytesMax: number): string {
  const bytes = new Uint8Array(bytesMax)
  const file = openSync(path, 'r')
  try {
    return decodeText(bytes.subarray(0, readSync(file, bytes)))
  } finally {
    closeSync(file)
  }
}

function decodeText(bytes: Uint8Array): string {
  return new TextDecoder(detectEncoding(bytes)).decode(bytes)
}
