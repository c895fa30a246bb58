import type { Debugger } from 'node:inspector'
import { isAbsolute } from 'node:path'
import { formatLocation, parseProgramUrl } from '../../../simulator/kernel/stack-frames.ts'
import { isInstalled } from '../../compiler/files.ts'
import { toFilePath } from '../../corpus/caller.ts'
import { libraryRoot } from '../../package-paths.ts'
import { applySourceMap, type ParsedScript } from '../loader/script-positions.ts'
import type { DebugSession } from './debug-session.ts'
import { ScriptOutline } from './entry-points.ts'

export type ScriptFilter = (path: string, scriptId: string) => boolean

/** Lists the loaded files that belong neither to a package nor to lightcone. */
export function listUserScripts(session: DebugSession, isWatched: ScriptFilter): UserScript[] {
  const isSelected = (path: string, scriptId: string) =>
    isAbsolute(path) &&
    !isInstalled(path) &&
    !path.startsWith(libraryRoot) &&
    isWatched(path, scriptId)
  return session.scripts
    .filter(({ url, scriptId }) => isSelected(toScriptPath(url), scriptId))
    .map((parsed) => new UserScript(parsed, session))
}

function toScriptPath(url: string): string {
  return parseProgramUrl(url) ?? toFilePath(url)
}

/** A file of the user's, as V8 has compiled it. */
export class UserScript {
  readonly path: string
  readonly outline: ScriptOutline
  private readonly parsed: ParsedScript
  private readonly lineStarts: readonly number[]

  constructor(parsed: ParsedScript, session: DebugSession) {
    const { scriptId, url } = parsed
    // The script may have been collected since.
    const source =
      session.tryPost<Debugger.GetScriptSourceReturnType>('Debugger.getScriptSource', { scriptId })
        ?.scriptSource ?? ''
    const lineEnds = source.matchAll(/[\n\u2028\u2029]/g)
    this.parsed = parsed
    this.path = toScriptPath(url)
    this.outline = new ScriptOutline(source)
    this.lineStarts = [0, ...Array.from(lineEnds, ({ index }) => index + 1)]
  }

  toLocation(offset: number): Required<Debugger.Location> {
    const { scriptId, startLine, startColumn } = this.parsed
    const line = this.lineStarts.findLastIndex((start) => start <= offset)
    const columnNumber = offset - this.lineStarts[line]! + (line === 0 ? startColumn : 0)
    return { scriptId, lineNumber: startLine + line, columnNumber }
  }

  /** Returns a location in the source, such as `raft.ts:33`. */
  formatSource(offset: number): string {
    const { lineNumber, columnNumber = 0 } = this.toLocation(offset)
    const generated = { line: lineNumber + 1, column: columnNumber + 1 }
    const { line } = applySourceMap(this.parsed, generated) ?? generated
    return formatLocation(this.path.replaceAll('\\', '/'), line)
  }
}
