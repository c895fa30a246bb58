import type { Position, PositionMap } from '../../compiler/source-map.ts'

/** The source maps of the users' files that this thread has loaded, by path. */
const maps = new Map<string, PositionMap>()

/** Makes stack traces show the positions in the source of a compiled file. */
export function registerSourceMap(path: string, map: PositionMap): void {
  if (maps.size === 0) installFormatter()
  maps.set(path, map)
}

/** The position in a file's source; the same position if the file was not compiled. */
export function findSourcePosition(path: string, position: Position): Position {
  return maps.get(path)?.find(position) ?? position
}

/** Node's own support for source maps does not cover code that `node:vm` runs. */
function installFormatter(): void {
  const previous = Error.prepareStackTrace
  Error.prepareStackTrace = (error, sites) => {
    const isMapped = sites.some((site) => maps.has(site.getFileName() ?? ''))
    if (!isMapped && previous !== undefined) return previous(error, sites)
    return [Error.prototype.toString.call(error), ...sites.map(formatFrame)].join('\n    at ')
  }
}

function formatFrame(site: NodeJS.CallSite): string {
  const path = site.getFileName() ?? ''
  const generated = { line: site.getLineNumber() ?? 1, column: site.getColumnNumber() ?? 1 }
  const format = ({ line, column }: Position) => `${path}:${line}:${column}`
  return String(site).replace(format(generated), () => format(findSourcePosition(path, generated)))
}
