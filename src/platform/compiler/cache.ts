// Caches compiled files in node_modules/.cache/lightcone, for other threads and later commands. An
// entry lists every file that was read to produce it, and is valid while all of them are unchanged.
import { randomUUID } from 'node:crypto'
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  writeFileSync,
} from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import {
  areUnchanged,
  findFolderWith,
  hashText,
  type InputHashes,
  InputTracker,
  libraryRequire,
} from './files.ts'

const thisFile = fileURLToPath(import.meta.url)

/** Whether lightcone runs from its sources, as in its own tests. */
export const isSource = thisFile.endsWith('.ts')

const project = findFolderWith('node_modules', thisFile)
const cacheFolder = project && join(project, 'node_modules/.cache/lightcone', hashCompilerCode())

interface CacheEntry<Value> {
  readonly value: Value
  readonly inputs: InputHashes
}

/**
 * Returns the valid entry for `key`, or computes and stores one. `compute` must read files through
 * `inputs`.
 */
export function withCache<Value>(
  key: string,
  compute: (inputs: InputTracker) => Value,
): CacheEntry<Value> {
  const name = `${hashText(key)}.json`
  const cached = readEntry<Value>(name)
  if (cached?.inputs && areUnchanged(cached.inputs)) return cached
  const inputs = new InputTracker()
  const entry = { value: compute(inputs), inputs: inputs.hashes }
  writeCacheFile(name, JSON.stringify(entry))
  return entry
}

export function readCacheFile(name: string): Buffer | undefined {
  try {
    // Checking first is much faster than an exception, and a cold start has thousands of misses.
    const path = cacheFolder && join(cacheFolder, name)
    return path && existsSync(path) ? readFileSync(path) : undefined
  } catch {
    return undefined
  }
}

export function writeCacheFile(name: string, content: string | Buffer): void {
  if (cacheFolder === null) return
  const tempPath = join(cacheFolder, randomUUID())
  try {
    mkdirSync(cacheFolder, { recursive: true })
    writeFileSync(tempPath, content)
    renameSync(tempPath, join(cacheFolder, name))
  } catch {
    // On a read-only disk, files are compiled each time.
  }
}

/** `null` if the entry is missing or malformed. */
function readEntry<Value>(name: string): CacheEntry<Value> | null {
  try {
    return JSON.parse(readCacheFile(name)?.toString() ?? 'null')
  } catch {
    return null
  }
}

/**
 * Identifies the compiler's own code: a hash of this folder's sources or, in a build, the chunk's
 * file name. That name contains a content hash, which also covers the TypeScript version.
 */
function hashCompilerCode(): string {
  if (!isSource) return basename(thisFile, '.js')
  const folder = dirname(thisFile)
  const sources = readdirSync(folder).map((file) => readFileSync(join(folder, file), 'utf8'))
  return hashText([...sources, libraryRequire('typescript-6/package.json').version].join())
}
