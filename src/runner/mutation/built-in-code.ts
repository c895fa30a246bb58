// Locates lightcone's own protocols and systems. Each is a unit: a folder of source files, or one
// chunk of the build.
import { readFileSync } from 'node:fs'
import { dirname, relative, resolve, sep } from 'node:path'
import { libraryRoot, publicModules, resolveLibraryModule } from '../package-paths.ts'

/** Returns the unit that a file belongs to, such as `systems/kafka`; `null` for other files. */
export function findBuiltInUnit(path: string): string | null {
  const [layer, name] = relative(libraryRoot, path)
    .split(sep)
    .filter((segment) => segment !== 'shared')
  return layer === 'protocols' || layer === 'systems' ? `${layer}/${name}` : null
}

/** Lists the units that an entry point such as `lightcone/kafka` exports from. */
export function listExportedUnits(specifier: string): string[] {
  const entry = resolveLibraryModule(publicModules[specifier]!)
  return [...readFileSync(entry, 'utf8').matchAll(/ from ['"](\.[^'"]+)['"]/g)].flatMap(
    ([, path]) => findBuiltInUnit(resolve(dirname(entry), path!)) ?? [],
  )
}
