import type { Micros } from '../../kernel/time.ts'
import type { Connection, Context, NodeId } from '../../node/context.ts'
import type { Change, Path, SessionId, WatchKind, ZookeeperMessage, ZookeeperRequest } from './messages.ts'
import type { ZookeeperSettings } from './options.ts'
import type { Tree } from './tree.ts'
import type { Zxid } from './zab/history.ts'

/** A server of an ensemble. */
export interface ZookeeperServer {
  /** Numbers the sessions that it has opened; on stable storage. */
  lastSession: number
  tree: Tree
  /** How many transactions the tree is made of, and the last of them. */
  applied: number
  lastZxid: Zxid
  /** Under which leader it serves clients; `null` while it has none. */
  reign: string | null
  /** The connection to that one's server; `null` of the leader itself. */
  leader: Connection | null
  clients: Record<Connection, Client>
  /** By which connection each session came last, and who has watched each path; some of them may have left. */
  connections: Record<SessionId, Connection>
  watchers: Record<Path, Record<Connection, true>>
  /** What the leader knows of all sessions. */
  sessions: Record<SessionId, Session>
  /** Changes of which watchers hear at the next tick; there are none unless a bug is planted. */
  untold: Change[]
}

export interface Client {
  readonly session: SessionId
  /** The session is known to live. */
  isConnected: boolean
  /** The latest that the client had seen as it came. */
  readonly seen: Zxid
  /** It was heard since the leader was told last. */
  isHeard: boolean
  /** What it waits for, in the order in which it asked. */
  queue: { readonly xid: number; readonly request: ZookeeperRequest }[]
  watches: Record<WatchKind, Path[]>
}

export interface Session {
  readonly timeout: Micros
  until: Micros
  /** By which server its client comes; `null` while a new leader has not heard. */
  owner: NodeId | null
}

export type Ctx = Context<ZookeeperMessage, ZookeeperSettings, 'tick'>
