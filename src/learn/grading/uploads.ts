import { readdirSync, readFileSync, realpathSync, statSync } from 'node:fs'
import { join, sep } from 'node:path'
import { unzipSync } from 'fflate'
import { decodeBytes } from '../../corpus/text-file.ts'
import { MAX_FILE_BYTES } from './exercise-folder.ts'
import { toError } from './grader.ts'

/** The text of each source file, or why something cannot be read, by path with `/`. */
export type Uploads = Map<string, string | Error>

export const SOURCE_FILE = /\.[jt]s$/i
export const ZIP_FILE = /\.zip$/i
export const IGNORED_PATH = /(?:^|\/)(?:\.[^/.]|node_modules(?:\/|$)|__MACOSX)/
/** Files that may hold an answer, but not in a form that is read. */
const UNSUPPORTED_FILE = /\.(?:zip|tar|t?gz|rar|7z|[cm]ts|tsx|ts\.txt)$/i
const ZIP_BYTES_MAX = 100_000_000

/**
 * Reads the source files in a student's folder or zip file, and in the zip files of that folder.
 * Links that leave it are not followed: they could point to a solution or to another submission.
 */
export function readUploads(root: string): Uploads {
  const uploads: Uploads = new Map()
  const add = (path: string, size: number, read: () => Uint8Array) => {
    if (UNSUPPORTED_FILE.test(path)) uploads.set(path, new Error('Unpack or rename it.'))
    if (!SOURCE_FILE.test(path)) return
    if (size > MAX_FILE_BYTES) uploads.set(path, new Error('It is larger than 1 MB.'))
    else uploads.set(path, decodeBytes(read()).replaceAll('\r\n', '\n'))
  }
  const visit = (path: string) => {
    try {
      const file = realpathSync(join(root, path))
      const boundary = realpathSync(root)
      if (!join(file, sep).startsWith(join(boundary, sep)))
        throw new Error('It is a link that leaves the submission.')
      const stats = statSync(file)
      const prefix = path && `${path}/`
      if (stats.isFile() && ZIP_FILE.test(path || root))
        for (const [name, bytes] of unzip(file)) add(prefix + name, bytes.length, () => bytes)
      else if (stats.isFile()) add(path, stats.size, () => readFileSync(file))
      // The target of a link to a folder is visited under its own name.
      else if (stats.isDirectory() && file === join(boundary, path))
        for (const name of readdirSync(file).sort())
          if (!IGNORED_PATH.test(name)) visit(prefix + name)
    } catch (error) {
      uploads.set(path, toError(error))
    }
  }
  visit('')
  return uploads
}

/** @throws Error if the archive is damaged or too large. */
function unzip(path: string): [name: string, bytes: Uint8Array][] {
  let bytes = 0
  // Some Windows tools separate folders with backslashes.
  const normalize = (name: string) => name.replaceAll('\\', '/')
  const files = unzipSync(readFileSync(path), {
    filter({ name, originalSize }) {
      if (IGNORED_PATH.test(normalize(name))) return false
      bytes += originalSize
      if (bytes > ZIP_BYTES_MAX) throw new Error('It unpacks to more than 100 MB.')
      return true
    },
  })
  return Object.entries(files).map(([name, content]) => [normalize(name), content])
}
