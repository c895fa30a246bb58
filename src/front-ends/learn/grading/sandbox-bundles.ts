// Builds the scripts that run in a sandbox, in Node.js and in the course's website. The engine's
// script sets the globals `lightconeModules` (the entry points) and `lightconeGrader` (the exports
// of answers/graded.ts).

import { readFileSync, realpathSync } from 'node:fs'
import { dirname, relative, resolve } from 'node:path'
import type { OutputChunk, OutputOptions, Plugin } from 'rolldown'
import { findTypeScript } from '../../../platform/compiler/typescript.ts'
import { browserModules, resolveLibraryModule } from '../../../platform/package-paths.ts'
import { type BuildError, formatBuildError } from '../../../platform/runner/loader/build-error.ts'
import { bundle, inlineImportMeta } from '../../../platform/runner/loader/bundle.ts'
import { fromKeys } from '../../../simulator/data/collections.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import { EXTERNAL_MODULE } from '../answers/answer-expression.ts'
import { nameGraderScript } from '../exercises/answer-locations.ts'

/** Maps each importable module to the global that holds it in the sandbox. */
const globals = fromKeys(
  Object.keys(browserModules),
  (id) => `lightconeModules[${JSON.stringify(id)}]`,
)

/**
 * Bundles the engine and the course API as a script that sets globals. With `runsPrograms`, it
 * includes `external()`, and needs the globals of Node.js.
 */
export async function bundleEngine({ minify = false, runsPrograms = false } = {}): Promise<string> {
  const modules = Object.entries(browserModules)
  if (runsPrograms) modules.push([EXTERNAL_MODULE, 'entries/external'])
  const code = [
    ...modules.map(
      ([, name], index) =>
        `import * as module${index} from ${JSON.stringify(resolveLibraryModule(name))}`,
    ),
    `const lightconeModules = Object.freeze({ ${modules.map(([id], index) => `${JSON.stringify(id)}: module${index}`).join(', ')} })`,
    `import { answerConsole, fixLocale, gradeToJson, loadAnswer, webGlobals } from ${JSON.stringify(resolveLibraryModule('front-ends/learn/answers/graded'))}`,
    `import * as engine from ${JSON.stringify(resolveLibraryModule('engine'))}`,
    `import { liveScenario } from ${JSON.stringify(resolveLibraryModule('failures/recording/live-scenario'))}`,
    'const libraries = { engine, entryPoints: lightconeModules }',
    'const lightconeGrader = Object.freeze({ gradeToJson: gradeToJson.bind(null, libraries), loadAnswer: loadAnswer.bind(null, libraries), fixLocale, liveScenario })',
    'Object.assign(globalThis, { lightconeModules, lightconeGrader, console: answerConsole })',
    'for (const [name, value] of Object.entries(webGlobals)) globalThis[name] ??= value',
  ].join('\n')
  const plugins = runsPrograms ? [nodeModulesPlugin] : []
  const output = { format: 'iife', minify: minify && MINIFY_OPTIONS } as const
  return nameGraderScript((await bundleForBrowser(code, plugins, output)).code, 'engine')
}

/** A script in a `vm` context has no `import`, `import.meta` or `require`. */
const nodeModulesPlugin: Plugin = {
  name: 'node-modules',
  resolveId: (id) => (id.startsWith('node:') ? id : null),
  load: (id) =>
    id.startsWith('node:') ? `module.exports = process.getBuiltinModule('${id}')` : null,
  transform: inlineImportMeta,
}

/** Bundles an exercise's judge as an expression that evaluates to the `Exercise`. */
export async function bundleJudge(judgePath: string, { minify = false } = {}): Promise<string> {
  const { code } = await bundleJudgeAs(judgePath, {
    format: 'iife',
    name: 'exercise',
    globals,
    minify: minify && MINIFY_OPTIONS,
  })
  return `(() => {\n${code}\nreturn exercise\n})()`
}

/**
 * Bundles a judge with the course's files that it imports. lightcone itself stays an import.
 * @param replacements sources to use instead of files, by path
 */
export function bundleJudgeAs(
  judgePath: string,
  output: OutputOptions,
  replacements: ReadonlyMap<string, string> = new Map(),
): Promise<OutputChunk> {
  const code = `export { default } from ${JSON.stringify(judgePath)}`
  const course = resolve(dirname(realpathSync(judgePath)), '../..')
  return bundleForBrowser(
    code,
    [
      createCoursePlugin(course, "The exercise's judge"),
      { name: 'replacements', load: (id) => replacements.get(id) },
    ],
    output,
  )
}

/**
 * Bundles exports of a file of figures, as a module or as a script that sets `figures`. `moduleIds`
 * also has the files of which only constants were inlined.
 * @throws UsageError if the file cannot run in a browser.
 */
export async function bundleFigures(
  course: string,
  file: string,
  names: readonly string[],
  format: 'es' | 'iife',
): Promise<Pick<OutputChunk, 'code' | 'moduleIds'>> {
  const moduleIds: string[] = []
  const { code } = await bundleForBrowser(
    `export { ${[...new Set(names)]} } from ${JSON.stringify(resolve(course, file))}`,
    [
      createCoursePlugin(realpathSync(course), 'It'),
      {
        name: 'list-modules',
        moduleParsed({ id }) {
          moduleIds.push(id)
        },
      },
    ],
    { format, name: 'figures', exports: 'named', globals, minify: MINIFY_OPTIONS, comments: false },
  ).catch((error: Error) => {
    throw new UsageError(`${file} cannot be bundled for a browser. ${error.message}`)
  })
  return { code, moduleIds }
}

/** Bundles the program of the sandbox process. */
export async function bundleSandbox(): Promise<string> {
  const input = resolveLibraryModule('front-ends/learn/grading/sandbox-process')
  return (await bundle({ input, platform: 'node' }, { format: 'es' })).code
}

/** Returns a script that sets the global `lightconeTypeScript`, and needs nothing of a host. */
export function createTypeScriptScript(): string {
  const code = readFileSync(findTypeScript(), 'utf8')
  return `globalThis.lightconeTypeScript = ((module) => {\n${code}\nreturn module.exports })({ exports: {} })`
}

/** Bundles a script that sets the global `lightconeCompile`, a function of a `CompileRequest`. */
export async function bundleCompiler(): Promise<string> {
  const source = `import { compileAnswer } from ${JSON.stringify(resolveLibraryModule('front-ends/learn/answers/compile-answer'))}
globalThis.lightconeCompile = (request) => compileAnswer(lightconeTypeScript, request)`
  const { code } = await bundleForBrowser(source, [], { format: 'iife' })
  return `${createTypeScriptScript()};\n${code}`
}

/** Keep function names, because they appear in messages. */
export const MINIFY_OPTIONS = {
  compress: { keepNames: { function: true, class: true } },
  mangle: { keepNames: true },
}

/** @param folder the course's real path, because the bundler reports importers by theirs */
function createCoursePlugin(folder: string, subject: string): Plugin {
  return {
    name: 'course',
    resolveId(id, importer) {
      if (id in globals) return { id, external: true }
      if (
        importer !== undefined &&
        id.startsWith('.') &&
        relative(folder, resolve(dirname(importer), id)).startsWith('..')
      )
        throw new Error(`${subject} imports ${id}, which is not in the course.`)
      return null
    },
  }
}

function bundleForBrowser(
  source: string,
  plugins: Plugin[],
  output: OutputOptions,
): Promise<OutputChunk> {
  return bundle(
    {
      source,
      platform: 'browser',
      plugins,
      onLog: (level, log) => {
        if (level === 'warn' && log.code === 'UNRESOLVED_IMPORT') throw new Error(log.message)
      },
    },
    output,
  ).catch((error: BuildError) => {
    throw new Error(formatBuildError(error))
  })
}
