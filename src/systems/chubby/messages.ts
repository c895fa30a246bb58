import type { Micros } from '../../kernel/time.ts'
import type { MessagesByType, NodeId } from '../../node/context.ts'

/** The name of a file or directory, such as `/ls/local/leader`. */
export type Path = string

export type SessionId = string

/** One session may hold a lock alone, or several may share it. */
export type LockMode = 'exclusive' | 'shared'

/** Proof that a lock is held, for servers that are asked to act under it (§2.4). */
export interface Sequencer {
  readonly path: Path
  readonly mode: LockMode
  /** Greater for each time that the lock went from free to held. */
  readonly lockGeneration: number
}

/** Names of files in `/ls/local/acl`, each of which lists who may do what, a name a line (§2.3). */
export interface AclNames {
  readonly read?: string
  readonly write?: string
  readonly change?: string
}

/** What clients ask of a file, in the words of §2.6. `instance` tells a file from others that had its name. */
export type FileRequest =
  | {
      readonly type: 'open'
      readonly path: Path
      /** Made, with these contents, unless there is one. */
      readonly create?: { readonly contents?: string; readonly ephemeral?: boolean; readonly acl?: AclNames }
      readonly mode?: 'read' | 'write'
    }
  | { readonly type: 'close'; readonly path: Path }
  | { readonly type: 'getContentsAndStat'; readonly path: Path }
  | { readonly type: 'readDir'; readonly path: Path }
  | {
      readonly type: 'setContents'
      readonly path: Path
      readonly contents: string
      /** Only if the file still has that generation of contents. */
      readonly ifGeneration?: number
      /** Only while this lock is held. */
      readonly sequencer?: Sequencer
    }
  | { readonly type: 'setAcl'; readonly path: Path; readonly acl: AclNames }
  | { readonly type: 'delete'; readonly path: Path }
  | {
      readonly type: 'acquire' | 'tryAcquire'
      readonly path: Path
      readonly mode?: LockMode
      /** For how long nobody gets the lock if its holder vanishes, µs. */
      readonly lockDelay?: Micros
    }
  | { readonly type: 'release'; readonly path: Path }
  | { readonly type: 'getSequencer'; readonly path: Path }
  /** All that is asked of the open file from now on, but to close it, is refused once that lock is held no more (§2.6). */
  | { readonly type: 'setSequencer'; readonly path: Path; readonly sequencer: Sequencer }
  | { readonly type: 'checkSequencer'; readonly path: Path; readonly sequencer: Sequencer }

/** What a file says of itself. */
export interface Stat {
  readonly contents: string
  readonly instance: number
  readonly contentGeneration: number
  readonly lockGeneration: number
  readonly aclGeneration: number
}

/** How a request ended. */
export type Outcome = { readonly value: unknown } | { readonly refused: string }

/** What a master tells a session, with the answer to its KeepAlive; numbered, until the session says that it has heard. */
export type Notice =
  /** There is another master: caches may have missed something (§2.9). */
  | { readonly number: number; readonly type: 'failOver' }
  /** What is cached of a file is to be forgotten (§2.7). */
  | { readonly number: number; readonly type: 'invalidate'; readonly path: Path }
  /** A file that is open has new contents (§2.5). */
  | { readonly number: number; readonly type: 'modified'; readonly path: Path }

/** How long a session lives, µs, for a client that knows only its own clock. */
export interface Granted {
  /** When the client sent what is being answered, by its clock. */
  readonly sent: Micros
  /** How long the master held that back, and how long the session lives from then on, by its clock. */
  readonly held: Micros
  readonly lease: Micros
}

/** From clients to the cell; `epoch` says which master they know (§2.9). */
export type ClientMessage =
  | { readonly type: 'masterLocation' }
  | { readonly type: 'openSession'; readonly sent: Micros }
  | {
      readonly type: 'keepAlive'
      readonly session: SessionId
      readonly epoch: number
      /** When it was sent, by the client's clock; comes back. */
      readonly sent: Micros
      /** The last notice heard: keeping alive acknowledges it. */
      readonly heard: number
    }
  | {
      readonly type: 'call'
      readonly session: SessionId
      readonly epoch: number
      /** Counts the session's requests; a retry has the number of what it retries. */
      readonly number: number
      /** The lowest number that still waits for its answer. */
      readonly waiting: number
      readonly instance: number
      readonly request: FileRequest
      /** That of the handle, if one is set. */
      readonly sequencer?: Sequencer
    }

/** From the cell to clients: only answers (§2.8). */
export type MasterMessage =
  | { readonly type: 'master'; readonly master: NodeId; readonly epoch: number }
  | {
      readonly type: 'sessionOpened'
      readonly session: SessionId
      readonly epoch: number
      readonly granted: Granted
    }
  /** A KeepAlive is answered (§2.8). */
  | {
      readonly type: 'kept'
      readonly session: SessionId
      readonly epoch: number
      readonly granted: Granted
      readonly notices: readonly Notice[]
    }
  | { readonly type: 'sessionEnded'; readonly session: SessionId }
  | {
      readonly type: 'returned'
      readonly session: SessionId
      readonly number: number
      readonly outcome: Outcome
      /** The client may keep what it read, until it is told to forget it. */
      readonly isCacheable: boolean
    }

export type ChubbyMessage = ClientMessage | MasterMessage

export type Messages = MessagesByType<ChubbyMessage>

export type RequestOf<Type extends FileRequest['type']> = Extract<FileRequest, { readonly type: Type }>
