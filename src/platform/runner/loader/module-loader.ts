// Runs users' scenario files. This loader compiles and runs a project's own files and all
// TypeScript; Node loads the JavaScript of packages. A compiled file with static imports is a
// generator that yields each import's specifier, so `import` can drive it asynchronously and
// `require` synchronously.

import { realpathSync } from 'node:fs'
import Module from 'node:module'
import { dirname } from 'node:path'
import { pathToFileURL } from 'node:url'
import { isModuleNamespaceObject } from 'node:util/types'
import { runInThisContext } from 'node:vm'
import { getField } from '../../../simulator/data/kind.ts'
import { withoutDeterminismGuard } from '../../../simulator/simulation/determinism-guard.ts'
import { type CompiledFile, CompileError, compileCached } from '../../compiler/compile.ts'
import { isInstalled, isTypeScript, libraryRequire } from '../../compiler/files.ts'
import { reportInput } from '../../compiler/input-reports.ts'
import { createNamespace, type Exports, wrapCommonJs } from '../../compiler/namespace.ts'
import { type ImportKind, resolveInProject, resolveModule } from '../../compiler/resolve.ts'
import { scriptMaps } from '../../compiler/script-maps.ts'
import { createPositionMap, findPosition } from '../../compiler/source-map.ts'
import { importLightcone, preloadEntryPoints } from './library-imports.ts'
import { findSourcePosition, registerSourceMap } from './stack-traces.ts'

/** A module that is being or has been evaluated. It doubles as the CommonJS `module` object. */
export interface LoadedModule {
  readonly filename: string
  readonly compiled: CompiledFile
  exports: Exports
  loaded: boolean
  /** Settles when an asynchronous evaluation ends. */
  evaluation?: Promise<void>
  /** The module whose evaluation this one waits for. */
  waitingFor?: LoadedModule | undefined
  namespace?: Exports
}

type Body = Generator<string, void, unknown> | AsyncGenerator<string, void, unknown>

/** A resolved specifier. `isNative` is true if Node.js loads the file instead of this loader. */
interface Target {
  readonly path: string
  readonly isNative: boolean
}

/** Evaluates each file at most once. A new loader starts with fresh module state. */
export class ModuleLoader {
  private readonly modules: Record<string, LoadedModule | undefined>

  constructor(
    /** The module cache, by path. */
    modules: Record<string, LoadedModule | undefined> = Object.create(null),
  ) {
    this.modules = modules
  }

  /** Runs a file unless it has been run, and returns its namespace. */
  async importFile(path: string): Promise<Exports> {
    return getNamespace(await this.evaluate(realpathSync(path), null), true, true)
  }

  /** The compiled code of all files that have been run, in a fixed order. */
  listCode(): string[] {
    return Object.values(this.modules)
      .map((module) => module?.compiled.code ?? '')
      .sort()
  }

  /** @param importer the module that waits for this one in a static import */
  private async evaluate(path: string, importer: LoadedModule | null): Promise<LoadedModule> {
    const cached = this.modules[path]
    const module = cached ?? this.create(path)
    // In an import cycle, the importer continues with the exports defined so far.
    for (let other = cached; other !== undefined; other = other.waitingFor)
      if (other === importer) return module
    if (importer !== null) importer.waitingFor = module
    try {
      if (cached === undefined) module.evaluation = this.runAsync(module)
      await module.evaluation
    } finally {
      if (importer !== null) importer.waitingFor = undefined
    }
    return module
  }

  private async runAsync(module: LoadedModule): Promise<void> {
    try {
      if (process.versions.pnp !== undefined) await preloadEntryPoints(module.compiled.code)
      const body = this.start(module)
      for (let step = await body?.next(); step?.done === false;) {
        // Wrapped in an array, because a namespace that exports `then` would be treated as a
        // promise.
        const [namespace] = await (module.compiled.isModule
          ? this.importAsync(step.value, module, true)
          : this.requireAsync(step.value, module))
        this.checkImportedNames(step.value, module, namespace)
        step = await body!.next(namespace)
      }
      module.loaded = true
    } finally {
      if (!module.loaded) delete this.modules[module.filename]
    }
  }

  private evaluateSync(path: string): LoadedModule {
    const cached = this.modules[path]
    if (cached !== undefined) return cached
    const module = this.create(path)
    try {
      if (module.compiled.hasTopLevelAwait)
        throw new Error(`${path} has a top-level await, so require() cannot load it; use import.`)
      const body = this.start(module) as Generator<string, void, unknown> | undefined
      for (let step = body?.next(); step?.done === false;) {
        const namespace = module.compiled.isModule
          ? this.importSync(step.value, module)
          : this.requireSync(step.value, module)
        this.checkImportedNames(step.value, module, namespace)
        step = body!.next(namespace)
      }
      module.loaded = true
    } finally {
      if (!module.loaded) delete this.modules[path]
    }
    return module
  }

  /** @throws CompileError if a module uses a name that a compiled module does not export. */
  private checkImportedNames(specifier: string, from: LoadedModule, namespace: unknown): void {
    const name = listReadNames(specifier, from.compiled).find((it) => !(it in Object(namespace)))
    if (name === undefined || importLightcone(specifier, null) !== undefined) return
    const { path } = findTarget(specifier, from, from.compiled.isModule ? 'import' : 'require')
    const { loaded, compiled, exports } = this.modules[path] ?? {}
    // A module in an import cycle, or one of CommonJS, may still add exports.
    if (!loaded || !exports?.__esModule || !(compiled?.isModule || isTypeScript(path))) return
    const { line, column } = locateImport(specifier, from)!
    const message = `The requested module '${specifier}' does not provide an export named '${name}'`
    throw new CompileError(message, from.filename, line, column)
  }

  private async importAsync(
    specifier: string,
    from: LoadedModule,
    isStatic: boolean,
  ): Promise<[Exports]> {
    const names = isStatic ? listUsedNames(specifier, from.compiled) : null
    // `undefined` unless the specifier names this library.
    const lightconeExports = importLightcone(specifier, names)
    if (lightconeExports !== undefined) return [lightconeExports]
    const { path, isNative } = findTarget(specifier, from, 'import')
    const { honoursEsModule } = from.compiled
    if (!isNative)
      return [
        getNamespace(
          await this.evaluate(path, isStatic ? from : null),
          names === null,
          honoursEsModule,
        ),
      ]
    if (/\.(json|node)$/.test(path)) return [this.importSync(specifier, from)]
    const namespace = await import(
      /* @vite-ignore */ path === specifier ? path : pathToFileURL(path).href
    )
    // Node detects the named exports of CommonJS by scanning its source, which misses some.
    const script = libraryRequire.cache[path]
    const isScript = script !== undefined && !isModuleNamespaceObject(script.exports)
    return [isScript ? wrapCommonJs(script.exports, honoursEsModule) : namespace]
  }

  private importSync(specifier: string, from: LoadedModule): Exports {
    const names = listUsedNames(specifier, from.compiled)
    const lightconeExports = importLightcone(specifier, names)
    if (lightconeExports !== undefined) return lightconeExports
    const { path, isNative } = findTarget(specifier, from, 'import')
    const { honoursEsModule } = from.compiled
    if (!isNative) return getNamespace(this.evaluateSync(path), names === null, honoursEsModule)
    const exports = libraryRequire(path)
    return isModuleNamespaceObject(exports) ? exports : wrapCommonJs(exports, honoursEsModule)
  }

  private requireSync(specifier: string, from: LoadedModule): unknown {
    const lightconeExports = importLightcone(specifier, listUsedNames(specifier, from.compiled))
    if (lightconeExports !== undefined) return lightconeExports
    const { path, isNative } = findTarget(specifier, from, 'require')
    return isNative ? libraryRequire(path) : this.evaluateSync(path).exports
  }

  /** A static import in CommonJS: a `require` that can wait for a top-level await. */
  private async requireAsync(specifier: string, from: LoadedModule): Promise<[unknown]> {
    const lightconeExports = importLightcone(specifier, listUsedNames(specifier, from.compiled))
    if (lightconeExports !== undefined) return [lightconeExports]
    const { path, isNative } = findTarget(specifier, from, 'require')
    if (!isNative) return [(await this.evaluate(path, from)).exports]
    try {
      return [libraryRequire(path)]
    } catch (error) {
      if ((error as NodeJS.ErrnoException | null)?.code !== 'ERR_REQUIRE_ASYNC_MODULE') throw error
      return [createNamespace(await import(/* @vite-ignore */ pathToFileURL(path).href))]
    }
  }

  private create(filename: string): LoadedModule {
    // A running simulation traps globals such as `Date.now`, which the compiler needs.
    const compiled = withoutDeterminismGuard(() => compileCached(filename, 'yield'))
    const module = { filename, compiled, exports: {}, loaded: false }
    this.modules[filename] = module
    return module
  }

  /**
   * Starts a module. Returns its generator if it has static imports or is an ES module, and
   * otherwise runs it to completion.
   */
  private start(module: LoadedModule): Body | undefined {
    const { filename, exports, compiled } = module
    const resolve = (specifier: string, kind: ImportKind) =>
      findTarget(specifier, module, kind).path
    const meta = {
      url: pathToFileURL(filename).href,
      filename,
      dirname: dirname(filename),
      env: process.env,
      resolve: (specifier: string) =>
        Module.isBuiltin(specifier) ? specifier : pathToFileURL(resolve(specifier, 'import')).href,
    }
    // The compiler's output refers to the `$` variables: `$lcImport` replaces `import()`, `$meta()`
    // replaces `import.meta`, and `$lcExports` and `$lcObject` are aliases that user code cannot
    // shadow.
    const variables = {
      exports,
      module,
      require: Object.assign((specifier: string) => this.requireSync(specifier, module), {
        resolve: (specifier: string) => resolve(specifier, 'require'),
        cache: this.modules,
      }),
      __filename: filename,
      __dirname: meta.dirname,
      $lcExports: exports,
      $lcObject: Object,
      $lcImport: (specifier: unknown) =>
        Promise.resolve(String(specifier))
          .then((text) => this.importAsync(text, module, false))
          .then(([namespace]) => namespace),
      $meta: () => meta,
    }
    const body = createFunction(module, Object.keys(variables))(...Object.values(variables))
    Object.assign(module, { id: filename, path: meta.dirname, require: variables.require })
    const result = body.call(compiled.isModule ? undefined : exports)
    return isGenerator(compiled) ? (result as Body) : undefined
  }
}

function isGenerator({ isModule, staticImports }: CompiledFile): boolean {
  return isModule || staticImports.length > 0
}

/** Wraps the code in an inner function, so that it may redeclare any of the parameters. */
function createFunction(
  { filename, compiled }: LoadedModule,
  parameters: readonly string[],
): (...values: unknown[]) => () => unknown {
  const { code, mappings, hasTopLevelAwait } = compiled
  const map = createPositionMap(filename, mappings)
  registerSourceMap(filename, map)
  scriptMaps.set(filename, { mappings })
  const keyword = `${hasTopLevelAwait ? 'async ' : ''}function${isGenerator(compiled) ? '*' : ''}`
  try {
    return runInThisContext(`(${parameters}) => ${keyword} () {${code}\n}\n${map.toComment()}`, {
      filename,
    })
  } catch (error) {
    // An error that only V8 detects, such as a duplicate declaration. Node.js prefixes the stack
    // with the line number, the line and a caret.
    const [, line, indent] = /^.*:(\d+)\n.*\n(\s*)\^/.exec((error as Error).stack ?? '') ?? []
    if (line === undefined) throw error
    const position = map.find({ line: Number(line), column: indent!.length + 1 })
    throw new CompileError((error as Error).message, filename, position.line, position.column)
  }
}

/**
 * Resolves an import, and decides whether Node.js or this loader runs the file.
 * @throws Error if the specifier cannot be resolved.
 */
function findTarget(specifier: string, from: LoadedModule, kind: ImportKind): Target {
  const { filename, compiled } = from
  if (Module.isBuiltin(specifier) || specifier.startsWith('data:'))
    return { path: specifier, isNative: true }
  const importer = { path: filename, aliases: compiled.aliases }
  const projectPath = resolveInProject(specifier, importer)
  const path = projectPath ?? resolveModule(specifier, importer, kind)
  if (path === null) {
    const code = `${kind === 'import' ? 'ERR_' : ''}MODULE_NOT_FOUND`
    const error = Object.assign(new Error(`Cannot find module '${specifier}'`), { code })
    const position = locateImport(specifier, from)
    if (position) error.stack = `${error}\n    at ${filename}:${position.line}:${position.column}`
    throw error
  }
  const isProjectFile =
    (projectPath !== null || specifier.startsWith('#')) &&
    (!isInstalled(path) || isInstalled(filename))
  const isNative = !isTypeScript(path) && !(isProjectFile && /\.([cm]?js|json)$/.test(path))
  // A package of the same workspace is edited like the project's own files.
  if (isNative && !isInstalled(path)) reportInput(path, true)
  return { path, isNative }
}

/** A module that is suspended at a static import is not on the stack. */
function locateImport(specifier: string, { filename, compiled: { code } }: LoadedModule) {
  const offset = code.indexOf(`yield ${JSON.stringify(specifier)}`)
  return offset < 0 ? null : findSourcePosition(filename, findPosition(code, offset))
}

/** Lists the imports that are certainly values. A re-export or decorator metadata may be a type. */
function listReadNames(specifier: string, { code, importedNames }: CompiledFile): string[] {
  if (!getField(importedNames, specifier)) return []
  const link = `const (\\w+_\\d+) = [\\w(]*yield ${RegExp.escape(JSON.stringify(specifier))}`
  return [...code.matchAll(new RegExp(link, 'g'))].flatMap(([, variable]) => {
    const read = `(?<!default = |"undefined" && |typeof )\\b${variable}\\.([\\w$]+)(?![\\w$]|; } }\\))`
    return [...code.matchAll(new RegExp(read, 'g'))].map(([, name]) => name!)
  })
}

/**
 * Returns the imported names that remain after types are erased; `null` if any name may be used.
 */
function listUsedNames(
  specifier: string,
  { importedNames, code }: CompiledFile,
): readonly string[] | null {
  const names = getField(importedNames, specifier)
  return names?.filter((name) => new RegExp(`\\.${name.replace(/\W/g, '.')}\\b`).test(code)) ?? null
}

/**
 * Returns what an importer sees of a module. With `honoursEsModule`, a default import from CommonJS
 * respects `__esModule`, as in bundlers.
 * @param needsAllKeys whether the importer may enumerate the exports, rather than only read known
 *   names
 */
function getNamespace(
  module: LoadedModule,
  needsAllKeys: boolean,
  honoursEsModule: boolean,
): Exports {
  const { exports, compiled, loaded } = module
  if (!compiled?.isModule || !Object(exports).__esModule)
    return wrapCommonJs(exports, honoursEsModule)
  if (!needsAllKeys || !loaded) return exports
  module.namespace ??= createNamespace(exports)
  return module.namespace
}
