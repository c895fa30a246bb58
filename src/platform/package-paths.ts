import { readdirSync } from 'node:fs'
import { resolve } from 'node:path'
import { fileURLToPath } from 'node:url'

const extension = import.meta.url.endsWith('.ts') ? 'ts' : 'js'

/**
 * Maps each public specifier, such as `lightcone/raft`, to its module. Every file in entries/ is an
 * entry point.
 */
export const publicModules: Readonly<Record<string, string>> = {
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

const nodeOnlyModules = [
  'lightcone/databases',
  'lightcone/external',
  'lightcone/host',
  'lightcone/inline',
  'lightcone/maelstrom',
]

/** The entry points that work in a browser: all except those that need Node.js. */
export const browserModules: Readonly<Record<string, string>> = Object.fromEntries(
  Object.entries(publicModules).filter(([id]) => !nodeOnlyModules.includes(id)),
)

// Other modules derive their paths from here, because only this file has the same depth in src/ as
// its chunk has in dist/.
/** The root folder of lightcone's modules. */
export const libraryRoot = fileURLToPath(new URL('..', import.meta.url))

/**
 * Returns the source or built file of a lightcone module that is loaded by name, such as
 * `platform/runner/workers/run-worker`.
 */
export function resolveLibraryModule(name: string): string {
  return fileURLToPath(new URL(`../${name}.${extension}`, import.meta.url))
}

/** Resolves a path relative to the package root, such as `scenarios`. */
export function resolvePackagePath(path: string): string {
  return resolve(libraryRoot, '..', path)
}
