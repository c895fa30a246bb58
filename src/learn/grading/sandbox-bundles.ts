import { dirname, relative, resolve } from 'node:path'
import { type RolldownPluginOption, rolldown } from 'rolldown'
import type { Grading } from '../../course/exercise.ts'
import { type BuildError, sentenceOf } from '../../runner/loader/build-error.ts'
import { ownModule, portableModules } from '../../runner/package-paths.ts'

/** What may be imported by its name, and where it is in the cell. */
const globals = Object.fromEntries(
  Object.keys(portableModules).map((id) => [id, `lightconeModules[${JSON.stringify(id)}]`]),
)

/** The engine, and what exercises are made of, as a script that sets globals. */
export async function packedEngine({ isSmall = false } = {}): Promise<string> {
  const modules = Object.entries(portableModules)
  const code = [
    ...modules.map(([, name], index) => `import * as module${index} from ${JSON.stringify(ownModule(name))}`),
    `const lightconeModules = Object.freeze({ ${modules.map(([id], index) => `${JSON.stringify(id)}: module${index}`).join(', ')} })`,
    `import { graded } from ${JSON.stringify(ownModule('course/graded'))}`,
    `import { liveScenario } from ${JSON.stringify(ownModule('explore/recording/live-scenario'))}`,
    'const printed = []',
    `const print = (...values) => printed.length < ${mostPrinted} && printed.push(values.map(asText).join(' '))`,
    "const asText = (value) => (typeof value === 'string' ? value : JSON.stringify(value))",
    'const console = { debug: print, error: print, info: print, log: print, warn: print }',
    'Object.assign(globalThis, { lightconeModules, graded, liveScenario, printed, console })',
  ].join('\n')
  return await packed(code, [], isSmall)
}

/** The judge of an exercise without an answer, as a script that sets the globals `judged` and `worlds`. */
export async function packedJudge(judge: string, grading: Grading): Promise<string> {
  const code = [
    `import exercise from ${JSON.stringify(judge)}`,
    `globalThis.judged = (answer) => graded(exercise, answer, ${JSON.stringify(grading)})`,
    'globalThis.worlds = exercise.worlds',
  ].join('\n')
  return await packed(code, [answerIn(judge, '')], true)
}

/** The program of the process in which attempts run. */
export async function packedCell(): Promise<string> {
  const build = await rolldown({ input: ownModule('learn/grading/sandbox-process'), platform: 'node' })
  const { output } = await build.generate({ format: 'es' })
  await build.close()
  return output[0].code
}

/**
 * An answer and its judge, as a script whose value is the attempt as JSON.
 * @throws Error that says what of the answer does not parse, or what it must not import.
 */
export async function packedAttempt(judge: string, answer: string, grading: Grading): Promise<string> {
  const code = [
    `import exercise from ${JSON.stringify(judge)}`,
    `import * as answer from '${answerName}'`,
    `verdict = graded(exercise, answer, ${JSON.stringify(grading)})`,
  ].join('\n')
  const script = await packed(code, [answerIn(judge, answer)])
  return `(() => {
const { graded, printed, JSON, String } = globalThis
${untouchable}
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
 * An answer runs among the judge's own tools, and could make its failure a success by changing them. (Errors are left: the
 * engine's have names of their own.)
 */
const untouchable = `
for (const one of [
  ...[Object, Function, Array, String, Number, Boolean, Symbol, BigInt, RegExp, Promise, Map, Set, WeakMap, WeakSet],
  ...[Uint8Array, Int32Array, Uint32Array, Float64Array, Object.getPrototypeOf(Int32Array)],
]) {
  Object.freeze(one)
  Object.freeze(one.prototype)
}
for (const one of [JSON, Math, Reflect]) Object.freeze(one)`

/** Names of functions are in what users read. */
const smaller = {
  compress: { keepNames: { function: true, class: true } },
  mangle: { keepNames: true },
}

/** How many lines an attempt may print. */
const mostPrinted = 100

const entry = '\0entry'
const answerName = 'your-file.ts'

function answerIn(judge: string, text: string): RolldownPluginOption {
  const folder = resolve(dirname(judge), '../..')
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
        throw new Error(`The judge imports ${id}, which is not in the course.`)
      return null
    },
    load: (id) => (id === answerName ? { code: text, moduleType: 'ts' } : null),
  }
}

async function packed(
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
    const { output } = await build.generate({ format: 'iife', globals, minify: isSmall && smaller })
    return output[0].code
  } catch (error) {
    throw new Error(sentenceOf(error as BuildError))
  } finally {
    await build.close()
  }
}
