// The module loader of an emulated process. CommonJS modules run as plain functions. An ES module
// is a generator that yields a promise for each import and `await`. The loader resumes it
// synchronously while its imports are already evaluated, and suspends it only for a real top-level
// await. Modules in a cycle never wait for each other.

import { isBuiltin } from 'node:module'
import { posix } from 'node:path'
import {
  createNamespace,
  type Exports,
  wrapCommonJs,
} from '../../../platform/compiler/namespace.ts'
import type { ImportKind } from '../../../platform/compiler/resolve.ts'
import { createCodedError } from '../../shared/system-error.ts'
import { type Coroutine, track } from '../loop/coroutines.ts'
import {
  createPendingPromise,
  EmulatedPromise,
  rejectWith,
  resolveWith,
  whenSettled,
} from '../loop/promise.ts'
import { readRealFile } from '../real-files.ts'
import { createStrictGlobal } from '../realm/strict-global.ts'
import type { Compiled } from './compiler.ts'
import { evaluateMimeTypes, isKnownMimeTypes } from './mime-tables.ts'
import {
  type CommonJsModule,
  createModuleClass,
  listLoadingSteps,
  listModuleFolders,
  runByExtension,
} from './module-class.ts'
import {
  type ExternalPackage,
  fromFileUrl,
  type ProjectImage,
  type SourceFile,
} from './project-image.ts'

const isEsModule = Symbol('isEsModule')

export interface ModuleInstance extends CommonJsModule {
  [isEsModule]?: true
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
  /** Returns a built-in module or a fake, or `undefined` for any other specifier. */
  getBuiltin(specifier: string): unknown
  /** Whether a fake replaces the module. Its member `default` is then the default export. */
  isFake?(specifier: string): boolean
  /** The files that replace modules, by specifier without `node:`. */
  readonly replacements?: ReadonlyMap<string, SourceFile>
  /** Called before a file of a package outside the project runs. */
  onExternalPackage?(externalPackage: ExternalPackage): void
  /** Returns the text of a file that is new or changed on the simulated disk. */
  readWrittenFile?(virtualPath: string): string | undefined
  /** Called with each path at which a module was looked for in vain. */
  onMissingFile?(virtualPath: string): void
  /** Returns the exports of a native addon. */
  loadAddon?(source: SourceFile): unknown
}

/** The modules that one process has loaded. */
export class ProgramModules {
  /** The process's `Module` class. */
  readonly moduleClass = createModuleClass({
    load: this.requireModule.bind(this),
    resolveFilename: (specifier, parent, _isMain, options) =>
      this.resolveFilename(specifier, parent, options?.paths),
    runFile: this.runFile.bind(this),
    runAddon: (module, filename) => {
      module.exports = this.environment.loadAddon?.(this.getSource(filename))
    },
    compile: this.runText.bind(this),
  })
  private readonly cache = this.moduleClass._cache
  private readonly defaultCompile: unknown = this.moduleClass.prototype._compile
  private readonly defaultSteps = listLoadingSteps(this.moduleClass, this.moduleClass.prototype)
  private readonly environment: ModuleEnvironment
  /** A proxy of the global object that throws a ReferenceError for missing properties. */
  private readonly strictGlobal: object
  /** The files that have been resolved, by the path that the program sees. */
  private readonly sources = new Map<string, SourceFile>()
  main: ModuleInstance | null = null
  private lastImport: ImportResult | null = null
  /** The lists that calls of `listEvaluatedFiles` are collecting. */
  private readonly fileLists: Compiled[][] = []

  constructor(environment: ModuleEnvironment) {
    this.environment = environment
    this.strictGlobal = createStrictGlobal(environment.global)
  }

  /** True while the entry module is suspended at a top-level await. */
  get hasUnsettledAwait(): boolean {
    return this.main?.evaluation !== undefined && !this.main.loaded
  }

  load(source: SourceFile, parent: ModuleInstance | null = null): ModuleInstance {
    const { virtualPath, externalPackage } = source
    const cached = this.cache[virtualPath]
    if (cached !== undefined) return cached
    if (externalPackage !== null) this.environment.onExternalPackage?.(externalPackage)
    this.sources.set(virtualPath, source)
    const instance: ModuleInstance = new this.moduleClass(parent ? virtualPath : '.', parent)
    instance.filename = virtualPath
    this.main ??= instance
    this.cache[virtualPath] = instance
    try {
      runByExtension(this.moduleClass, instance)
      if (instance.evaluation === undefined) instance.loaded = true
    } catch (error) {
      delete this.cache[virtualPath]
      throw error
    }
    return instance
  }

  /** Returns the `require` function of a file, which need not exist. */
  createRequire(filename: string): unknown {
    const source = this.getSource(filename)
    this.sources.set(source.virtualPath, source)
    return this.bindRequire(new this.moduleClass(source.virtualPath, null))
  }

  /** `import()`. As in Node, it evaluates the module after the calling code has finished. */
  importLater(from: SourceFile, specifier: unknown, parent = this.main!): EmulatedPromise {
    return EmulatedPromise.resolve(String(specifier)).then((text) =>
      this.importModule(from, String(text), parent).then((namespace) => namespace),
    )
  }

  private bindRequire(module: CommonJsModule): unknown {
    const require = (specifier: string) => module.require(specifier)
    require.resolve = (specifier: string, options?: object) =>
      this.moduleClass._resolveFilename(specifier, module, false, options)
    Object.assign(require.resolve, {
      paths: () => listModuleFolders(posix.dirname(module.filename)),
    })
    require.cache = this.cache
    require.extensions = this.moduleClass._extensions
    require.main = this.main
    return require
  }

  private getSource(filename: string): SourceFile {
    const { image } = this.environment
    return this.sources.get(filename) ?? image.source(image.realPath(filename))
  }

  /** Runs a file, or hands its text to the hook that wants to transform it. */
  private runFile(module: CommonJsModule, filename: string): void {
    const source = this.getSource(filename)
    const { compiled } = source
    const isHooked = Reflect.get(module, '_compile') !== this.defaultCompile
    if (isKnownMimeTypes(compiled) && !this.hasHooks(module))
      evaluateMimeTypes({
        file: compiled,
        exports: module.exports,
        require: (specifier) => module.require(specifier),
        listEvaluatedFiles: (work) => this.listEvaluatedFiles(work),
        run: (require) => this.run(module, source, compiled, require),
      })
    else if (!isHooked || compiled.isModule || filename.endsWith('.json'))
      this.run(module, source, compiled)
    else
      Object(module)._compile(source.writtenText ?? readRealFile(source.path).toString(), filename)
  }

  private hasHooks(module: CommonJsModule): boolean {
    const steps = listLoadingSteps(this.moduleClass, module)
    return steps.some((step, at) => step !== this.defaultSteps[at])
  }

  private listEvaluatedFiles(work: () => void): Compiled[] {
    const files: Compiled[] = []
    this.fileLists.push(files)
    try {
      work()
    } finally {
      this.fileLists.pop()
    }
    return files
  }

  private runText(module: CommonJsModule, text: string, filename: string): void {
    const source = this.getSource(filename)
    module.filename ||= filename
    this.run(module, source, source.compileText(text))
  }

  private run(
    instance: ModuleInstance,
    source: SourceFile,
    compiled: Compiled,
    require = this.bindRequire(instance),
  ): void {
    for (const files of this.fileLists) files.push(compiled)
    const { virtualPath, folder } = source
    const { run, isModule, hasTopLevelAwait } = compiled
    const load = (specifier: unknown) => this.importModule(source, String(specifier), instance)
    const loadLater = (specifier: unknown) => this.importLater(source, specifier, instance)
    const resolve = (specifier: string) =>
      isBuiltin(specifier)
        ? specifier.replace(/^(node:)?/, 'node:')
        : `file://${this.find(source, specifier, 'import').virtualPath}`
    const meta = () => ({
      url: `file://${virtualPath}`,
      filename: virtualPath,
      dirname: folder,
      main: instance.parent === null,
      resolve,
    })
    if (isModule) instance[isEsModule] = true
    const { exports } = instance
    const body = run.call(
      isModule ? undefined : exports,
      exports,
      require,
      instance,
      virtualPath,
      folder,
      exports,
      Object,
      load,
      loadLater,
      meta,
      this.environment.runtime,
      this.environment.global,
      this.strictGlobal,
    ) as Coroutine
    if (isModule)
      this.evaluate(instance, hasTopLevelAwait ? track(body, '') : body, 'next', undefined)
  }

  private requireModule(specifier: string, parent: CommonJsModule | null): unknown {
    const filename = this.moduleClass._resolveFilename(specifier, parent)
    const builtin = filename.startsWith('/') ? undefined : this.environment.getBuiltin(filename)
    if (builtin !== undefined) return builtin
    const instance = this.load(this.getSource(filename), parent ?? this.main)
    const exports = instance.exports as Exports
    if (instance.evaluation === undefined)
      return instance[isEsModule] ? (exports['module.exports'] ?? exports) : exports
    throw createCodedError(
      'ERR_REQUIRE_ASYNC_MODULE',
      `Expected import() for '${specifier}', which awaits, got require().`,
    )
  }

  /** @param folders where to resolve from, instead of the parent's folder */
  private resolveFilename(
    specifier: string,
    parent: CommonJsModule | null,
    folders?: readonly string[],
  ): string {
    const importer = this.getSource(parent?.filename || this.main!.filename)
    if (this.getBuiltin(importer, specifier) !== undefined) return specifier
    const bases = folders?.map((folder) => this.getSource(posix.resolve('/', folder, 'index.js')))
    const from = bases?.find((base) => base.resolve(specifier, 'require')) ?? bases?.[0] ?? importer
    const source = this.find(from, specifier, 'require')
    this.sources.set(source.virtualPath, source)
    return source.virtualPath
  }

  /** A replacement gets the original when it imports the module that it replaces. */
  private findReplacement(from: SourceFile, specifier: string): SourceFile | undefined {
    const replacement = this.environment.replacements?.get(specifier.replace(/^node:/, ''))
    return replacement === from ? undefined : replacement
  }

  private getBuiltin(from: SourceFile, specifier: string): unknown {
    return this.findReplacement(from, specifier)
      ? undefined
      : this.environment.getBuiltin(specifier)
  }

  private find(from: SourceFile, specifier: string, kind: ImportKind): SourceFile {
    const source = this.findReplacement(from, specifier) ?? from.resolve(specifier, kind)
    const { image, readWrittenFile, onMissingFile } = this.environment
    const paths = source ? [source.virtualPath] : listCandidatePaths(from.folder, specifier)
    for (const virtualPath of paths) {
      const text = readWrittenFile?.(virtualPath)
      if (text !== undefined) return image.writtenSource({ virtualPath, text })
    }
    if (source !== null) return source
    for (const path of paths) onMissingFile?.(path)
    throw createCodedError(
      `${kind === 'import' ? 'ERR_' : ''}MODULE_NOT_FOUND`,
      `Cannot find module '${specifier}' from ${from.virtualPath}`,
    )
  }

  private importModule(
    from: SourceFile,
    specifier: string,
    parent: ModuleInstance,
  ): EmulatedPromise {
    const promise = createPendingPromise()
    try {
      const builtin = this.getBuiltin(from, specifier)
      const source = builtin === undefined ? this.find(from, specifier, 'import') : undefined
      const instance = source && this.load(source, parent)
      const exports = instance === undefined ? builtin : instance.exports
      const { importedNames, honoursEsModule = false } = from.compiled
      const isScript = source && !honoursEsModule && !source.virtualPath.endsWith('.json')
      const namespace =
        instance?.[isEsModule] && Object(exports).__esModule
          ? getNamespace(instance, !importedNames?.[specifier])
          : wrapCommonJs(
              exports,
              honoursEsModule || this.environment.isFake?.(specifier) === true,
              isScript ? ['default', 'module.exports'] : undefined,
            )
      resolveWith(promise, instance?.evaluation?.then(() => namespace) ?? namespace)
      this.lastImport = { promise, instance, namespace }
    } catch (error) {
      rejectWith(promise, error)
    }
    return promise
  }

  /** Runs an ES module until it finishes or has to suspend. */
  private evaluate(
    instance: ModuleInstance,
    body: Coroutine,
    method: 'next' | 'throw',
    input: unknown,
  ): void {
    let step = body[method](input)
    for (
      ;
      !step.done && this.lastImport !== null && step.value === this.lastImport.promise;
      step = body.next(this.lastImport.namespace)
    ) {
      const other = this.lastImport.instance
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
        this.evaluate(instance, body, next, value)
      } catch (error) {
        rejectWith(instance.evaluation!, error)
      }
    }
    whenSettled(step.value, resume('next'), resume('throw'))
  }
}

/** The modules of a cycle must not wait for each other. */
function waitsFor(importer: ModuleInstance | undefined, other: ModuleInstance): boolean {
  return (
    importer !== undefined &&
    (importer === other || isLoading(importer, other) || waitsFor(importer.waitingFor, other))
  )
}

/** Lists the files that a path or file URL may mean. A package's name has none. */
function listCandidatePaths(folder: string, specifier: string): string[] {
  const path = fromFileUrl(specifier)
  if (!/^\.{0,2}(\/|$)/.test(path)) return []
  return ['', '.js', '.json', '/index.js'].map((suffix) => posix.resolve(folder, path) + suffix)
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
