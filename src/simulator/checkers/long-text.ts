import { formatCount } from '../kernel/number-format.ts'
import { hashText } from '../kernel/text-hash.ts'

/** A set of a thousand elements is still printed whole. */
const lineLengthMax = 10_000
const keptLength = 150

/**
 * Cuts the middle out of each very long line of a verdict. A checksum shows whether two values
 * differ there.
 */
export function shortenLongLines(text: string): string {
  if (text.length <= lineLengthMax) return text
  return text.split('\n').map(shortenLine).join('\n')
}

function shortenLine(line: string): string {
  if (line.length <= lineLengthMax) return line
  const middle = line.slice(keptLength, -keptLength)
  const checksum = (hashText(middle) >>> 0).toString(16)
  const gap = `…<${formatCount(middle.length)} characters, checksum ${checksum}>…`
  return line.slice(0, keptLength) + gap + line.slice(-keptLength)
}
