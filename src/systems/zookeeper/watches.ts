import type { Connection } from '../../node/context.ts'
import type { Change, Path, WatchKind } from './messages.ts'
import type { Client, Ctx, ZookeeperServer } from './state.ts'
import type { Tree } from './tree.ts'
import { isAfter } from './zab/history.ts'

/** Which watches a change sets off. */
export const heardBy: Readonly<Record<Change['type'], readonly WatchKind[]>> = {
  created: ['exists'],
  dataChanged: ['data'],
  deleted: ['data', 'children'],
  childrenChanged: ['children'],
}

/** Tells of a change whoever watches for it, before anybody can see it here. */
export function tellWatchers({ clients, watchers }: ZookeeperServer, change: Change, ctx: Ctx): void {
  const listed = watchers[change.path]
  if (listed === undefined) return
  delete watchers[change.path]
  for (const connection of Object.keys(listed)) {
    const client = clients[connection]
    if (client === undefined) continue
    tell(connection, client, change, ctx)
    if (Object.values(client.watches).some((paths) => paths.includes(change.path)))
      listWatcher({ watchers }, change.path, connection)
  }
}

export function listWatcher(
  { watchers }: Pick<ZookeeperServer, 'watchers'>,
  path: Path,
  connection: Connection,
): void {
  watchers[path] ??= {}
  watchers[path][connection] = true
}

/** A watch tells once. */
export function tell(connection: Connection, { watches }: Client, change: Change, ctx: Ctx): void {
  const kinds = heardBy[change.type].filter((kind) => watches[kind].includes(change.path))
  if (kinds.length === 0) return
  for (const kind of kinds) watches[kind] = watches[kind].filter((path) => path !== change.path)
  ctx.send(connection, { type: 'event', change })
}

/** What a client has missed that it watched for at another server. */
export function missedChanges({ znodes }: Tree, { watches, seen }: Client): Change[] {
  const data = watches.data.flatMap((path): Change[] => {
    const znode = znodes[path]
    if (znode === undefined) return [{ type: 'deleted', path }]
    return isAfter(znode.stat.mzxid, seen) ? [{ type: 'dataChanged', path }] : []
  })
  const exists = watches.exists.flatMap((path): Change[] => (znodes[path] ? [{ type: 'created', path }] : []))
  const children = watches.children.flatMap((path): Change[] => {
    const znode = znodes[path]
    if (znode === undefined) return [{ type: 'deleted', path }]
    return isAfter(znode.stat.pzxid, seen) ? [{ type: 'childrenChanged', path }] : []
  })
  return [...data, ...exists, ...children]
}
