// Gives inline nodes the HTTP/2 of programs, on Node's own streams and sockets.

import { AsyncResource } from 'node:async_hooks'
import { EventEmitter } from 'node:events'
import net, { type Server } from 'node:net'
import { Duplex, Readable, Stream } from 'node:stream'
import { findPackage, libraryRequire } from '../../../platform/compiler/files.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import { parseFrames } from '../../../simulator/kernel/stack-frames.ts'
import { preface } from '../../../simulator/trace/wire/http2.ts'
import { grpcPackage, grpcTlsAdvice } from '../../shared/http2/grpc-package.ts'
import { unsupportedAdvice } from '../../shared/http2/host.ts'
import { createHttp2, definePromiseForm, type Http2Module } from '../../shared/http2/http2.ts'
import { findCurrentNode } from '../node/incarnation.ts'
import { SocketHandle } from '../node/socket-handle.ts'
import { type VirtualFunction, wrapFunctions } from '../node/wrappers.ts'
import { captureStack, listUserAndPackageFrames } from '../stack-frames.ts'
import { guardOptions } from './option-guards.ts'

/** An `import` would also evaluate the module's lazy exports. */
const realModule = libraryRequire('node:http2') as typeof import('node:http2')

const sharedSessionAdvice =
  "Create each client inside the function of its node, or in the test body. If it is a client of grpc-js, also give it the option 'grpc.use_local_subchannel_pool': 1."

const toSentence = (advice: string) => `${advice[0]!.toUpperCase()}${advice.slice(1)}.`

function createOwnerCheck(): () => void {
  const owner = findCurrentNode()!
  return () => {
    const caller = findCurrentNode()
    if (caller === owner) return
    const name = owner.isAlive ? `'${owner.name}'` : 'a crashed node or an earlier run'
    const action = `used an HTTP/2 connection of ${name}`
    // A real client would wait for ever. After an error, it connects again.
    if (caller === null) throw new UsageError(`Code outside simulated() ${action}.`)
    throw caller.refuse(action, sharedSessionAdvice)
  }
}

function createInlineHttp2(): Http2Module {
  const http2 = createHttp2({
    AsyncResource,
    EventEmitter,
    Promise,
    Stream,
    Readable,
    Duplex,
    Server: net.Server,
    connect: (options) => net.connect(options as net.NetConnectOpts),
    findEndpoint: SocketHandle.findEndpoint,
    // The wrappers of these globals may be installed later.
    nextTick: (callback) => process.nextTick(callback),
    queueMicrotask: (callback) => queueMicrotask(callback),
    setImmediate: (callback) => setImmediate(callback),
    setTimeout: (callback, delay) => setTimeout(callback, delay),
    now: () => Date.now(),
    refuse(feature) {
      throw findCurrentNode()!.refuse(`used ${feature}`, toSentence(unsupportedAdvice))
    },
    createOwnerCheck,
  })
  // Frameworks tell HTTP/2 from HTTP/1 by `instanceof`.
  for (const name of ['Http2ServerRequest', 'Http2ServerResponse'] as const)
    Object.defineProperty(realModule[name], Symbol.hasInstance, {
      configurable: true,
      value(this: { readonly prototype: object }, value: object) {
        const isSimulated = this === realModule[name] && value instanceof http2[name]
        return isSimulated || Object.prototype.isPrototypeOf.call(this.prototype, value)
      },
    })
  return http2
}

let simulatedModule: Http2Module | undefined

function getHttp2(): Http2Module {
  simulatedModule ??= createInlineHttp2()
  return simulatedModule
}

/** Node's own server can listen, and with `allowHTTP1` it serves the clients of HTTP/1. */
const createSecureServer: VirtualFunction = (node, _args, callOriginal) => {
  const origin = captureStack()
  const [caller] = parseFrames(listUserAndPackageFrames(origin)[0])
  const refuse = (advice: string) => node.refuse('served HTTP/2 over TLS', advice, origin)
  if (findPackage(caller?.path ?? '')?.name === grpcPackage) throw refuse(toSentence(grpcTlsAdvice))
  return (callOriginal() as Server).on('secureConnection', (socket: Duplex) =>
    socket.prependOnceListener('data', (chunk) => {
      if (String(chunk).startsWith(preface)) refuse('Use http2.createServer in the test.')
    }),
  )
}

let isWrapped = false

/** Node's own promise form calls the real `connect`, and a proxy cannot replace it. */
function redefineConnect(): void {
  const { connect } = realModule
  realModule.connect = ((...args: unknown[]) => Reflect.apply(connect, undefined, args)) as never
  definePromiseForm(realModule, Promise)
}

export function wrapHttp2(): void {
  if (!isWrapped) redefineConnect()
  isWrapped = true
  wrapFunctions(
    realModule,
    'http2.',
    guardOptions('http2.', {
      connect: (_, args: Parameters<Http2Module['connect']>) => getHttp2().connect(...args),
      createServer: (_, args: unknown[]) => getHttp2().createServer(...args),
      createSecureServer,
    }),
  )
}
