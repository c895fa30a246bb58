// The compiler of answers, for `learn`, `grade` and sites. It needs only TypeScript and the JavaScript
// built-ins, so that it runs in a sandbox and in a browser's worker.

import type ts from 'typescript-6'
import {
  createModuleExpression,
  describeForbiddenImport,
  ENTRY_FILE,
  EXTERNAL_MODULE,
} from './answer-expression.ts'
import { compileFile } from './compile-file.ts'

export interface CompileRequest {
  /** The source files by relative path. Only those that the entry file imports are compiled. */
  readonly files: Readonly<Record<string, string>>
  /** The name of the entry file in locations. */
  readonly entryName: string
  readonly isLab: boolean
  /** The entry points of lightcone that run in a sandbox. */
  readonly entryPoints: readonly string[]
}

export interface CompiledAnswer {
  /** The source of an `AnswerModule` function. */
  readonly expression: string
  /** The location in the answer of each line of `expression`, such as `index.ts:12`. */
  readonly locations: readonly (string | null)[]
  /** The entry points of lightcone that it imports. */
  readonly libraries: readonly string[]
  /** The paths of the files that it consists of. */
  readonly paths: readonly string[]
}

/**
 * Compiles an answer's files into one function that counts its steps.
 * @throws Error if the answer has a syntax error or a forbidden import, or exceeds a limit.
 */
export function compileAnswer(
  typeScript: typeof ts,
  { files, entryName, isLab, entryPoints }: CompileRequest,
): CompiledAnswer {
  const paths = [ENTRY_FILE]
  const libraries = new Set<string>()
  // The first line belongs to the wrapper.
  const locations: (string | null)[] = [null]
  let modules = '\n'
  const compile = (path: string, name: string) => {
    try {
      // No browser runs a lab, so it may use the whole stack of the sandbox.
      return compileFile(typeScript, files[path]!, { name, limitsCallDepth: !isLab })
    } catch (error) {
      throw new Error(`${path === ENTRY_FILE ? entryName : path}: ${(error as Error).message}`)
    }
  }
  // The loop also visits the paths that it adds.
  for (const path of paths) {
    const fileName = path.split('/').at(-1)!
    const name = fileName === ENTRY_FILE ? entryName : fileName
    const { lines, specifiers } = compile(path, name)
    const imports: [specifier: string, index: number][] = []
    for (const specifier of specifiers) {
      if (entryPoints.includes(specifier) || specifier === EXTERNAL_MODULE) libraries.add(specifier)
      else {
        const imported = resolveImport(specifier, path, files)
        if (!paths.includes(imported)) paths.push(imported)
        imports.push([specifier, paths.indexOf(imported)])
      }
    }
    // In a block, a function cannot be declared twice, as in a module.
    modules += `[${JSON.stringify(imports)}, function (exports, require, module) { {\n`
    modules += `${lines.map(({ text }) => text).join('')}} }],\n`
    locations.push(null)
    for (const { sourceLine } of lines)
      locations.push(sourceLine === null ? null : `${name}:${sourceLine}`)
    locations.push(null)
  }
  return {
    expression: createModuleExpression(modules),
    locations,
    libraries: [...libraries],
    paths,
  }
}

function resolveImport(specifier: string, importer: string, files: object): string {
  if (!specifier.startsWith('.')) throw new Error(describeForbiddenImport(specifier))
  const segments = importer.split('/').slice(0, -1)
  for (const segment of specifier.split('/')) {
    if (segment === '..' && segments.length > 0 && segments.at(-1) !== '..') segments.pop()
    else if (segment !== '.' && segment !== '') segments.push(segment)
  }
  const path = segments.join('/')
  const candidates = [path, path.replace(/\.js$/, '.ts'), `${path}.ts`, `${path}/${ENTRY_FILE}`]
  const found = candidates.find((candidate) => Object.hasOwn(files, candidate))
  if (found !== undefined) return found
  throw new Error(`It imports '${specifier}', which is not one of the answer's files.`)
}
