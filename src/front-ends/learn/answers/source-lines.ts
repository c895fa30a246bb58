// A location in feedback is a line of a stack trace, without a column. The compiler joins lines, so
// they are split again until each has code of only one line of the source.

/** A line break after one of these does not change the meaning. */
const BREAKABLE_END = /[(,=[{:?>] ?$/
const BASE_64 = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/'

/** A line of compiled code with its end, and its line in the source, from 1. Generated code has none. */
export interface CompiledLine {
  readonly text: string
  readonly sourceLine: number | null
}

/** @param mappings that field of the code's source map (ECMA-426) */
export function splitBySourceLine(code: string, mappings: string): CompiledLine[] {
  const groups = mappings.split(';')
  const lines: CompiledLine[] = []
  let mappedLine = 1
  for (const [index, text] of `${code}\n`.split(/(?<=[\n\u2028\u2029])/).entries()) {
    let [start, column] = [0, 0]
    let sourceLine: number | null = null
    for (const segment of groups[index] ? groups[index].split(',') : []) {
      const [columnChange = 0, , lineChange = 0] = decodeSegment(segment)
      column += columnChange
      mappedLine += lineChange
      sourceLine ??= mappedLine
      if (mappedLine === sourceLine || !BREAKABLE_END.test(text.slice(start, column).slice(-2)))
        continue
      lines.push({ text: `${text.slice(start, column)}\n`, sourceLine })
      start = column
      sourceLine = mappedLine
    }
    lines.push({ text: text.slice(start), sourceLine })
  }
  return lines
}

/** Each digit has five bits of a number and a continuation bit. A number's lowest bit is its sign. */
function decodeSegment(segment: string): number[] {
  const numbers: number[] = []
  let [bits, shift] = [0, 0]
  for (const character of segment) {
    const digit = BASE_64.indexOf(character)
    bits += (digit & 31) << shift
    shift += 5
    if (digit & 32) continue
    numbers.push(bits & 1 ? -(bits >> 1) : bits >> 1)
    bits = shift = 0
  }
  return numbers
}
