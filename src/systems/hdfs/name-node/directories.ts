/** The name of a file that stays when it is renamed, such as `inode_3`. */
export type FileId = string
/** Files and directories by their names, each with its slash: so none is taken for a number or a property of objects. */
export interface Directory {
  [name: string]: Directory | FileId
}

type Entry = Directory | FileId

const namesOf = (path: string): string[] => path.match(/\/[^/]+/g) ?? []

export function entryAt(root: Directory, path: string): Entry | undefined {
  let entry: Entry | undefined = root
  for (const name of namesOf(path)) entry = typeof entry === 'object' ? entry[name] : undefined
  return entry
}

export function fileAt(root: Directory, path: string): FileId | undefined {
  const entry = entryAt(root, path)
  return typeof entry === 'string' ? entry : undefined
}

/** Whether nothing is there, and no file stands where a directory above it would. */
export function isFree(root: Directory, path: string): boolean {
  let entry: Entry | undefined = root
  for (const name of namesOf(path)) if (typeof entry === 'object') entry = entry[name]
  return entry === undefined
}

/** Puts something at a free path, and makes the directories above it. */
export function link(root: Directory, path: string, entry: Entry): void {
  const names = namesOf(path)
  let directory = root
  for (const name of names.slice(0, -1)) {
    directory[name] ??= {}
    directory = directory[name] as Directory
  }
  directory[names.at(-1)!] = entry
}

/** Takes away what is at a path. */
export function unlink(root: Directory, path: string): Entry {
  const slash = path.lastIndexOf('/')
  const directory = entryAt(root, path.slice(0, slash)) as Directory
  const entry = directory[path.slice(slash)]!
  delete directory[path.slice(slash)]
  return entry
}

/** The files at or below a path, sorted. */
export function filesBelow(root: Directory, path: string): [path: string, file: FileId][] {
  const walk = (entry: Entry, at: string): [string, FileId][] =>
    typeof entry === 'string'
      ? [[at, entry]]
      : Object.keys(entry)
          .sort()
          .flatMap((name) => walk(entry[name]!, at + name))
  return walk(entryAt(root, path) ?? {}, path === '/' ? '' : path)
}
