import { readdirSync, readFileSync, realpathSync, statSync } from 'node:fs'
import { join, sep } from 'node:path'
import { unzipSync } from 'fflate'
import { decodeBytes } from '../../../platform/corpus/text-file.ts'
import { groupBy, sumBy } from '../../../simulator/data/collections.ts'
import { FILE_BYTES_MAX, OVERSIZED_TEXT } from '../answers/answer-limits.ts'
import { IGNORED_PATH, toMemberPath, ZIP_FILE } from '../answers/answer-paths.ts'
import { toError } from './grader.ts'

export const SOURCE_FILE = /\.[jt]s$/i
/** Files that may hold an answer, but not in a form that is read. */
const UNSUPPORTED_FILE = /\.(?:zip|tar|t?gz|rar|7z|[cm]ts|tsx|ts\.txt)$/i
/** The most that is read of one student's files for one exercise. */
const READ_BYTES_MAX = 100_000_000

interface SourceFile {
  readonly size: number
  /** The path of the file, or of the zip file that has it. */
  readonly file: string
  /** Its name in that zip file. */
  readonly member?: string
}

/**
 * The source files in a student's folder or zip file, and in the zip files of that folder, by path
 * with `/`. A file is read only on request, so that no other counts towards a limit. Links that leave
 * the folder are not followed: they could point to a solution or to another submission.
 */
export class Uploads {
  /** Why a file or folder cannot be read, as far as that is known. */
  readonly errors = new Map<string, Error>()
  private readonly sources = new Map<string, SourceFile>()
  private readonly root: string

  constructor(root: string) {
    this.root = root
    this.visit('')
  }

  /** Also lists a source file that cannot be opened. */
  listSources(): string[] {
    const unopened = [...this.errors.keys()].filter((path) => SOURCE_FILE.test(path))
    return [...new Set([...this.sources.keys(), ...unopened])]
  }

  /** Returns the text of each path, or why it cannot be read. */
  read(paths: readonly string[]): Map<string, string | Error> {
    const texts = new Map<string, string | Error>()
    const wanted: (SourceFile & { path: string })[] = []
    for (const path of new Set(paths)) {
      const source = this.sources.get(path)
      if (source === undefined) texts.set(path, this.errors.get(path)!)
      else if (source.size > FILE_BYTES_MAX) texts.set(path, OVERSIZED_TEXT)
      else wanted.push({ ...source, path })
    }
    if (sumBy(wanted, ({ size }) => size) > READ_BYTES_MAX) {
      const error = new Error('Its source files are larger than 100 MB together.')
      return new Map(paths.map((path) => [path, error]))
    }
    for (const [file, group] of groupBy(wanted, (source) => source.file)) {
      try {
        const bytes = readFileSync(file)
        const members = new Set(group.flatMap(({ member }) => member ?? []))
        // Each name once, because an archive may repeat it with another size.
        const unpacked =
          members.size > 0 ? unzipSync(bytes, { filter: ({ name }) => members.delete(name) }) : {}
        for (const { path, member } of group)
          texts.set(path, decode(member === undefined ? bytes : unpacked[member]!))
      } catch (error) {
        for (const { path } of group) {
          this.errors.set(path, toError(error))
          texts.set(path, toError(error))
        }
      }
    }
    return texts
  }

  private visit(path: string): void {
    try {
      const file = realpathSync(join(this.root, path))
      const boundary = realpathSync(this.root)
      if (!join(file, sep).startsWith(join(boundary, sep)))
        throw new Error('It is a link that leaves the submission.')
      const stats = statSync(file)
      const prefix = path && `${path}/`
      if (stats.isFile() && ZIP_FILE.test(path || this.root)) this.visitZip(file, prefix)
      else if (stats.isFile()) this.add(path, { size: stats.size, file })
      // The target of a link to a folder is visited under its own name.
      else if (stats.isDirectory() && file === join(boundary, path))
        for (const name of readdirSync(file).sort())
          if (!IGNORED_PATH.test(name)) this.visit(prefix + name)
    } catch (error) {
      this.errors.set(path, toError(error))
    }
  }

  /** Unpacks nothing. */
  private visitZip(file: string, prefix: string): void {
    unzipSync(readFileSync(file), {
      filter: ({ name: member, size, originalSize, compression }) => {
        const path = toMemberPath(member)
        if (!IGNORED_PATH.test(path))
          this.add(prefix + path, { size: compression === 0 ? size : originalSize, file, member })
        return false
      },
    })
  }

  private add(path: string, source: SourceFile): void {
    if (UNSUPPORTED_FILE.test(path)) this.errors.set(path, new Error('Unpack or rename it.'))
    if (SOURCE_FILE.test(path) && !this.sources.has(path)) this.sources.set(path, source)
  }
}

function decode(bytes: Uint8Array): string {
  return decodeBytes(bytes).replaceAll('\r\n', '\n')
}
