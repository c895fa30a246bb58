// Builds the scripts that grade a student's answer in a sandbox. In them, `graded` grades an
// answer, `printed` collects its console output, and a verdict's `found` is the feedback.

import { realpathSync } from 'node:fs'
import { dirname, relative, resolve } from 'node:path'
import { type RolldownPluginOption, rolldown } from 'rolldown'
import { type BuildError, formatBuildError } from '../../runner/loader/build-error.ts'
import { browserModules, resolveLibraryModule } from '../../runner/package-paths.ts'
import type { Grading } from '../exercises/exercise.ts'

/** Maps each importable module to the global that holds it in the sandbox. */
const globals = Object.fromEntries(
  Object.keys(browserModules).map((id) => [id, `lightconeModules[${JSON.stringify(id)}]`]),
)

/** Bundles the engine and the course API as a script that sets globals. `isSmall` minifies it. */
export async function bundleEngine({ isSmall = false } = {}): Promise<string> {
  const modules = Object.entries(browserModules)
  const code = [
    ...modules.map(
      ([, name], index) =>
        `import * as module${index} from ${JSON.stringify(resolveLibraryModule(name))}`,
    ),
    `const lightconeModules = Object.freeze({ ${modules.map(([id], index) => `${JSON.stringify(id)}: module${index}`).join(', ')} })`,
    `import { graded } from ${JSON.stringify(resolveLibraryModule('learn/exercises/graded'))}`,
    `import { liveScenario } from ${JSON.stringify(resolveLibraryModule('explore/recording/live-scenario'))}`,
    'const printed = []',
    `const print = (...values) => printed.length < ${MAX_PRINTED_LINES} && printed.push(values.map(asText).join(' '))`,
    "const asText = (value) => (typeof value === 'string' ? value : JSON.stringify(value))",
    'const console = { debug: print, error: print, info: print, log: print, warn: print }',
    'Object.assign(globalThis, { lightconeModules, graded, liveScenario, printed, console })',
  ].join('\n')
  return await bundle(code, [], isSmall)
}

/**
 * Bundles an exercise's checker, without an answer, as a script that sets the globals `judged`
 * (grades an answer) and `worlds` (builds the exercise's scenarios from an answer).
 */
export async function bundleChecker(checkerPath: string, grading: Grading): Promise<string> {
  const code = [
    `import exercise from ${JSON.stringify(checkerPath)}`,
    `globalThis.judged = (answer) => graded(exercise, answer, ${JSON.stringify(grading)})`,
    'globalThis.worlds = exercise.worlds',
  ].join('\n')
  return await bundle(code, [createAnswerPlugin(checkerPath, '')], true)
}

/** Bundles the program of the sandbox process. */
export async function bundleSandbox(): Promise<string> {
  const build = await rolldown({
    input: resolveLibraryModule('learn/grading/sandbox-process'),
    platform: 'node',
  })
  const { output } = await build.generate({ format: 'es' })
  await build.close()
  return output[0].code
}

/**
 * Bundles an answer with its checker, as a script that evaluates to the attempt as JSON.
 * @throws Error if the answer has a syntax error or a forbidden import.
 */
export async function bundleAttempt(
  checkerPath: string,
  answer: string,
  grading: Grading,
): Promise<string> {
  const code = [
    `import exercise from ${JSON.stringify(checkerPath)}`,
    `import * as answer from '${answerName}'`,
    `verdict = graded(exercise, answer, ${JSON.stringify(grading)})`,
  ].join('\n')
  const script = await bundle(code, [createAnswerPlugin(checkerPath, answer)])
  return `(() => {
const { graded, printed, JSON, String } = globalThis
${FREEZE_BUILT_INS}
let verdict
try {
${script}
} catch (error) {
verdict = { passed: false, found: String(error), run: null }
}
return JSON.stringify({ verdict, printed })
})()`
}

/**
 * An answer shares its realm with the checker and could fake a pass by modifying built-ins. Error
 * classes stay mutable, because the engine's errors assign their own `name`.
 */
const FREEZE_BUILT_INS = `
for (const one of [
  ...[Object, Function, Array, String, Number, Boolean, Symbol, BigInt, RegExp, Promise, Map, Set, WeakMap, WeakSet],
  ...[Uint8Array, Int32Array, Uint32Array, Float64Array, Object.getPrototypeOf(Int32Array)],
]) {
  Object.freeze(one)
  Object.freeze(one.prototype)
}
for (const one of [JSON, Math, Reflect]) Object.freeze(one)`

/** Keep function names, because they appear in messages. */
const MINIFY_OPTIONS = {
  compress: { keepNames: { function: true, class: true } },
  mangle: { keepNames: true },
}

const MAX_PRINTED_LINES = 100

const entry = '\0entry'
const answerName = 'your-file.ts'

function createAnswerPlugin(checkerPath: string, text: string): RolldownPluginOption {
  // The bundler reports importers by their real paths.
  const folder = resolve(dirname(realpathSync(checkerPath)), '../..')
  return {
    name: 'answer',
    resolveId(id, importer) {
      if (id === answerName) return id
      if (id in globals) return { id, external: true }
      if (importer === answerName)
        throw new Error(`It imports '${id}': an answer imports 'lightcone', and nothing else.`)
      if (
        importer !== undefined &&
        id.startsWith('.') &&
        relative(folder, resolve(dirname(importer), id)).startsWith('..')
      )
        throw new Error(`The exercise's checker imports ${id}, which is not in the course.`)
      return null
    },
    load: (id) => (id === answerName ? { code: text, moduleType: 'ts' } : null),
  }
}

async function bundle(
  code: string,
  plugins: readonly RolldownPluginOption[],
  isSmall = false,
): Promise<string> {
  const build = await rolldown({
    input: entry,
    platform: 'browser',
    plugins: [
      {
        name: 'entry',
        resolveId: (id) => (id === entry ? id : null),
        load: (id) => (id === entry ? code : null),
      },
      ...plugins,
    ],
    onLog: (level, log) => {
      if (level === 'warn' && log.code === 'UNRESOLVED_IMPORT') throw new Error(log.message)
    },
  })
  try {
    const { output } = await build.generate({
      format: 'iife',
      globals,
      minify: isSmall && MINIFY_OPTIONS,
    })
    return output[0].code
  } catch (error) {
    throw new Error(formatBuildError(error as BuildError))
  } finally {
    await build.close()
  }
}
