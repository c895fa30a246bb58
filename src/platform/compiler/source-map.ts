import Module from 'node:module'
import { pathToFileURL } from 'node:url'

/** A one-based line and column, as in a stack trace. */
export interface Position {
  readonly line: number
  readonly column: number
}

/** The position of an offset in a text. */
export function findPosition(text: string, offset: number): Position {
  const lines = text.slice(0, offset).split('\n')
  return { line: lines.length, column: lines.at(-1)!.length + 1 }
}

export interface PositionMap {
  /** Code that has no source, such as a helper of the compiler, maps to the start of the file. */
  find(position: Position): Position
  /** Returns the inline `sourceMappingURL` comment for debuggers. */
  toComment(): string
}

/** Maps positions in compiled code to its source. It is decoded on first use. */
export function createPositionMap(path: string, mappings: string): PositionMap {
  let decoded: Module.SourceMap | undefined

  function find({ line, column }: Position): Position {
    decoded ??= new Module.SourceMap(createPayload())
    const entry = decoded.findEntry(line - 1, column - 1)
    if (!('originalLine' in entry)) return { line: 1, column: 1 }
    return { line: entry.originalLine + 1, column: entry.originalColumn + 1 }
  }

  function toComment(): string {
    const data = Buffer.from(JSON.stringify(createPayload())).toString('base64')
    return `//# sourceMappingURL=data:application/json;base64,${data}`
  }

  function createPayload(): Module.SourceMapPayload {
    const sources = [pathToFileURL(path).href]
    return {
      version: 3,
      file: '',
      sourceRoot: '',
      sources,
      sourcesContent: [],
      names: [],
      mappings,
    }
  }

  return { find, toComment }
}
