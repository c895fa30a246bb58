import { stripVTControlCharacters } from 'node:util'
import type { Position } from '../../compiler/source-map.ts'

/** What the bundler throws. */
export interface BuildError {
  readonly message: string
  readonly errors?: readonly {
    readonly message: string
    /** The file. */
    readonly id?: string
    readonly loc?: { readonly line: number; readonly column: number }
  }[]
}

/**
 * The first mistake and its position, without colours and without the excerpt of code.
 * @param findSource maps a position in what a plugin has compiled to the source
 */
export function sentenceOf(
  { message, errors }: BuildError,
  findSource = (_path: string, position: Position) => position,
): string {
  const [first] = errors ?? []
  const line = stripVTControlCharacters(first?.message ?? message)
    .split('\n')[0]!
    .replace(/^\[[A-Z_]+\] /, '')
  if (first?.loc === undefined) return line
  const position = findSource(first.id ?? '', { line: first.loc.line, column: first.loc.column + 1 })
  return `${line} (line ${position.line}, column ${position.column})`
}
