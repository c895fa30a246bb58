import { fingerprint } from '../../data/fingerprint.ts'
import type { Context } from '../../node/context.ts'
import { defineNode } from '../../node/define-node.ts'
import type { NodeSpec } from '../../node/definition.ts'
import { type Body, codes } from './protocol.ts'

/** A value as JSON, and the how many-th change of the store it was. */
interface Version {
  readonly change: number
  readonly json: string
}

interface Store {
  changes: number
  /** By the JSON of their keys: of `seq-kv` all that there were, of `lww-kv` that of each replica. */
  versions: Record<string, (Version | null)[]>
  /** The latest change that each node has seen. */
  seen: Record<string, number>
}

/** The answer to a request that finds a version, and what is to be stored instead, if anything. */
function applied(request: Body, found: Version | null | undefined): [answer: Body, json?: string] {
  const { type, value = null, from = null, to = null } = request
  if (type === 'write') return [{ type: 'write_ok' }, fingerprint(value)]
  if (!found && !request.create_if_not_exists)
    return [{ type: 'error', code: codes.keyDoesNotExist, text: 'no such key' }]
  if (type === 'read') return [{ type: 'read_ok', value: JSON.parse(found?.json ?? 'null') }]
  if (!found || found.json === fingerprint(from)) return [{ type: 'cas_ok' }, fingerprint(to)]
  return [{ type: 'error', code: codes.preconditionFailed, text: `the value is ${found.json}` }]
}

type Serve = (store: Store, versions: (Version | null)[], request: Body, ctx: Context<Body>) => Body

function service(kind: string, types: readonly string[], serve: Serve): NodeSpec {
  const handle = (store: Store, request: Body, ctx: Context<Body>) => {
    const key = fingerprint(request.key ?? null)
    store.versions[key] ??= []
    ctx.reply({ ...serve(store, store.versions[key], request, ctx), in_reply_to: request.msg_id })
  }
  return defineNode<Store, Body, unknown, string, string>(kind, {
    client: true,
    initial: () => ({ changes: 0, versions: {}, seen: {} }),
    on: Object.fromEntries(types.map((type) => [type, handle])),
  })()
}

/** Serves a request by the version at one place, and puts the next one at another. */
function change(store: Store, versions: (Version | null)[], request: Body, from: number, to = from): Body {
  const [answer, json] = applied(request, versions[from])
  if (json !== undefined) versions[to] = { change: ++store.changes, json }
  return answer
}

const ofKeys = ['read', 'write', 'cas']
const replicas = 5

/** The nodes that Maelstrom gives programs to build on. Faults leave them alone. */
export const services = {
  'lin-kv': service('lin-kv', ofKeys, (store, versions, request) => change(store, versions, request, 0)),
  // What changes nothing may happen at any moment since the latest that its node has seen.
  'seq-kv': service('seq-kv', ofKeys, (store, versions, request, { from, random }) => {
    const moment = random.int(store.seen[from] ?? 0, store.changes)
    const old = versions.findLast((version) => version!.change <= moment)
    const [answer, json = old?.json] = applied(request, old)
    store.seen[from] = moment
    if (json === old?.json) return answer
    const latest = change(store, versions, request, versions.length - 1, versions.length)
    store.seen[from] = store.changes
    return latest
  }),
  // Any replica answers, after it has heard from one other.
  'lww-kv': service('lww-kv', ofKeys, (store, versions, request, { random }) => {
    while (versions.length < replicas) versions.push(null)
    const [asked, heard] = [random.int(0, replicas - 1), random.pick(versions)]
    if (heard && heard.change > (versions[asked]?.change ?? 0)) versions[asked] = { ...heard }
    return change(store, versions, request, asked)
  }),
  'lin-tso': service('lin-tso', ['ts'], (store) => ({ type: 'ts_ok', ts: store.changes++ })),
}
