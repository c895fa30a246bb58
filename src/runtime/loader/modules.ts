// The module loader of an emulated process. CommonJS modules run as plain functions. An ES module
// is a generator that yields a promise for each import and `await`. The loader resumes it
// synchronously while its imports are already evaluated, and suspends it only for a real top-level
// await. Modules in a cycle never wait for each other.

import { readFileSync } from 'node:fs'
import { posix } from 'node:path'
import { createNamespace, type Exports, wrapCommonJs } from '../../compiler/namespace.ts'
import type { ImportKind } from '../../compiler/resolve.ts'
import { type Coroutine, track } from '../loop/coroutines.ts'
import {
  createPendingPromise,
  EmulatedPromise,
  rejectWith,
  resolveWith,
  whenSettled,
} from '../loop/promise.ts'
import { createStrictGlobal } from '../realm/strict-global.ts'
import { createAddonError, createCodedError } from '../system-error.ts'
import type { Compiled } from './compiler.ts'
import { type CommonJsModule, createModuleClass } from './module-class.ts'
import type { ExternalPackage, ProjectImage, SourceFile } from './project-image.ts'

export interface ModuleInstance extends CommonJsModule {
  readonly parent: ModuleInstance | null
  /** An ES module's namespace object, created when an importer needs all its exports. */
  namespace?: Exports
  /** Set once an ES module has suspended at an `await`. Settles when it finishes. */
  evaluation?: EmulatedPromise
  /** The module whose evaluation this one waits for. */
  waitingFor?: ModuleInstance | undefined
}

/** The result of an import. A static import continues with it synchronously if possible. */
interface ImportResult {
  readonly promise: EmulatedPromise
  readonly instance: ModuleInstance | undefined
  readonly namespace: unknown
}

/** What a set of modules runs in. */
interface ModuleEnvironment {
  /** The project's files, as the program sees them under `/app`. */
  readonly image: ProjectImage
  readonly global: object
  /** The helpers that code calls once the loader has rewritten it for the emulated process. */
  readonly runtime: object
  /** Returns a built-in module, or `undefined` for any other specifier. */
  getBuiltin(specifier: string): unknown
  /** The files that replace modules, by specifier without `node:`. */
  readonly replacements?: ReadonlyMap<string, SourceFile>
  /** Called before a file of a package outside the project runs. */
  onExternalPackage?(externalPackage: ExternalPackage): void
}

/** The modules that one process has loaded. */
export function createProgramModules(environment: ModuleEnvironment) {
  /** The files that have been resolved, by the path that the program sees. */
  const sources = new Map<string, SourceFile>()
  let main: ModuleInstance | null = null
  let lastImport: ImportResult | null = null

  const { global } = environment
  /** The process's `Module` class. */
  const moduleClass = createModuleClass({
    load: requireModule,
    resolveFilename: (specifier, parent, _isMain, options) =>
      resolveFilename(specifier, parent, options?.paths),
    runFile,
    compile: runText,
  })
  const cache = moduleClass._cache
  const defaultCompile = moduleClass.prototype._compile
  /** A proxy of `global` that throws a ReferenceError for missing properties. */
  const strictGlobal = createStrictGlobal(global)

  function load(source: SourceFile, parent: ModuleInstance | null = null): ModuleInstance {
    const { virtualPath, externalPackage } = source
    const cached = cache[virtualPath]
    if (cached !== undefined) return cached
    if (externalPackage !== null) environment.onExternalPackage?.(externalPackage)
    sources.set(virtualPath, source)
    const instance: ModuleInstance = new moduleClass(parent ? virtualPath : '.', parent)
    instance.filename = virtualPath
    main ??= instance
    cache[virtualPath] = instance
    try {
      const { _extensions: handlers } = moduleClass
      const handler = handlers[posix.extname(virtualPath)] ?? handlers['.js']!
      handler(instance, virtualPath)
      if (instance.evaluation === undefined) instance.loaded = true
    } catch (error) {
      delete cache[virtualPath]
      throw error
    }
    return instance
  }

  /** Returns the `require` function of a file, which need not exist. */
  function createRequire(filename: string): unknown {
    const source = getSource(filename)
    sources.set(source.virtualPath, source)
    return bindRequire(new moduleClass(source.virtualPath, null))
  }

  function bindRequire(module: CommonJsModule): unknown {
    const require = (specifier: string) => module.require(specifier)
    require.resolve = (specifier: string, options?: object) =>
      moduleClass._resolveFilename(specifier, module, false, options)
    require.cache = cache
    require.extensions = moduleClass._extensions
    require.main = main
    return require
  }

  function getSource(filename: string): SourceFile {
    const { image } = environment
    return sources.get(filename) ?? image.source(image.realPath(filename))
  }

  /** Runs a file, or hands its text to the hook that wants to transform it. */
  function runFile(module: CommonJsModule, filename: string): void {
    const source = getSource(filename)
    const { compiled } = source
    const isHooked = Reflect.get(module, '_compile') !== defaultCompile
    if (!isHooked || compiled.isModule || filename.endsWith('.json')) run(module, source, compiled)
    else Object(module)._compile(readFileSync(source.path, 'utf8'), filename)
  }

  function runText(module: CommonJsModule, text: string, filename: string): void {
    const source = getSource(filename)
    module.filename ||= filename
    run(module, source, source.compileText(text))
  }

  function run(instance: ModuleInstance, source: SourceFile, compiled: Compiled): void {
    const { virtualPath, folder } = source
    const { run, isModule, hasTopLevelAwait } = compiled
    const load = (specifier: unknown) => importModule(source, String(specifier), instance)
    // As in Node, `import()` evaluates the module asynchronously, after the calling code has
    // finished.
    const loadLater = (specifier: unknown) =>
      EmulatedPromise.resolve(String(specifier)).then((text) =>
        load(text).then((namespace) => namespace),
      )
    const resolve = (specifier: string) => `file://${find(source, specifier, 'import').virtualPath}`
    const meta = () => ({
      url: `file://${virtualPath}`,
      filename: virtualPath,
      dirname: folder,
      main: instance.parent === null,
      resolve,
    })
    const { exports } = instance
    const body = run.call(
      isModule ? undefined : exports,
      exports,
      bindRequire(instance),
      instance,
      virtualPath,
      folder,
      exports,
      Object,
      load,
      loadLater,
      meta,
      environment.runtime,
      global,
      strictGlobal,
    ) as Coroutine
    if (isModule) evaluate(instance, hasTopLevelAwait ? track(body, '') : body, 'next', undefined)
  }

  function requireModule(specifier: string, parent: CommonJsModule | null): unknown {
    const filename = moduleClass._resolveFilename(specifier, parent)
    const builtin = filename.startsWith('/') ? undefined : environment.getBuiltin(filename)
    if (builtin !== undefined) return builtin
    if (filename.endsWith('.node')) throw createAddonError(filename)
    const { exports, evaluation } = load(getSource(filename), parent ?? main)
    if (evaluation === undefined) return exports
    throw createCodedError(
      'ERR_REQUIRE_ASYNC_MODULE',
      `Expected import() for '${specifier}', which awaits, got require().`,
    )
  }

  /** @param folders where to resolve from, instead of the parent's folder */
  function resolveFilename(
    specifier: string,
    parent: CommonJsModule | null,
    folders?: readonly string[],
  ): string {
    const importer = getSource((parent ?? main!).filename)
    if (getBuiltin(importer, specifier) !== undefined) return specifier
    const bases = folders?.map((folder) => getSource(posix.resolve('/', folder, 'index.js')))
    const from = bases?.find((base) => base.resolve(specifier, 'require')) ?? bases?.[0] ?? importer
    const source = find(from, specifier, 'require')
    sources.set(source.virtualPath, source)
    return source.virtualPath
  }

  /** A replacement gets the original when it imports the module that it replaces. */
  function findReplacement(from: SourceFile, specifier: string): SourceFile | undefined {
    const replacement = environment.replacements?.get(specifier.replace(/^node:/, ''))
    return replacement === from ? undefined : replacement
  }

  function getBuiltin(from: SourceFile, specifier: string): unknown {
    return findReplacement(from, specifier) ? undefined : environment.getBuiltin(specifier)
  }

  function find(from: SourceFile, specifier: string, kind: ImportKind): SourceFile {
    const source = findReplacement(from, specifier) ?? from.resolve(specifier, kind)
    if (source !== null) return source
    throw createCodedError(
      `${kind === 'import' ? 'ERR_' : ''}MODULE_NOT_FOUND`,
      `Cannot find module '${specifier}' from ${from.virtualPath}`,
    )
  }

  function importModule(
    from: SourceFile,
    specifier: string,
    parent: ModuleInstance,
  ): EmulatedPromise {
    const promise = createPendingPromise()
    try {
      const builtin = getBuiltin(from, specifier)
      const source = builtin === undefined ? find(from, specifier, 'import') : undefined
      if (source?.path.endsWith('.node')) throw createAddonError(source.virtualPath)
      const instance = source && load(source, parent)
      const exports = instance === undefined ? builtin : instance.exports
      const { importedNames, honoursEsModule = false } = from.compiled
      const namespace =
        instance !== undefined && source?.compiled.isModule && Object(exports).__esModule
          ? getNamespace(instance, !importedNames?.[specifier])
          : wrapCommonJs(exports, honoursEsModule)
      resolveWith(promise, instance?.evaluation?.then(() => namespace) ?? namespace)
      lastImport = { promise, instance, namespace }
    } catch (error) {
      rejectWith(promise, error)
    }
    return promise
  }

  /** Runs an ES module until it finishes or has to suspend. */
  function evaluate(
    instance: ModuleInstance,
    body: Coroutine,
    method: 'next' | 'throw',
    input: unknown,
  ): void {
    let step = body[method](input)
    for (
      ;
      !step.done && lastImport !== null && step.value === lastImport.promise;
      step = body.next(lastImport.namespace)
    ) {
      const other = lastImport.instance
      if (other?.evaluation === undefined || other.loaded || waitsFor(other, instance)) continue
      instance.waitingFor = other
      break
    }
    if (step.done) {
      instance.loaded = true
      if (instance.evaluation !== undefined) resolveWith(instance.evaluation, undefined)
      return
    }
    instance.evaluation ??= createPendingPromise()
    const resume = (next: typeof method) => (value: unknown) => {
      instance.waitingFor = undefined
      try {
        evaluate(instance, body, next, value)
      } catch (error) {
        rejectWith(instance.evaluation!, error)
      }
    }
    whenSettled(step.value, resume('next'), resume('throw'))
    // The modules of a cycle must not wait for each other.
    function waitsFor(importer: ModuleInstance | undefined, other: ModuleInstance): boolean {
      return (
        importer !== undefined &&
        (importer === other || isLoading(importer, other) || waitsFor(importer.waitingFor, other))
      )
    }
  }

  return {
    moduleClass,
    /** True while the entry module is suspended at a top-level await. */
    get hasUnsettledAwait(): boolean {
      return main?.evaluation !== undefined && !main.loaded
    },
    load,
    createRequire,
  }
}

/** Returns true if `importer` is in the middle of loading the other module. */
function isLoading(importer: ModuleInstance, { parent }: ModuleInstance): boolean {
  return parent !== null && !parent.loaded && (parent === importer || isLoading(importer, parent))
}

/**
 * @param needsAllKeys whether the importer may enumerate the exports, rather than only read known
 *   names
 */
function getNamespace(instance: ModuleInstance, needsAllKeys: boolean): unknown {
  if (!needsAllKeys || !instance.loaded) return instance.exports
  instance.namespace ??= createNamespace(instance.exports as Exports)
  return instance.namespace
}
