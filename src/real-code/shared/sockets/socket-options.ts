import type { LookupFunction } from 'node:net'
import type { Duplex, DuplexOptions } from 'node:stream'
import { createCodedError } from '../system-error.ts'
import { parsePort } from './addresses.ts'

/** The callback of a write, or of another operation of a stream. */
export type Done = (error?: Error | null) => void

/** The option `onread`: a reusable buffer, and a callback that returns false to pause reading. */
interface OnRead {
  readonly buffer: Uint8Array | (() => Uint8Array)
  callback(length: number, buffer: Uint8Array): unknown
}

export interface SocketOptions extends DuplexOptions {
  readonly port?: number | string | undefined
  readonly host?: string | undefined
  readonly path?: string | undefined
  readonly localAddress?: string | undefined
  readonly localPort?: number | undefined
  readonly lookup?: LookupFunction | undefined
  readonly onread?: OnRead
  readonly readable?: boolean | undefined
  /** https-proxy-agent replays a proxy's refusal through a socket that is not writable. */
  readonly writable?: boolean | undefined
  /** Set by `tls.connect`. */
  readonly isSecure?: boolean
  readonly timeout?: number | undefined
  readonly keepAlive?: boolean | undefined
  readonly keepAliveInitialDelay?: number | undefined
}

/** Normalizes the overloaded arguments of `connect` and `listen`. */
export function parseSocketArgs(
  args: readonly unknown[],
): [SocketOptions, ((error?: Error) => void) | undefined] {
  const [first, second] = args
  const callback = args.find((arg) => typeof arg === 'function') as (() => void) | undefined
  if (typeof first === 'object' && first !== null) return [first, callback]
  if (isSocketPath(first)) return [{ path: first }, callback]
  const port = typeof first === 'function' ? undefined : (first as number)
  return [{ port, host: typeof second === 'string' ? second : undefined }, callback]
}

function isSocketPath(value: unknown): value is string {
  return typeof value === 'string' && !(Number(value) >= 0)
}

const hasPortType = (port: unknown) => typeof port === 'number' || typeof port === 'string'

/** Returns the port or path that `listen` binds. A `port` prevails, even if it is `undefined`. */
export function selectListenPort(options: SocketOptions): number | string {
  const port = options.port ?? 0
  if ('port' in options && hasPortType(port)) return parsePort(port)
  if (isSocketPath(options.path)) return options.path
  const message = `The argument 'options' must have a valid property "port" or "path".`
  throw createCodedError('ERR_INVALID_ARG_VALUE', message, TypeError)
}

/** Returns the port or path that `connect` dials. Here a `path` prevails. */
export function selectConnectPort({ port, path }: SocketOptions): number | string {
  if (port === undefined && (path === undefined || path === null)) {
    const message = 'The "options" or "port" or "path" argument must be specified'
    throw createCodedError('ERR_MISSING_ARGS', message, TypeError)
  }
  if (path && typeof path === 'string') return path
  if (!path && (port === undefined || hasPortType(port))) return parsePort(port ?? 0)
  const message = `The "options.${path ? 'path' : 'port'}" property has an invalid type.`
  throw createCodedError('ERR_INVALID_ARG_TYPE', message, TypeError)
}

/** Passes a socket's data to an `onread` callback. As in Node.js, `data` listeners get nothing. */
export function readIntoBuffer(socket: Duplex, { buffer, callback }: OnRead): void {
  const { emit } = socket
  socket.emit = (name: string | symbol, ...args: unknown[]) => {
    if (name !== 'data') return emit.call(socket, name, ...args)
    let rest = args[0] as Buffer
    while (rest.length > 0 && !socket.destroyed) {
      const target = typeof buffer === 'function' ? buffer() : buffer
      const length = rest.copy(target)
      rest = rest.subarray(length)
      if (callback.call(socket, length, target) === false) socket.pause()
      if (socket.isPaused()) break
    }
    if (rest.length > 0) socket.unshift(rest)
    return true
  }
  socket.resume()
}
