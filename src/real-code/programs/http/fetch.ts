import { constants } from 'node:zlib'
import { stream } from '../builtins/streams.ts'
import { createCodecStream } from '../builtins/zlib.ts'
import { currentProcess } from '../emulated-process.ts'
import { TypedEmulatedPromise } from '../loop/promise.ts'
import { withDefaultDispatcher } from './default-dispatcher.ts'
import { Body, type Content, isBuffered } from './fetch-body.ts'
import { sendRequest } from './fetch-client.ts'
import {
  createBodyError,
  createFetchError,
  findDispatcher,
  type ResponseHead,
  type ResponseListener,
  sendThroughDispatcher,
} from './fetch-dispatcher.ts'
import { HeaderList, type HeaderPair } from './fetch-headers.ts'
import { checkIntegrity } from './fetch-integrity.ts'
import {
  getRequestState,
  Request,
  type RequestOptions,
  type RequestState,
} from './fetch-request.ts'
import { createResponse, REDIRECT_STATUSES, type Response } from './fetch-response.ts'
import { hasNoBody } from './parser.ts'

const MAX_REDIRECTS = 20
const PROXY_AUTHENTICATION_REQUIRED = 407

/** The ports of other protocols, which `fetch` never connects to. */
const BAD_PORTS = new Set(
  `1 7 9 11 13 15 17 19 20 21 22 23 25 37 42 43 53 69 77 79 87 95 101 102 103 104 109 110 111 113
  115 117 119 123 135 137 139 143 161 179 389 427 465 512 513 514 515 526 530 531 532 540 548 554
  556 563 587 601 636 989 990 993 995 1719 1720 1723 2049 3659 4045 4190 5060 5061 6000 6566 6665
  6666 6667 6668 6669 6679 6697 10080`.split(/\s+/),
)

const CONDITIONAL_HEADER = /^if-((un)?modified-since|(none-)?match|range)$/i
const CREDENTIAL_HEADERS = ['authorization', 'proxy-authorization', 'cookie']
const BODY_HEADERS = ['type', 'length', 'encoding', 'language', 'location'].map(
  (name) => `content-${name}`,
)

const isHttp = ({ protocol }: URL) => protocol === 'http:' || protocol === 'https:'

/** The class of `zlib` that decodes each content encoding. */
const DECODERS = new Map([
  ['gzip', 'Gunzip'],
  ['x-gzip', 'Gunzip'],
  ['deflate', 'Inflate'],
  ['br', 'BrotliDecompress'],
  ['zstd', 'ZstdDecompress'],
])

const FLUSH_MODES: Readonly<Record<string, number>> = {
  BrotliDecompress: constants.BROTLI_OPERATION_FLUSH,
  ZstdDecompress: constants.ZSTD_e_flush,
}

/** `fetch`, over the simulated `http`. */
export function fetch(input: string | URL | Request, options?: RequestOptions): Promise<Response> {
  // The request is written later, by a callback that inherits this source line.
  currentProcess().describer?.notes.captureOrigin()
  return fetchWithRedirects(input, options, 0)
}

function fetchWithRedirects(
  input: string | URL | Request,
  options: RequestOptions | undefined,
  redirects: number,
): Promise<Response> {
  return new TypedEmulatedPromise((resolve, reject) => {
    const request = getRequestState(new Request(input, options))
    const content = request.body.take()
    const onResponse: ResponseListener['onResponse'] = (head, body) => {
      const { status } = head
      const location = findHeader(head, 'location')
      const isRedirect =
        REDIRECT_STATUSES.has(status) &&
        (request.settings.redirect === 'error' ||
          (request.settings.redirect !== 'manual' && location !== undefined))
      if (!isRedirect && status !== PROXY_AUTHENTICATION_REQUIRED) {
        resolve(toResponse(request, head, body, redirects > 0))
        return
      }
      if (body instanceof stream.Readable) body.resume()
      try {
        // Node.js gives no reason for this status.
        if (!isRedirect) throw new Error()
        if (request.settings.redirect === 'error') throw new Error('unexpected redirect')
        if (redirects === MAX_REDIRECTS) throw new Error('redirect count exceeded')
        const target = new URL(location!, request.url)
        const next = getRedirectOptions(request, content, status, target)
        resolve(fetchWithRedirects(target, next, redirects + 1))
      } catch (cause) {
        reject(createFetchError(cause))
      }
    }
    const { url, signal } = request
    signal?.throwIfAborted()
    checkUrl(url)
    if (!['', 'about:client'].includes(request.settings.referrer))
      currentProcess().refuseApi('the option referrer of fetch', 'set the header referer')
    addCacheHeaders(request)
    const listener = { onResponse, onError: reject }
    // A dispatcher is an undici agent that the program has supplied.
    const dispatcher = findDispatcher(request)
    if (dispatcher === undefined) sendRequest(request, content, listener)
    else {
      const wrapped = withDefaultDispatcher(dispatcher, request, listener)
      sendThroughDispatcher(wrapped, request, content, listener)
    }
  })
}

/** Adds the headers of a cache mode, as in the Fetch standard's "HTTP-network-or-cache fetch". */
function addCacheHeaders({ settings: { cache }, headerList }: RequestState): void {
  const isConditional = () => [...headerList.pairs].some(([name]) => CONDITIONAL_HEADER.test(name))
  const bypasses = cache === 'default' ? isConditional() : /^(no-store|reload)$/.test(cache)
  if (!bypasses && cache !== 'no-cache') return
  const { headers } = headerList
  if (bypasses && !headers.has('pragma')) headers.set('pragma', 'no-cache')
  if (!headers.has('cache-control'))
    headers.set('cache-control', bypasses ? 'no-cache' : 'max-age=0')
}

function checkUrl(url: URL): void {
  if (url.protocol === 'data:' || url.protocol === 'blob:')
    currentProcess().abortUnsupported(`fetch('${url}')`, 'send the request to a node over http://')
  if (!isHttp(url)) throw createFetchError(new Error('unknown scheme'))
  if (BAD_PORTS.has(url.port)) throw createFetchError(new Error('bad port'))
}

function findHeader({ rawHeaders }: ResponseHead, name: string): string | undefined {
  for (let index = 0; index < rawHeaders.length; index += 2)
    if (rawHeaders[index]!.length === name.length && rawHeaders[index]!.toLowerCase() === name)
      return rawHeaders[index + 1]
  return undefined
}

/** Undoes a response's content encoding, if it is a known one. */
function decodeBody(head: ResponseHead, body: Content): Content {
  const className = DECODERS.get(findHeader(head, 'content-encoding')?.toLowerCase() ?? '')
  if (className === undefined || (isBuffered(body) && body.length === 0)) return body
  const source = stream.Readable.from(body!, { objectMode: false })
  // Node.js accepts compressed data that ends early.
  const finishFlush = FLUSH_MODES[className] ?? constants.Z_SYNC_FLUSH
  const decoder = createCodecStream(className, { finishFlush })
  const decoded = new stream.PassThrough()
  source.on('error', (error) => decoded.destroy(error))
  decoder.on('error', (cause) => decoded.destroy(createBodyError(cause)))
  decoded.on('error', () => {}).on('close', () => source.destroy())
  return source.pipe(decoder).pipe(decoded)
}

/** @throws the cause of the failure if the redirect cannot be followed. */
function getRedirectOptions(
  request: RequestState,
  body: Content,
  status: number,
  target: URL,
): RequestOptions {
  const { method, signal, dispatcher, url } = request
  const { headers } = request.headerList
  const { cache, integrity } = request.settings
  const kept = { headers, signal, dispatcher, cache, integrity }
  if (!isHttp(target)) throw new Error('URL scheme must be a HTTP(S) scheme')
  // A stream cannot be sent twice. Node.js gives no reason.
  if (status !== 303 && body !== null && !isBuffered(body)) throw new Error()
  if (target.origin !== url.origin) for (const name of CREDENTIAL_HEADERS) headers.delete(name)
  if (status > 303 || method === 'HEAD' || (status < 303 && method !== 'POST'))
    return { ...kept, method, body }
  for (const name of BODY_HEADERS) headers.delete(name)
  return kept
}

function toResponse(
  request: RequestState,
  head: ResponseHead,
  content: Content,
  isRedirected: boolean,
): Response | Promise<Response> {
  const { method, url, signal } = request
  const { status, statusText, rawHeaders } = head
  const headers: HeaderPair[] = []
  for (let index = 0; index < rawHeaders.length; index += 2)
    headers.push([rawHeaders[index]!, rawHeaders[index + 1]!])
  const body = new Body(method === 'HEAD' || hasNoBody(status) ? null : decodeBody(head, content))
  body.signal = signal
  body.isReceived = true
  const response = createResponse({
    status,
    statusText,
    type: 'basic',
    url: url.href.replace(/#.*/, ''),
    redirected: isRedirected,
    headerList: new HeaderList(headers, true),
    body,
  })
  const { integrity } = request.settings
  return integrity === '' ? response : checkIntegrity(body, integrity).then(() => response)
}
