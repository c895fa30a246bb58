import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { dirname, join, relative, resolve, sep } from 'node:path'
import { libraryPrefix, splitLocation } from '../../../failures/explain/step-locations.ts'
import type { ExplainedFailure, SourceExcerpts } from '../../../failures/recording/report-origin.ts'
import { getOrCreate } from '../../../simulator/data/collections.ts'
import type { PlantedBugNote } from '../../../simulator/node/variants/originals.ts'
import { isFile } from '../../corpus/project.ts'
import { libraryRoot } from '../../package-paths.ts'

const sourceRoot = resolve(libraryRoot, '../src')

/** A location usually marks the start of a handler, so most of the context comes after it. */
const libraryContext = { before: 6, after: 30 }
/** A user's method is read together with the rest of its class. */
const userContext = { before: 150, after: 150 }
/** Longer lines, as in minified code, are cut. */
const lineLengthMax = 200
/** An imported file has no location, so it is read from its start. */
const importedLinesMax = 2_000

/**
 * Reads the code around locations such as `lock.ts:12`. Locations whose file cannot be
 * found are left out.
 * @param userFiles The scenario's files, among which a bare file name is looked up.
 */
export function readSourceExcerpts(
  locations: Iterable<string>,
  userFiles: readonly string[],
): SourceExcerpts {
  const linesByPath = new Map<string, readonly string[]>()
  const excerpts: SourceExcerpts = {}
  for (const location of new Set(locations)) {
    const { file, line } = splitLocation(location)
    const all = getOrCreate(
      linesByPath,
      file,
      () => readSource(file, userFiles)?.split(/\r?\n/) ?? [],
    )
    if (line === 0 || line > all.length) continue
    const { before, after } = file.startsWith(libraryPrefix) ? libraryContext : userContext
    const last = Math.min(all.length, line + after)
    excerpts[file] ??= {}
    for (let number = Math.max(1, line - before); number <= last; number++)
      excerpts[file][number] = all[number - 1]!.slice(0, lineLengthMax)
  }
  return excerpts
}

/**
 * Adds the user's files that the files of a failure's steps import, directly or not.
 * @param graph The imports of each of the user's modules, by path.
 */
export function addImportedSources(
  failure: ExplainedFailure,
  graph: ReadonlyMap<string, readonly string[]>,
): ExplainedFailure {
  const sources = { ...failure.sources }
  const imports: Record<string, string[]> = {}
  const toName = (path: string) => relative('', path).replaceAll(sep, '/')
  const allImported = new Set<string>()
  for (const file of Object.keys(sources)) {
    const path = findUserFile(file, [...graph.keys()])
    if (path === undefined) continue
    const reached = new Set([resolve(path)])
    for (const each of reached) for (const other of graph.get(each) ?? []) reached.add(other)
    const imported = [...reached].slice(1).filter((each) => isFile(each))
    imports[file] = imported.map(toName)
    for (const each of imported) allImported.add(each)
  }
  for (const path of allImported) {
    const lines = readFileSync(path, 'utf8').split(/\r?\n/, importedLinesMax)
    const numbered = lines.map((text, index) => [index + 1, text.slice(0, lineLengthMax)])
    sources[toName(path)] = { ...sources[toName(path)], ...Object.fromEntries(numbered) }
  }
  return { ...failure, sources, imports }
}

function findUserFile(path: string, userFiles: readonly string[]): string | undefined {
  const named = userFiles.filter((file) => file.endsWith(join(sep, path)) && isFile(file))
  // Showing another file of the same name would be worse than showing none.
  return named.length > 1 ? undefined : (named[0] ?? path)
}

function readSource(path: string, userFiles: readonly string[]): string | undefined {
  const file = findUserFile(path, userFiles)
  if (file === undefined) return undefined
  if (isFile(file)) return readFileSync(file, 'utf8')
  return path.startsWith(libraryPrefix)
    ? readLibrarySource(path.slice(libraryPrefix.length))
    : undefined
}

function readLibrarySource(path: string): string | undefined {
  const file = resolve(sourceRoot, path)
  if (isFile(file)) return readFileSync(file, 'utf8')
  for (const [found, text] of listEmbeddedSources(path)) if (found === path) return text
  return undefined
}

/**
 * Finds a planted bug's entry in a `bugs.ts`, and in it the first line that replaces something. A bug
 * may replace mere data, whose position no inspector knows.
 */
export function readPlantedBug({ name, id }: PlantedBugNote): BugExcerpt | null {
  const start = String.raw`^  '?${name}'?: \{\s+id: '${id}',`
  const field = String.raw`^    (?:rules|changes|plant): (?:\{\r?\n(?: *//.*\r?\n)*)?`
  const pattern = new RegExp(String.raw`(${start}[^]*?${field})(\w+,)?[^]*?^  \},`, 'm')
  for (const [path, text] of listBugTables()) {
    const match = pattern.exec(text)
    if (match === null) continue
    const [entry, head, reference] = match
    const findLine = (length: number) => text.slice(0, match.index + length).split('\n').length
    // What an entry only names is defined above it.
    const first = reference === undefined ? findLine(0) : 1
    const lines = text.split(/\r?\n/).slice(first - 1, findLine(entry.length))
    return {
      source: `${libraryPrefix}${path}:${findLine(head!.length)}`,
      lines: Object.fromEntries(lines.map((line, index) => [first + index, line])),
    }
  }
  return null
}

interface BugExcerpt {
  readonly source: string
  readonly lines: SourceExcerpts[string]
}

type Source = readonly [path: string, text: string]

function* listBugTables(): Iterable<Source> {
  const suffix = 'bugs.ts'
  if (!existsSync(sourceRoot)) return yield* listEmbeddedSources(suffix)
  for (const path of readdirSync(sourceRoot, { recursive: true, encoding: 'utf8' }))
    if (path.endsWith(suffix))
      yield [path.replaceAll(sep, '/'), readFileSync(join(sourceRoot, path), 'utf8')]
}

/** The package has no `src` folder, but its source maps embed the sources of nodes. */
function* listEmbeddedSources(suffix: string): Iterable<Source> {
  for (const name of readdirSync(libraryRoot, { recursive: true, encoding: 'utf8' })) {
    if (!name.endsWith('.js.map')) continue
    const mapPath = join(libraryRoot, name)
    const text = readFileSync(mapPath, 'utf8')
    if (!text.includes(`${suffix}"`)) continue
    const map = JSON.parse(text) as { sources: string[]; sourcesContent: string[] }
    for (const [index, source] of map.sources.entries()) {
      const path = relative(sourceRoot, resolve(dirname(mapPath), source)).replaceAll(sep, '/')
      if (path.endsWith(suffix)) yield [path, map.sourcesContent[index]!]
    }
  }
}
