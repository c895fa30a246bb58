import { closeSync, openSync, readFileSync, readSync, statSync } from 'node:fs'
import { TextDecoder } from 'node:util'
import { getBOMEncoding } from '@exodus/bytes/encoding-lite.js'
import { checkTextSize, inputLimits } from '../../simulator/data/input-limits.ts'

/**
 * Creates a decoder for a text that begins with these bytes: UTF-8, unless a byte order mark says
 * otherwise. Windows PowerShell's `>` writes UTF-16 with such a mark.
 */
export function createDecoder(start: Uint8Array, options?: { fatal: boolean }): TextDecoder {
  return new TextDecoder(getBOMEncoding(start) ?? 'utf-8', options)
}

/**
 * Reads a UTF-8 or UTF-16 text file, without its byte order mark.
 * @throws UsageError if it is too large.
 */
export function readTextFile(path: string): string {
  const { size } = statSync(path)
  if (size > inputLimits.textBytes / 2) checkTextSize(size / measureCodeUnit(path), `'${path}'`)
  return decodeBytes(readFileSync(path))
}

/**
 * Checks the lengths of a file's lines, without keeping any of them in memory.
 * @throws UsageError if one is too large.
 */
export function checkLineSizes(path: string): void {
  if (statSync(path).size <= inputLimits.textBytes / 2) return
  const unitBytes = measureCodeUnit(path)
  const bytes = Buffer.allocUnsafe(2 ** 20)
  const file = openSync(path, 'r')
  try {
    let lineBytes = 0
    for (let count = readSync(file, bytes); count > 0; count = readSync(file, bytes)) {
      const chunk = bytes.subarray(0, count)
      const end = chunk.indexOf('\n')
      lineBytes += end < 0 ? count : end
      checkTextSize(lineBytes / unitBytes, `each line of '${path}'`)
      if (end >= 0) lineBytes = count - 1 - chunk.lastIndexOf('\n')
    }
  } finally {
    closeSync(file)
  }
}

/** In bytes. */
function measureCodeUnit(path: string): number {
  return createDecoder(readPrefix(path, 2)).encoding === 'utf-8' ? 1 : 2
}

/** Like {@link readTextFile}, for the start of a file. */
export function readTextPrefix(path: string, bytesMax: number): string {
  return decodeBytes(readPrefix(path, bytesMax))
}

function readPrefix(path: string, bytesMax: number): Uint8Array {
  const bytes = new Uint8Array(bytesMax)
  const file = openSync(path, 'r')
  try {
    return bytes.subarray(0, readSync(file, bytes))
  } finally {
    closeSync(file)
  }
}

export function decodeBytes(bytes: Uint8Array): string {
  return createDecoder(bytes).decode(bytes)
}
