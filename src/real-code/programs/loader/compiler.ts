// Turns a file of a Node.js program into a function. TypeScript and ES modules go through the
// compiler first. All code is then lowered (rewritten), so that it uses the globals and the event
// loop of its emulated process.

import { readdirSync, readFileSync } from 'node:fs'
import inspector from 'node:inspector'
import { join } from 'node:path'
import { runInThisContext } from 'node:vm'
// Not required on demand, which fails under Yarn Plug'n'Play.
import { parseSync } from 'rolldown/utils'
import { isSource, withCache } from '../../../platform/compiler/cache.ts'
import {
  type CompiledFile,
  CompileError,
  compile,
  readSource,
} from '../../../platform/compiler/compile.ts'
import {
  findFolderWith,
  hashText,
  type InputHashes,
  InputTracker,
  isInstalled,
  isTypeScript,
  libraryRequire,
} from '../../../platform/compiler/files.ts'
import { scriptMaps } from '../../../platform/compiler/script-maps.ts'
import {
  createPositionMap,
  findPosition,
  type Position,
} from '../../../platform/compiler/source-map.ts'
import { getOrCreate } from '../../../simulator/data/collections.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import { toProgramUrl } from '../../../simulator/kernel/stack-frames.ts'
import { withoutDeterminismGuard } from '../../../simulator/simulation/determinism-guard.ts'
import { undoShift } from './column-shifts.ts'
import { canCompileAsLiteral } from './json-literal.ts'
import { type Lowered, lower, moduleParameters } from './lowering.ts'
import { lowerModule } from './module-lowering.ts'
import { getChildren, type SyntaxNode } from './syntax.ts'

/** The serializable result of compiling and lowering a file, as stored in the cache. */
interface Translated extends Lowered, Partial<Omit<CompiledFile, 'code'>> {
  /** The text of a JSON file, to run in place of `code`, which stays a part of a program's hash. */
  readonly jsonLiteral?: string
}

/** A file that is ready to be run by any number of processes. */
export interface Compiled extends Translated {
  /** Hashes of the files that it was compiled from. */
  readonly inputs: InputHashes
  /** The hash of the real file's text; empty for text that a process has supplied. */
  readonly textHash: string
  /** For an ES module, a generator function that yields its imports and awaited values. */
  readonly run: (...parameters: unknown[]) => unknown
  /** Maps a position in `run` to the source. */
  readonly findSource: (position: Position) => Position
}

/** Identifies the lowering code in cache keys. A built module has its hash in its name. */
const loweringVersion = isSource
  ? readdirSync(new URL('.', import.meta.url))
      .map((file) => hashText(readFileSync(new URL(file, import.meta.url), 'utf8')))
      .join()
  : import.meta.url

/**
 * @param forceModule compile as an ES module even if the configuration says CommonJS
 * @throws UsageError for a syntax error in the file or its tsconfig.json.
 */
export function compileProgramFile(path: string, forceModule = false): Compiled {
  try {
    const { value, inputs } = withCache(`${loweringVersion}\n${path}\n${forceModule}`, (read) => {
      const text = readSource(path, read)
      const isLiteral = path.endsWith('.json') && canCompileAsLiteral(text)
      return {
        ...translate(path, text, read, forceModule),
        ...(isLiteral && { jsonLiteral: text }),
        textHash: hashText(text),
      }
    })
    return link(path, value, inputs)
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error
    const line = error instanceof CompileError ? `:${error.line}` : ''
    throw new UsageError(
      `Expected JavaScript or TypeScript in ${path}${line}, but: ${error.message}`,
    )
  }
}

/**
 * Compiles CommonJS text that stands for the file at `path`.
 * @throws SyntaxError if the text is not valid.
 */
export function compileScript(path: string, text: string): Compiled {
  const source = text.replace(/^#!/, '//')
  const { program, error } = parse(source, 'commonjs')
  if (error !== undefined) throw new SyntaxError(error.message)
  return link(path, lower(source, program, { isStrict: false }), {})
}

/**
 * Compiles a file of a simulated disk, as if it were at `path`.
 * @throws SyntaxError if the text is not valid.
 */
export function compileWrittenFile(path: string, text: string): Compiled {
  const translateText = (read: InputTracker) => translate(path, text, read, false)
  if (!isInstalled(path)) return link(path, translateText(new InputTracker()), {})
  // Every start compiles an amended file of `readable-stream`.
  return link(
    path,
    withCache(`${loweringVersion}\n${path}\n${hashText(text)}`, translateText).value,
    {},
  )
}

/** Turns lowered code into a function. */
function link(path: string, translated: Translated, inputs: InputHashes): Compiled {
  // `mappings` is the compiler's source map, and `shifts` records how lowering moved the code.
  const { mappings, shifts, isModule, jsonLiteral } = translated
  const code = jsonLiteral === undefined ? translated.code : `module.exports=${jsonLiteral}`
  const map = mappings === undefined ? null : createPositionMap(path, mappings)
  // The extra block lets an ES module declare its own `require` or `__dirname`.
  const [opening, closing] = isModule
    ? [`(function*(${moduleParameters}){"use strict";{`, '\n}})']
    : [`(function(${moduleParameters}){`, '\n})']
  const undoLowering = ({ line, column }: Position) => {
    const indent = line === 1 && isModule ? opening.length : 0
    return undoShift(shifts, { line, column: column - indent })
  }
  const findSource = (position: Position) => {
    const unshifted = undoLowering(position)
    return map?.find(unshifted) ?? unshifted
  }
  scriptMaps.set(toProgramUrl(path), { mappings, undoLowering })
  const comments = map === null || isInstalled(path) ? [] : [map.toComment()]
  // Coverage tools would apply the offsets of the lowered code to the file, and report lines that
  // never ran as covered. They skip a script whose URL is not a file's; a debugger needs the path.
  if (inspector.url() === undefined) comments.push(`//# sourceURL=${toProgramUrl(path)}`)
  const run = runInThisContext([opening + code + closing, ...comments].join('\n'), {
    filename: path,
  })
  return { textHash: '', ...translated, inputs, findSource, run }
}

/**
 * Lowers the text of an `eval`. Text that is not valid is returned as it is, for `eval` to reject.
 * @param isDirect whether it can see the caller's variables, which must not be taken for globals
 */
export function lowerEvalText(text: string, isDirect: boolean): string {
  return withoutDeterminismGuard(() => {
    const { program, error } = parse(text, 'commonjs')
    return error ? text : lower(text, program, { isStrict: false, hasOuterScope: isDirect }).code
  })
}

/** Returns the text of an async function with the parameters and statements of a lowered one. */
export function formatAsyncFunction(generatorText: string): string {
  const head = 'function* lowered'
  const source = head + generatorText.slice(generatorText.indexOf('('))
  const { program } = withoutDeterminismGuard(() => parse(source, 'commonjs'))
  const bodyStart = getChildren(program)[0]!.body.start
  const parameters = source.slice(head.length, bodyStart)
  return `async function${parameters}{return $lc.spawn(function*()${source.slice(bodyStart)},this,arguments)}`
}

const NativeAsyncFunction = (async () => {}).constructor as FunctionConstructor
const functionCache = new Map<string, Compiled['run']>()
const MAX_CACHED_FUNCTIONS = 10_000

/**
 * Compiles `new Function(...texts)`, or its async form, for use by any process.
 * @throws SyntaxError if `new Function` would.
 */
export function compileFunction(texts: readonly string[], isAsync = false): Compiled['run'] {
  const key = JSON.stringify([isAsync, texts])
  return getOrCreate(functionCache, key, () => {
    if (functionCache.size === MAX_CACHED_FUNCTIONS) functionCache.clear()
    const source = `return ${new (isAsync ? NativeAsyncFunction : Function)(...texts)}`
    const { code } = withoutDeterminismGuard(() =>
      lower(source, parse(source, 'commonjs').program, { isStrict: false }),
    )
    return new Function('$lc', '$global', '$declared', '$lcLink', code) as Compiled['run']
  })
}

function translate(
  path: string,
  text: string,
  inputs: InputTracker,
  forceModule: boolean,
): Translated {
  const source = text.replace(/^#!/, '//')
  if (path.endsWith('.json')) {
    const { code } = compile(path, source, 'await', inputs)
    return { code, dependencies: [], hasComputedDependencies: false, shifts: [] }
  }
  const isOwn = !isInstalled(path)
  if (mayBeScript(path, inputs)) {
    const script = parse(source, 'commonjs')
    if (script.error === undefined && !script.hasModuleSyntax)
      return lower(source, script.program, { isStrict: false, tracksShifts: isOwn, isOwn })
  }
  if (!isOwn && /\.m?js$/.test(path)) {
    const module = parse(source, 'module')
    const lowered = module.error === undefined ? lowerModule(source, module.program) : null
    if (lowered !== null) return lowered
  }
  const compiled = compile(path, source, 'await', inputs, forceModule)
  const { program, error } = parse(compiled.code, compiled.isModule ? 'module' : 'commonjs')
  if (error === undefined)
    return {
      ...compiled,
      ...lower(compiled.code, program, { isStrict: compiled.isModule, tracksShifts: true, isOwn }),
    }
  const generated = findPosition(compiled.code, error.labels.at(-1)?.start ?? 0)
  const { line, column } = createPositionMap(path, compiled.mappings).find(generated)
  throw new CompileError(error.message, path, line, column)
}

/** Whether the file may be plain CommonJS, judging by its extension and its package's `type`. */
function mayBeScript(path: string, inputs: InputTracker): boolean {
  if (!path.endsWith('.js')) return !isTypeScript(path) && !path.endsWith('.mjs')
  if (!isInstalled(path)) return inputs.readNearestField('package.json', path, 'type') !== 'module'
  // Do not track this package.json as a cache input: it would be reread for every file of the
  // package.
  const folder = findFolderWith('package.json', path)
  return (
    folder === null ||
    !isInstalled(folder) ||
    libraryRequire(join(folder, 'package.json')).type !== 'module'
  )
}

function parse(source: string, sourceType: 'module' | 'commonjs') {
  const result = parseSync('file.js', source, {
    sourceType,
    showSemanticErrors: true,
    preserveParens: true,
  })
  // Each part of the result is converted from native memory when it is first read.
  return {
    error: result.errors[0],
    get program() {
      return result.program as unknown as SyntaxNode
    },
    get hasModuleSyntax() {
      return result.module.hasModuleSyntax
    },
  }
}
