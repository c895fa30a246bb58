// Lowering (the rewrite of a program's code to run on its emulated process) preserves line numbers
// but shifts columns, and the compiler may merge several source lines into one. A position's shift
// must be undone before it is looked up in the compiler's source map.
import type { Position } from '../../../platform/compiler/source-map.ts'

/**
 * From `line` and `column` of the lowered code onward, columns exceed the original ones by `by`.
 */
export type ColumnShift = readonly [line: number, column: number, by: number]

/**
 * Returns a marker that records an input offset in the lowered text. It uses lone surrogates, which
 * text read from a file never contains.
 */
export function markOffset(offset: number): string {
  return `\uD800${offset}\uD800`
}

const MARK_PATTERN = /\uD800(\d+)\uD800/g

export function removeMarks(text: string): string {
  return text.replace(MARK_PATTERN, '')
}

/**
 * Lists the positions at which markers in the lowered text have moved from their column in `input`.
 */
export function findShifts(marked: string, input: string): ColumnShift[] {
  const shifts: ColumnShift[] = []
  let inputStart = 0
  for (const [index, line] of marked.split('\n').entries()) {
    let removed = 0
    let previous = 0
    for (const { 0: match, 1: offset, index: matchIndex } of line.matchAll(MARK_PATTERN)) {
      const delta = matchIndex - removed - (Number(offset) - inputStart)
      if (delta !== previous) shifts.push([index + 1, matchIndex - removed + 1, delta])
      previous = delta
      removed += match.length
    }
    inputStart = input.indexOf('\n', inputStart) + 1
  }
  return shifts
}

export function undoShift(shifts: readonly ColumnShift[], { line, column }: Position): Position {
  const shift = shifts.findLast((candidate) => candidate[0] === line && candidate[1] <= column)
  return { line, column: Math.max(1, column - (shift?.[2] ?? 0)) }
}
