import { readdirSync, readFileSync } from 'node:fs'
import { dirname, join, relative } from 'node:path'
import { hashText, isInstalled } from '../../../platform/compiler/files.ts'
import { precompile, type SourceFile } from './project-image.ts'

/**
 * Hashes a program with all that it imports, installed packages included. The hash is the same in
 * any folder and with any line endings.
 */
export function hashProgram(entry: SourceFile): string {
  const parts: string[] = []
  for (const source of precompile(entry)) {
    parts.push(source.virtualPath, source.compiled.code)
    // The target of a computed specifier is known only at run time, so hash all nearby files.
    if (source.compiled.hasComputedDependencies && !isInstalled(source.path))
      for (const file of listCodeFiles(dirname(source.path)))
        parts.push(relative(source.path, file).replaceAll('\\', '/'), readFileSync(file, 'utf8'))
  }
  return hashText(parts.join('\0').replace(/\r\n/g, '\n').replaceAll('\\r\\n', '\\n'))
}

function listCodeFiles(folder: string): string[] {
  return readdirSync(folder, { withFileTypes: true })
    .filter(({ name }) => !name.startsWith('.') && name !== 'node_modules')
    .sort((a, b) => (a.name < b.name ? -1 : 1))
    .flatMap((entry) => {
      const path = join(folder, entry.name)
      if (entry.isDirectory()) return listCodeFiles(path)
      return entry.isFile() && /\.[cm]?[jt]sx?$/.test(path) ? [path] : []
    })
}
