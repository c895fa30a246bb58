import type { Connection } from '../../node/context.ts'
import {
  isWrite,
  type Messages,
  type Outcome,
  type ReadRequest,
  type SessionId,
  type Submission,
  watchKindOf,
} from './messages.ts'
import type { Client, Ctx, ZookeeperServer } from './state.ts'
import { childrenOf } from './tree.ts'
import { listWatcher, missedChanges, tell } from './watches.ts'

/** Has the leader broadcast something. */
export type Submit = (submission: Submission) => void

/** A client comes, with a session that it has or for a new one. */
export function welcome(
  server: ZookeeperServer,
  { lastZxid, watches }: Messages['connect'],
  session: SessionId,
  { connection }: Ctx,
): void {
  for (const path of Object.values(watches).flat()) listWatcher(server, path, connection)
  server.connections[session] = connection
  server.clients[connection] = {
    session,
    isConnected: false,
    seen: lastZxid,
    isHeard: true,
    queue: [],
    watches: { data: [...watches.data], exists: [...watches.exists], children: [...watches.children] },
  }
}

/** The client of a session, if it comes by this server. */
export function clientWith(
  { clients, connections }: ZookeeperServer,
  session: SessionId,
): readonly [Connection, Client] | undefined {
  const connection = connections[session]
  return connection && clients[connection] ? [connection, clients[connection]] : undefined
}

/** Its session lives: it hears what it has missed. */
export function admit(
  server: ZookeeperServer,
  [connection, client]: readonly [Connection, Client],
  timeout: number,
  ctx: Ctx,
): void {
  client.isConnected = true
  ctx.send(connection, { type: 'connected', session: client.session, timeout })
  for (const change of missedChanges(server.tree, client)) tell(connection, client, change, ctx)
}

export function turnAway(
  { clients }: ZookeeperServer,
  [connection]: readonly [Connection, Client],
  ctx: Ctx,
): void {
  ctx.send(connection, { type: 'expired' })
  ctx.close(connection)
  delete clients[connection]
}

/** What a client asks for is answered in the order in which it asked. */
export function request(
  server: ZookeeperServer,
  { xid, request }: Messages['request'],
  ctx: Ctx,
  submit: Submit,
): void {
  const client = server.clients[ctx.connection]
  if (!client?.isConnected) return
  client.isHeard = true
  client.queue.push({ xid, request })
  if (isWrite(request)) submit({ type: 'request', session: client.session, xid, request })
  else answerReads(server, ctx.connection, client, ctx)
}

/** The transaction that a client waits for has been applied, or never will be. */
export function answerWrite(
  server: ZookeeperServer,
  session: SessionId,
  xid: number,
  outcome: Outcome,
  ctx: Ctx,
): void {
  const found = clientWith(server, session)
  if (found === undefined || found[1].queue[0]?.xid !== xid) return
  const [connection, client] = found
  client.queue.shift()
  ctx.send(connection, { type: 'reply', xid, zxid: server.lastZxid, outcome })
  answerReads(server, connection, client, ctx)
}

/** Answers the reads that no write is before. */
function answerReads(server: ZookeeperServer, connection: Connection, client: Client, ctx: Ctx): void {
  for (let next = client.queue[0]; next !== undefined && !isWrite(next.request); next = client.queue[0]) {
    client.queue.shift()
    if (next.request.watch) listWatcher(server, next.request.path, connection)
    const outcome = read(server, client, next.request)
    ctx.send(connection, { type: 'reply', xid: next.xid, zxid: server.lastZxid, outcome })
  }
}

function read({ tree }: ZookeeperServer, { watches }: Client, request: ReadRequest): Outcome {
  const { type, path, watch } = request
  const znode = tree.znodes[path]
  const kind = watchKindOf(request, znode !== undefined)
  // Only who asks whether there is one may wait for one to come.
  if (watch && (znode !== undefined || type === 'exists') && !watches[kind].includes(path))
    watches[kind].push(path)
  if (type === 'exists') return { value: znode?.stat ?? null }
  if (znode === undefined) return { refused: 'noNode' }
  return { value: type === 'getChildren' ? childrenOf(tree, path) : { data: znode.data, stat: znode.stat } }
}
