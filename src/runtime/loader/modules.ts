// The module loader of an emulated process. CommonJS modules run as plain functions. An ES module
// is a generator that yields a promise for each import and `await`. The loader resumes it
// synchronously while its imports are already evaluated, and suspends it only for a real top-level
// await. Modules in a cycle never wait for each other.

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
import { createCodedError } from '../system-error.ts'
import type { SourceFile } from './project-image.ts'

interface ModuleInstance {
  readonly id: string
  readonly filename: string
  readonly parent: ModuleInstance | null
  exports: unknown
  loaded: boolean
  require?: unknown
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

/** The modules that one process has loaded. */
export class ProgramModules {
  private readonly cache: Record<string, ModuleInstance> = Object.create(null)
  private readonly global: object
  /** A proxy of `global` that throws a ReferenceError for missing properties. */
  private readonly strictGlobal: object
  private readonly getBuiltin: (specifier: string) => unknown
  private readonly runtime: object
  private main: ModuleInstance | null = null
  private lastImport: ImportResult | null = null

  /** @param getBuiltin returns a built-in module, or `undefined` for any other specifier */
  constructor(global: object, getBuiltin: (specifier: string) => unknown, runtime: object) {
    this.runtime = runtime
    this.global = global
    this.getBuiltin = getBuiltin
    this.strictGlobal = new Proxy(global, {
      get(_, name) {
        if (name in global) return Reflect.get(global, name)
        throw new ReferenceError(`${String(name)} is not defined`)
      },
      set: (_, name, value) => Reflect.set(global, name, value),
    })
  }

  /** True while the entry module is suspended at a top-level await. */
  get hasUnsettledAwait(): boolean {
    return this.main?.evaluation !== undefined && !this.main.loaded
  }

  load(source: SourceFile, parent: ModuleInstance | null = null): ModuleInstance {
    const { virtualPath, folder } = source
    const cached = this.cache[virtualPath]
    if (cached !== undefined) return cached
    const { run, isModule } = source.compiled
    const instance: ModuleInstance = {
      id: parent ? virtualPath : '.',
      filename: virtualPath,
      parent,
      exports: {},
      loaded: false,
    }
    this.main ??= instance
    this.cache[virtualPath] = instance
    instance.require = this.createRequire(source, instance)
    const load = (specifier: unknown) => this.import(source, String(specifier), instance)
    // As in Node, `import()` evaluates the module asynchronously, after the calling code has
    // finished.
    const loadLater = (specifier: unknown) =>
      EmulatedPromise.resolve(String(specifier)).then((text) =>
        load(text).then((namespace) => namespace),
      )
    const resolve = (specifier: string) =>
      `file://${this.find(source, specifier, 'import').virtualPath}`
    const meta = () => ({
      url: `file://${virtualPath}`,
      filename: virtualPath,
      dirname: folder,
      main: parent === null,
      resolve,
    })
    try {
      const { exports, require } = instance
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
        this.runtime,
        this.global,
        this.strictGlobal,
      )
      if (isModule)
        this.evaluate(
          instance,
          source.compiled.hasTopLevelAwait ? track(body as Coroutine, '') : (body as Coroutine),
          'next',
          undefined,
        )
      else instance.loaded = true
    } catch (error) {
      delete this.cache[virtualPath]
      throw error
    }
    return instance
  }

  createRequire(source: SourceFile, parent = this.main): unknown {
    const require = (specifier: string): unknown => {
      const builtin = this.getBuiltin(specifier)
      if (builtin !== undefined) return builtin
      const { exports, evaluation } = this.load(this.find(source, specifier, 'require'), parent)
      if (evaluation === undefined) return exports
      throw createCodedError(
        'ERR_REQUIRE_ASYNC_MODULE',
        `Expected import() for '${specifier}', which awaits, got require().`,
      )
    }
    require.resolve = (specifier: string) =>
      this.getBuiltin(specifier) === undefined
        ? this.find(source, specifier, 'require').virtualPath
        : specifier
    require.cache = this.cache
    require.main = this.main
    return require
  }

  private find(from: SourceFile, specifier: string, kind: ImportKind): SourceFile {
    const source = from.resolve(specifier, kind)
    if (source === null)
      throw createCodedError(
        `${kind === 'import' ? 'ERR_' : ''}MODULE_NOT_FOUND`,
        `Cannot find module '${specifier}' from ${from.virtualPath}`,
      )
    // Throw a catchable error, because many packages fall back to a JavaScript implementation.
    if (source.path.endsWith('.node'))
      throw createCodedError(
        'ERR_DLOPEN_DISABLED',
        `Expected JavaScript, got the native addon ${source.virtualPath}, which can't be simulated; use a package without one.`,
      )
    return source
  }

  private import(from: SourceFile, specifier: string, parent: ModuleInstance): EmulatedPromise {
    const promise = createPendingPromise()
    try {
      const builtin = this.getBuiltin(specifier)
      const source = builtin === undefined ? this.find(from, specifier, 'import') : undefined
      const instance = source && this.load(source, parent)
      const exports = instance === undefined ? builtin : instance.exports
      const { importedNames, honoursEsModule = false } = from.compiled
      const namespace =
        instance !== undefined && source?.compiled.isModule && Object(exports).__esModule
          ? getNamespace(instance, !importedNames?.[specifier])
          : wrapCommonJs(exports, honoursEsModule)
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
    // The modules of a cycle must not wait for each other.
    function waitsFor(importer: ModuleInstance | undefined, other: ModuleInstance): boolean {
      return (
        importer !== undefined &&
        (importer === other || isLoading(importer, other) || waitsFor(importer.waitingFor, other))
      )
    }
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
