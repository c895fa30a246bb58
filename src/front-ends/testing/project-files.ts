import { type Dirent, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { defaultCorpusName } from '../../platform/corpus/inline-failure.ts'

/** Bounds the cost for each test file in a large project. */
const defaultFoldersMax = 1_000

/** Finds a project's files and folders by name, outside packages and hidden folders. */
export class ProjectFiles {
  /** If false, a file that is not found may still exist. */
  readonly isComplete: boolean
  private readonly listings: { readonly folder: string; readonly entries: Dirent[] }[] = []

  constructor(root: string, foldersMax = defaultFoldersMax) {
    const folders = [root]
    for (const folder of folders) {
      if (this.listings.length === foldersMax) break
      const entries = listEntries(folder)
      this.listings.push({ folder, entries })
      for (const entry of entries)
        if (entry.isDirectory() && mayHoldTests(entry.name)) folders.push(join(folder, entry.name))
    }
    this.isComplete = folders.length <= foldersMax
  }

  find(name: string, kind: 'file' | 'folder' = 'file'): string[] {
    const matches = (entry: Dirent) =>
      entry.name === name && entry.isDirectory() === (kind === 'folder')
    return this.listings
      .filter(({ entries }) => entries.some(matches))
      .map(({ folder }) => join(folder, name))
  }
}

function mayHoldTests(folderName: string): boolean {
  return !['node_modules', defaultCorpusName].includes(folderName) && !folderName.startsWith('.')
}

export function listSubfolders(folder: string): string[] {
  return listEntries(folder).flatMap((entry) => (entry.isDirectory() ? entry.name : []))
}

export function listFiles(folder: string): string[] {
  return listEntries(folder).flatMap((entry) => (entry.isFile() ? join(folder, entry.name) : []))
}

/** A folder may be unreadable, or another test may just have removed it. */
function listEntries(folder: string): Dirent[] {
  try {
    return readdirSync(folder, { withFileTypes: true })
  } catch {
    return []
  }
}
