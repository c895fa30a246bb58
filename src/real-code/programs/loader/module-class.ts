// The `Module` class of `node:module`. Every `require` goes through its members, in Node.js's order
// (`prototype.require`, `_load`, `_resolveFilename`, `_extensions`), so that instrumentation,
// aliases and mocks can replace them.

import { posix } from 'node:path'

/** A module as programs see it in `module` and `require.cache`. */
export interface CommonJsModule {
  readonly id: string
  filename: string
  readonly parent: CommonJsModule | null
  exports: unknown
  loaded: boolean
  require(specifier: string): unknown
}

type ExtensionHandler = (module: CommonJsModule, filename: string) => void

/** The default behaviour of the members that programs may replace. */
export interface ModuleLoader {
  /** Returns the exports of a built-in module or of a resolved file. */
  load(specifier: string, parent: CommonJsModule | null): unknown
  /** Returns the path of a module's file, or the specifier of a built-in module. */
  resolveFilename(
    specifier: string,
    parent: CommonJsModule | null,
    isMain?: boolean,
    options?: { readonly paths?: readonly string[] },
  ): string
  /** Runs a CommonJS or JSON file. */
  readonly runFile: ExtensionHandler
  readonly runAddon: ExtensionHandler
  /** Runs the source text that a hook has produced. */
  compile(module: CommonJsModule, text: string, filename: string): void
}

export interface ModuleClass {
  new (id: string, parent: CommonJsModule | null): CommonJsModule
  readonly _cache: Record<string, CommonJsModule>
  readonly _extensions: Record<string, ExtensionHandler>
  _load: ModuleLoader['load']
  _resolveFilename: ModuleLoader['resolveFilename']
}

/** The members that are the same for all processes. */
const sharedPrototype = {
  get path(): string {
    return posix.dirname((this as unknown as CommonJsModule).filename)
  },
  get paths(): string[] {
    return listModuleFolders(this.path)
  },
  set paths(value: string[]) {
    Object.defineProperty(this, 'paths', { value, writable: true, configurable: true })
  },
}

/** Lists the folders in which Node.js looks for packages. */
export function listModuleFolders(folder: string): string[] {
  const own = folder.endsWith('/node_modules') ? [] : [posix.join(folder, 'node_modules')]
  return folder === posix.dirname(folder)
    ? own
    : [...own, ...listModuleFolders(posix.dirname(folder))]
}

/** Runs a module's file with the handler of its extension. */
export function runByExtension({ _extensions }: ModuleClass, module: CommonJsModule): void {
  const handler = _extensions[posix.extname(module.filename)] ?? _extensions['.js']!
  handler(module, module.filename)
}

/** Lists the functions through which `require` goes, any of which a hook may have replaced. */
export function listLoadingSteps(moduleClass: ModuleClass, module: CommonJsModule): unknown[] {
  const { _load, _resolveFilename, _extensions } = moduleClass
  return [
    module.require,
    _load,
    _resolveFilename,
    _extensions['.js'],
    _extensions['.json'],
    Reflect.get(module, '_compile'),
  ]
}

/** Creates the `Module` of one process. */
export function createModuleClass(loader: ModuleLoader): ModuleClass {
  function Module(this: object, id = '', parent: CommonJsModule | null = null): void {
    Object.assign(this, { id, filename: id, parent, exports: {}, loaded: false, children: [] })
  }
  Module.prototype = {
    __proto__: sharedPrototype,
    constructor: Module,
    require(this: CommonJsModule, specifier: string): unknown {
      return moduleClass._load(specifier, this)
    },
    load(this: CommonJsModule, filename: string): void {
      this.filename = filename
      runByExtension(moduleClass, this)
      this.loaded = true
    },
    _compile(this: CommonJsModule, text: string, filename: string): void {
      loader.compile(this, text, filename)
    },
  }
  const moduleClass = Object.assign(Module, {
    Module,
    _cache: Object.create(null),
    _extensions: { '.js': loader.runFile, '.json': loader.runFile, '.node': loader.runAddon },
    _pathCache: Object.create(null),
    globalPaths: [],
    _load: loader.load,
    _resolveFilename: loader.resolveFilename,
    _nodeModulePaths: listModuleFolders,
  }) as unknown as ModuleClass
  return moduleClass
}
