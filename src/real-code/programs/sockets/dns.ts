import { isIP } from 'node:net'
import { promisify as nodePromisify } from 'node:util'
import { mapValues } from '../../../simulator/data/collections.ts'
import { findNodeByAddress, resolveHostname, selectFamily } from '../../shared/sockets/addresses.ts'
import { noteUnknownHost } from '../../shared/sockets/host-usage.ts'
import { createSocketError } from '../../shared/system-error.ts'
import { type Callback, promisify } from '../builtins/callbacks.ts'
import { currentProcess, unsupported } from '../emulated-process.ts'

/** Virtual time per query, in µs. */
const QUERY_LATENCY = 100

/** The time to live of an address, in seconds. */
const RECORD_TTL = 30

interface QueryOptions {
  readonly all?: boolean
  readonly ttl?: boolean
}

/** Creates a callback-style DNS function. `getRecord` returns `null` if there is no record. */
function defineQuery(
  syscall: string,
  getRecord: (address: string, options: QueryOptions | undefined, hostname: string) => unknown,
) {
  return (hostname: string, ...rest: unknown[]): void => {
    const callback = rest.pop() as Callback
    const address = resolveHostname(currentProcess().host, hostname)
    if (address === null) noteUnknownHost(currentProcess().host, hostname)
    const found = address === null ? null : getRecord(address, rest[0] as QueryOptions, hostname)
    const name = syscall === 'getaddrinfo' ? 'dns.lookup' : 'dns.resolve'
    currentProcess().scheduleWork({ name, subject: String(hostname) }, QUERY_LATENCY, () =>
      found === null
        ? callback(createSocketError('ENOTFOUND', syscall, { hostname }))
        : callback(null, found),
    )
  }
}

const resolve4 = defineQuery('queryA', (address, options) => [
  options?.ttl ? { address, ttl: RECORD_TTL } : address,
])
const queries = {
  lookup: defineQuery('getaddrinfo', (resolved, options, hostname) => {
    const address = selectFamily(hostname, resolved, options)
    if (address === null) return null
    const found = { address, family: isIP(address) }
    return options?.all ? [found] : found
  }),
  resolve4,
  resolve: (hostname: string, ...rest: unknown[]) =>
    rest.length > 1 && rest[0] !== 'A' ? rejectUnsupportedRecord() : resolve4(hostname, ...rest),
  // gRPC looks for the configuration of a service there.
  resolveTxt: defineQuery('queryTxt', () => null),
  resolve6: defineQuery('queryAaaa', () => null),
  reverse: defineQuery('getHostByAddr', (address) => {
    const node = findNodeByAddress(currentProcess().host, address)
    return node === undefined ? null : [node]
  }),
}

const rejectUnsupportedRecord = unsupported(
  'a DNS record other than an address',
  'use node IDs as host names',
)

/** Returns a `Resolver` class. The simulated DNS has no servers, so all resolvers are equal. */
function createResolverClass(methods: object): unknown {
  class Resolver {
    #servers: readonly string[] = []

    getServers(): string[] {
      return [...this.#servers]
    }

    setServers(servers: readonly string[]): void {
      this.#servers = [...servers]
    }
  }
  const others = ['resolveSrv', 'resolveMx', 'resolveCname', 'resolveNs']
  for (const name of others) Reflect.set(Resolver.prototype, name, rejectUnsupportedRecord)
  Object.assign(Resolver.prototype, methods)
  return Resolver
}

const promiseQueries = mapValues(queries, (query) => promisify(query))

/** The settings of the default resolver, which have no effect. */
const settings = {
  setDefaultResultOrder() {},
  getDefaultResultOrder: () => 'verbatim',
  setServers() {},
  getServers: (): string[] => [],
}

export const dnsPromises = {
  ...promiseQueries,
  ...settings,
  Resolver: createResolverClass(promiseQueries),
}

function lookup(hostname: string, ...rest: unknown[]): void {
  const callback = rest.pop() as Callback
  queries.lookup(hostname, ...rest, (error: Error | null, found: object = {}) =>
    callback(error, ...(Array.isArray(found) ? [found] : Object.values(found))),
  )
}

/** `node:dns`, which resolves node IDs. */
export const dns = {
  ...queries,
  lookup: Object.assign(lookup, { [nodePromisify.custom]: promiseQueries.lookup }),
  Resolver: createResolverClass(queries),
  ...settings,
}
