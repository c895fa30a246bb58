import { basename } from 'node:path'
import type { InputOptions, Plugin } from 'rolldown'
import {
  browserModules,
  libraryRoot,
  publicModules,
  resolveLibraryModule,
} from '../../package-paths.ts'
import { type BuildError, formatBuildError } from '../loader/build-error.ts'
import { bundle } from '../loader/bundle.ts'
import { createCompilerPlugin, findBundledSource } from '../loader/bundler-plugin.ts'

/** The scenario and the engine as one browser module, or the reason why bundling failed. */
type BundledScenario =
  | { readonly code: string; readonly problem: null }
  | { readonly code: null; readonly problem: string }

/**
 * ID of the module that replaces immer. The viewer only uses plain states, and immer would add a
 * tenth to the bundle.
 */
const immer = '\0immer'
const immerStub = `
export class Immer {
  produce() {
    throw new Error('Expected plain states in a page, got immutable ones.')
  }
}
`

const immerStubPlugin: Plugin = {
  name: 'lightcone-without-immer',
  resolveId: (id, importer) => (id === 'immer' && importer?.startsWith(libraryRoot) ? immer : null),
  load: (id) => (id === immer ? immerStub : null),
}

const browserPlugin: Plugin = {
  name: 'lightcone-live',
  resolveId(id) {
    if (id in browserModules) return resolveLibraryModule(browserModules[id]!)
    if (id in publicModules) throw new Error(`it imports ${id}, and real programs need Node`)
    if (id.startsWith('node:')) throw new Error(`it imports ${id}, which no browser has`)
    return null
  },
}

/**
 * Bundles a scenario file for the browser. The module sets the global `lightconeLive`, through
 * which the viewer reruns the scenario.
 * @param property the only property that the viewer checks, or `null` for all
 * @param mayHaveParts whether a node may have nested protocols, whose checks are otherwise left out
 */
export function bundleScenario(
  path: string,
  property: string | null,
  mayHaveParts = true,
): Promise<BundledScenario> {
  const define = {
    LIGHTCONE_REPORT_BUNDLE: 'true',
    ...(!mayHaveParts && { LIGHTCONE_WITHOUT_PARTS: 'true' }),
  }
  return bundleForBrowser(
    [
      `import * as module from ${JSON.stringify(path)}`,
      `import { liveScenario } from ${JSON.stringify(resolveLibraryModule('failures/recording/live-scenario'))}`,
      `globalThis.lightconeLive = liveScenario(module.default ?? module, ${JSON.stringify(property)})`,
    ],
    { plugins: [immerStubPlugin], transform: { define } },
  )
}

/** Bundles a module, given as lines of code, that imports a user's scenario. */
export async function bundleForBrowser(
  lines: readonly string[],
  { plugins, transform = {} }: Pick<InputOptions, 'plugins' | 'transform'> = {},
): Promise<BundledScenario> {
  try {
    const { code } = await bundle(
      {
        source: lines.join('\n'),
        platform: 'browser',
        transform,
        plugins: [plugins, browserPlugin, createCompilerPlugin()],
        onLog: (level, log) => {
          if (level === 'warn' && log.code === 'UNRESOLVED_IMPORT')
            throw new Error(`it imports ${log.exporter}, which is not there`)
        },
      },
      { format: 'es', minify: true, comments: false },
    )
    return { code, problem: null }
  } catch (error) {
    return {
      code: null,
      problem: `The code could not be bundled into the page: ${describeBundleError(error as BuildError)}.`,
    }
  }
}

function describeBundleError(error: BuildError): string {
  const file = error.errors?.[0]?.id
  return `${file === undefined ? '' : `in ${basename(file)}: `}${formatBuildError(error, findBundledSource).replace(/\.$/, '')}`
}
