// `Response` of the Fetch API. The native class cannot be used, because it returns native promises.

import { Body, completeMessageClass, extractContent, type Message } from './fetch-body.ts'
import { HeaderList, type HeadersInit } from './fetch-headers.ts'
import { parseUrl, toDictionary } from './fetch-request.ts'

export const REDIRECT_STATUSES: ReadonlySet<number> = new Set([301, 302, 303, 307, 308])
const NULL_BODY_STATUSES = new Set([204, 205, 304])
const REASON_PHRASE = /^[\t -~\x80-\xff]*$/

interface ResponseOptions {
  readonly status?: number
  readonly statusText?: string
  readonly headers?: HeadersInit
}

interface ResponseState extends Message {
  readonly status: number
  readonly statusText: string
  readonly type: 'default' | 'basic' | 'error'
  readonly url: string
  readonly redirected: boolean
}

/** Creates a response that the constructor might reject. The class assigns it in a static block. */
export let createResponse: (state: ResponseState) => Response

/** Converts as Web IDL does to an `unsigned short`. */
const toStatus = (value: unknown) => Number(value) & 0xffff

function createState(
  { content, type }: ReturnType<typeof extractContent>,
  options: ResponseOptions | null,
): ResponseState {
  const { status: givenStatus = 200, statusText = '', headers } = toDictionary(options)
  const status = toStatus(givenStatus)
  const headerList = HeaderList.parse(headers)
  if (status < 200 || status > 599)
    throw new RangeError('init["status"] must be in the range of 200 to 599, inclusive.')
  if (!REASON_PHRASE.test(statusText)) throw new TypeError('Invalid statusText')
  if (content !== null && NULL_BODY_STATUSES.has(status))
    throw new TypeError(`Response constructor: Invalid response status code ${status}`)
  headerList.addContentType(type)
  return {
    status,
    statusText: `${statusText}`,
    type: 'default',
    url: '',
    redirected: false,
    headerList,
    body: new Body(content),
  }
}

const createEmptyState = () => createState(extractContent(null), null)

export class Response {
  #state: ResponseState

  static {
    createResponse = (state) => {
      const response = new Response()
      response.#state = state
      return response
    }
    const inspectedFields = ['status', 'statusText', 'headers', 'bodyUsed', 'ok', 'url']
    completeMessageClass(Response, (response: Response) => response.#state, inspectedFields)
  }

  constructor(body: unknown = null, options: ResponseOptions | null = null) {
    this.#state = createState(extractContent(body), options)
  }

  static json(value: unknown, options: ResponseOptions | null = null): Response {
    const content: string | undefined = JSON.stringify(value)
    if (content === undefined) throw new TypeError('Value is not JSON serializable')
    return createResponse(createState({ content, type: 'application/json' }, options))
  }

  static error(): Response {
    const headerList = new HeaderList([], true)
    return createResponse({ ...createEmptyState(), status: 0, type: 'error', headerList })
  }

  static redirect(url: string | URL, givenStatus = 302): Response {
    const headerList = new HeaderList([['location', parseUrl(url).href]], true)
    const status = toStatus(givenStatus)
    if (!REDIRECT_STATUSES.has(status)) throw new RangeError(`Invalid status code ${status}`)
    return createResponse({ ...createEmptyState(), status, headerList })
  }

  get type(): string {
    return this.#state.type
  }

  get url(): string {
    return this.#state.url
  }

  get redirected(): boolean {
    return this.#state.redirected
  }

  get status(): number {
    return this.#state.status
  }

  get ok(): boolean {
    const { status } = this.#state
    return status >= 200 && status < 300
  }

  get statusText(): string {
    return this.#state.statusText
  }

  clone(): Response {
    const { body, headerList } = this.#state
    return createResponse({ ...this.#state, body: body.clone(), headerList: headerList.clone() })
  }
}
