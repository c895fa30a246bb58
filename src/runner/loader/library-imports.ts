import { ownRequire } from '../../compiler/files.ts'
import type { Exports } from '../../compiler/namespace.ts'
import { withAmbient } from '../../simulation/ambient-guard.ts'
import { importedModules, ownModule } from '../package-paths.ts'
import * as essentials from './core-exports.ts'

/** All entry points, where lightcone runs from its sources, which `require` cannot load. */
const sources: Record<string, Exports> | null = ownModule('index').endsWith('.ts') ? {} : null
// In sequence: vitest hands out modules that a concurrent import has only started to load.
if (sources !== null)
  for (const name of ['index', ...Object.values(importedModules)])
    sources[name] = await import(/* @vite-ignore */ ownModule(name))

/**
 * What a user's file gets for `lightcone` or one of its entry points: the engine that runs the
 * file. Only as much of `lightcone` is loaded as the file needs. The result is a copy, which has
 * plain properties where the bundler's namespace object has getters.
 * @param names the names that the file uses; `null` for any
 * @returns `undefined` for other specifiers
 */
export function importLightcone(specifier: string, names: readonly string[] | null): Exports | undefined {
  if (!Object.hasOwn(importedModules, specifier)) return undefined
  if (specifier === 'lightcone' && names !== null) {
    if (names.every((name) => name in essentials)) return { ...essentials }
    if (names.every((name) => name in load('index'))) return { ...load('index') }
  }
  return { ...load(importedModules[specifier]!) }
}

function load(name: string): Exports {
  return sources?.[name] ?? withAmbient(() => ownRequire(ownModule(name)))
}
