import type { Micros } from '../../kernel/time.ts'
import type { NodeId } from '../../node/context.ts'
import type { StateMachine } from '../../problems/state-machine.ts'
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

/** The directory that every cell has. */
export const root = '/ls/local'

/** Where the lists are that say who may do what. */
export const aclDirectory = '/ls/local/acl'

/** A file or directory, which is a reader–writer lock as well (§2.3–2.4). */
export interface FileNode {
  /** Greater than that of any earlier file. */
  readonly instance: number
  contents: string
  contentGeneration: number
  lockGeneration: number
  aclGeneration: number
  readonly ephemeral: boolean
  acl: AclNames
  /** The paths of what is in it. */
  children: Record<Path, true>
  /** The sessions that hold its lock, and how. */
  holders: SessionId[]
  mode: LockMode | null
  /** For how long nobody gets the lock if its holder vanishes, µs. */
  lockDelay: Micros
  /** The holder has vanished, and that time has not passed. */
  isDelayed: boolean
}

export interface SessionRecord {
  readonly client: NodeId
  /** The lowest number of a request that waits for its answer, and the answers from there on. */
  waiting: number
  answers: Record<number, Outcome>
  /** The locks that it has asked for and not released. */
  locks: Record<Path, true>
}

/** What all replicas of a cell keep, through Paxos: files, locks, and who has a session. */
export interface Database {
  lastInstance: number
  lastSession: number
  sessions: Record<SessionId, SessionRecord>
  files: Record<Path, FileNode>
}

/** What changes the database. */
export type Change =
  | { readonly f: 'openSession'; readonly client: NodeId }
  /** A session's lease has ended (§2.8). */
  | { readonly f: 'endSession'; readonly session: SessionId }
  | { readonly f: 'endLockDelay'; readonly path: Path; readonly lockGeneration: number }
  /** An ephemeral file that nobody has open goes (§2.3). */
  | { readonly f: 'discard'; readonly path: Path; readonly instance: number }
  | {
      readonly f: 'call'
      readonly session: SessionId
      readonly number: number
      readonly waiting: number
      readonly instance: number
      readonly request: FileRequest
      readonly sequencer?: Sequencer
    }

/** What an `acquire` is told whose lock is not free: its master asks again for it. */
export const locked = 'locked'

const refused = (why: string): Outcome => ({ refused: why })
const returned = (value: unknown): Outcome => ({ value })

/** The files of a cell as a replicated state machine. */
export const chubbyDatabase: StateMachine<Database, Change, Outcome> = {
  name: 'chubby-database',
  initial: () => ({
    lastInstance: 1,
    lastSession: 0,
    sessions: {},
    files: { [root]: newFile(1, {}) },
  }),
  apply(database, change) {
    switch (change.f) {
      case 'openSession': {
        const session = `session${++database.lastSession}`
        database.sessions[session] = { client: change.client, waiting: 1, answers: {}, locks: {} }
        return returned(session)
      }
      case 'endSession':
        endSession(database, change.session)
        return returned(null)
      case 'endLockDelay': {
        const file = database.files[change.path]
        if (file?.lockGeneration === change.lockGeneration) file.isDelayed = false
        return returned(null)
      }
      case 'discard':
        if (database.files[change.path]?.instance === change.instance) remove(database, change.path)
        return returned(null)
      case 'call':
        return once(database, change)
      default:
        return change satisfies never
    }
  },
  read: () => refused('a cell is read by its master alone'),
}

/** A request takes effect once, however often it is repeated; answers are kept for as long as they may be asked for. */
function once(database: Database, change: Extract<Change, { f: 'call' }>): Outcome {
  const { session, number, waiting, instance, request, sequencer } = change
  const known = database.sessions[session]
  if (known === undefined) return refused('the session has expired')
  known.waiting = Math.max(known.waiting, waiting)
  for (const key of Object.keys(known.answers))
    if (Number(key) < known.waiting) delete known.answers[Number(key)]
  if (number < known.waiting) return refused('it has been answered')
  const before = known.answers[number]
  if (before !== undefined) return { ...before }
  const outcome = refusalBy(database, sequencer) ?? perform(database, session, instance, request)
  // Who waits for a lock has no answer yet.
  if (!(request.type === 'acquire' && 'refused' in outcome && outcome.refused === locked))
    known.answers[number] = outcome
  return { ...outcome }
}

function perform(database: Database, session: SessionId, instance: number, request: FileRequest): Outcome {
  if (request.type === 'open') return open(database, session, request)
  const file = database.files[request.path]
  if (file?.instance !== instance) return refused(`${request.path} is gone`)
  switch (request.type) {
    case 'setContents': {
      const { contents, ifGeneration, sequencer } = request
      if (ifGeneration !== undefined && ifGeneration !== file.contentGeneration)
        return refused(`${request.path} is of generation ${file.contentGeneration}`)
      const refusal = refusalBy(database, sequencer)
      if (refusal !== null) return refusal
      file.contents = contents
      file.contentGeneration++
      return returned(file.contentGeneration)
    }
    case 'setAcl':
      if (!mayDo(database, session, file.acl.change)) return refused(`no right to change ${request.path}`)
      file.acl = request.acl
      file.aclGeneration++
      return returned(file.aclGeneration)
    case 'delete':
      if (childrenOf(database, request.path).length > 0) return refused(`${request.path} has children`)
      remove(database, request.path)
      return returned(null)
    case 'acquire':
    case 'tryAcquire':
      database.sessions[session]!.locks[request.path] = true
      return acquire(file, session, request)
    case 'release': {
      const isHeld = file.holders.includes(session)
      letGo(file, session)
      delete database.sessions[session]!.locks[request.path]
      return returned(isHeld)
    }
    default:
      return refused(`${request.type} changes nothing`)
  }
}

function open(database: Database, session: SessionId, request: RequestOf<'open'>): Outcome {
  const { path, create, mode = 'write' } = request
  const file = database.files[path]
  if (file !== undefined) {
    if (!mayDo(database, session, file.acl[mode])) return refused(`no right to ${mode} ${path}`)
    return returned(file.instance)
  }
  const parent = parentOf(database, path)
  if (create === undefined) return refused(`there is no ${path}`)
  if (parent === undefined || parent.ephemeral) return refused(`there is no directory for ${path}`)
  if (!mayDo(database, session, parent.acl.write)) return refused(`no right to write there: ${path}`)
  const made = newFile(++database.lastInstance, create)
  // A new file inherits the names of its parent's lists (§2.3).
  made.acl = create.acl ?? parent.acl
  database.files[path] = made
  parent.children[path] = true
  return returned(made.instance)
}

function remove(database: Database, path: Path): void {
  delete database.files[path]
  delete parentOf(database, path)?.children[path]
}

function parentOf({ files }: Database, path: Path): FileNode | undefined {
  return files[path.slice(0, path.lastIndexOf('/'))]
}

function newFile(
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

function acquire(file: FileNode, session: SessionId, request: RequestOf<'acquire' | 'tryAcquire'>): Outcome {
  const { path, mode = 'exclusive', lockDelay = 0 } = request
  const isFree = file.mode === null && !file.isDelayed
  const isShared = file.mode === 'shared' && mode === 'shared'
  const isOwn = file.mode === mode && file.holders.includes(session)
  if (!(isFree || isShared || isOwn)) return refused(locked)
  if (isFree) file.lockGeneration++
  file.mode = mode
  file.lockDelay = lockDelay
  if (!isOwn) file.holders.push(session)
  return returned({ path, mode, lockGeneration: file.lockGeneration } satisfies Sequencer)
}

function letGo(file: FileNode, session: SessionId): void {
  file.holders = file.holders.filter((holder) => holder !== session)
  if (file.holders.length === 0) file.mode = null
}

/** Its locks are free, though not at once: requests of the old holder may still be under way (§2.4). */
function endSession(database: Database, session: SessionId): void {
  const locks = Object.keys(database.sessions[session]?.locks ?? {})
  delete database.sessions[session]
  for (const path of locks) {
    const file = database.files[path]
    if (!file?.holders.includes(session)) continue
    letGo(file, session)
    file.isDelayed = file.mode === null && file.lockDelay > 0
  }
}

/** Whether a lock is still held as it was when the sequencer was given. */
export function isValid({ files }: Database, { path, mode, lockGeneration }: Sequencer): boolean {
  const file = files[path]
  return file !== undefined && file.mode === mode && file.lockGeneration === lockGeneration
}

/** What is asked under a sequencer that is valid no more is refused. */
export function refusalBy(database: Database, sequencer: Sequencer | undefined): Outcome | null {
  return sequencer === undefined || isValid(database, sequencer) ? null : refused('the lock is held no more')
}

/** The names of what is in a directory. */
export function childrenOf({ files }: Database, path: Path): string[] {
  return Object.keys(files[path]?.children ?? {}).map((child) => child.slice(path.length + 1))
}

/** Whether a session's client is on a list; where none is named, everybody is (§2.3). */
export function mayDo(database: Database, session: SessionId, list: string | undefined): boolean {
  if (list === undefined) return true
  const names = database.files[`${aclDirectory}/${list}`]?.contents.split('\n') ?? []
  return names.includes(database.sessions[session]!.client)
}
