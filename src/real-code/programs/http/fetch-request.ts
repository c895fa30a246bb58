// `Request` of the Fetch API. The native class cannot be used, because it returns native promises.

import { token } from '../../shared/http/token.ts'
import {
  Body,
  completeMessageClass,
  extractContent,
  isStreamed,
  type Message,
} from './fetch-body.ts'
import { HeaderList, type HeadersInit } from './fetch-headers.ts'

/** The options that a request only stores. */
const DEFAULT_SETTINGS = {
  cache: 'default',
  credentials: 'same-origin',
  integrity: '',
  keepalive: false,
  mode: 'cors',
  redirect: 'follow',
  referrer: 'about:client',
  referrerPolicy: '',
}

type Settings = Readonly<typeof DEFAULT_SETTINGS>

export interface RequestOptions extends Partial<Settings> {
  readonly method?: string
  readonly headers?: HeadersInit
  readonly body?: unknown
  readonly signal?: AbortSignal | null | undefined
  readonly duplex?: string
  /** An `undici` dispatcher that sends the request instead of the built-in agent. */
  readonly dispatcher?: object | undefined
}

const CHOICES = {
  cache: ['default', 'no-store', 'reload', 'no-cache', 'force-cache', 'only-if-cached'],
  credentials: ['omit', 'same-origin', 'include'],
  duplex: ['half'],
  mode: ['same-origin', 'no-cors', 'cors'],
  redirect: ['follow', 'manual', 'error'],
  referrerPolicy: [
    '',
    'no-referrer',
    'no-referrer-when-downgrade',
    'same-origin',
    'origin',
    'strict-origin',
    'origin-when-cross-origin',
    'strict-origin-when-cross-origin',
    'unsafe-url',
  ],
}
const CHOICE_ENTRIES = Object.entries(CHOICES)

export interface RequestState extends Message {
  readonly url: URL
  readonly method: string
  readonly settings: Settings
  readonly dispatcher: object | undefined
  signal: AbortSignal | undefined
}

/** The class assigns it in a static block, so programs cannot see the state. */
export let getRequestState: (request: Request) => RequestState

/** @throws TypeError unless it is an absolute URL. */
export function parseUrl(input: unknown): URL {
  try {
    return new URL(`${input}`)
  } catch (cause) {
    throw new TypeError(`Failed to parse URL from ${input}`, { cause })
  }
}

/** @throws TypeError unless the options are an object or absent. */
export function toDictionary<Options>(options: Options | null | undefined): Partial<Options> {
  if (options === undefined || options === null) return {}
  if (Object(options) === options) return options
  throw new TypeError(`Expected ${options} to be one of: Null, Undefined, Object.`)
}

/** Only the oldest methods are case-insensitive, which excludes PATCH. */
function normalizeMethod(method: string): string {
  if (!token.test(method)) throw new TypeError(`'${method}' is not a valid HTTP method.`)
  if (/^(connect|trace|track)$/i.test(method))
    throw new TypeError(`'${method}' HTTP method is unsupported.`)
  return /^(delete|get|head|options|post|put)$/i.test(method) ? method.toUpperCase() : method
}

function parseSettings(options: RequestOptions, inherited: Settings): Settings {
  for (const [name, choices] of CHOICE_ENTRIES) {
    const value = options[name as keyof typeof CHOICES]
    if (value !== undefined && !choices.includes(`${value}`))
      throw new TypeError(
        `Request constructor: ${value} is not an accepted type. Expected one of ${choices.join(', ')}.`,
      )
  }
  const { referrer } = options
  const settings = {
    cache: options.cache ?? inherited.cache,
    credentials: options.credentials ?? inherited.credentials,
    integrity: `${options.integrity ?? inherited.integrity}`,
    keepalive: Boolean(options.keepalive ?? inherited.keepalive),
    mode: options.mode ?? inherited.mode,
    redirect: options.redirect ?? inherited.redirect,
    referrer: referrer === undefined ? inherited.referrer : referrer && parseUrl(referrer).href,
    referrerPolicy: options.referrerPolicy ?? inherited.referrerPolicy,
  }
  if (settings.cache === 'only-if-cached' && settings.mode !== 'same-origin')
    throw new TypeError("'only-if-cached' can be set only with 'same-origin' mode")
  return settings
}

function parseSignal(signal: AbortSignal | null): AbortSignal | undefined {
  if (signal === null) return undefined
  if (typeof signal.aborted === 'boolean' && typeof signal.addEventListener === 'function')
    return signal
  throw new TypeError("Failed to construct 'Request': member signal is not of type AbortSignal.")
}

function createState(input: unknown, options: RequestOptions): RequestState {
  const template = input instanceof Request ? getRequestState(input) : undefined
  const url = template?.url ?? parseUrl(input)
  if (url.username || url.password)
    throw new TypeError(
      `Request cannot be constructed from a URL that includes credentials: ${input}`,
    )
  const settings = parseSettings(options, template?.settings ?? DEFAULT_SETTINGS)
  const { method: givenMethod = template?.method ?? 'GET', body: source = null } = options
  const method = normalizeMethod(`${givenMethod}`)
  if (settings.mode === 'no-cors' && !/^(GET|HEAD|POST)$/.test(method))
    throw new TypeError(`'${method} is unsupported in no-cors mode.`)
  const signal = options.signal === undefined ? template?.signal : parseSignal(options.signal)
  const { headers = template?.headerList.headers } = options
  const headerList = HeaderList.parse(headers)
  const inheritsBody = source === null && template?.body.isNull === false
  if ((source !== null || inheritsBody) && /^(GET|HEAD)$/.test(method))
    throw new TypeError('Request with GET/HEAD method cannot have body.')
  if (isStreamed(source) && settings.keepalive) throw new TypeError('keepalive')
  if (isStreamed(source) && options.duplex === undefined)
    throw new TypeError('RequestInit: duplex option is required when sending a body.')
  if (inheritsBody && template.body.isUnusable)
    throw new TypeError(
      'Cannot construct a Request with a Request object that has already been used.',
    )
  const { content, type } = extractContent(source)
  headerList.addContentType(type)
  const body = new Body(inheritsBody ? template.body.take() : content)
  const dispatcher = options.dispatcher ?? template?.dispatcher
  return { url, method, settings, signal, dispatcher, headerList, body }
}

export class Request {
  #state: RequestState

  static {
    getRequestState = (request) => request.#state
    for (const name of Object.keys(DEFAULT_SETTINGS) as (keyof Settings)[])
      Object.defineProperty(Request.prototype, name, {
        get(this: Request) {
          return this.#state.settings[name]
        },
        configurable: true,
      })
    completeMessageClass(Request, getRequestState, ['method', 'url', 'headers', 'redirect'])
  }

  constructor(input: string | URL | Request, options: RequestOptions | null = null) {
    this.#state = createState(input, toDictionary(options))
  }

  get url(): string {
    return this.#state.url.href
  }

  get method(): string {
    return this.#state.method
  }

  get signal(): AbortSignal {
    this.#state.signal ??= new AbortController().signal
    return this.#state.signal
  }

  get destination(): string {
    return ''
  }

  get duplex(): string {
    return 'half'
  }

  get isReloadNavigation(): boolean {
    return false
  }

  get isHistoryNavigation(): boolean {
    return false
  }

  clone(): Request {
    const state = this.#state
    const copy = new Request(state.url)
    copy.#state = { ...state, body: state.body.clone(), headerList: state.headerList.clone() }
    return copy
  }
}
