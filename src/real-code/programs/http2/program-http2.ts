import { findPackage } from '../../../platform/compiler/files.ts'
import { grpcPackage, grpcTlsAdvice } from '../../shared/http2/grpc-package.ts'
import { type Http2Host, unsupportedAdvice } from '../../shared/http2/host.ts'
import { createHttp2 } from '../../shared/http2/http2.ts'
import { AsyncResource } from '../builtins/async-hooks.ts'
import { now } from '../builtins/clocks.ts'
import { EventEmitter } from '../builtins/events.ts'
import { stream } from '../builtins/streams.ts'
import { queueMicrotask, timers } from '../builtins/timers.ts'
import { captureCallSites } from '../describe/call-sites.ts'
import { currentProcess } from '../emulated-process.ts'
import { nextTick } from '../loop/jobs.ts'
import { TypedEmulatedPromise } from '../loop/promise.ts'
import { Server } from '../sockets/server.ts'
import { connect, Socket } from '../sockets/socket.ts'

/** Returns the emulated members of a program's `node:http2`. */
export function createProgramHttp2(): object {
  const host = {
    AsyncResource,
    EventEmitter,
    Promise: TypedEmulatedPromise,
    Stream: stream,
    Readable: stream.Readable,
    Duplex: stream.Duplex,
    Server,
    connect,
    findEndpoint: Socket.findEndpoint,
    nextTick,
    queueMicrotask,
    setImmediate: timers.setImmediate,
    setTimeout: timers.setTimeout,
    now,
    refuse: (feature: string) => currentProcess().refuseApi(feature, unsupportedAdvice),
    // Processes share no objects.
    createOwnerCheck: () => () => {},
  } satisfies Record<keyof Http2Host, unknown>
  return { ...createHttp2(host as unknown as Http2Host), createSecureServer }
}

function createSecureServer(): never {
  const owner = currentProcess()
  const feature = 'http2.createSecureServer'
  const caller = captureCallSites(owner.launch.image)[0]?.source.path ?? ''
  // gRPC would catch the error like that of a probe, and the program would run without its server.
  if (findPackage(caller)?.name === grpcPackage) owner.abortUnsupported(feature, grpcTlsAdvice)
  return owner.refuseApi(feature, 'use http2.createServer in the simulator')
}
