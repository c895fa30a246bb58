import { dirname, sep } from 'node:path'
import { pathToFileURL } from 'node:url'
import { rolldown } from 'rolldown'
import { UsageError } from '../../kernel/errors.ts'
import { createCompilerPlugin } from '../loader/bundler-plugin.ts'
import type { ScenarioFile } from '../loader/scenario-files.ts'
import { importedModules, ownModule, portableModules } from '../package-paths.ts'
import { Planting } from './instrumentation.ts'

/** Scenarios with their protocols, and all mutants of these, as one module. */
export interface PlantedCode {
  /** It exports the list `scenarios`. */
  readonly code: string
  readonly planting: Planting
  /** What each file imports, by their paths. */
  readonly imports: ReadonlyMap<string, readonly string[]>
}

/** Which files get mutants. */
export interface Mutated {
  /** Of the user's files. */
  readonly isMutated: (path: string) => boolean
  /** Whether the protocols that come with lightcone do. */
  readonly ownProtocols: boolean
}

const entry = '\0lightcone-mutants'
/** Where its modules are. */
const home = `${dirname(ownModule('index'))}${sep}`

/**
 * Packs scenario files with all they import, and plants mutants in the files that are asked for. The engine is no part of it:
 * scenarios get the very one that runs them.
 *
 * Stryker's instrumenter would plant mutants as well, but brings Babel to all users, and none of its mutants forgets a persistent
 * field or leaves out a call; rolldown is here, and reads TypeScript.
 * @throws UsageError when the code cannot be packed.
 */
export async function plantedCode(
  files: readonly ScenarioFile[],
  { isMutated, ownProtocols }: Mutated,
): Promise<PlantedCode> {
  const planting = new Planting()
  const imports = new Map<string, readonly string[]>()
  const names = files.map((_, index) => `scenario${index}`)
  const code = [
    ...files.map(({ path }, index) => `import * as ${names[index]} from ${JSON.stringify(path)}`),
    `export const scenarios = [${names.map((name) => `${name}.default ?? ${name}`).join(', ')}]`,
  ].join('\n')
  try {
    const build = await rolldown({
      input: entry,
      platform: 'node',
      plugins: [
        {
          name: 'lightcone-mutants',
          async resolveId(id, importer) {
            if (id === entry) return entry
            if (id in importedModules) {
              if (!(id in portableModules))
                throw new UsageError(
                  `${importer} runs real programs, in which no mutants are planted; leave it out.`,
                )
              const own = ownModule(importedModules[id]!)
              return ownProtocols ? own : external(own)
            }
            if (!importer?.startsWith(home)) return null
            const found = await this.resolve(id, importer, { skipSelf: true })
            return found && !isProtocol(found.id) ? external(found.id) : found
          },
          load: (id) => (id === entry ? code : null),
          transform(text, path) {
            const isPlanted = path.startsWith(home) ? isProtocol(path) : isMutated(path)
            return (isPlanted ? planting.plant(path, text) : text)
              .replaceAll('import.meta.url', JSON.stringify(`${pathToFileURL(path)}`))
              .replaceAll('import.meta.dirname', JSON.stringify(dirname(path)))
          },
          moduleParsed: ({ id, importedIds }) => {
            imports.set(id, importedIds)
          },
        },
        createCompilerPlugin(),
      ],
      onLog: () => undefined,
    })
    try {
      const { output } = await build.generate({ format: 'es', codeSplitting: false })
      return { code: output[0].code, planting, imports }
    } finally {
      await build.close()
    }
  } catch (error) {
    const refusal = /UsageError: (.*)/.exec(String(error))?.[1]
    if (refusal !== undefined)
      throw new UsageError(`Expected protocols that are written for lightcone, but ${refusal}`)
    throw new UsageError(
      `Expected the code to be such as can be packed, as mutants are planted in it, but: ${error instanceof Error ? error.message : String(error)}`,
    )
  }
}

/** A module that is loaded as it is, and once only. */
function external(path: string) {
  return { id: `${pathToFileURL(path)}`, external: true }
}

/** Whether it is one of the protocols that come with lightcone, or a pack of them. */
function isProtocol(path: string): boolean {
  return path.startsWith(home) && path.includes(`${sep}protocols${sep}`)
}
