import { type Dirent, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { defaultCorpusName } from '../../corpus/inline-failure.ts'
import { appendTo } from '../../simulator/data/collections.ts'

/** Bounds the cost for each test file in a large project. */
const foldersMax = 1_000

/** A project's files and default corpus folders by name, outside packages and hidden folders. */
export class ProjectFiles {
  /** If false, a file that is not found may still exist. */
  readonly isComplete: boolean
  private readonly pathsByName = new Map<string, string[]>()

  constructor(root: string) {
    const folders = [root]
    for (let index = 0; index < Math.min(folders.length, foldersMax); index++)
      for (const entry of listEntries(folders[index]!)) {
        const { name } = entry
        const path = join(folders[index]!, name)
        if (!entry.isDirectory() || name === defaultCorpusName)
          appendTo(this.pathsByName, name, path)
        else if (name !== 'node_modules' && !name.startsWith('.')) folders.push(path)
      }
    this.isComplete = folders.length <= foldersMax
  }

  find(name: string): readonly string[] {
    return this.pathsByName.get(name) ?? []
  }
}

export function listSubfolders(folder: string): string[] {
  return listEntries(folder).flatMap((entry) => (entry.isDirectory() ? entry.name : []))
}

/** A folder may be unreadable, or another test may just have removed it. */
function listEntries(folder: string): Dirent[] {
  try {
    return readdirSync(folder, { withFileTypes: true })
  } catch {
    return []
  }
}
