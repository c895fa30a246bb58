// Finds the folders of saved failures, `<corpus>/<test file>/<title>`, that a test file may have left
// behind when it or one of its tests was renamed or moved.

import { existsSync, readFileSync } from 'node:fs'
import { basename, dirname, extname, join, resolve } from 'node:path'
import { defaultCorpusName, parseTestFileName } from '../../platform/corpus/inline-failure.ts'
import { findPackageRoot, getNameWithin, projectFolder } from '../../platform/corpus/project.ts'
import { getOrCreate } from '../../simulator/data/collections.ts'
import { listFiles, listSubfolders, ProjectFiles } from './project-files.ts'
import type { TestCall } from './test-call.ts'

/** A call, and where it reads its own failures. The folders are `null` if it reads none. */
interface FolderOwner extends Pick<TestCall, 'name' | 'test'> {
  readonly title: string
  readonly workingDirectory: string
  readonly corpus: string | null
  readonly folder: string | null
}

interface UnusedFolder {
  readonly folder: string
  /** Whether its test file has been renamed, moved or deleted. Otherwise that is the given file. */
  readonly isFileGone: boolean
}

/** By the run of a test file. */
const projects = new WeakMap<object, ProjectFiles>()

export function listUnusedFolders(file: {
  readonly path: string
  readonly calls: readonly FolderOwner[]
}): UnusedFolder[] {
  const usedCorpora = file.calls.flatMap(({ workingDirectory, corpus }) =>
    corpus === null ? [] : resolve(workingDirectory, corpus),
  )
  if (usedCorpora.length === 0) return []
  const { fileRun } = file.calls[0]!.test
  const project = getOrCreate(projects, fileRun, () => new ProjectFiles(projectFolder()))
  const ownDefault = join(dirname(file.path), defaultCorpusName)
  const ownFolders = new Set(
    file.calls.map(({ workingDirectory, folder }) => folder && resolve(workingDirectory, folder)),
  )
  const ownPackage = findPackageRoot(file.path)
  const isInOwnPackage = (path: string) => findPackageRoot(path) === ownPackage

  /** Which test file a folder belongs to. One that is unknown counts as another. */
  const classify = (corpus: string, fileName: string, title: string): 'own' | 'gone' | 'other' => {
    const listNamesakes = () => project.find(fileName).filter((path) => path !== file.path)
    // Tests in any folder may share a corpus that the option `corpus` names.
    if (corpus !== ownDefault && usedCorpora.includes(corpus)) {
      const isKnown = project.isComplete && getNameWithin(projectFolder(), corpus) !== null
      if (!isKnown || listNamesakes().length > 0) return 'other'
      return fileName === basename(file.path) ? 'own' : 'gone'
    }
    const neighbour = join(dirname(corpus), fileName)
    if (existsSync(neighbour)) return neighbour === file.path ? 'own' : 'other'
    if (!isInOwnPackage(corpus)) return 'other'
    const call = file.calls.find(({ name }) => basename(name) === title)
    if (call)
      return corpus !== ownDefault && hasTestBeside(corpus, fileName, call) ? 'other' : 'gone'
    const isRelated = corpus === ownDefault || fileName === basename(file.path)
    return isRelated && !listNamesakes().some(isInOwnPackage) ? 'gone' : 'other'
  }

  const unused: UnusedFolder[] = []
  for (const corpus of new Set([
    ownDefault,
    ...usedCorpora,
    ...project.find(defaultCorpusName, 'folder'),
  ]))
    for (const fileName of listSubfolders(corpus))
      for (const title of listSubfolders(join(corpus, fileName))) {
        const folder = join(corpus, fileName, title)
        if (ownFolders.has(folder) || parseTestFileName(`${fileName}/${title}`) === null) continue
        const owner = classify(corpus, fileName, title)
        if (owner !== 'other') unused.push({ folder, isFileGone: owner === 'gone' })
      }
  return unused
}

/** Whether the file was rather renamed within its folder than moved to that of `call`. */
function hasTestBeside(corpus: string, fileName: string, { test, title }: FolderOwner): boolean {
  return listFiles(dirname(corpus)).some(
    (path) =>
      extname(path) === extname(fileName) && listStringLiterals(path).includes(test.name ?? title),
  )
}

export function ignoreFileErrors<Item>(list: () => Item[]): Item[] {
  try {
    return list()
  } catch (error) {
    // An unreadable file or a deleted working directory must not fail tests that have passed.
    if ((error as NodeJS.ErrnoException).syscall === undefined) throw error
    return []
  }
}

export function listStringLiterals(path: string): string[] {
  const literals = readFileSync(path, 'utf8').matchAll(/(['"`])((?:\\.|(?!\1)[^\\\n])*)\1/g)
  return Array.from(literals, ([, , text]) => text!.replaceAll('\\', ''))
}
