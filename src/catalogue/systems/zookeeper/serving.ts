// How a ZooKeeper server serves its connected clients: reads locally, writes through the leader.

import { without } from '../../../protocols/problems/node-lists.ts'
import type { Connection } from '../../../simulator/node/context.ts'
import {
  type Change,
  getWatchKind,
  isWrite,
  type Messages,
  type Outcome,
  type Path,
  type ReadRequest,
  type SessionId,
  type WatchKind,
} from './messages.ts'
import type { Client, Ctx, ZookeeperServer } from './state.ts'
import { listChildren, type Tree } from './tree.ts'
import { isAfter } from './zab/history.ts'

/** Registers a connecting client, whose session is new or yet to be validated. */
export function registerClient(
  server: ZookeeperServer,
  { lastZxid, watches }: Messages['connect'],
  session: SessionId,
  { connection }: Ctx,
): void {
  for (const path of Object.values(watches).flat()) indexWatcher(server, path, connection)
  server.connections[session] = connection
  server.clients[connection] = {
    session,
    isConnected: false,
    seen: lastZxid,
    // Whether the client has been active since the last report to the leader.
    isHeard: true,
    queue: [],
    watches: {
      data: [...watches.data],
      exists: [...watches.exists],
      children: [...watches.children],
    },
  }
}

/** The connection and client of a session, if it is connected to this server. */
export function findClient(
  { clients, connections }: ZookeeperServer,
  session: SessionId,
): readonly [Connection, Client] | undefined {
  const connection = connections[session]
  return connection && clients[connection] ? [connection, clients[connection]] : undefined
}

/**
 * Completes a connection whose session is valid, and sends the watch events that the client missed.
 */
export function admitClient(
  server: ZookeeperServer,
  [connection, client]: readonly [Connection, Client],
  timeout: number,
  ctx: Ctx,
): void {
  client.isConnected = true
  ctx.send(connection, { type: 'connected', session: client.session, timeout })
  for (const change of findMissedChanges(server.tree, client))
    fireWatches(connection, client, change, ctx)
}

export function rejectExpiredClient(
  { clients }: ZookeeperServer,
  [connection]: readonly [Connection, Client],
  ctx: Ctx,
): void {
  ctx.send(connection, { type: 'expired' })
  ctx.close(connection)
  delete clients[connection]
}

/** Responds to a write that has been applied or refused. */
export function completeWrite(
  server: ZookeeperServer,
  session: SessionId,
  xid: number,
  outcome: Outcome,
  ctx: Ctx,
): void {
  const found = findClient(server, session)
  if (found === undefined || found[1].queue[0]?.xid !== xid) return
  const [connection, client] = found
  client.queue.shift()
  ctx.send(connection, { type: 'reply', xid, zxid: server.lastZxid, outcome })
  serveQueuedReads(server, connection, client, ctx)
}

/** Serves the queued reads up to the next pending write. */
export function serveQueuedReads(
  server: ZookeeperServer,
  connection: Connection,
  client: Client,
  ctx: Ctx,
): void {
  for (
    let next = client.queue[0];
    next !== undefined && !isWrite(next.request);
    next = client.queue[0]
  ) {
    client.queue.shift()
    if (next.request.watch) indexWatcher(server, next.request.path, connection)
    const outcome = read(server, client, next.request)
    ctx.send(connection, { type: 'reply', xid: next.xid, zxid: server.lastZxid, outcome })
  }
}

function read({ tree }: ZookeeperServer, { watches }: Client, request: ReadRequest): Outcome {
  const { type, path, watch } = request
  const znode = tree.znodes[path]
  const kind = getWatchKind(request, znode !== undefined)
  // Only `exists` can set a watch on a missing znode.
  if (watch && (znode !== undefined || type === 'exists') && !watches[kind].includes(path))
    watches[kind].push(path)
  if (type === 'exists') return { value: znode?.stat ?? null }
  if (znode === undefined) return { refused: 'noNode' }
  return {
    value:
      type === 'getChildren' ? listChildren(tree, path) : { data: znode.data, stat: znode.stat },
  }
}

/** The watch kinds that each type of change triggers. */
export const triggeredWatchKinds: Readonly<Record<Change['type'], readonly WatchKind[]>> = {
  created: ['exists'],
  dataChanged: ['data'],
  deleted: ['data', 'children'],
  childrenChanged: ['children'],
}

/** Notifies a change's watchers before any client can read it on this server. */
export function notifyWatchers(
  { clients, watchers }: ZookeeperServer,
  change: Change,
  ctx: Ctx,
): void {
  const pathWatchers = watchers[change.path]
  if (pathWatchers === undefined) return
  delete watchers[change.path]
  for (const connection of Object.keys(pathWatchers)) {
    const client = clients[connection]
    if (client === undefined) continue
    fireWatches(connection, client, change, ctx)
    if (Object.values(client.watches).some((paths) => paths.includes(change.path)))
      indexWatcher({ watchers }, change.path, connection)
  }
}

function indexWatcher(
  { watchers }: Pick<ZookeeperServer, 'watchers'>,
  path: Path,
  connection: Connection,
): void {
  watchers[path] ??= {}
  watchers[path][connection] = true
}

/**
 * Sends the event if the client has a matching watch, and removes that watch: watches fire once.
 */
function fireWatches(connection: Connection, { watches }: Client, change: Change, ctx: Ctx): void {
  const kinds = triggeredWatchKinds[change.type].filter((kind) =>
    watches[kind].includes(change.path),
  )
  if (kinds.length === 0) return
  for (const kind of kinds) watches[kind] = without(watches[kind], change.path)
  ctx.send(connection, { type: 'event', change })
}

/** The watched changes that a reconnecting client missed since its last seen zxid. */
function findMissedChanges({ znodes }: Tree, { watches, seen: lastSeenZxid }: Client): Change[] {
  const findChanges = (paths: readonly Path[], type: Change['type'], field: 'mzxid' | 'pzxid') =>
    paths.flatMap((path): Change[] => {
      const znode = znodes[path]
      if (znode === undefined) return [{ type: 'deleted', path }]
      return isAfter(znode.stat[field], lastSeenZxid) ? [{ type, path }] : []
    })
  const created = watches.exists.flatMap((path): Change[] =>
    znodes[path] ? [{ type: 'created', path }] : [],
  )
  return [
    ...findChanges(watches.data, 'dataChanged', 'mzxid'),
    ...created,
    ...findChanges(watches.children, 'childrenChanged', 'pzxid'),
  ]
}
