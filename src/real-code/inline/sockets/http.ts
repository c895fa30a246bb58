// Keeps the module state of Node's own `http` and `fetch` from joining nodes and runs.

import type { Agent, OutgoingMessage } from 'node:http'
import { performance } from 'node:perf_hooks'
import { Duplex } from 'node:stream'
import { libraryRequire } from '../../../platform/compiler/files.ts'
import { getOrCreate } from '../../../simulator/data/collections.ts'
import { trackCallSignal } from '../../shared/describe/unused-timeouts.ts'
import type { Incarnation } from '../node/incarnation.ts'
import { readPrivateField } from '../node/node-network.ts'
import { type VirtualFunction, wrap, wrapFunctions, wrapGetter } from '../node/wrappers.ts'
import { isTrackingOwners } from '../run/ownership.ts'
import { testNodeName } from '../run/run-state.ts'
import { noTimeouts, watchRequest, withVirtualTimeouts } from './fetch-timeouts.ts'
import { fetchPlainly, readPlainRequest } from './plain-fetch.ts'

/** An `import` would also evaluate the module's lazy exports, and so load `fetch`. */
const http = libraryRequire('node:http') as typeof import('node:http')

/** Node.js caches the Date header, from the real clock and with an internal timer. */
const storeHeader: VirtualFunction = (
  { continuations },
  _args,
  callOriginal,
  message: OutgoingMessage & { _header: string },
) => {
  // The callback of the body's request may contain checks, like the code after an `await`.
  if (continuations !== null && message.listenerCount('response') > 0) {
    continuations.add(message)
    message.once('close', () => continuations.delete(message))
  }
  const { sendDate } = message
  message.sendDate = false
  callOriginal()
  message.sendDate = sendDate
  if (sendDate && !/\r\ndate:/i.test(message._header))
    message._header = message._header.replace('\r\n', `\r\nDate: ${new Date().toUTCString()}\r\n`)
}

const poolTags = new WeakMap<Incarnation, { readonly tag: string; readonly agents: Set<Agent> }>()
let poolTagCount = 0

/** A shared agent, such as `http.globalAgent`, gets separate pools for each incarnation. */
const getPoolName: VirtualFunction = (node, _args, callOriginal, agent: Agent) => {
  const { tag, agents } = getOrCreate(poolTags, node, () => ({
    tag: `<${++poolTagCount}>`,
    agents: new Set<Agent>(),
  }))
  if (!agents.has(agent)) node.run.cleanups.push(() => removePools(agent, tag))
  agents.add(agent)
  return `${callOriginal()}${tag}`
}

function removePools(agent: Agent & { totalSocketCount?: number }, tag: string): void {
  for (const pools of [agent.sockets, agent.freeSockets, agent.requests])
    for (const name of Object.keys(pools).filter((it) => it.includes(tag))) {
      if (pools !== agent.requests) agent.totalSocketCount! -= pools[name]!.length
      Reflect.deleteProperty(pools, name)
    }
}

/** The connection pool behind `fetch` and `WebSocket`, from the `undici` inside Node.js. */
interface Dispatcher {
  readonly constructor: new (options: object) => Dispatcher
  dispatch(...args: unknown[]): unknown
}

const dispatchers = new WeakMap<Incarnation, Map<Dispatcher, Dispatcher>>()

const dispatch: VirtualFunction = (node, args: [object, object], _, shared: Dispatcher) => {
  const own = getOrCreate(dispatchers, node, () => new Map())
  const options = readPrivateField(shared, 'options') as object
  if (!own.has(shared)) own.set(shared, new shared.constructor(withVirtualTimeouts(node, options)))
  // When this buffer is full, Node.js sets a real timer.
  performance.clearResourceTimings()
  performance.setResourceTimingBufferSize(1_000_000)
  return own.get(shared)!.dispatch(...watchRequest(node, options, ...args))
}

/**
 * There is none until something has loaded `fetch`. Mocks and proxies are left as they are.
 * @param version 2 for Node's `fetch`, and 1 for the package `undici` before its version 8.
 */
function findGlobalDispatcher(version: number): Dispatcher | undefined {
  const dispatcher = Reflect.get(globalThis, Symbol.for(`undici.globalDispatcher.${version}`))
  return dispatcher?.constructor.name === 'Agent' ? dispatcher : undefined
}

function listGlobalDispatchers(): Dispatcher[] {
  return [1, 2].flatMap((version) => findGlobalDispatcher(version) ?? [])
}

function wrapDispatchers(): void {
  for (const shared of listGlobalDispatchers()) wrapFunctions(shared, 'dispatcher.', { dispatch })
}

let isParserReady = false

/**
 * `fetch` compiles its parser in the background, which cannot finish during a run. If that has
 * begun, waits for it with a request on a stream in memory.
 */
export async function waitForFetchParser(): Promise<void> {
  const [shared] = listGlobalDispatchers()
  if (shared === undefined || isParserReady) return
  await new Promise((resolve) => {
    const stream = new Duplex({ read() {}, write: resolve })
    const connect = (_: unknown, done: (error: null, socket: Duplex) => void) =>
      Promise.resolve().then(() => done(null, stream))
    const dispatcher = new shared.constructor({ ...noTimeouts, connect })
    const request = { origin: 'http://memory.invalid', path: '/', method: 'GET' }
    ;(dispatcher as Dispatcher & { request(options: object): Promise<unknown> })
      .request(request)
      .catch(resolve)
  })
  isParserReady = true
}

/**
 * During runs, compiles WebAssembly without another thread. That also applies outside inline nodes,
 * because no background compilation can finish during a run.
 */
export function wrapWebAssembly(realm = globalThis): void {
  const { WebAssembly: wasm } = realm as unknown as {
    WebAssembly?: Record<'Module' | 'Instance', new (...args: unknown[]) => object>
  }
  if (wasm === undefined) return
  const onThisThread = {
    compile: async ([bytes]: unknown[]) => new wasm.Module(bytes),
    async instantiate([source, imports]: unknown[]) {
      if (source instanceof wasm.Module) return new wasm.Instance(source, imports)
      const module = new wasm.Module(source)
      return { module, instance: new wasm.Instance(module, imports) }
    },
  }
  for (const [name, replacement] of Object.entries(onThisThread))
    wrap(wasm, name, {
      apply: (original, self, args) =>
        isTrackingOwners() ? replacement(args) : Reflect.apply(original, self, args),
    })
}

/** Returns `null` if the call needs the real `fetch`. */
function tryPlainFetch({ name, run }: Incarnation, [input, options]: unknown[]) {
  const { plainFetch } = run
  if (plainFetch === null || name !== testNodeName) return null
  const pool = findGlobalDispatcher(2)
  const request = readPlainRequest(input, options)
  if (pool === undefined || request === null || !plainFetch.admitRequest()) return null
  return fetchPlainly(pool, request, () => run.refuse(plainFetch.abandon()))
}

export function wrapHttp(): void {
  wrapFunctions(http.OutgoingMessage.prototype, 'message.', { _storeHeader: storeHeader })
  wrapFunctions(http.Agent.prototype, 'agent.', { getName: getPoolName })
  wrapWebAssembly()
  wrapDispatchers()
  // The first use of either loads `undici`, and creates its dispatcher.
  wrapGetter(globalThis, 'WebSocket', (_, original) => {
    wrapDispatchers()
    return original
  })
  // A replacement of `fetch`, such as a spy or one that retries, must see every call.
  const isBuiltIn = String(globalThis.fetch).includes('internal/deps/undici')
  wrapFunctions(globalThis, '', {
    fetch(node, args: [unknown, RequestInit?], callOriginal) {
      Reflect.get(globalThis, 'Response')
      wrapDispatchers()
      const signal = node.describer && args[1]?.signal
      if (signal) return trackCallSignal(signal, callOriginal)
      return (isBuiltIn && tryPlainFetch(node, args)) || callOriginal()
    },
  })
}
