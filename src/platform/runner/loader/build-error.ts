import { stripVTControlCharacters } from 'node:util'
import type { Position } from '../../compiler/source-map.ts'

/** The shape of an error thrown by the bundler. */
export interface BuildError {
  readonly message: string
  readonly errors?: readonly {
    readonly message: string
    /** Path of the file that contains the error. */
    readonly id?: string
    readonly loc?: { readonly line: number; readonly column: number }
  }[]
}

/**
 * Formats the first error and its position, without colours or the code excerpt.
 * @param findSource maps a position in a plugin's output back to the source
 */
export function formatBuildError(
  { message, errors }: BuildError,
  findSource = (_path: string, position: Position) => position,
): string {
  const [first] = errors ?? []
  const line = stripVTControlCharacters(first?.message ?? message)
    .split('\n')[0]!
    .replace(/^\[[A-Z_]+\] /, '')
  if (first?.loc === undefined) return line
  const position = findSource(first.id ?? '', {
    line: first.loc.line,
    column: first.loc.column + 1,
  })
  return `${line} (line ${position.line}, column ${position.column})`
}
