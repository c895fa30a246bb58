import { realpathSync } from 'node:fs'
import Module from 'node:module'
import { dirname, isAbsolute, join, resolve } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import { isFile, isInstalled, isTypeScript, libraryRequire } from './files.ts'
import { reportInput } from './input-reports.ts'

/** Which conditions of a package's `exports` apply. */
export type ImportKind = 'require' | 'import'

/** The `paths` and `baseUrl` of a `tsconfig.json`. */
export interface Aliases {
  readonly paths: Readonly<Record<string, readonly string[]>>
  /** The folder that `paths` are relative to. */
  readonly base: string
  /** Whether any bare specifier is looked up in `base` too. */
  readonly hasBaseUrl: boolean
}

interface Importer {
  readonly path: string
  readonly aliases: Aliases | null
}

const typeScriptExtensions = ['.ts', '.tsx', '.mts', '.cts']
const javaScriptExtensions = ['.js', '.json', '.mjs', '.cjs']

/** Resolves a specifier to a real path; `null` if it cannot be resolved. */
export function resolveModule(
  specifier: string,
  importer: Importer,
  kind: ImportKind,
): string | null {
  const found = findModule(specifier, importer, kind)
  if (found === null && !isInstalled(importer.path)) reportMissingPackage(specifier, importer.path)
  return found
}

/** Tells watch mode where the package of a bare specifier would be installed. */
function reportMissingPackage(specifier: string, importer: string): void {
  const name = /^(@[^/]+\/)?\w[^/:]*(?=\/|$)/.exec(specifier)?.[0]
  if (name === undefined) return
  for (const folder of Module.createRequire(importer).resolve.paths(name) ?? [])
    reportInput(join(folder, name, 'package.json'))
}

function findModule(specifier: string, importer: Importer, kind: ImportKind): string | null {
  const { path } = importer
  const asRequire = () => resolveRequire(specifier, path)
  const asImport = () => resolveImport(specifier, path, kind)
  // A package's entry point falls back to that of the other kind.
  if (kind === 'import') return resolveInProject(specifier, importer) ?? asImport() ?? asRequire()
  if (isTypeScript(path)) return resolveInProject(specifier, importer) ?? asRequire() ?? asImport()
  // Node's own rules come first for JavaScript: `./a` is a/index.js, even beside an a.mjs.
  return asRequire() ?? resolveInProject(specifier, importer) ?? asImport()
}

/** Resolves a path, a file URL or an alias as TypeScript does. It does not look in packages. */
export function resolveInProject(specifier: string, { path, aliases }: Importer): string | null {
  for (const candidate of listCandidates(specifier, dirname(path), aliases)) {
    const isFolder = /(^|\/)\.{0,2}$/.test(specifier)
    const found = (isFolder ? null : findFile(candidate, path)) ?? findInFolder(candidate, path)
    if (found !== null) return found
  }
  return null
}

function listCandidates(specifier: string, folder: string, aliases: Aliases | null): string[] {
  if (specifier.startsWith('file:')) return [fileURLToPath(specifier)]
  if (/^\.\.?(\/|$)/.test(specifier) || isAbsolute(specifier)) return [resolve(folder, specifier)]
  if (aliases === null) return []
  const targets = [
    ...matchPaths(specifier, aliases.paths),
    ...(aliases.hasBaseUrl ? [specifier] : []),
  ]
  return targets.map((target) => resolve(aliases.base, target))
}

/** An exact key wins, and otherwise the pattern with the longest prefix. */
function matchPaths(specifier: string, paths: Aliases['paths']): readonly string[] {
  if (Object.hasOwn(paths, specifier)) return paths[specifier]!
  let best: readonly string[] = []
  let longest = -1
  for (const [pattern, targets] of Object.entries(paths)) {
    const [prefix = '', suffix] = pattern.split('*')
    if (suffix === undefined || prefix.length <= longest) continue
    const rest = specifier.slice(prefix.length)
    if (!specifier.startsWith(prefix) || !rest.endsWith(suffix)) continue
    longest = prefix.length
    best = targets.map((target) =>
      target.replace('*', () => rest.slice(0, rest.length - suffix.length)),
    )
  }
  return best
}

/**
 * In TypeScript, `./a.js` means `a.ts` if there is one: an `a.js` beside it is an earlier build.
 */
function findFile(path: string, importer: string): string | null {
  const stem = /^(.*\.[cm]?)jsx?$/.exec(path)?.[1]
  const sources = stem ? [`${stem}ts`, `${stem}tsx`] : []
  const typed = [...sources, ...typeScriptExtensions.map((extension) => path + extension)]
  const plain = javaScriptExtensions.map((extension) => path + extension)
  const candidates = isTypeScript(importer)
    ? [...sources, path, ...typed, ...plain]
    : [path, ...plain, ...typed]
  // Skip declaration files: an alias may point at one, but it contains no code.
  const found = candidates.find(
    (candidate) => !/\.d\.[cm]?ts$/.test(candidate) && isFile(candidate),
  )
  return found === undefined ? null : realpathSync(found)
}

function findInFolder(folder: string, importer: string): string | null {
  const main = isFile(join(folder, 'package.json')) ? resolveRequire(`${folder}/`, importer) : null
  return main ?? findFile(join(folder, 'index'), importer)
}

function resolveRequire(specifier: string, importer: string): string | null {
  try {
    const path = Module.createRequire(importer).resolve(specifier)
    return isAbsolute(path) ? path : null
  } catch {
    return null
  }
}

/**
 * Uses `import-meta-resolve`, because Node's `import.meta.resolve` accepts a parent URL only behind
 * a flag.
 */
function resolveImport(specifier: string, importer: string, kind: ImportKind): string | null {
  const conditions = new Set(['node', 'module-sync', kind])
  if (isTypeScript(importer)) conditions.add('import')
  try {
    // Yarn Plug'n'Play has no node_modules folders, and its own resolver.
    if (process.versions.pnp !== undefined)
      return libraryRequire('pnpapi').resolveRequest(specifier, importer, { conditions })
    const { moduleResolve } = libraryRequire(
      'import-meta-resolve',
    ) as typeof import('import-meta-resolve')
    const url = moduleResolve(specifier, pathToFileURL(importer), conditions)
    return url.protocol === 'file:' ? fileURLToPath(url) : null
  } catch (error) {
    // The error carries the missing file's URL. Retry it as TypeScript, with an extension, or as a
    // folder.
    const { url } = error as { readonly url?: string }
    return url?.startsWith('file:')
      ? resolveInProject(url, { path: importer, aliases: null })
      : null
  }
}
