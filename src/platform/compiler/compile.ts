// Compiles one file with TypeScript, using the options in its tsconfig.json. Types are not checked.
// The target is always ES2022, so `async` stays native. An older target would change only the
// semantics of class fields, and `useDefineForClassFields` preserves those.
import { resolve } from 'node:path'
import type ts from 'typescript-6'
import { withCache } from './cache.ts'
import { type InputTracker, isTypeScript } from './files.ts'
import { scanModule } from './module-scanner.ts'
import type { ModuleSyntax } from './module-syntax.ts'
import { type Aliases, resolveInProject } from './resolve.ts'
import {
  hoistImports,
  replaceImportExpressions,
  suspendAtImports,
  type Transformer,
  unwrapNamespaceImports,
} from './transformers.ts'
import { type Project, readProject } from './tsconfig.ts'
import { type TypeScript, withTypeScript } from './typescript.ts'

/**
 * The output format for an ES module.
 * - `await`, `yield`: a function body that suspends at each static import with that keyword. It
 *   needs the variables `$lcExports`, `$lcObject`, `$lcImport` and `$meta`, which stand for
 *   `exports`, `Object`, `import()` and `import.meta`; `await` also needs `$lcLink`, which loads a
 *   static import. With `yield`, files compiled to CommonJS also suspend at their static imports.
 *   Programs use `await`, and scenarios `yield`.
 * - `bundle`: an ES module, as input for a bundler.
 */
export type Output = 'await' | 'yield' | 'bundle'

export interface CompiledFile
  extends Pick<ModuleSyntax, 'hasTopLevelAwait' | 'importedNames' | 'staticImports'> {
  readonly code: string
  /** The `mappings` of its source map. */
  readonly mappings: string
  /** True for an ES module, false for CommonJS. */
  readonly isModule: boolean
  /**
   * Whether a default import from CommonJS honours `__esModule`, as in bundlers and unlike in Node.
   */
  readonly honoursEsModule: boolean
  /** The `paths` and `baseUrl` of the file's `tsconfig.json`. */
  readonly aliases: Aliases | null
}

/** A syntax error in a source file. */
export class CompileError extends SyntaxError {
  readonly path: string
  /** One-based, as is `column`. */
  readonly line: number
  readonly column: number

  constructor(message: string, path: string, line: number, column: number) {
    super(message)
    this.path = path
    this.line = line
    this.column = column
    this.stack = `SyntaxError: ${message}\n    at ${path}:${line}:${column}`
  }
}

/**
 * Compiles a file, or returns the cached result.
 * @param text compiled in place of the file's content
 * @throws SyntaxError if the file or its configuration is invalid.
 */
export function compileCached(path: string, output: Output, text?: string): CompiledFile {
  const key = [path, output, text].join('\n')
  return withCache(key, (inputs) => compile(path, text ?? readSource(path, inputs), output, inputs))
    .value
}

/** @throws Error if there is no such file. */
export function readSource(path: string, inputs: InputTracker): string {
  const text = inputs.read(path)
  if (text === undefined) throw new Error(`Cannot find the file ${path}`)
  return text
}

/**
 * Like {@link compileCached}, but uncached, for callers that manage their own cache entry.
 * @param forceModule treat the file as an ES module regardless of its configuration
 */
export function compile(
  path: string,
  text: string,
  output: Output,
  inputs: InputTracker,
  forceModule = false,
): CompiledFile {
  if (path.endsWith('.json')) return compileJson(text)
  return withTypeScript((ts) => {
    const source = text.replace(/^#!/, '//')
    const project = readProject(ts, path, inputs, output === 'await')
    const syntax = scanModule(ts, toCompilerName(path), source)
    const isModule = forceModule || isEsModule(path, syntax, project, inputs)
    const options = createOptions(ts, project, syntax, isModule, output)
    const program = createProgram(ts, { path, source, aliases: project.aliases }, options, inputs)
    const file = program.getSourceFile(toCompilerName(path))!
    const [diagnostic] = program.getSyntacticDiagnostics(file)
    if (diagnostic !== undefined) {
      const { line, character } = file.getLineAndCharacterOfPosition(diagnostic.start)
      throw new CompileError(
        ts.flattenDiagnosticMessageText(diagnostic.messageText, ' '),
        path,
        line + 1,
        character + 1,
      )
    }

    const before: Transformer[] = []
    const after: Transformer[] = []
    if (output !== 'bundle') {
      // With `module: commonjs`, TypeScript itself turns import() into require().
      const isRequire = !isModule && project.modules === 'commonjs' && !project.hasTwoFormats
      if (syntax.hasImportMeta || (syntax.hasDynamicImport && !isRequire))
        before.push(replaceImportExpressions(ts))
      if (isModule) before.push(hoistImports(ts))
      else if (project.hasRawNamespaces) after.push(unwrapNamespaceImports(ts))
      if (isModule || (output === 'yield' && syntax.staticImports.length > 0))
        after.push(suspendAtImports(ts, output))
    }
    let code = ''
    let mappings = ''
    const write = (name: string, content: string) => {
      if (name.endsWith('.map')) mappings = JSON.parse(content).mappings
      else code = content.replace(/\/\/# sourceMappingURL=.*$/, '')
    }
    program.emit(file, write, undefined, false, { before, after })
    const { hasTopLevelAwait, importedNames, staticImports } = syntax
    const honoursEsModule = project.modules !== 'node'
    return {
      code,
      mappings,
      isModule,
      honoursEsModule,
      hasTopLevelAwait,
      importedNames,
      staticImports,
      aliases: project.aliases,
    }
  })
}

function compileJson(text: string): CompiledFile {
  const code = `module.exports=JSON.parse(${JSON.stringify(text)})`
  const syntax = { isModule: false, hasTopLevelAwait: false, importedNames: {}, staticImports: [] }
  return { code, mappings: '', ...syntax, honoursEsModule: false, aliases: null }
}

function isEsModule(
  path: string,
  syntax: ModuleSyntax,
  { modules }: Project,
  inputs: InputTracker,
): boolean {
  // These cannot run as CommonJS, whatever the configuration says.
  if (syntax.hasTopLevelAwait || syntax.hasImportMeta) return true
  if (syntax.hasExportEquals || /\.c[jt]s$/.test(path)) return false
  if (/\.m[jt]s$/.test(path) || (!isTypeScript(path) && syntax.hasImportOrExport)) return true
  if (modules !== 'node') return modules === 'esm'
  return inputs.readNearestField('package.json', path, 'type') === 'module'
}

function createOptions(
  ts: TypeScript,
  { options }: Project,
  syntax: ModuleSyntax,
  isModule: boolean,
  output: Output,
): ts.CompilerOptions {
  // Decorator metadata depends on what an imported type is: an enum becomes String or Number.
  const needsImportedTypes = options.emitDecoratorMetadata === true && syntax.hasDecorators
  return {
    jsx: ts.JsxEmit.ReactJSX,
    ...options,
    // Without the option, TypeScript would drop these decorators and report only a type error.
    ...(syntax.hasLegacyDecorators && { experimentalDecorators: true }),
    target: ts.ScriptTarget.ES2022,
    module: output === 'bundle' ? ts.ModuleKind.Preserve : ts.ModuleKind.CommonJS,
    moduleDetection: isModule ? ts.ModuleDetectionKind.Force : ts.ModuleDetectionKind.Legacy,
    // The loaders already pass namespace objects to ES modules, so no interop helpers are needed.
    ...(isModule && { esModuleInterop: false }),
    isolatedModules: !needsImportedTypes,
    noResolve: !needsImportedTypes,
    preserveConstEnums: true,
    // Bundlers need the `@__PURE__` annotations in comments.
    removeComments: output !== 'bundle',
    newLine: ts.NewLineKind.LineFeed,
    sourceMap: true,
    allowJs: true,
    outDir: '/lightcone-output',
    noCheck: true,
    noLib: true,
    types: [],
  }
}

/** TypeScript derives the module format from `.mts` and `.cts`; here `isEsModule` decides it. */
function toCompilerName(path: string): string {
  return path.replaceAll('\\', '/').replace(/(?<!\.(js|tsx?))$/, isTypeScript(path) ? '.ts' : '.js')
}

/** A minimal standard library: only the declarations that decorator metadata needs. */
const minimalLibrary = {
  name: '/lightcone.d.ts',
  text: 'interface Array<T> {} interface ReadonlyArray<T> {}',
}

interface RootFile {
  readonly path: string
  readonly source: string
  readonly aliases: Aliases | null
}

/**
 * Creates a TypeScript program for one file. Unless `noResolve` is set, it also includes the
 * project files that the file imports and their re-exports. Following all imports would take
 * quadratic time.
 */
function createProgram(
  ts: TypeScript,
  root: RootFile,
  options: ts.CompilerOptions,
  inputs: InputTracker,
): ts.Program {
  const rootName = toCompilerName(root.path)
  const texts = new Map([
    [rootName, root.source],
    [minimalLibrary.name, minimalLibrary.text],
  ])
  const resolveLiteral = (literal: ts.StringLiteralLike, from: string) => {
    const isFollowed =
      !options.noResolve && (from === rootName || ts.isExportDeclaration(literal.parent))
    const path = isFollowed
      ? resolveInProject(literal.text, { path: resolve(from), aliases: root.aliases })
      : null
    if (path === null || !isTypeScript(path)) return { resolvedModule: undefined }
    const resolvedFileName = toCompilerName(path)
    if (!texts.has(resolvedFileName)) texts.set(resolvedFileName, readSource(path, inputs))
    return { resolvedModule: { resolvedFileName, extension: ts.Extension.Ts } }
  }
  return ts.createProgram([rootName, minimalLibrary.name], options, {
    getSourceFile(name, parsing) {
      const text = texts.get(name)
      return text === undefined
        ? undefined
        : removeRepeatedStatements(ts, ts.createSourceFile(name, text, parsing))
    },
    resolveModuleNameLiterals: (literals, from) =>
      literals.map((literal) => resolveLiteral(literal, from)),
    fileExists: (name) => texts.has(name),
    readFile: (name) => texts.get(name),
    writeFile: () => undefined,
    getDefaultLibFileName: () => minimalLibrary.name,
    getCurrentDirectory: () => '/',
    getCanonicalFileName: (name) => name,
    useCaseSensitiveFileNames: () => true,
    getNewLine: () => '\n',
  })
}

/**
 * TypeScript 6.0 parses a top-level `await { … }` twice (`reparseTopLevelAwait`), and may append
 * statements of its first attempt, which would then run again.
 */
function removeRepeatedStatements(ts: TypeScript, file: ts.SourceFile): ts.SourceFile {
  const distinct: ts.Statement[] = []
  for (const statement of file.statements)
    if (statement.pos >= (distinct.at(-1)?.end ?? 0)) distinct.push(statement)
  if (distinct.length === file.statements.length) return file
  const statements = ts.setTextRange(ts.factory.createNodeArray(distinct), file.statements)
  return Object.assign(file, { statements })
}
