import { basename } from 'node:path'
import { rolldown } from 'rolldown'
import { type BuildError, sentenceOf } from '../loader/build-error.ts'
import { createCompilerPlugin, findBundledSource } from '../loader/bundler-plugin.ts'
import { importedModules, ownFolder, ownModule, portableModules } from '../package-paths.ts'

/** The scenario's code and the engine's as one module for a browser, or why that cannot be. */
export type PackedScenario =
  | { readonly code: string; readonly problem: null }
  | { readonly code: null; readonly problem: string }

const entry = '\0lightcone-live'

/**
 * What the engine takes of immer. A page runs scenarios on plain states alone, and would carry a tenth more for others.
 */
const immer = '\0immer'
const withoutImmer = `
export function produce() {
  throw new Error('Expected plain states in a page, got immutable ones.')
}
`

/**
 * Packs a scenario file with all it imports. The module sets the global `lightconeLive`.
 *
 * @param property the only one that the page judges by; all of the scenario's when `null`
 */
export async function packScenario(path: string, property: string | null): Promise<PackedScenario> {
  const code = [
    `import * as module from ${JSON.stringify(path)}`,
    `import { liveScenario } from ${JSON.stringify(ownModule('explore/recording/live-scenario'))}`,
    `globalThis.lightconeLive = liveScenario(module.default ?? module, ${JSON.stringify(property)})`,
  ].join('\n')
  try {
    const build = await rolldown({
      input: entry,
      platform: 'browser',
      // What nobody uses of what these make is left out.
      treeshake: {
        manualPureFunctions: [
          'always',
          'defineNode',
          'defineProgram',
          'keyValueWorkload',
          'registerWorkload',
          // It fitted together before there was a page.
          'validateParts',
        ],
      },
      plugins: [
        {
          name: 'lightcone-live',
          resolveId: (id, importer) => {
            if (id === entry) return entry
            if (id === 'immer' && importer?.startsWith(ownFolder)) return immer
            if (id in portableModules) return ownModule(portableModules[id]!)
            if (id in importedModules) throw new Error(`it imports ${id}, and real programs need Node`)
            if (id.startsWith('node:')) throw new Error(`it imports ${id}, which no browser has`)
            return null
          },
          load: (id) => (id === entry ? code : id === immer ? withoutImmer : null),
        },
        createCompilerPlugin(),
      ],
      onLog: (level, log) => {
        if (level === 'warn' && log.code === 'UNRESOLVED_IMPORT')
          throw new Error(`it imports ${log.exporter}, which is not there`)
      },
    })
    try {
      const { output } = await build.generate({ format: 'es', minify: true, comments: false })
      return { code: output[0].code, problem: null }
    } finally {
      await build.close()
    }
  } catch (error) {
    return {
      code: null,
      problem: `The code could not be packed into the page: ${reasonOf(error as BuildError)}.`,
    }
  }
}

function reasonOf(error: BuildError): string {
  const file = error.errors?.[0]?.id
  return `${file === undefined ? '' : `in ${basename(file)}: `}${sentenceOf(error, findBundledSource).replace(/\.$/, '')}`
}
