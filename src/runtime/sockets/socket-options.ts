import type { LookupFunction } from 'node:net'
import type { DuplexOptions } from 'node:stream'

export interface SocketOptions extends DuplexOptions {
  readonly port?: number | string | undefined
  readonly host?: string | undefined
  readonly path?: string | undefined
  readonly localAddress?: string | undefined
  readonly localPort?: number | undefined
  readonly lookup?: LookupFunction | undefined
  readonly onread?: object
  readonly timeout?: number | undefined
  readonly keepAlive?: boolean | undefined
  readonly keepAliveInitialDelay?: number | undefined
}

/** Normalizes the overloaded arguments of `connect` and `listen`. */
export function parseSocketArgs(
  args: readonly unknown[],
): [SocketOptions, (() => void) | undefined] {
  const [first, second] = args
  const callback = args.find((arg) => typeof arg === 'function') as (() => void) | undefined
  if (typeof first === 'object' && first !== null) return [first, callback]
  if (typeof first === 'string' && Number.isNaN(Number(first))) return [{ path: first }, callback]
  const port = typeof first === 'function' ? undefined : (first as number)
  return [{ port, host: typeof second === 'string' ? second : undefined }, callback]
}
