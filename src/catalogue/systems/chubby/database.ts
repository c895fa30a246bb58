// The replicated database of a Chubby cell. Section numbers (§) refer to the Chubby paper.

import { without } from '../../../protocols/problems/node-lists.ts'
import type { StateMachine } from '../../../protocols/problems/state-machine.ts'
import type { Micros } from '../../../simulator/kernel/time.ts'
import type { NodeId } from '../../../simulator/node/context.ts'
import type {
  AclNames,
  FileRequest,
  LockMode,
  Outcome,
  Path,
  RequestOf,
  Sequencer,
  SessionId,
} from './messages.ts'

/** The root directory of every cell. */
export const root = '/ls/local'

/** The directory of the access control lists. */
const aclDirectory = '/ls/local/acl'

/** The part of a lock's state that outlives its file. */
interface LockHistory {
  lockGeneration: number
  /** How long the lock stays unavailable after its holder's session expires, in µs. */
  lockDelay: Micros
  /** Whether the lock-delay is running. */
  isDelayed: boolean
  /** Distinguishes the lock-delays of one generation, whose shared holders expire one by one. */
  delayRestarts?: number
}

/** A file or directory, which is a reader–writer lock as well (§2.3–2.4). */
export interface FileNode extends LockHistory {
  /** Distinguishes files that reuse a path: greater than that of any earlier file. */
  readonly instance: number
  contents: string
  contentGeneration: number
  aclGeneration: number
  readonly ephemeral: boolean
  acl: AclNames
  /** Paths of the directory's entries. */
  children: Record<Path, true>
  /** The sessions that hold the lock, in `mode`. */
  holders: SessionId[]
  mode: LockMode | null
}

interface SessionRecord {
  readonly client: NodeId
  /** The lowest request number that the client still awaits. */
  waiting: number
  /** Cached results of requests numbered `waiting` or higher, for deduplicating retries. */
  answers: Record<number, Outcome>
  /** Locks that the session has requested and not released. */
  locks: Record<Path, true>
}

/** The state that a cell replicates through Paxos: files, locks and sessions. */
export interface Database {
  lastInstance: number
  lastSession: number
  sessions: Record<SessionId, SessionRecord>
  files: Record<Path, FileNode>
  /**
   * The locks of deleted files. A new file with the same path continues from there, so that old
   * sequencers stay invalid and a lock-delay runs to its end.
   */
  deletedLocks?: Record<Path, LockHistory>
}

/** A command of the replicated database. `f` names the operation. */
export type Change =
  | { readonly f: 'openSession'; readonly client: NodeId }
  /** A session's lease has ended (§2.8). */
  | { readonly f: 'endSession'; readonly session: SessionId }
  | {
      readonly f: 'endLockDelay'
      readonly path: Path
      readonly lockGeneration: number
      readonly delayRestarts?: number
    }
  /** Deletes an ephemeral file that no client has open (§2.3). */
  | { readonly f: 'discard'; readonly path: Path; readonly instance: number }
  | {
      readonly f: 'call'
      readonly session: SessionId
      /** The client's sequence number for this call. */
      readonly number: number
      /** The lowest sequence number that the client still awaits. */
      readonly waiting: number
      readonly instance: number
      readonly request: FileRequest
      readonly sequencer?: Sequencer
    }

/**
 * The refusal reason when a lock is taken. The master queues such an `acquire` and proposes it
 * again.
 */
export const lockedReason = 'locked'

/** The refusal reason when a file cannot be created for lack of a directory. */
export const describeMissingDirectory = (path: Path): string => `there is no directory for ${path}`

export const getParentPath = (path: Path): Path => path.slice(0, path.lastIndexOf('/'))

const createRefusal = (reason: string): Outcome => ({ refused: reason })
const createSuccess = (value: unknown): Outcome => ({ value })

/** The files of a cell as a replicated state machine. */
export const chubbyDatabase: StateMachine<Database, Change, Outcome> = {
  name: 'chubby-database',
  initial: () => ({
    lastInstance: 1,
    lastSession: 0,
    sessions: {},
    files: { [root]: createFile(1, {}) },
  }),
  apply(database, change) {
    switch (change.f) {
      case 'openSession': {
        const session = `session${++database.lastSession}`
        database.sessions[session] = { client: change.client, waiting: 1, answers: {}, locks: {} }
        return createSuccess(session)
      }
      case 'endSession':
        endSession(database, change.session)
        return createSuccess(null)
      case 'endLockDelay':
        endLockDelay(database, change)
        return createSuccess(null)
      case 'discard':
        if (database.files[change.path]?.instance === change.instance) remove(database, change.path)
        return createSuccess(null)
      case 'call':
        return applyCallOnce(database, change)
      default:
        return change satisfies never
    }
  },
  read: () => createRefusal('a cell is read by its master alone'),
}

/** Applies a call at most once. Results are cached for as long as the client may retry. */
function applyCallOnce(database: Database, change: Extract<Change, { f: 'call' }>): Outcome {
  const { session, number, waiting, instance, request, sequencer } = change
  const record = database.sessions[session]
  if (record === undefined) return createRefusal('the session has expired')
  record.waiting = Math.max(record.waiting, waiting)
  for (const key of Object.keys(record.answers))
    if (Number(key) < record.waiting) delete record.answers[Number(key)]
  if (number < record.waiting) return createRefusal('it has been answered')
  const cached = record.answers[number]
  if (cached !== undefined) return { ...cached }
  const outcome =
    rejectStaleSequencer(database, sequencer) ?? applyRequest(database, session, instance, request)
  // A blocked acquire has no final result to cache.
  if (!(request.type === 'acquire' && 'refused' in outcome && outcome.refused === lockedReason))
    record.answers[number] = outcome
  return { ...outcome }
}

function applyRequest(
  database: Database,
  session: SessionId,
  instance: number,
  request: FileRequest,
): Outcome {
  if (request.type === 'open') return open(database, session, request)
  const file = database.files[request.path]
  if (file?.instance !== instance) return createRefusal(`${request.path} is gone`)
  switch (request.type) {
    case 'setContents': {
      const { contents, ifGeneration, sequencer } = request
      if (ifGeneration !== undefined && ifGeneration !== file.contentGeneration)
        return createRefusal(`${request.path} is of generation ${file.contentGeneration}`)
      const refusal = rejectStaleSequencer(database, sequencer)
      if (refusal !== null) return refusal
      file.contents = contents
      file.contentGeneration++
      return createSuccess(file.contentGeneration)
    }
    case 'setAcl':
      if (!isPermitted(database, session, file.acl.change))
        return createRefusal(`no right to change ${request.path}`)
      file.acl = request.acl
      file.aclGeneration++
      return createSuccess(file.aclGeneration)
    case 'delete':
      if (listChildren(database, request.path).length > 0)
        return createRefusal(`${request.path} has children`)
      remove(database, request.path)
      return createSuccess(null)
    case 'acquire':
    case 'tryAcquire':
      database.sessions[session]!.locks[request.path] = true
      return acquire(file, session, request)
    case 'release': {
      const isHeld = file.holders.includes(session)
      releaseLock(file, session)
      delete database.sessions[session]!.locks[request.path]
      return createSuccess(isHeld)
    }
    default:
      return createRefusal(`${request.type} changes nothing`)
  }
}

function open(database: Database, session: SessionId, request: RequestOf<'open'>): Outcome {
  const { path, create, mode = 'write' } = request
  const file = database.files[path]
  if (file !== undefined) {
    if (!isPermitted(database, session, file.acl[mode]))
      return createRefusal(`no right to ${mode} ${path}`)
    return createSuccess(file.instance)
  }
  const parent = findParent(database, path)
  if (create === undefined) return createRefusal(`there is no ${path}`)
  if (parent === undefined || parent.ephemeral) return createRefusal(describeMissingDirectory(path))
  if (!isPermitted(database, session, parent.acl.write))
    return createRefusal(`no right to write there: ${path}`)
  const created = createFile(++database.lastInstance, create)
  // A new file inherits its parent's ACL names (§2.3).
  created.acl = create.acl ?? parent.acl
  database.files[path] = Object.assign(created, database.deletedLocks?.[path])
  delete database.deletedLocks?.[path]
  parent.children[path] = true
  return createSuccess(created.instance)
}

/** The lock of a file, or of the last file with that path. */
export function findLock({ files, deletedLocks }: Database, path: Path): LockHistory | undefined {
  return files[path] ?? deletedLocks?.[path]
}

function remove(database: Database, path: Path): void {
  const { lockGeneration, lockDelay, isDelayed, delayRestarts } = database.files[path]!
  if (lockGeneration > 0) {
    database.deletedLocks ??= {}
    database.deletedLocks[path] = {
      lockGeneration,
      lockDelay,
      isDelayed,
      ...(delayRestarts !== undefined && { delayRestarts }),
    }
  }
  delete database.files[path]
  delete findParent(database, path)?.children[path]
}

function findParent({ files }: Database, path: Path): FileNode | undefined {
  return files[getParentPath(path)]
}

function createFile(
  instance: number,
  { contents = '', ephemeral = false, acl = {} }: NonNullable<RequestOf<'open'>['create']>,
): FileNode {
  return {
    instance,
    contents,
    contentGeneration: 1,
    lockGeneration: 0,
    aclGeneration: 1,
    ephemeral,
    acl,
    children: {},
    holders: [],
    mode: null,
    lockDelay: 0,
    isDelayed: false,
  }
}

function acquire(
  file: FileNode,
  session: SessionId,
  request: RequestOf<'acquire' | 'tryAcquire'>,
): Outcome {
  const { path, mode = 'exclusive', lockDelay = 0 } = request
  const isFree = file.mode === null && !file.isDelayed
  const isShared = file.mode === 'shared' && mode === 'shared'
  const isOwn = file.mode === mode && file.holders.includes(session)
  if (!(isFree || isShared || isOwn)) return createRefusal(lockedReason)
  if (isFree) file.lockGeneration++
  file.mode = mode
  // A shared lock has the longest delay that any of its holders requested.
  file.lockDelay = isShared ? Math.max(file.lockDelay, lockDelay) : lockDelay
  if (!isOwn) file.holders.push(session)
  return createSuccess({ path, mode, lockGeneration: file.lockGeneration } satisfies Sequencer)
}

function releaseLock(file: FileNode, session: SessionId): void {
  file.holders = without(file.holders, session)
  if (file.holders.length === 0) file.mode = null
}

/**
 * Ends a session and releases its locks, subject to their lock-delay: the old holder's requests may
 * still be in flight (§2.4).
 */
function endSession(database: Database, session: SessionId): void {
  const locks = Object.keys(database.sessions[session]?.locks ?? {})
  delete database.sessions[session]
  for (const path of locks) {
    const file = database.files[path]
    if (!file?.holders.includes(session)) continue
    releaseLock(file, session)
    if (file.isDelayed) file.delayRestarts = (file.delayRestarts ?? 0) + 1
    // Also if other shared holders remain, since they may release the lock at any time.
    file.isDelayed = file.lockDelay > 0
  }
}

function endLockDelay(database: Database, end: Extract<Change, { f: 'endLockDelay' }>): void {
  const lock = findLock(database, end.path)
  if (lock?.lockGeneration !== end.lockGeneration || lock.delayRestarts !== end.delayRestarts)
    return
  lock.isDelayed = false
  // A remaining holder may start another delay, which a retry of this change must not end.
  if (database.files[end.path]?.mode === 'shared')
    lock.delayRestarts = (lock.delayRestarts ?? 0) + 1
}

/** Whether the lock is still held in the sequencer's mode and generation. */
export function isSequencerValid(
  { files }: Database,
  { path, mode, lockGeneration }: Sequencer,
): boolean {
  const file = files[path]
  return file !== undefined && file.mode === mode && file.lockGeneration === lockGeneration
}

/** Returns a refusal if the sequencer is no longer valid, otherwise `null`. */
export function rejectStaleSequencer(
  database: Database,
  sequencer: Sequencer | undefined,
): Outcome | null {
  return sequencer === undefined || isSequencerValid(database, sequencer)
    ? null
    : createRefusal('the lock is held no more')
}

/** The names of a directory's entries. */
export function listChildren({ files }: Database, path: Path): string[] {
  return Object.keys(files[path]?.children ?? {}).map((child) => child.slice(path.length + 1))
}

/**
 * Whether the session's client is on the named ACL. Without an ACL, every client is permitted
 * (§2.3).
 */
export function isPermitted(
  database: Database,
  session: SessionId,
  aclName: string | undefined,
): boolean {
  if (aclName === undefined) return true
  const names = database.files[`${aclDirectory}/${aclName}`]?.contents.split('\n') ?? []
  return names.includes(database.sessions[session]!.client)
}
