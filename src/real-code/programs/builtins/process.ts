// `process`, `node:os` and `node:path` as a simulated program sees them.

import { METHODS } from 'node:http'
import { constants } from 'node:os'
import { posix } from 'node:path'
import { format, getSystemErrorName, parseEnv } from 'node:util'
import { fromKeys } from '../../../simulator/data/collections.ts'
import { withoutDeterminismGuard } from '../../../simulator/simulation/determinism-guard.ts'
import { execPath, gibibyte, home, machine } from '../../shared/machine.ts'
import { listInterfaces } from '../../shared/sockets/addresses.ts'
import { createFileError, createSocketError } from '../../shared/system-error.ts'
import { loadAddon } from '../addons/native-addons.ts'
import {
  currentProcess,
  type EmulatedProcess,
  perProcess,
  unsupported,
} from '../emulated-process.ts'
import { callSync } from '../files/dispatch.ts'
import { fileConstants } from '../files/file-constants.ts'
import { getOpenFiles } from '../files/open-files.ts'
import type { LaunchConfig } from '../launch.ts'
import type { Handle } from '../loop/handle-ref.ts'
import { nextTick } from '../loop/jobs.ts'
import { share } from '../realm/patches.ts'
import { getEnvironment } from '../variables.ts'
import { hrtime, uptime } from './clocks.ts'
import { EventEmitter } from './events.ts'
import { refuseMember, SKIP_ADVICE } from './missing-members.ts'
import { getOutput, getStderr, getStdin, getStdout } from './standard-streams.ts'
import { types } from './util-types.ts'

const UID = 1_000

/** Programs branch on the version, so by default it does not depend on the real one. */
export function getNodeVersion({ nodeVersion = '26.15.1' }: LaunchConfig): string {
  return nodeVersion.replace(/^v/, '')
}

const componentVersions = {
  v8: '14.6.202.34',
  modules: '147',
  uv: '1.52.1',
  napi: '10',
  openssl: '3.5.10',
  zlib: '1.4.0',
  brotli: '1.2.1',
  zstd: '1.6.0',
}

/** A process is not root, so it cannot change its user or groups. */
function createIdSetter(syscall: string): (id: unknown) => void {
  return (id) => {
    if (id !== UID && id !== 'node') throw createFileError('EPERM', syscall)
  }
}

const memory = {
  rss: gibibyte / 16,
  heapTotal: gibibyte / 32,
  heapUsed: gibibyte / 64,
  external: 0,
  arrayBuffers: 0,
}

/** The members of `process` that are the same for all processes. */
export const processPrototype = {
  __proto__: EventEmitter.prototype,
  [Symbol.toStringTag]: 'process',
  title: 'node',
  argv0: 'node',
  execPath,
  platform: 'linux',
  arch: 'x64',
  ppid: 1,
  release: { name: 'node' },
  allowedNodeEnvironmentFlags: new Set<string>(),
  moduleLoadList: [],
  debugPort: 9_229,
  sourceMapsEnabled: false,
  finalization: refuseMember(
    'process.finalization',
    Reflect.get(process, 'finalization'),
    SKIP_ADVICE,
  ),
  config: { variables: {} },
  features: {
    ...fromKeys(['uv', 'ipv6', 'tls', 'tls_alpn', 'tls_sni', 'tls_ocsp'], () => true),
    ...fromKeys(['debug', 'inspector', 'openssl_is_boringssl', 'quic'], () => false),
    cached_builtins: true,
    require_module: true,
    typescript: 'strip',
  },
  nextTick,
  hrtime,
  get stdin() {
    return getStdin()
  },
  get stdout() {
    return getStdout()
  },
  get stderr() {
    return getStderr()
  },
  uptime: () => uptime() / 1_000,
  cwd: () => getOpenFiles().cwd,
  chdir: (path: string) => getOpenFiles().chdir(path),
  umask: () => 0o22,
  getuid: () => UID,
  geteuid: () => UID,
  getgid: () => UID,
  getegid: () => UID,
  getgroups: () => [UID],
  ...fromKeys(
    ['setuid', 'seteuid', 'setgid', 'setegid', 'setgroups', 'initgroups'],
    createIdSetter,
  ),
  availableMemory: machine.freemem,
  hasUncaughtExceptionCaptureCallback: () => false,
  openStdin: () => getStdin().resume(),
  _rawDebug: (...args: unknown[]) => getOutput().write(2, `${format(...args)}\n`),
  ref: (handle?: Partial<Handle>) => handle?.ref?.(),
  unref: (handle?: Partial<Handle>) => handle?.unref?.(),
  threadCpuUsage: () => ({ user: 0, system: 0 }),
  ...fromKeys(
    ['addUncaughtExceptionCaptureCallback', 'execve', 'setUncaughtExceptionCaptureCallback'],
    (name) => unsupported(`process.${name}`, SKIP_ADVICE),
  ),
  memoryUsage: Object.assign(() => ({ ...memory }), { rss: () => memory.rss }),
  constrainedMemory: () => 0,
  cpuUsage: () => ({ user: 0, system: 0 }),
  resourceUsage: () => ({ userCPUTime: 0, systemCPUTime: 0, maxRSS: memory.rss / 1_024 }),
  // Metrics libraries count these. The emulated handles are not listed.
  getActiveResourcesInfo: () => [],
  _getActiveHandles: () => [],
  _getActiveRequests: () => [],
  // Loaders of optional native addons read the C library here. Otherwise they would run `ldd`.
  report: {
    getReport: () => ({ header: { glibcVersionRuntime: '2.36' }, sharedObjects: [] }),
    writeReport: unsupported('process.report.writeReport', SKIP_ADVICE),
  },
  setSourceMapsEnabled() {},
  exit: (code?: number) =>
    currentProcess().exit(Number(code ?? currentProcess().emitter!.exitCode ?? 0)),
  reallyExit: (code = 0) => currentProcess().exit(code),
  // 134 is 128 + SIGABRT.
  abort: () => currentProcess().exit(134),
  emitWarning(
    warningOrMessage: unknown,
    type?: string | { type?: string; code?: string; detail?: string },
    code = Object(type).code,
  ): void {
    const name = typeof type === 'string' ? type : (type?.type ?? 'Warning')
    const warning =
      warningOrMessage instanceof Error
        ? warningOrMessage
        : Object.assign(new Error(`${warningOrMessage}`), { name, code })
    const { detail } = Object(type)
    if (detail !== undefined && warning !== warningOrMessage) Object.assign(warning, { detail })
    getOutput().write(2, `${warning}\n`)
    nextTick(() => currentProcess().emitter!.emit('warning', warning))
  },
  loadEnvFile(file = '.env'): void {
    const env = Reflect.get(currentProcess().emitter!, 'env')
    const variables = parseEnv(callSync('readFile', [file, 'utf8']) as string)
    for (const [name, value] of Object.entries(variables)) env[name] ??= value
  },
  // Old but widespread packages, such as `lodash.*`, `tmp` and `spdy`, read these when they load.
  binding(name: string): object {
    if (name === 'util') return { ...types }
    if (name === 'constants') return structuredClone({ os: constants, fs: fileConstants })
    if (name === 'uv') return { errname: getSystemErrorName, UV_EOF: -4_095 }
    if (name === 'stream_wrap') return {}
    if (name === 'http_parser')
      return { methods: [...METHODS], HTTPParser: unsupported('HTTPParser', 'use node:http') }
    return currentProcess().refuseApi(
      `process.binding('${name}')`,
      'use the modules that Node documents',
    )
  },
  dlopen(module: { exports: unknown }, path: string): void {
    const { image } = currentProcess().launch
    module.exports = loadAddon(image.source(image.realPath(path)))
  },
  kill(pid: number, signalOrNumber: string | number = 'SIGTERM'): boolean {
    const owner = currentProcess()
    if (pid !== owner.pid) throw createSocketError('ESRCH', 'kill')
    if (signalOrNumber === 0) return true
    const signal =
      Object.entries(constants.signals).find(([, number]) => number === signalOrNumber)?.[0] ??
      `${signalOrNumber}`
    if (owner.emitter!.listenerCount(signal) > 0)
      owner.schedule('system', 1, () => owner.signal(signal))
    else owner.signal(signal)
    return true
  },
}

// Track a program's changes to this shared object, so that they can be reverted.
share(processPrototype)

export const getProcess = perProcess((owner): NonNullable<EmulatedProcess['emitter']> => {
  const { args = [], entry, nodeVersion } = owner.launch
  const { id } = owner.host
  const processObject = Object.create(processPrototype)
  Reflect.apply(EventEmitter, processObject, [])
  processObject.pid = owner.pid
  processObject.argv = [
    execPath,
    entry.virtualPath,
    ...(typeof args === 'function' ? args(id) : args),
  ]
  processObject.execArgv = []
  const node = getNodeVersion(owner.launch)
  processObject.version = `v${node}`
  const isRealVersion = nodeVersion !== undefined && node === process.versions.node
  processObject.versions = isRealVersion ? { ...process.versions } : { node, ...componentVersions }
  if (!entry.compiled.isModule) processObject.mainModule = owner.modules?.main
  processObject.env = getEnvironment()
  owner.emitter = processObject
  return processObject
})

const resolve = (...parts: string[]) => posix.resolve(getOpenFiles().cwd, ...parts)

/** `node:path`, resolving against the emulated working directory. */
export const path = {
  ...posix,
  resolve,
  relative: (from: string, to: string) => posix.relative(resolve(from), resolve(to)),
  // The first call loads a library that draws random placeholders, which no result contains.
  matchesGlob: (file: string, pattern: string) =>
    withoutDeterminismGuard(() => posix.matchesGlob(file, pattern)),
}
path.posix = path

/** The heap figures of `node:v8`, which are fixed like those of `process.memoryUsage()`. */
export const heapStatistics = {
  getHeapStatistics: () => ({
    total_heap_size: memory.heapTotal,
    total_physical_size: memory.heapTotal,
    used_heap_size: memory.heapUsed,
    total_available_size: 2 * gibibyte - memory.heapUsed,
    heap_size_limit: 2 * gibibyte,
    external_memory: memory.external,
  }),
  getHeapSpaceStatistics: () => [
    {
      space_name: 'old_space',
      space_size: memory.heapTotal,
      space_used_size: memory.heapUsed,
      space_available_size: memory.heapTotal - memory.heapUsed,
      physical_space_size: memory.heapTotal,
    },
  ],
}

/** `node:os`: a Linux machine with one core. */
export const os = {
  EOL: '\n',
  hostname: () => currentProcess().host.id,
  platform: () => 'linux',
  type: () => 'Linux',
  release: () => '6.1.0',
  version: () => '#1 SMP',
  arch: () => 'x64',
  machine: () => 'x86_64',
  endianness: () => 'LE',
  homedir: () => home,
  tmpdir: () => '/tmp',
  uptime: () => currentProcess().steadyNow / 1e6,
  ...machine,
  getPriority: () => 0,
  devNull: '/dev/null',
  userInfo: () => ({ uid: UID, gid: UID, username: 'node', homedir: home, shell: null }),
  networkInterfaces: () => listInterfaces(currentProcess().host),
}
