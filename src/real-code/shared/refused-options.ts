// The options that Node.js declares and that the simulator does not imitate. A call that sets one is
// refused, because it would otherwise behave as if the option were absent. Programs and inline nodes
// share this table. Its test classifies every other option of `@types/node`.

import { EventEmitter } from 'node:events'
import { isProxy } from 'node:util/types'

type Options = Readonly<Record<string, unknown>>

/**
 * Maps each option to its default, or to a function that says whether a value has no effect either.
 * `undefined` and `null` always pass. A numeric key is the index of a positional argument.
 */
export type OptionRules = Readonly<
  Record<string, boolean | number | string | null | ((value: never, options: Options) => boolean)>
>

const isEmpty = (list: ArrayLike<unknown>) => list.length === 0
const isNoFunction = (value: unknown) => typeof value !== 'function'
const isUtf8 = (value: unknown) => typeof value !== 'string' || /^utf-?8$/i.test(value)
const isObservable = (type: unknown) => !/^(dns|http2?|net|resource)$/.test(String(type))
const namesNoProxy = (env: Options) =>
  !(env.HTTP_PROXY || env.http_proxy || env.HTTPS_PROXY || env.https_proxy)

/** The simulator has no such limit, so raising it changes nothing. grpc-js raises several. */
const atLeast = (defaultLimit: number) => (limit: number) => limit >= defaultLimit

const binding = { fd: null, handle: null, ipv6Only: false, reusePort: false }
const parsing = {
  httpValidation: 'strict',
  insecureHTTPParser: false,
  joinDuplicateHeaders: false,
  uniqueHeaders: isEmpty,
}

/** Each pattern matches names such as `net.connect`, `net.Socket` and `net.Socket#connect`. */
const REFUSED_OPTIONS: readonly (readonly [RegExp, OptionRules])[] = [
  [/^(net|tls|http2)\.(connect|createConnection|Socket|Socket#connect)$/, { blockList: null }],
  [/^(net|https|http2)\.(createServer|Server)$/, { blockList: null }],
  [/^https?\.(Agent|ClientRequest|get|request)$/, { blockList: null }],
  [/^net\.(connect|createConnection|Socket)$/, { fd: null, handle: null }],
  [/^net\.Socket#setKeepAlive$/, { interval: 1_000, count: 10, 2: 1_000, 3: 10 }],
  [/^net\.Server#listen$/, { ...binding, blockList: null }],
  [
    /^dgram\.(createSocket|Socket|Socket#bind)$/,
    { ...binding, receiveBlockList: null, sendBlockList: null },
  ],
  [/^https?\.Agent$/, { proxyEnv: namesNoProxy }],
  [/^https?\.(request|get|ClientRequest)$/, { ...parsing, setDefaultHeaders: true }],
  [
    /^https?\.(createServer|Server)$/,
    { ...parsing, optimizeEmptyRequests: false, rejectNonStandardBodyWrites: false },
  ],
  [
    /^http2\.(connect|createServer)$/,
    {
      maxHeaderListPairs: atLeast(128),
      maxSendHeaderBlockLength: atLeast(65_536),
      maxSessionInvalidFrames: atLeast(1_000),
      maxSessionMemory: atLeast(10),
      maxSessionRejectedStreams: atLeast(100),
      maxSettings: atLeast(32),
      streamResetBurst: atLeast(1_000),
      streamResetRate: atLeast(33),
      remoteCustomSettings: isEmpty,
      strictFieldWhitespaceValidation: true,
      strictSingleValueFields: true,
    },
  ],
  [/^fs.*[.#]readFile(Sync)?$/, { buffer: null }],
  [/^fs.*\.cp(Sync)?$/, { mode: 0, preserveTimestamps: false, verbatimSymlinks: false }],
  [/^fs.*\.(mkdtemp.*|opendir.*|readlink.*|watch)$/, { encoding: isUtf8, 1: isUtf8 }],
  [/^fs\.watch$/, { ignore: null }],
  [/^fs\.(create)?(Read|Write)Stream$/, { fs: null }],
  [/^url\.pathToFileURL$/, { windows: false }],
  [/^os\.userInfo$/, { encoding: isUtf8 }],
  [/^crypto\.generateKeyPair/, { paramEncoding: 'named' }],
  [/^stream\.Duplex\.toWeb$/, { readableType: null }],
  [
    /^perf_hooks\.PerformanceObserver#observe$/,
    {
      buffered: (isOn, { type }) => !isOn || (type !== 'mark' && type !== 'measure'),
      type: isObservable,
      entryTypes: (types: readonly unknown[]) => [...types].every(isObservable),
    },
  ],
  [/^readline.*\.(createInterface|Interface)$/, { terminal: false }],
  [
    /^vm\./,
    { contextCodeGeneration: null, importModuleDynamically: isNoFunction, microtaskMode: null },
  ],
  [/^zlib\.(create|[A-Z])\w+$/, { rejectGarbageAfterEnd: false }],
]

/** Returns `undefined` if the function has no refused option. */
export function findOptionRules(api: string): OptionRules | undefined {
  const matches = REFUSED_OPTIONS.filter(([pattern]) => pattern.test(api))
  return matches.length === 0 ? undefined : Object.assign({}, ...matches.map(([, rules]) => rules))
}

/**
 * Other arguments have such keys too: a path may have a `buffer`, an input stream a `terminal`, and a
 * proxy that is the sandbox of `vm` any key.
 */
const isOptions = (arg: unknown): arg is Options =>
  typeof arg === 'object' &&
  arg !== null &&
  !isProxy(arg) &&
  !ArrayBuffer.isView(arg) &&
  !(arg instanceof EventEmitter)

/**
 * Returns a function that names the first refused option in the arguments of a call, as in
 * `the option blockList of net.connect`. Returns `undefined` if the function has no such option.
 */
export function createOptionCheck(
  api: string,
): ((args: readonly unknown[]) => string | undefined) | undefined {
  const rules = Object.entries(findOptionRules(api) ?? {})
  if (rules.length === 0) return undefined
  const named = rules.filter(([key]) => Number.isNaN(Number(key)))
  const positional = rules.filter((rule) => !named.includes(rule))
  return (args) => {
    for (const arg of args) {
      const name = isOptions(arg) && findBrokenRule(named, arg)
      if (name) return `the option ${name} of ${api}`
    }
    const index = findBrokenRule(positional, args as unknown as Options)
    return index && `argument ${Number(index) + 1} of ${api}`
  }
}

function findBrokenRule(
  rules: readonly [string, OptionRules[string]][],
  options: Options,
): string | undefined {
  for (const [key, rule] of rules) {
    const value = options[key] ?? rule
    if (value !== rule && !(typeof rule === 'function' && rule(value as never, options))) return key
  }
  return undefined
}
