// Provides the built-in modules to simulated programs: each is emulated, passed through or stubbed.

import assert from 'node:assert'
import { METHODS } from 'node:http'
import util from 'node:util'
import { libraryRequire } from '../../../platform/compiler/files.ts'
import { fromKeys, getOrCreate } from '../../../simulator/data/collections.ts'
import { withoutDeterminismGuard } from '../../../simulator/simulation/determinism-guard.ts'
import { loadAddon } from '../addons/native-addons.ts'
import { perProcess } from '../emulated-process.ts'
import { findFakeModule } from '../fakes/fake-module.ts'
import { createGuardedRuntime } from '../fakes/guarded-runtime.ts'
import type { Volume } from '../files/volume.ts'
import { suggestWorkingDirectory } from '../files/working-directory-hint.ts'
import { getHttpModule } from '../http/agent.ts'
import { getHttpsModule } from '../http/https.ts'
import { ProgramModules } from '../loader/modules.ts'
import { isBuiltinModule } from '../loader/project-image.ts'
import { TypedEmulatedPromise } from '../loop/promise.ts'
import { probe } from '../probe-reports.ts'
import { runtime } from '../realm/lowered-operations.ts'
import { share } from '../realm/patches.ts'
import { installStreamAdapters } from '../web/stream-adapters.ts'
import { EventEmitter } from './events.ts'
import { allowNewOnFactories } from './factories.ts'
import { createGlobal } from './globals.ts'
import { refuseMember, refuseMissingMethods, SKIP_ADVICE } from './missing-members.ts'
import { BUILTIN_SPECS, type Exports } from './module-specs.ts'
import { refuseNewerMembers } from './newer-members.ts'
import { guardOptions } from './option-guards.ts'
import { getPerformance } from './performance.ts'
import { getNodeVersion, getProcess, processPrototype } from './process.ts'
import { getConsole } from './standard-streams.ts'
import { stream } from './streams.ts'
import { ThreadStream } from './thread-stream.ts'

/** The exports of each emulated module, from which every process gets a copy. */
const templates = new Map<string, Exports>()

const CONSTANT_NAMES = /^([A-Z_]+|constants|codes|builtinModules)$/

/** The members that `CUSTOM_BUILTINS` adds. */
const PER_PROCESS_MEMBERS = /^(promises|globalAgent|globalPaths|performance|workers?|settings)$/

/** The functions of the modules that would change the real process or print warnings if loaded. */
const UNLOADABLE_MODULES: Record<string, readonly string[]> = {
  domain: ['Domain', 'create', 'createDomain'],
  repl: ['REPLServer', 'Recoverable', 'start', 'writer'],
  test: ['test', 'it', 'describe', 'suite', 'run', 'before', 'after', 'beforeEach', 'afterEach'],
  trace_events: ['createTracing', 'getEnabledCategories'],
  wasi: ['WASI'],
}

function loadRealModule(name: string): Exports {
  const functions = UNLOADABLE_MODULES[name]
  return functions ? fromKeys(functions, () => () => {}) : libraryRequire(`node:${name}`)
}

function createTemplate(name: string): Exports {
  const { overrides, pure, advice = SKIP_ADVICE } = BUILTIN_SPECS[name] ?? {}
  const realModule = loadRealModule(name)
  const exports: Exports = { ...overrides?.(realModule) }
  allowNewOnFactories(exports, realModule)
  guardOptions(`${name}.`, exports)
  for (const key of Object.getOwnPropertyNames(realModule)) {
    if (key in exports || PER_PROCESS_MEMBERS.test(key)) continue
    const { enumerable, get } = Object.getOwnPropertyDescriptor(realModule, key)!
    // Reading a hidden accessor may print a deprecation warning.
    if (!enumerable && (get || typeof realModule === 'function')) continue
    const value = realModule[key]
    if (key.startsWith('_') && typeof value !== 'function') continue
    const isPassedThrough = typeof value === 'function' ? pure?.test(key) : CONSTANT_NAMES.test(key)
    exports[key] = isPassedThrough ? value : refuseMember(`${name}.${key}`, value, advice)
  }
  // Each process copies only the top level, so changes to the values must be tracked.
  return share({ ...exports })
}

/**
 * Makes the emulated classes refuse the methods and options that they lack. Must run before any
 * program, which can get an instance without importing its module.
 */
function completeClasses(): void {
  for (const name of [
    'async_hooks',
    'buffer',
    'dgram',
    'diagnostics_channel',
    'dns',
    'dns/promises',
    'fs',
    'http',
    'https',
    'net',
    'perf_hooks',
    'readline',
    'tls',
    'vm',
    'worker_threads',
  ]) {
    const realModule = loadRealModule(name)
    const exports = BUILTIN_SPECS[name]!.overrides!(realModule)
    guardOptions(`${name}.`, { ...exports })
    for (const [key, member] of Object.entries(exports)) {
      let real = member?.prototype && Object(realModule[key]).prototype
      for (; real; real = Object.getPrototypeOf(real))
        refuseMissingMethods(`${name}.${key}#`, member.prototype, real)
    }
  }
}

/** Returns a per-process copy of a module, because programs monkey-patch module functions. */
function instantiate(name: string, extraExports?: object): Exports {
  const template = getOrCreate(templates, name, () =>
    withoutDeterminismGuard(() => createTemplate(name)),
  )
  return Object.assign({ ...template }, extraExports)
}

function createAssert(realAssert: typeof assert.strict): object {
  const makeAsync =
    (check: (body: () => void, ...rest: never[]) => void) =>
    (awaited: unknown, ...rest: never[]) =>
      new TypedEmulatedPromise((resolve) =>
        resolve(typeof awaited === 'function' ? awaited() : awaited),
      ).then(
        () => check(() => {}, ...rest),
        (error) =>
          check(
            () => {
              throw error
            },
            ...rest,
          ),
      )
  // Without a message, Node.js would quote the source file at a position that compilation has
  // shifted.
  const ok = (value: unknown, message = 'The expression evaluated to a falsy value') =>
    assert.ok(value, message)
  return Object.assign(ok, realAssert, {
    ok,
    strict: ok,
    rejects: makeAsync(realAssert.throws),
    doesNotReject: makeAsync(realAssert.doesNotThrow),
  })
}

const withPromises = (name: string) =>
  instantiate(name, { promises: loadBuiltin(`${name}/promises`) })

/** Modules that need more than a copy of their template. */
const CUSTOM_BUILTINS: Record<string, (name: string) => unknown> = {
  assert: () =>
    Object.assign(createAssert(assert as typeof assert.strict), {
      strict: loadBuiltin('assert/strict'),
    }),
  'assert/strict': () => createAssert(assert.strict),
  cluster: (name) =>
    Object.assign(new EventEmitter(), instantiate(name, { workers: {}, settings: {} })),
  console: () => getConsole(),
  dns: withPromises,
  events: () => EventEmitter,
  fs: withPromises,
  http: (name) => Object.assign(getHttpModule(), instantiate(name, { METHODS: [...METHODS] })),
  https: (name) => Object.assign(getHttpsModule(), instantiate(name)),
  'lightcone/probe': () => ({ ...probe }),
  module(name) {
    const { moduleClass } = getModules()
    return Object.assign(moduleClass, { ...instantiate(name), ...moduleClass })
  },
  perf_hooks: (name) => instantiate(name, { performance: getPerformance() }),
  process: () => getProcess(),
  readline: withPromises,
  stream: () => stream,
  sys: () => loadBuiltin('util'),
  timers: withPromises,
}

installStreamAdapters()
Object.assign(processPrototype, { getBuiltinModule: loadBuiltin })
refuseMissingMethods('stream.', stream, loadRealModule('stream'))
guardOptions('stream.Duplex.', stream.Duplex)
completeClasses()
refuseNewerMembers()

// These objects are shared by all processes, so a program's changes to them must be tracked.
share([assert, EventEmitter, stream, probe, ThreadStream, util.inspect.defaultOptions])

const getLoadedBuiltins = perProcess(() => new Map<string, unknown>())

function loadBuiltin(specifier: string): unknown {
  if (!isBuiltinModule(specifier)) return undefined
  const name = specifier.replace(/^node:/, '')
  return getOrCreate(getLoadedBuiltins(), name, () => (CUSTOM_BUILTINS[name] ?? instantiate)(name))
}

export const getModules = perProcess((owner) => {
  const { launch, host, boundary } = owner
  owner.global = createGlobal(Number.parseInt(getNodeVersion(launch), 10))
  const volume = host.disk.mounted as Volume
  const modules = new ProgramModules({
    // The project's files, as the program sees them under `/app`.
    image: launch.image,
    global: owner.global,
    // The helpers that the program's code calls once the loader has rewritten it.
    runtime: boundary === null ? runtime : createGuardedRuntime(boundary),
    getBuiltin: (specifier) =>
      (boundary && findFakeModule(specifier, boundary)) ??
      (specifier === 'thread-stream' ? ThreadStream : loadBuiltin(specifier)),
    isFake: (specifier) => boundary !== null && findFakeModule(specifier, boundary) !== undefined,
    replacements: launch.replacements,
    onExternalPackage: (found) => volume.addPackage(found),
    readWrittenFile: (path) => volume.readWrittenFile(path),
    onMissingFile: suggestWorkingDirectory,
    loadAddon,
  })
  owner.modules = modules
  return modules
})
