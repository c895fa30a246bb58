// Sorts the test files by what they import. Paths are relative to the project's root.

import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { posix } from 'node:path'

const toUrl = (path: string) => new URL(`../${path}`, import.meta.url)
const read = (path: string) => readFileSync(toUrl(path), 'utf8')

export function listTestFiles(folder = 'test'): string[] {
  return readdirSync(toUrl(folder), { withFileTypes: true }).flatMap((entry) => {
    const path = `${folder}/${entry.name}`
    if (entry.isDirectory()) return entry.name === 'node_modules' ? [] : listTestFiles(path)
    return path.endsWith('.test.ts') ? [path] : []
  })
}

/** Whether a test file imports the inline mode, directly or by its helper. */
export function isInlineTest(path: string): boolean {
  return /^(?:import|\} from) .*\/(?:inline|simulated|run-once)[/.']/m.test(read(path))
}

/**
 * Whether a test file tries more under `npm run test:exhaustive`: it runs only there, or it draws on
 * `cases()` or on fast-check, whose number of runs `test/setup.ts` takes from `cases()`.
 */
export function dependsOnMode(path: string): boolean {
  if (path.startsWith('test/product/exhaustive/')) return true
  const files = new Set([path])
  // The iteration also visits the files that it adds.
  for (const file of files)
    for (const specifier of listImports(file)) {
      const target = posix.join(posix.dirname(file), specifier)
      if (target === 'test/cases.ts' || specifier.includes('fast-check')) return true
      const isOutsideLibrary = specifier.startsWith('.') && !target.startsWith('src/')
      if (isOutsideLibrary && /\.[cm]?[jt]sx?$/.test(target) && existsSync(toUrl(target)))
        files.add(target)
    }
  return false
}

/** Also lists the files that it locates by a URL, and the imports of programs that it holds as text. */
function listImports(path: string): string[] {
  const imports = read(path).matchAll(/\b(?:from|import|require|URL)[ (]\s*['"]([^'"]+)['"]/g)
  return [...imports].map(([, specifier]) => specifier!)
}
