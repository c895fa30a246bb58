import type { Position } from './source-map.ts'

/** Leads from a position in a running script to its source, once the map has been decoded. */
export interface ScriptMap {
  /** The field of that name in a source map; `undefined` if the file was not compiled. */
  readonly mappings: string | undefined
  /** Undoes the changes to the code since it was compiled. It uses no regular expression. */
  readonly undoLowering?: (position: Position) => Position
}

/** The scripts that this thread has loaded, by their URL in stack traces, for a stall's probe. */
export const scriptMaps = new Map<string, ScriptMap>()
