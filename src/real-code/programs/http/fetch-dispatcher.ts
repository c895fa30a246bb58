// Sends the requests of `fetch` through a dispatcher of the `undici` package. Programs use one to
// set timeouts, retries, proxies and connection limits, or to mock a server.

import { toBuffer } from '../../shared/sockets/packets.ts'
import { stream } from '../builtins/streams.ts'
import { currentProcess } from '../emulated-process.ts'
import { type Content, isBuffered } from './fetch-body.ts'
import type { RequestState } from './fetch-request.ts'

export interface DispatchOptions {
  readonly origin: string
  readonly path: string
  readonly method: string
  readonly headers: object
  readonly body: Content
  /** In ms; 0 for none. */
  readonly headersTimeout?: number
  readonly bodyTimeout?: number
}

export interface Dispatcher {
  dispatch(options: DispatchOptions, handler: object): unknown
}

/** Controls a request in the handler interface of undici 7 and later. */
interface RequestController {
  abort(reason: unknown): void
  pause(): void
  resume(): void
}

/** The status line and headers of a response. */
export interface ResponseHead {
  readonly status: number
  readonly statusText: string
  /** Names and values in turn. */
  readonly rawHeaders: readonly string[]
}

/** Receives the outcome of a request. */
export interface ResponseListener {
  onResponse(head: ResponseHead, body: Content): void
  onError(reason: unknown): void
}

/** Where `setGlobalDispatcher` stores its argument on `globalThis`. */
export const GLOBAL_DISPATCHER_KEY: unique symbol = Symbol.for('undici.globalDispatcher.1')

export const createFetchError = (cause: unknown): TypeError =>
  new TypeError('fetch failed', { cause })

export const createBodyError = (cause: unknown, signal?: AbortSignal): Error =>
  signal?.aborted ? signal.reason : new TypeError('terminated', { cause })

/** Returns the dispatcher that the program has chosen for a request, if any. */
export function findDispatcher(request: RequestState): Dispatcher | undefined {
  const { dispatcher } = request
  if (dispatcher !== undefined) return dispatcher as Dispatcher
  const installed = Reflect.get(currentProcess().global!, GLOBAL_DISPATCHER_KEY)
  return installed === undefined || isDefaultAgent(installed) ? undefined : installed
}

/** Importing `undici` installs an `Agent` without options, which acts as the built-in one does. */
function isDefaultAgent(dispatcher: Dispatcher): boolean {
  const prototype = Object.getPrototypeOf(dispatcher)
  if (prototype.constructor.name !== 'Agent' || dispatcher.dispatch !== prototype.dispatch)
    return false
  const keys = Object.getOwnPropertySymbols(dispatcher)
  const readField = (name: string) =>
    Reflect.get(dispatcher, keys.find(({ description }) => description === name) ?? name)
  const isUnset = (value: unknown) => value === undefined || value === Infinity
  const options = readField('options')
  return (
    options !== undefined &&
    Object.values(options).every(isUnset) &&
    readField('factory')?.name === 'defaultFactory'
  )
}

export function sendThroughDispatcher(
  dispatcher: Dispatcher,
  request: RequestState,
  content: Content,
  { onResponse, onError }: ResponseListener,
): void {
  const { url, signal } = request
  const headers: Record<string, string> = { accept: '*/*', 'user-agent': 'node' }
  for (const [name, value] of request.headerList.pairs) headers[name.toLowerCase()] = value
  let body: InstanceType<typeof stream.Readable> | undefined
  let abortRequest: ((reason: unknown) => void) | undefined
  const abort = () => {
    onError(signal!.reason)
    abortRequest?.(signal!.reason)
  }
  signal?.addEventListener('abort', abort)
  const handler = {
    onConnect(abortWith: (reason: unknown) => void) {
      abortRequest = abortWith
      if (signal?.aborted) abortWith(signal.reason)
    },
    onHeaders(
      status: number,
      rawHeaders: (Buffer | string)[],
      resume: () => void,
      statusText = '',
    ) {
      if (status < 200) return true
      body = new stream.Readable({ read: resume, highWaterMark: 65_536 })
      body.on('error', () => {}).on('close', () => abortRequest?.(undefined))
      const texts = rawHeaders.map((field) => toBuffer(field).toString('latin1'))
      onResponse({ status, statusText, rawHeaders: texts }, body)
      return true
    },
    onData: (bytes: Buffer) => body!.push(bytes),
    onComplete() {
      abortRequest = undefined
      signal?.removeEventListener('abort', abort)
      body!.push(null)
    },
    onError(cause: unknown) {
      abortRequest = undefined
      signal?.removeEventListener('abort', abort)
      if (body === undefined) onError(createFetchError(cause))
      else body.destroy(createBodyError(cause, signal))
    },
  }
  // undici 6 calls only the methods above, and undici 8 only these.
  const adapter = {
    onRequestStart: (controller: RequestController) =>
      handler.onConnect((reason) => controller.abort(reason)),
    onResponseStart(
      controller: RequestController,
      status: number,
      fields: Record<string, string | string[]>,
      statusText?: string,
    ) {
      const rawHeaders = Object.entries(fields).flatMap(([name, values]) =>
        [values].flat().flatMap((value) => [name, Buffer.from(`${value}`, 'latin1')]),
      )
      handler.onHeaders(status, rawHeaders, () => controller.resume(), statusText)
    },
    onResponseData(controller: RequestController, bytes: Buffer) {
      if (!handler.onData(bytes)) controller.pause()
    },
    onResponseEnd: handler.onComplete,
    onResponseError: (_: unknown, cause: unknown) => handler.onError(cause),
  }
  const options = {
    origin: url.origin,
    path: url.pathname + url.search,
    method: request.method,
    headers,
    body: content === null || isBuffered(content) ? content : stream.Readable.from(content),
    maxRedirections: 0,
  }
  try {
    dispatcher.dispatch(options, { ...handler, ...adapter })
  } catch (error) {
    handler.onError(error)
  }
}
