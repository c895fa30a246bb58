// Maelstrom's built-in key-value stores and timestamp oracle, as simulated nodes.

import { fromKeys } from '../../../simulator/data/collections.ts'
import { fingerprint } from '../../../simulator/data/fingerprint.ts'
import type { Context } from '../../../simulator/node/context.ts'
import { defineNode } from '../../../simulator/node/define-node.ts'
import type { NodeSpec } from '../../../simulator/node/definition.ts'
import { type Body, codes } from './protocol.ts'

/** A value as JSON, and the sequence number of the change that wrote it. */
interface Version {
  readonly change: number
  readonly json: string
}

interface Store {
  /** The number of writes so far, which numbers the versions. */
  changes: number
  /** By JSON key. `seq-kv` keeps every version; `lww-kv` keeps one per replica. */
  versions: Record<string, (Version | null)[]>
  /** The latest change that each node has seen. */
  seen: Record<string, number>
}

/** Applies a request to a version. Returns the response and the new value, if any. */
function applyRequest(
  request: Body,
  current: Version | null | undefined,
): [response: Body, json?: string] {
  const { type, value = null, from = null, to = null } = request
  if (type === 'write') return [{ type: 'write_ok' }, fingerprint(value)]
  if (!current && !request.create_if_not_exists)
    return [{ type: 'error', code: codes.keyDoesNotExist, text: 'no such key' }]
  if (type === 'read') return [{ type: 'read_ok', value: JSON.parse(current?.json ?? 'null') }]
  if (!current || current.json === fingerprint(from)) return [{ type: 'cas_ok' }, fingerprint(to)]
  return [{ type: 'error', code: codes.preconditionFailed, text: `the value is ${current.json}` }]
}

type Serve = (store: Store, versions: (Version | null)[], request: Body, ctx: Context<Body>) => Body

function defineService(kind: string, types: readonly string[], serve: Serve): NodeSpec {
  const handle = (store: Store, request: Body, ctx: Context<Body>) => {
    const key = fingerprint(request.key ?? null)
    store.versions[key] ??= []
    ctx.reply({ ...serve(store, store.versions[key], request, ctx), in_reply_to: request.msg_id })
  }
  return defineNode<Store, Body, unknown, string, string>(kind, {
    client: true,
    initial: () => ({ changes: 0, versions: {}, seen: {} }),
    on: fromKeys(types, () => handle),
  })()
}

/** Applies a request to the version at index `from` and stores the result at index `to`. */
function applyAt(
  store: Store,
  versions: (Version | null)[],
  request: Body,
  from: number,
  to = from,
): Body {
  const [response, json] = applyRequest(request, versions[from])
  if (json !== undefined) versions[to] = { change: ++store.changes, json }
  return response
}

const KEY_VALUE_TYPES = ['read', 'write', 'cas']
const LWW_REPLICAS = 5

/** Maelstrom's built-in services. Fault generators skip them. */
export const services = {
  'lin-kv': defineService('lin-kv', KEY_VALUE_TYPES, (store, versions, request) =>
    applyAt(store, versions, request, 0),
  ),
  // An operation that changes nothing may read any snapshot at or after the last one its node saw.
  'seq-kv': defineService(
    'seq-kv',
    KEY_VALUE_TYPES,
    (store, versions, request, { from, random }) => {
      const snapshot = random.int(store.seen[from] ?? 0, store.changes)
      const visibleVersion = versions.findLast((version) => version!.change <= snapshot)
      const [response, json = visibleVersion?.json] = applyRequest(request, visibleVersion)
      store.seen[from] = snapshot
      if (json === visibleVersion?.json) return response
      const latest = applyAt(store, versions, request, versions.length - 1, versions.length)
      store.seen[from] = store.changes
      return latest
    },
  ),
  // A random replica responds, after merging the value of one other replica.
  'lww-kv': defineService('lww-kv', KEY_VALUE_TYPES, (store, versions, request, { random }) => {
    while (versions.length < LWW_REPLICAS) versions.push(null)
    const replica = random.int(0, LWW_REPLICAS - 1)
    const gossip = random.pick(versions)
    if (gossip && gossip.change > (versions[replica]?.change ?? 0))
      versions[replica] = { ...gossip }
    return applyAt(store, versions, request, replica)
  }),
  'lin-tso': defineService('lin-tso', ['ts'], (store) => ({ type: 'ts_ok', ts: store.changes++ })),
}
