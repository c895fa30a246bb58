// Where saved failures are looked for. A failure is saved in the corpus of the working directory's
// project, under a name that is relative to that project. In a workspace, that may be a package or
// the root, so tests and the command line read the corpora of all folders above a scenario.

import { existsSync, realpathSync } from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import { findScenarioFile, formatPath, isFolder, projectFolder } from './project.ts'

/** Lists the real paths of the folders from which a failure of these files may have been saved. */
export function listProjectRoots(files: readonly string[]): string[] {
  const folders = [projectFolder(), ...files.flatMap((path) => listAncestors(dirname(path)))]
  return [...new Set(folders.filter(isFolder).map((folder) => realpathSync(folder)))]
}

/**
 * Returns the corpora to read, each with the roots from which its scenario names are resolved.
 * @param corpus The folder that the user has named, if any.
 */
export function listCorpora(roots: readonly string[], corpus?: string): Map<string, string[]> {
  if (corpus !== undefined && existsSync(corpus)) return new Map([[corpus, [...roots]]])
  const corpora = new Map<string, string[]>()
  for (const root of roots) {
    const folder = resolve(root, corpus ?? 'corpus')
    if (isFolder(folder)) corpora.set(formatPath(folder) || '.', [root])
  }
  return corpora
}

/** Resolves a scenario's name from the project that holds a saved failure. */
export function findScenarioAbove(savedPath: string, name: string): string | undefined {
  const root = listAncestors(dirname(resolve(savedPath))).find(
    (folder) => isPackage(folder) || isFolder(join(folder, 'corpus')),
  )
  return root && findScenarioFile(root, name)
}

/** A folder and its ancestors, up to the outermost with a package.json within its repository. */
function listAncestors(start: string): string[] {
  const ancestors: string[] = []
  let count = 1
  for (let folder = start; folder !== ancestors.at(-1); folder = dirname(folder)) {
    ancestors.push(folder)
    if (existsSync(join(folder, '.git'))) return ancestors
    if (isPackage(folder)) count = ancestors.length
  }
  return ancestors.slice(0, count)
}

function isPackage(folder: string): boolean {
  return existsSync(join(folder, 'package.json'))
}
