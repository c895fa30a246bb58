import { createHash } from 'node:crypto'
import { existsSync, readFileSync, type Stats, statSync } from 'node:fs'
import Module from 'node:module'
import { dirname, join } from 'node:path'
import { reportInput } from './input-reports.ts'

/** Loads lightcone's own dependencies on demand. */
export const libraryRequire = Module.createRequire(import.meta.url)

export function isTypeScript(path: string): boolean {
  return /\.([cm]?ts|tsx)$/.test(path)
}

/** Whether a file belongs to an installed package. */
export function isInstalled(path: string): boolean {
  return /[\\/]node_modules[\\/]/.test(path)
}

/** Returns the name and folder of the installed package that has a file. */
export function findPackage(path: string): { name: string; folder: string } | undefined {
  const match = /.*[\\/]node_modules[\\/]((?:@[^\\/]+[\\/])?[^\\/]+)/.exec(path)
  return match ? { name: match[1]!.replace('\\', '/'), folder: match[0] } : undefined
}

/** Every file that is resolved or compiled passes through here, so watch mode learns of it. */
export function isFile(path: string): boolean {
  if (!isInstalled(path)) reportInput(path)
  return findStats(path)?.isFile() ?? false
}

function findStats(path: string): Stats | undefined {
  try {
    return statSync(path, { throwIfNoEntry: false })
  } catch {
    // A parent component of the path is a file (ENOTDIR).
    return undefined
  }
}

/** The nearest folder above `file` that has an entry called `name`. */
export function findFolderWith(name: string, file: string): string | null {
  const folder = dirname(file)
  if (folder === file) return null
  return existsSync(join(folder, name)) ? folder : findFolderWith(name, folder)
}

export function hashText(text: string): string {
  return createHash('sha256').update(text).digest('hex').slice(0, 32)
}

/** Returns a file's size and the time of its last change. */
export function readStamp(path: string): string {
  const stats = findStats(path)
  return `${stats?.size}:${stats?.ctimeMs}`
}

/**
 * The hash of each input file of a result, by path; `null` for a file that was absent. For an
 * installed file, a space and its stamp follow, which spares reading thousands of them.
 */
export type InputHashes = Readonly<Record<string, string | null>>

/** Reads files and records their hashes, so that a result is known to be stale when one changes. */
export class InputTracker {
  readonly hashes: Record<string, string | null> = {}

  /** The text without a byte order mark; `undefined` if there is no such file. */
  read(path: string): string | undefined {
    const stamp = isInstalled(path) ? ` ${readStamp(path)}` : ''
    const text = readText(path)
    this.hashes[path] = text === undefined ? null : hashText(text) + stamp
    return text
  }

  /** The path and text of the nearest file called `name` above `file`. */
  readNearest(name: string, file: string): { readonly path: string; readonly text: string } | null {
    const folder = dirname(file)
    if (folder === file) return null
    const path = join(folder, name)
    const text = this.read(path)
    return text === undefined ? this.readNearest(name, folder) : { path, text }
  }

  /** A field of the nearest JSON file called `name` above `file`. */
  readNearestField(name: string, file: string, field: string): unknown {
    const found = this.readNearest(name, file)
    try {
      return found === null ? undefined : JSON.parse(found.text)[field]
    } catch (error) {
      throw new SyntaxError(`${found?.path} is not valid JSON: ${(error as Error).message}`)
    }
  }
}

/** Whether all files still have these hashes. */
export function areUnchanged(hashes: InputHashes): boolean {
  return Object.entries(hashes).every(([path, recorded]) => {
    const [hash = null, stamp] = recorded?.split(' ') ?? []
    if (stamp !== undefined && stamp === readStamp(path)) return true
    const text = readText(path)
    return hash === (text === undefined ? null : hashText(text))
  })
}

function readText(path: string): string | undefined {
  return isFile(path) ? readFileSync(path, 'utf8').replace(/^\uFEFF/, '') : undefined
}

/** A short hash, for a name that people read. */
export function digest(text: string): string {
  return hashText(text).slice(0, 6)
}
