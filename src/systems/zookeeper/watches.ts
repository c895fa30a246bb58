import type { Connection } from '../../simulator/node/context.ts'
import type { Change, Path, WatchKind } from './messages.ts'
import type { Client, Ctx, ZookeeperServer } from './state.ts'
import type { Tree } from './tree.ts'
import { isAfter } from './zab/history.ts'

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

export function indexWatcher(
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
export function fireWatches(
  connection: Connection,
  { watches }: Client,
  change: Change,
  ctx: Ctx,
): void {
  const kinds = triggeredWatchKinds[change.type].filter((kind) =>
    watches[kind].includes(change.path),
  )
  if (kinds.length === 0) return
  for (const kind of kinds) watches[kind] = watches[kind].filter((path) => path !== change.path)
  ctx.send(connection, { type: 'event', change })
}

/** The watched changes that a reconnecting client missed since its last seen zxid. */
export function findMissedChanges(
  { znodes }: Tree,
  { watches, seen: lastSeenZxid }: Client,
): Change[] {
  const data = watches.data.flatMap((path): Change[] => {
    const znode = znodes[path]
    if (znode === undefined) return [{ type: 'deleted', path }]
    return isAfter(znode.stat.mzxid, lastSeenZxid) ? [{ type: 'dataChanged', path }] : []
  })
  const exists = watches.exists.flatMap((path): Change[] =>
    znodes[path] ? [{ type: 'created', path }] : [],
  )
  const children = watches.children.flatMap((path): Change[] => {
    const znode = znodes[path]
    if (znode === undefined) return [{ type: 'deleted', path }]
    return isAfter(znode.stat.pzxid, lastSeenZxid) ? [{ type: 'childrenChanged', path }] : []
  })
  return [...data, ...exists, ...children]
}
