/** A file's id, such as `inode_3`, which is stable across renames. */
export type FileId = string
/**
 * Entries by name. Names keep their leading slash, so that none looks like an integer key or an
 * `Object.prototype` property.
 */
export interface Directory {
  [name: string]: Directory | FileId
}

type Entry = Directory | FileId

const splitPath = (path: string): string[] => path.match(/\/[^/]+/g) ?? []

export function findEntry(root: Directory, path: string): Entry | undefined {
  let entry: Entry | undefined = root
  for (const name of splitPath(path)) entry = typeof entry === 'object' ? entry[name] : undefined
  return entry
}

export function findFile(root: Directory, path: string): FileId | undefined {
  const entry = findEntry(root, path)
  return typeof entry === 'string' ? entry : undefined
}

/** Whether the path is unused and none of its ancestors is a file. */
export function isFree(root: Directory, path: string): boolean {
  let entry: Entry | undefined = root
  for (const name of splitPath(path)) if (typeof entry === 'object') entry = entry[name]
  return entry === undefined
}

/** Adds an entry at a free path, creating missing parent directories. */
export function link(root: Directory, path: string, entry: Entry): void {
  const names = splitPath(path)
  let directory = root
  for (const name of names.slice(0, -1)) {
    directory[name] ??= {}
    directory = directory[name] as Directory
  }
  directory[names.at(-1)!] = entry
}

/** Removes and returns the entry at a path. */
export function unlink(root: Directory, path: string): Entry {
  const slash = path.lastIndexOf('/')
  const directory = findEntry(root, path.slice(0, slash)) as Directory
  const entry = directory[path.slice(slash)]!
  delete directory[path.slice(slash)]
  return entry
}

/** The files at or below a path, sorted. */
export function listFilesBelow(root: Directory, path: string): [path: string, file: FileId][] {
  const walk = (entry: Entry, prefix: string): [string, FileId][] =>
    typeof entry === 'string'
      ? [[prefix, entry]]
      : Object.keys(entry)
          .sort()
          .flatMap((name) => walk(entry[name]!, prefix + name))
  return walk(findEntry(root, path) ?? {}, path === '/' ? '' : path)
}
