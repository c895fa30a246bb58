// Half of a pass of the key-value suite would be its client in Node's `fetch`, which builds a
// Request, several web streams and about a hundred promises for each call. A plain request goes
// straight to the connection pool behind `fetch` instead, with the same bytes in the same order.
//
// Nothing else is imitated. Another request gets the real `fetch`. If a response, or the use of one,
// needs more than its status and its whole body, the run is abandoned for one with the real `fetch`.

export interface PlainRequest {
  readonly url: URL
  readonly method: string
  readonly headers: Readonly<Record<string, string>>
  readonly body: string | null
}

export interface ConnectionPool {
  dispatch(options: object, handler: object): unknown
}

/** Ends the run, and returns an error to throw. */
type Abandon = () => Error

const plainMethods = ['GET', 'POST', 'PUT', 'PATCH', 'DELETE']
const plainHeaderName = /^(?:accept|authorization|content-type|x-[\w-]+)$/i
const plainHeaderValue = /^[!-~](?:[ -~]*[!-~])?$/

/** For these hosts, `fetch` may add the header `sec-fetch-mode`. */
const loopbackHost = /localhost\.?$|^127\.|^\[/

/** In the order in which `fetch` adds them. */
const defaultHeaders = {
  accept: '*/*',
  'accept-language': '*',
  'user-agent': 'node',
  'accept-encoding': 'gzip, deflate',
}

/** The streams of `fetch` delay a body by so many microtasks, in which other requests overtake it. */
const bodyDelay = 5

/** Besides redirects, `fetch` may react to these by sending the request again or by failing. */
const specialStatuses = [205, 401, 407, 421]

/** From this size on, `fetch` stops reading until the body is consumed. */
const bodySizeLimit = 16_384

/** Returns `null` unless the arguments of `fetch` are an HTTP URL, simple headers and a string. */
export function readPlainRequest(input: unknown, options: unknown = {}): PlainRequest | null {
  if (!(typeof input === 'string' || input instanceof URL) || !isRecord(options)) return null
  const { method = 'GET', headers = {}, body = null, ...others } = options
  if (Object.keys(others).length > 0 || !plainMethods.includes(method as string)) return null
  if (body !== null && (typeof body !== 'string' || body === '' || method === 'GET')) return null
  const url = URL.parse(String(input))
  if (url === null || url.href !== `http://${url.host}${url.pathname}${url.search}`) return null
  if (loopbackHost.test(url.hostname)) return null
  if (!isRecord(headers) || !Object.entries(headers).every(isPlainHeader)) return null
  const names = Object.keys(headers).map((name) => name.toLowerCase())
  if (new Set(names).size < names.length) return null
  const added = Object.entries({
    ...(body !== null && {
      'content-type': 'text/plain;charset=UTF-8',
      'content-length': String(Buffer.byteLength(body)),
    }),
    ...defaultHeaders,
  }).filter(([name]) => !names.includes(name))
  const complete = { ...(headers as Record<string, string>), ...Object.fromEntries(added) }
  return { url, method: method as string, headers: complete, body }
}

function isRecord(value: unknown): value is Record<string, unknown> {
  return Object.getPrototypeOf(value ?? 0) === Object.prototype
}

function isPlainHeader([name, value]: [string, unknown]): boolean {
  return plainHeaderName.test(name) && typeof value === 'string' && plainHeaderValue.test(value)
}

export function fetchPlainly(
  pool: ConnectionPool,
  { url, method, headers, body }: PlainRequest,
  abandon: Abandon,
): Promise<Response> {
  const chunks: Buffer[] = []
  let size = 0
  let endBody: (error: Error | null) => void
  const bodyEnd = new Promise<Error | null>((resolve) => {
    // Like the end of a stream.
    endBody = (error) => process.nextTick(resolve, error)
  })
  const readText = async () => {
    const cause = await bodyEnd
    if (cause !== null) throw new TypeError('terminated', { cause })
    return new TextDecoder().decode(Buffer.concat(chunks))
  }
  const path = url.pathname + url.search
  const options = { origin: url.origin, path, method, headers, body: body && sendLater(body) }
  return new Promise((resolve, reject) =>
    pool.dispatch(options, {
      onRequestStart() {},
      onResponseStart(_: unknown, status: number, headers: object, statusText: string) {
        if (isPlainResponse(status, headers))
          resolve(createResponse({ status, statusText, url: url.href }, readText, abandon))
        else abandon()
      },
      onResponseData(_: unknown, chunk: Buffer) {
        chunks.push(chunk)
        size += chunk.length
        if (size >= bodySizeLimit) abandon()
      },
      onResponseEnd: () => endBody(null),
      onResponseError(_: unknown, cause: Error) {
        endBody(cause)
        reject(new TypeError('fetch failed', { cause }))
      },
    }),
  )
}

async function* sendLater(body: string): AsyncGenerator<Buffer> {
  for (let count = 0; count < bodyDelay; count++) await null
  yield Buffer.from(body)
}

/** @param headers By their names in lower case. */
function isPlainResponse(status: number, headers: object): boolean {
  const isFinal = (status >= 200 && status < 300) || status >= 400
  return isFinal && !specialStatuses.includes(status) && !('content-encoding' in headers)
}

function createResponse(
  head: Pick<Response, 'status' | 'statusText' | 'url'>,
  readText: () => Promise<string>,
  abandon: Abandon,
): Response {
  let isUsed = false
  const text = async () => {
    if (isUsed) throw abandon()
    isUsed = true
    return readText()
  }
  const json = async () => JSON.parse(await text())
  const members = { ...head, ok: head.status < 300, redirected: false, text, json }
  return new Proxy(Object.create(Response.prototype), {
    get(target, key) {
      if (Object.hasOwn(members, key)) return Reflect.get(members, key)
      if (key in Response.prototype) throw abandon()
      return target[key]
    },
  })
}
