import { basename } from 'node:path'
import { rolldown } from 'rolldown'
import { type BuildError, formatBuildError } from '../loader/build-error.ts'
import { createCompilerPlugin, findBundledSource } from '../loader/bundler-plugin.ts'
import {
  browserModules,
  libraryRoot,
  publicModules,
  resolveLibraryModule,
} from '../package-paths.ts'

/** The scenario and the engine as one browser module, or the reason why bundling failed. */
export type BundledScenario =
  | { readonly code: string; readonly problem: null }
  | { readonly code: null; readonly problem: string }

const entry = '\0lightcone-live'

/**
 * ID of the module that replaces immer. The viewer only uses plain states, and immer would add a
 * tenth to the bundle.
 */
const immer = '\0immer'
const immerStub = `
export function produce() {
  throw new Error('Expected plain states in a page, got immutable ones.')
}
`

/**
 * Bundles a scenario file for the browser. The module sets the global `lightconeLive`, through
 * which the viewer reruns the scenario.
 * @param property the only property that the viewer checks, or `null` for all
 */
export async function bundleScenario(
  path: string,
  property: string | null,
): Promise<BundledScenario> {
  const code = [
    `import * as module from ${JSON.stringify(path)}`,
    `import { liveScenario } from ${JSON.stringify(resolveLibraryModule('explore/recording/live-scenario'))}`,
    `globalThis.lightconeLive = liveScenario(module.default ?? module, ${JSON.stringify(property)})`,
  ].join('\n')
  try {
    const build = await rolldown({
      input: entry,
      platform: 'browser',
      plugins: [
        {
          name: 'lightcone-live',
          resolveId: (id, importer) => {
            if (id === entry) return entry
            if (id === 'immer' && importer?.startsWith(libraryRoot)) return immer
            if (id in browserModules) return resolveLibraryModule(browserModules[id]!)
            if (id in publicModules)
              throw new Error(`it imports ${id}, and real programs need Node`)
            if (id.startsWith('node:')) throw new Error(`it imports ${id}, which no browser has`)
            return null
          },
          load: (id) => (id === entry ? code : id === immer ? immerStub : null),
          transform: (text, id) =>
            id.startsWith(libraryRoot) ? omitFaultCoverage(markPureCalls(text)) : null,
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
      problem: `The code could not be bundled into the page: ${describeBundleError(error as BuildError)}.`,
    }
  }
}

/** Functions that only build a value, or validate a scenario that has already been loaded. */
const pureFunctions = [
  'always',
  'defineNode',
  'defineProgram',
  'each',
  'keyValueWorkload',
  'registerWorkload',
  'validateNodeParts',
  'validateParameters',
  'validateParts',
  'validateProgramParts',
  'validateProperty',
  'withChangeTracking',
]
const pureDeclaration = new RegExp(
  `^(?=(?:export )?function (?:${pureFunctions.join('|')})[(<])`,
  'gm',
)
const pureInitializer = /(?<=^(?:export )?const \w+ = )(?=(?:Object\.keys|Uint\d+Array\.from)\()/gm

/**
 * Annotates a module of the library, so that the bundler drops calls whose results are unused. Its
 * option `manualPureFunctions` matches by name, and would also drop calls of a user's `always`.
 */
function markPureCalls(code: string): string {
  return code
    .replace(pureDeclaration, '/* @__NO_SIDE_EFFECTS__ */ ')
    .replace(pureInitializer, '/* @__PURE__ */ ')
}

/** A page never asks for fault coverage, so this lets the bundler drop the tracker's class. */
function omitFaultCoverage(code: string): string {
  return code.replace('new FaultCoverageTracker(', 'null && Array(')
}

function describeBundleError(error: BuildError): string {
  const file = error.errors?.[0]?.id
  return `${file === undefined ? '' : `in ${basename(file)}: `}${formatBuildError(error, findBundledSource).replace(/\.$/, '')}`
}
