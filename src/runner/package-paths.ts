import { readdirSync } from 'node:fs'
import { resolve } from 'node:path'
import { fileURLToPath } from 'node:url'

const extension = import.meta.url.endsWith('.ts') ? 'ts' : 'js'

/** What users' files import of lightcone, such as `lightcone/raft`, and the module that it is: a file in entries/ is one by itself. */
export const importedModules: Readonly<Record<string, string>> = {
  lightcone: 'lightcone',
  'lightcone/course': 'course',
  ...Object.fromEntries(
    readdirSync(new URL('../entries', import.meta.url))
      .map((file) => /^([\w-]+)\.(\w+)$/.exec(file))
      .flatMap((match) =>
        match?.[2] === extension ? [[`lightcone/${match[1]}`, `entries/${match[1]}`]] : [],
      ),
  ),
}

/** Those that run in a browser too: all but what runs real programs. */
export const portableModules: Readonly<Record<string, string>> = Object.fromEntries(
  Object.entries(importedModules).filter(([id]) => id !== 'lightcone/host' && id !== 'lightcone/maelstrom'),
)

// Other modules derive their paths from here: only this file is as deep in src/ as its chunk is in dist/.
/** Where lightcone's modules are. */
export const ownFolder = fileURLToPath(new URL('..', import.meta.url))

/** The file of one of lightcone's modules that are loaded by name, such as `runner/workers/run-worker`, as it is written or as it is built. */
export function ownModule(name: string): string {
  return fileURLToPath(new URL(`../${name}.${extension}`, import.meta.url))
}

/** Resolves a path relative to the package root, such as `scenarios`. */
export function resolvePackagePath(path: string): string {
  return resolve(ownFolder, '..', path)
}
