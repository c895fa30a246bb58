import type { Micros } from '../../kernel/time.ts'
import type { Disconnected } from '../../node/connection.ts'
import type { Connection, MessagesByType } from '../../node/context.ts'
import type { Zxid } from './zab/history.ts'

/** `/` and names between more of them: `/locks/store`. */
export type Path = string

export type SessionId = string

/** When a znode was created, its data written, and its children changed; and how often its data was written since. */
export interface Stat {
  readonly czxid: Zxid
  readonly mzxid: Zxid
  readonly pzxid: Zxid
  readonly version: number
}

/** What changes the tree; with a `version`, only if the znode has that one. */
export type Operation =
  | {
      readonly type: 'create'
      readonly path: Path
      readonly data: string
      /** It goes with the session. */
      readonly ephemeral?: boolean
      /** A number is put at the end of its name, greater than those of all before it. */
      readonly sequential?: boolean
    }
  | { readonly type: 'delete'; readonly path: Path; readonly version?: number }
  | { readonly type: 'setData'; readonly path: Path; readonly data: string; readonly version?: number }
  | { readonly type: 'check'; readonly path: Path; readonly version?: number }

/** What takes a place in the order of all writes. */
export type WriteRequest =
  | Operation
  /** All of it, or nothing. */
  | { readonly type: 'multi'; readonly operations: readonly Operation[] }
  /** What is read after it is as new as this. */
  | { readonly type: 'sync' }

/** What a server answers from its own copy; with `watch`, it tells once when the answer is another. */
export interface ReadRequest {
  readonly type: 'getData' | 'exists' | 'getChildren'
  readonly path: Path
  readonly watch?: boolean
}

/** What a client asks of a server. */
export type ZookeeperRequest = WriteRequest | ReadRequest

/** What servers have their leader broadcast. */
export type Submission =
  | { readonly type: 'createSession'; readonly session: SessionId; readonly timeout: Micros }
  | { readonly type: 'closeSession'; readonly session: SessionId }
  | {
      readonly type: 'request'
      readonly session: SessionId
      readonly xid: number
      readonly request: WriteRequest
    }

/** What a client watches for: that a znode that is there changes, that there is one, or that its children change. */
export type WatchKind = 'data' | 'exists' | 'children'

export type Watches = Readonly<Record<WatchKind, readonly Path[]>>

/** What a read watches for, by whether there was such a znode. */
export function watchKindOf({ type }: ReadRequest, isThere: boolean): WatchKind {
  if (type === 'getChildren') return 'children'
  return isThere ? 'data' : 'exists'
}

export type ZookeeperMessage =
  // From clients
  | {
      readonly type: 'connect'
      /** `null` for a new one. */
      readonly session: SessionId | null
      readonly timeout: Micros
      /** The latest that the client has seen: it is served by nobody who is behind that. */
      readonly lastZxid: Zxid
      readonly watches: Watches
    }
  | { readonly type: 'request'; readonly xid: number; readonly request: ZookeeperRequest }
  | { readonly type: 'ping' }
  // To clients
  | { readonly type: 'connected'; readonly session: SessionId; readonly timeout: Micros }
  | { readonly type: 'expired' }
  | { readonly type: 'reply'; readonly xid: number; readonly zxid: Zxid; readonly outcome: Outcome }
  | { readonly type: 'event'; readonly change: Change }
  | { readonly type: 'pong' }
  // Between a server and its leader
  | { readonly type: 'submit'; readonly submission: Submission }
  | {
      readonly type: 'notSubmitted'
      readonly session: SessionId
      readonly xid: number
      readonly why: 'sessionExpired' | 'sessionMoved'
    }
  | { readonly type: 'revalidate'; readonly client: Connection; readonly session: SessionId }
  | {
      readonly type: 'revalidated'
      readonly client: Connection
      readonly session: SessionId
      readonly timeout: Micros | null
    }
  | { readonly type: 'touch'; readonly sessions: readonly SessionId[] }
  | Disconnected

export type Messages = MessagesByType<ZookeeperMessage>

export function isWrite(request: ZookeeperRequest): request is WriteRequest {
  return request.type !== 'getData' && request.type !== 'exists' && request.type !== 'getChildren'
}

/** What has become of a znode, as watches tell it. */
export interface Change {
  readonly type: 'created' | 'deleted' | 'dataChanged' | 'childrenChanged'
  readonly path: Path
}

export type Outcome = { readonly value: unknown } | { readonly refused: Refusal }

export type Refusal =
  | 'badArguments'
  | 'noNode'
  | 'nodeExists'
  | 'badVersion'
  | 'notEmpty'
  | 'noChildrenForEphemerals'
  | 'sessionExpired'
