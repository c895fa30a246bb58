import { stream } from '../builtins/streams.ts'
import { createCodecStream } from '../builtins/zlib.ts'
import { currentProcess, perProcess } from '../emulated-process.ts'
import { nextTick } from '../loop/jobs.ts'
import { TypedEmulatedPromise } from '../loop/promise.ts'
import { createStacklessError } from '../system-error.ts'
import { Agent } from './agent.ts'
import { ClientRequest } from './client-request.ts'
import {
  createFetchError,
  findDispatcher,
  type ResponseHead,
  type ResponseListener,
  sendThroughDispatcher,
} from './fetch-dispatcher.ts'
import {
  type Content,
  getHeaderPairs,
  getRequestInternals,
  type HeaderPair,
  isBuffered,
  Request,
  type RequestOptions,
  Response,
  takeContent,
} from './fetch-messages.ts'
import { HttpsAgent } from './https.ts'
import type { IncomingMessage } from './incoming-message.ts'
import { hasNoBody } from './parser.ts'

const agentOptions = { keepAlive: true, keepAliveMsecs: 60_000, timeout: 4_000 }
const getFetchAgent = perProcess(() => new Agent(agentOptions))
const getSecureFetchAgent = perProcess(() => new HttpsAgent(agentOptions))
const MAX_REDIRECTS = 20
const REDIRECT_STATUSES = new Set([301, 302, 303, 307, 308])

/** The default timeout of Node.js's `fetch`. */
const HEADERS_TIMEOUT_MS = 300_000

/** The class of `zlib` that decodes each content encoding. */
const DECODERS = new Map([
  ['gzip', 'Gunzip'],
  ['x-gzip', 'Gunzip'],
  ['deflate', 'Inflate'],
  ['br', 'BrotliDecompress'],
])

/** `fetch`, over the simulated `http`. */
export function fetch(input: string | URL | Request, options?: RequestOptions): Promise<Response> {
  return fetchWithRedirects(input, options, 0)
}

function fetchWithRedirects(
  input: string | URL | Request,
  options: RequestOptions | undefined,
  redirects: number,
): Promise<Response> {
  return new TypedEmulatedPromise((resolve, reject) => {
    const request = new Request(input, options)
    const content = takeContent(request)
    const onResponse: ResponseListener['onResponse'] = (head, body) => {
      const { status } = head
      const location = findHeader(head, 'location')
      if (
        location === undefined ||
        !REDIRECT_STATUSES.has(status) ||
        request.redirect === 'manual'
      ) {
        resolve(createResponse(request, head, body, redirects > 0))
        return
      }
      if (body instanceof stream.Readable) body.resume()
      if (
        request.redirect === 'error' ||
        redirects === MAX_REDIRECTS ||
        !URL.canParse(`${location}`, request.url)
      )
        reject(createFetchError(new Error('unexpected redirect')))
      else
        resolve(
          fetchWithRedirects(
            new URL(`${location}`, request.url),
            getRedirectOptions(request, content, status),
            redirects + 1,
          ),
        )
    }
    getRequestInternals(request).signal?.throwIfAborted()
    const listener = { onResponse, onError: reject }
    // A dispatcher is an undici agent that the program has supplied.
    const dispatcher = findDispatcher(request)
    if (dispatcher === undefined) sendRequest(request, content, listener)
    else sendThroughDispatcher(dispatcher, request, content, listener)
  })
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
  return stream.pipeline(source, createCodecStream(className), () => {})
}

function getRedirectOptions(request: Request, body: Content, status: number): RequestOptions {
  const { method, headers, signal } = request
  const { dispatcher } = getRequestInternals(request)
  if (status > 303 || method === 'HEAD' || (status < 303 && method !== 'POST'))
    return { headers, signal, dispatcher, method, body }
  for (const name of ['content-type', 'content-length']) headers.delete(name)
  return { headers, signal, dispatcher }
}

function createResponse(
  { method, url }: Request,
  head: ResponseHead,
  body: Content,
  isRedirected: boolean,
): Response {
  const { status, statusText, rawHeaders } = head
  const headers: HeaderPair[] = []
  for (let index = 0; index < rawHeaders.length; index += 2)
    headers.push([rawHeaders[index]!, rawHeaders[index + 1]!])
  const response = new Response(
    method === 'HEAD' || hasNoBody(status) ? null : decodeBody(head, body),
    {
      status,
      statusText,
      headers,
    },
  )
  response.url = url
  response.type = 'basic'
  response.redirected = isRedirected
  return response
}

function sendRequest(
  request: Request,
  content: Content,
  { onResponse, onError }: ResponseListener,
): void {
  const { url, signal } = getRequestInternals(request)
  if (!/^https?:$/.test(url.protocol))
    currentProcess().abortUnsupported(`fetch('${url}')`, 'send the request to a node over http://')
  const outgoing = new ClientRequest({
    host: url.hostname,
    port: url.port,
    path: url.pathname + url.search,
    method: request.method,
    agent: url.protocol === 'https:' ? getSecureFetchAgent() : getFetchAgent(),
    timeout: HEADERS_TIMEOUT_MS,
  })
  for (const [name, value] of getHeaderPairs(request))
    if (name.toLowerCase() !== 'host') outgoing.appendHeader(name, value)
  if (!outgoing.hasHeader('accept')) outgoing.setHeader('accept', '*/*')
  if (!outgoing.hasHeader('user-agent')) outgoing.setHeader('user-agent', 'node')
  if (isBuffered(content)) outgoing.setHeader('content-length', Buffer.byteLength(content))
  if (signal) {
    const abort = () => {
      onError(signal.reason)
      outgoing.destroy()
    }
    signal.addEventListener('abort', abort)
    outgoing.on('close', () => signal.removeEventListener('abort', abort))
  }
  outgoing.on('error', (error) => onError(createFetchError(error)))
  outgoing.on('timeout', () =>
    outgoing.destroy(createStacklessError('UND_ERR_HEADERS_TIMEOUT', 'Headers Timeout Error')),
  )
  // Most responses are complete by the next tick and need no stream.
  outgoing.on('response', (incoming: IncomingMessage) =>
    nextTick(() =>
      onResponse(
        {
          status: incoming.statusCode!,
          statusText: incoming.statusMessage!,
          rawHeaders: incoming.rawHeaders,
        },
        incoming.complete
          ? (incoming.read() ?? Buffer.alloc(0))
          : createBodyStream(incoming, signal),
      ),
    ),
  )
  if (content === null || isBuffered(content)) outgoing.end(content)
  else
    stream.Readable.from(content)
      .on('error', (error) => outgoing.destroy(error))
      .pipe(outgoing)
}

/**
 * Uses a separate buffer, so that the connection is released even if a short body is never read.
 */
function createBodyStream(incoming: IncomingMessage, signal: AbortSignal | undefined): Content {
  const body = new stream.Readable({ read: () => incoming.resume(), highWaterMark: 65_536 })
  incoming.on('data', (bytes) => body.push(bytes) || incoming.pause())
  incoming.on('end', () => (signal?.aborted ? body.destroy(signal.reason) : body.push(null)))
  incoming.on('error', (cause) =>
    body.destroy(signal?.aborted ? signal.reason : new TypeError('terminated', { cause })),
  )
  return body.on('error', () => {}).on('close', () => incoming.destroy())
}
