import { dirname, isAbsolute, resolve } from 'node:path'
import { findFolderWith } from '../../compiler/files.ts'
import { bundleUserCode } from './bundle.ts'
import { createCompilerPlugin } from './bundler-plugin.ts'

/**
 * Returns `path` and the user files that it imports or runs (with `program('./x')`,
 * `maelstrom('./x')` or `external(['./x'])`), including missing ones. Best effort if the code does
 * not compile.
 */
export async function findImportedFiles(path: string): Promise<string[]> {
  return (await readImportGraph(path)).files
}

export interface ImportGraph {
  /** The result of `findImportedFiles`. */
  readonly files: string[]
  /** For each of the user's modules, those of them that it imports. Types do not count. */
  readonly imports: ReadonlyMap<string, readonly string[]>
}

export async function readImportGraph(path: string): Promise<ImportGraph> {
  const isUserFile = (file: string) => isAbsolute(file) && !file.includes('node_modules')
  const imports = new Map<string, readonly string[]>()
  const files = new Set([path])
  const programs = new Set([path])
  const project = findFolderWith('tsconfig.json', path)
  if (project !== null) files.add(resolve(project, 'tsconfig.json'))
  const collectorPlugin = {
    name: 'lightcone-imported-files',
    resolveId(id: string, importer: string | undefined) {
      if (importer !== undefined && id.startsWith('.')) files.add(resolve(dirname(importer), id))
      return null
    },
    load(id: string) {
      files.add(id)
      return null
    },
    moduleParsed({ id, importedIds }: { id: string; importedIds: string[] }) {
      if (isUserFile(id)) imports.set(id, importedIds)
    },
    transform(code: string, id: string) {
      for (const [, file] of code.matchAll(
        /\b(?:program|maelstrom)(?:<.*>)?\(\s*['"](\.[^'"]+)['"]/g,
      ))
        programs.add(resolve(dirname(id), file!))
      for (const file of listCommandFiles(code)) files.add(resolve(dirname(id), file))
      return null
    },
  }
  try {
    for (const program of programs)
      await bundleUserCode(program, { plugins: [collectorPlugin, createCompilerPlugin()] })
  } catch {
    // Compile errors are reported when the scenario is loaded.
  }
  for (const [file, imported] of imports)
    imports.set(
      file,
      imported.filter((other) => imports.has(other)),
    )
  return { files: [...files].filter(isUserFile), imports }
}

/** Lists the arguments that look like paths in the code's calls of `external([…])`. */
export function listCommandFiles(code: string): string[] {
  return [...code.matchAll(/\bexternal(?:<.*>)?\(\s*\[([^\]]*)\]/g)].flatMap(([, command]) =>
    [...command!.matchAll(/['"]([^'"\s]*[./][^'"\s]+)['"]/g)].map(([, file]) => file!),
  )
}
