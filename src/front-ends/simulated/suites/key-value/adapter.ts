import type { NodeSpec } from '../../../../simulator/node/definition.ts'
import * as is from '../../../../simulator/options/checks.ts'
import type { Adapter } from '../adapter.ts'

/** Connects a replicated store to `checkConformance('key-value', …)`. Requests may be async. */
export interface KeyValueAdapter<Server = string> extends Pick<Adapter<Server>, 'start'> {
  /**
   * Instead of `start`: returns the `program()` of the server `self`. The other functions then run
   * on a client, and get a server's host name. `self` is one of `nodes`, unless it is a new server
   * for `addServer`. Then `nodes` has all earlier servers, and the last one can be its seed.
   */
  readonly program?: (context: {
    readonly nodes: readonly string[]
    readonly self: string
  }) => NodeSpec
  /** A further node, named `server`, such as a router or a registry. It never crashes. */
  readonly server?: NonNullable<Adapter['server']>
  /**
   * Writes a value. Returning acknowledges it. Throwing or returning `false` leaves the outcome open,
   * as a refusal such as "not the leader" must. Without faults, a write that has taken effect at its
   * server must settle.
   */
  readonly put: (server: Server, key: string, value: string) => unknown
  /** Returns the value, or `null` or `undefined` for a missing key. Throws if the server refuses. */
  readonly get: (server: Server, key: string) => unknown
  /**
   * Compare-and-set: returns `true` if it has replaced `from` with `to`, and `false` if the key had
   * another value. Throws if the server refuses.
   */
  readonly cas?: (server: Server, key: string, from: string, to: string) => unknown
  /**
   * Removes a key. Like `put`, it acknowledges by returning anything but `false`. It may refuse a
   * missing key.
   */
  readonly delete?: (server: Server, key: string) => unknown
  /**
   * Asks `server` to make the running server `name` a member; `members` is the list after that. It
   * must return only once the new server can take requests, and also if it is already a member.
   * Throwing or returning `false` leaves the outcome open, and the call is repeated.
   */
  readonly addServer?: (server: Server, name: string, members: readonly string[]) => unknown
  /**
   * Like `addServer`, which it needs. It must return only once `name` can be switched off for good
   * without loss, and also if it has already been removed.
   */
  readonly removeServer?: (server: Server, name: string, members: readonly string[]) => unknown
  /**
   * Returns the names of the members according to `server`, in any order, including itself and those
   * that are down. After the faults, that must become the operator's list. Throws if the server refuses.
   */
  readonly members?: (server: Server) => Iterable<string> | PromiseLike<Iterable<string>>
  /**
   * Runs on a client before the first write and the first fault, for example to announce the
   * members. It is called again if it throws.
   */
  readonly setup?: (hosts: readonly string[]) => unknown
  /**
   * What the store promises. `'eventual'`: acknowledged writes survive, and the servers end up
   * agreeing. `'read-after-write'`: also, an acknowledged key never reads as missing.
   * `'linearizable'`: the store behaves like a single copy.
   * @defaultValue `'linearizable'`
   */
  readonly consistency?: 'linearizable' | 'read-after-write' | 'eventual'
}

export type Consistency = NonNullable<KeyValueAdapter['consistency']>

const checkFields = is.options<KeyValueAdapter<unknown>>(
  {
    start: is.callback(),
    program: is.callback(),
    // `sim.node` checks it.
    server: is.anything,
    put: is.callback(),
    get: is.callback(),
    cas: is.callback(),
    delete: is.callback(),
    addServer: is.callback(),
    removeServer: is.callback(),
    members: is.callback(),
    setup: is.callback(),
    consistency: is.oneOf(['linearizable', 'read-after-write', 'eventual']),
  },
  ['put', 'get'],
  {
    set: 'put',
    write: 'put',
    submit: 'put',
    read: 'get',
    compareAndSet: 'cas',
    del: 'delete',
    remove: 'delete',
    router: 'server',
    join: 'addServer',
    leave: 'removeServer',
  },
)

/** @throws UsageError if the adapter is invalid. */
export function checkKeyValueAdapter(adapter: unknown): KeyValueAdapter<unknown> {
  const where = "the adapter of checkConformance('key-value')"
  const checked = checkFields(adapter, where)
  is.ensure(
    (checked.start === undefined) !== (checked.program === undefined),
    `Expected ${where} to have either start or program.`,
  )
  is.ensure(
    checked.removeServer === undefined || checked.addServer !== undefined,
    `Expected ${where} to have addServer, since it has removeServer. The suite never makes the cluster smaller than it was at the start.`,
  )
  return checked
}
