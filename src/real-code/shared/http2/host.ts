import type { AsyncResource } from 'node:async_hooks'
import type { EventEmitter } from 'node:events'
import type { Server, Socket } from 'node:net'
import type { Duplex, Readable, Stream } from 'node:stream'
import type { Endpoint } from '../sockets/endpoint.ts'
import type { SocketOptions } from '../sockets/socket-options.ts'

/** What HTTP/2 is built on: the emulated Node of a program, or the wrapped Node of an inline test. */
export interface Http2Host {
  readonly AsyncResource: typeof AsyncResource
  readonly EventEmitter: typeof EventEmitter
  readonly Promise: PromiseConstructor
  readonly Stream: typeof Stream
  readonly Readable: typeof Readable
  readonly Duplex: typeof Duplex
  readonly Server: typeof Server
  connect(options: SocketOptions): Socket
  /** Returns `null` for a stream that is not a connected socket. */
  findEndpoint(socket: Duplex): Endpoint | null
  nextTick(callback: () => void): void
  queueMicrotask(callback: () => void): void
  setImmediate(callback: () => void): void
  setTimeout(callback: () => void, delay: number): NodeJS.Timeout
  /** Reads the wall clock, in ms. */
  now(): number
  /** Applies the rule for unsupported APIs. */
  refuse(feature: string): never
  /** Returns a function that throws unless the node that is running now calls it. */
  createOwnerCheck(): () => void
}

export const unsupportedAdvice = 'the simulated HTTP/2 has only what gRPC and Connect need'

/** Runs a callback after the ticks and promise callbacks that are ready, within the same event. */
export function runAfterJobs(host: Http2Host, callback: () => void): void {
  host.nextTick(() => host.queueMicrotask(() => host.nextTick(callback)))
}

/** Gives a class methods that are refused by their names. */
export function refuseMethods(
  host: Http2Host,
  { name, prototype }: { readonly name: string; readonly prototype: object },
  methods: readonly string[],
): void {
  for (const method of methods)
    Object.defineProperty(prototype, method, {
      value: () => host.refuse(`http2.${name}#${method}`),
      writable: true,
      configurable: true,
    })
}
