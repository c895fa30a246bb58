// Says which members of each built-in module are emulated, and which are passed through.

import { win32 } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import util from 'node:util'
import { withoutDeterminismGuard } from '../../../simulator/simulation/determinism-guard.ts'
import { unsupportedAdvice } from '../../shared/http2/host.ts'
import { connectSecurely } from '../../shared/sockets/tls.ts'
import { crypto, PURE_CRYPTO_EXPORTS } from '../crypto/crypto.ts'
import { currentProcess, perProcess, unsupported } from '../emulated-process.ts'
import { fileConstants } from '../files/file-constants.ts'
import { fs } from '../files/fs.ts'
import { fsPromises } from '../files/fs-promises.ts'
import { Agent } from '../http/agent.ts'
import { ClientRequest } from '../http/client-request.ts'
import { HttpsAgent, HttpsServer, requestSecurely } from '../http/https.ts'
import { IncomingMessage } from '../http/incoming-message.ts'
import { OutgoingMessage } from '../http/outgoing-message.ts'
import { HttpServer } from '../http/server.ts'
import { ServerResponse } from '../http/server-response.ts'
import { createProgramHttp2 } from '../http2/program-http2.ts'
import { withProgramDates } from '../realm/locale.ts'
import { DatagramSocket } from '../sockets/datagram-socket.ts'
import { dns, dnsPromises } from '../sockets/dns.ts'
import { Server } from '../sockets/server.ts'
import { connect, Socket } from '../sockets/socket.ts'
import { createSqliteModule } from '../sqlite/node-sqlite.ts'
import { Blob, File } from '../web/blob.ts'
import { messageChannels, receiveMessageOnPort } from '../web/message-channels.ts'
import { transformStreams } from '../web/transform-streams.ts'
import { AsyncLocalStorage, AsyncResource } from './async-hooks.ts'
import { buffer } from './buffer.ts'
import { makeCallable } from './callable-classes.ts'
import { type AnyFunction, callbackify, promisify } from './callbacks.ts'
import { childProcess, USE_NODES_ADVICE } from './child-process.ts'
import { diagnosticsChannel } from './diagnostics-channel.ts'
import { refuseMember, SKIP_ADVICE } from './missing-members.ts'
import { perfHooks } from './performance.ts'
import { getProcess, heapStatistics, os, path } from './process.ts'
import { Interface } from './readline.ts'
import { consumers, getWebStreams, stream } from './streams.ts'
import { timerPromises, timers } from './timers.ts'
import { types } from './util-types.ts'
import { vm } from './vm.ts'
import { createZlib } from './zlib.ts'

export type Exports = Record<string, unknown>

/**
 * Describes an emulated built-in module. It gets the real module's constants, its `overrides` and
 * its pure functions. All other functions throw.
 */
interface BuiltinSpec {
  readonly overrides?: (realModule: Exports) => object
  /** Matches the real functions that are deterministic and can be passed through. */
  readonly pure?: RegExp
  /** The advice in the error message of unsupported functions. */
  readonly advice?: string
}

function createFactory(target: new (...args: never[]) => object): AnyFunction {
  return function make(...args) {
    return new target(...args)
  }
}

type FileUrlConverter = (url: string | URL, options?: { windows?: boolean }) => unknown

/** Node's own default depends on the host. */
function withPosixDefault(convert: FileUrlConverter): FileUrlConverter {
  return (url, options) => convert(url, { windows: options?.windows ?? false })
}

function toFileUrl(file: string): URL {
  const absolute = path.resolve(file)
  // Node for Windows would add a second slash.
  if (absolute === '/') return new URL('file:///')
  return pathToFileURL(file.endsWith('/') ? `${absolute}/` : absolute, { windows: false })
}

function warnOfIgnoredHooks(feature: string): void {
  currentProcess().gaps.warn(
    feature,
    `called ${feature}, whose hooks do not run here. If they do more than tracing or compiling TypeScript, use the option modules.`,
  )
}

const windowsPath = {
  ...win32,
  posix: path,
  // The first call loads a library that draws random placeholders, which no result contains.
  matchesGlob: (file: string, pattern: string) =>
    withoutDeterminismGuard(() => win32.matchesGlob(file, pattern)),
}
path.win32 = windowsPath
windowsPath.win32 = windowsPath

const inspector: BuiltinSpec = { overrides: () => ({ url() {}, close() {} }) }
const debuglog = () => Object.assign(() => {}, { enabled: false })
const readline: BuiltinSpec = {
  overrides: () => ({ Interface, createInterface: createFactory(Interface) }),
  pure: /^(clearLine|clearScreenDown|cursorTo|moveCursor)$/,
  advice: 'there is no terminal',
}
const getEnvironmentData = perProcess(() => new Map<unknown, unknown>())
const PASS_THROUGH: BuiltinSpec = { pure: /./ }
const USE_PLAINTEXT_ADVICE = 'use plain TCP or HTTP in the simulator'

/**
 * Can be constructed but not used. http2-wrapper, which `got` imports, constructs one at load time
 * to inspect its handle.
 */
class TLSSocket extends stream.Duplex {
  readonly _handle = { _parentWrap: this }
  override readonly _read = unsupported('tls.TLSSocket', USE_PLAINTEXT_ADVICE)
  override readonly _write = this._read
}

export const BUILTIN_SPECS: Record<string, BuiltinSpec> = {
  async_hooks: {
    overrides: () => ({ AsyncLocalStorage, AsyncResource }),
    advice: 'use AsyncLocalStorage',
  },
  buffer: { overrides: () => ({ ...buffer, Blob, File }) },
  child_process: { overrides: () => childProcess, advice: USE_NODES_ADVICE },
  cluster: {
    overrides: () => ({ isPrimary: true, isMaster: true, isWorker: false }),
    advice: USE_NODES_ADVICE,
  },
  constants: { overrides: () => fileConstants },
  crypto: {
    overrides: () => crypto,
    pure: PURE_CRYPTO_EXPORTS,
    advice: "it draws from OpenSSL's entropy, so give the program fixed keys",
  },
  dgram: {
    overrides: () => ({ Socket: DatagramSocket, createSocket: createFactory(DatagramSocket) }),
  },
  diagnostics_channel: { overrides: () => diagnosticsChannel },
  dns: { overrides: () => dns, advice: 'use node IDs as host names' },
  'dns/promises': { overrides: () => dnsPromises, advice: 'use node IDs as host names' },
  fs: { overrides: () => fs, pure: /^_toUnixTimestamp$/ },
  'fs/promises': { overrides: () => fsPromises },
  http: {
    overrides: () => ({
      Agent: makeCallable(Agent),
      Server: makeCallable(HttpServer),
      ClientRequest: makeCallable(ClientRequest),
      IncomingMessage: makeCallable(IncomingMessage),
      OutgoingMessage: makeCallable(OutgoingMessage),
      ServerResponse: makeCallable(ServerResponse),
      createServer: createFactory(HttpServer),
      request: createFactory(ClientRequest),
      get: (...args: unknown[]) => new ClientRequest(...args).end(),
    }),
    pure: /^(validate|isValid)/,
  },
  http2: { overrides: createProgramHttp2, advice: unsupportedAdvice },
  https: {
    overrides: () => ({
      Agent: makeCallable(HttpsAgent),
      Server: makeCallable(HttpsServer),
      createServer: createFactory(HttpsServer),
      request: requestSecurely,
      get: (...args: unknown[]) => requestSecurely(...args).end(),
    }),
  },
  inspector,
  'inspector/promises': inspector,
  module: {
    overrides: (realModule) => ({
      wrap: realModule.wrap,
      wrapper: [...(realModule.wrapper as string[])],
      createRequire: (file: string | URL) => currentProcess().modules!.createRequire(String(file)),
      register: () => warnOfIgnoredHooks('module.register'),
      registerHooks() {
        warnOfIgnoredHooks('module.registerHooks')
        return { deregister() {}, [Symbol.dispose]() {} }
      },
      // The members of built-in modules are read at each use, and nothing is compiled twice.
      syncBuiltinESMExports() {},
      enableCompileCache: () => ({}),
      flushCompileCache() {},
      getCompileCacheDir() {},
      // Stacks always have the positions of the files that were loaded.
      findSourceMap() {},
      setSourceMapsSupport() {},
      getSourceMapsSupport: () => ({ enabled: false, nodeModules: false, generatedCode: false }),
    }),
    pure: /^(isBuiltin|SourceMap)$/,
    advice: 'hook require instead, or use the option modules',
  },
  net: {
    overrides: () => ({
      Socket: makeCallable(Socket),
      Stream: makeCallable(Socket),
      Server: makeCallable(Server),
      connect,
      createConnection: connect,
      createServer: createFactory(Server),
      // A node has only one address.
      setDefaultAutoSelectFamily() {},
      setDefaultAutoSelectFamilyAttemptTimeout() {},
    }),
    pure: /^(isIP|BlockList|SocketAddress|getDefault|_normalizeArgs)/,
  },
  os: { overrides: () => os },
  path: { overrides: () => path },
  'path/posix': { overrides: () => path },
  'path/win32': { overrides: () => windowsPath },
  perf_hooks: { overrides: () => perfHooks, pure: /^createHistogram$/ },
  punycode: { overrides: (realModule) => realModule },
  querystring: PASS_THROUGH,
  readline,
  'readline/promises': readline,
  sqlite: { overrides: createSqliteModule },
  'stream/consumers': {
    overrides: () => ({
      ...consumers,
      bytes: (source: unknown) => consumers.buffer(source).then((bytes) => new Uint8Array(bytes)),
      blob: (source: unknown) => consumers.buffer(source).then((bytes) => new Blob([bytes])),
    }),
  },
  'stream/promises': { overrides: () => stream.promises },
  'stream/web': { overrides: () => ({ ...getWebStreams(), ...transformStreams }) },
  string_decoder: PASS_THROUGH,
  timers: { overrides: () => timers },
  'timers/promises': { overrides: () => timerPromises },
  tls: {
    // Servers with optional TLS create a context at startup, whether or not they ever use it.
    overrides: () => ({
      TLSSocket,
      connect: (...args: unknown[]) => connectSecurely(connect, args),
      createSecureContext: () => ({ context: {} }),
    }),
    pure: /^(getCiphers|checkServerIdentity|convertALPNProtocols)$/,
    advice: USE_PLAINTEXT_ADVICE,
  },
  tty: { overrides: () => ({ isatty: () => false }), advice: 'there is no terminal' },
  url: {
    overrides: ({ fileURLToPathBuffer }) => ({
      fileURLToPath: withPosixDefault(fileURLToPath),
      ...(typeof fileURLToPathBuffer === 'function' && {
        fileURLToPathBuffer: withPosixDefault(fileURLToPathBuffer as FileUrlConverter),
      }),
      pathToFileURL: toFileUrl,
    }),
    pure: /./,
  },
  util: {
    overrides: () => ({
      promisify,
      callbackify,
      types,
      debuglog,
      debug: debuglog,
      deprecate: (old: unknown) => old,
      markPromiseAsHandled(promise: Promise<unknown>) {
        promise.catch(() => {})
      },
      parseArgs: (config: object) =>
        util.parseArgs({ args: Reflect.get(getProcess(), 'argv').slice(2), ...config }),
    }),
    pure: /^(?!(aborted|log|debounce|throttle|setTraceSigInt)$)/,
  },
  'util/types': { overrides: () => types },
  v8: {
    overrides: (realModule) => ({
      ...heapStatistics,
      // The flags tune an engine that all nodes share.
      setFlagsFromString() {},
      startupSnapshot: {
        ...(refuseMember('v8.startupSnapshot', realModule.startupSnapshot, SKIP_ADVICE) as object),
        isBuildingSnapshot: () => false,
      },
      deserialize: withProgramDates(realModule.deserialize as AnyFunction),
    }),
    pure: /erialize/,
  },
  vm: { overrides: () => vm },
  worker_threads: {
    overrides: () => ({
      ...messageChannels,
      receiveMessageOnPort,
      markAsUncloneable() {},
      markAsUntransferable() {},
      isMainThread: true,
      threadId: 0,
      parentPort: null,
      workerData: null,
      getEnvironmentData: (key: unknown) => getEnvironmentData().get(key),
      setEnvironmentData(key: unknown, value: unknown) {
        getEnvironmentData().set(key, value)
      },
    }),
    advice: 'do the work in the main thread, or in another node',
  },
  zlib: {
    overrides: createZlib,
    pure: /^crc32$/,
  },
}
