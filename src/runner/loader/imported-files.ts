import { dirname, isAbsolute, resolve } from 'node:path'
import { findFolderWith } from '../../compiler/files.ts'
import { createCompilerPlugin } from './bundler-plugin.ts'
import { packedOwnCode } from './user-bundle.ts'

/** A file, and all of the user's own that it imports or runs as programs, as far as they can be read; also those that are missing. */
export async function importedFiles(path: string): Promise<string[]> {
  const files = new Set([path])
  const programs = new Set([path])
  const project = findFolderWith('tsconfig.json', path)
  if (project !== null) files.add(resolve(project, 'tsconfig.json'))
  const noted = {
    name: 'lightcone-imported-files',
    resolveId(id: string, importer: string | undefined) {
      if (importer !== undefined && id.startsWith('.')) files.add(resolve(dirname(importer), id))
      return null
    },
    load(id: string) {
      files.add(id)
      return null
    },
    transform(code: string, id: string) {
      for (const [, file] of code.matchAll(/\b(?:program|maelstrom)(?:<.*>)?\(\s*['"](\.[^'"]+)['"]/g))
        programs.add(resolve(dirname(id), file!))
      return null
    },
  }
  try {
    for (const program of programs) await packedOwnCode(program, { plugins: [noted, createCompilerPlugin()] })
  } catch {
    // What is wrong with the code is told where it is run.
  }
  return [...files].filter((file) => isAbsolute(file) && !file.includes('node_modules'))
}
