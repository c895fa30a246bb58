import type { Micros } from '../../kernel/time.ts'
import type {
  Change,
  Operation,
  Outcome,
  Path,
  SessionId,
  Stat,
  Submission,
  WriteRequest,
} from './messages.ts'
import { noZxid, type Zxid } from './zab/history.ts'

/** A node of the tree; one that has changed is another. */
export interface Znode {
  readonly data: string
  readonly stat: Stat
  /** The session with which it goes; `null` of one that is persistent. */
  readonly owner: SessionId | null
  readonly numChildren: number
  /** How many children were ever created: the number of the next that is sequential. */
  readonly created: number
}

/** What the transactions so far have made; plain data. */
export interface Tree {
  znodes: Record<Path, Znode>
  /** The paths of the children of each znode that has any. */
  children: Record<Path, Record<Path, true>>
  /** The sessions that live, and after how long a silence they end, µs. */
  sessions: Record<SessionId, Micros>
  /** The znodes that go with each session that has had any. */
  ephemerals: Record<SessionId, Record<Path, true>>
}

const newStat: Stat = { czxid: noZxid, mzxid: noZxid, pzxid: noZxid, version: 0 }

export function newTree(): Tree {
  return {
    znodes: { '/': { data: '', stat: newStat, owner: null, numChildren: 0, created: 0 } },
    children: {},
    sessions: {},
    ephemerals: {},
  }
}

export function parentOf(path: Path): Path {
  return path.slice(0, path.lastIndexOf('/')) || '/'
}

/** The names of a znode's children; sorted, lest a transaction that was refused show in their order. */
export function childrenOf({ children }: Tree, path: Path): string[] {
  return Object.keys(children[path] ?? {})
    .map((child) => child.slice(child.lastIndexOf('/') + 1))
    .sort()
}

/** Applies a transaction, as every server does; says what has changed. */
export function apply(
  tree: Tree,
  zxid: Zxid,
  submission: Submission,
): { readonly outcome: Outcome; readonly changes: readonly Change[] } {
  const { session } = submission
  const attempt = new Attempt(tree, zxid, session)
  if (submission.type === 'createSession') tree.sessions[session] = submission.timeout
  else if (tree.sessions[session] === undefined)
    return { outcome: { refused: 'sessionExpired' }, changes: [] }
  else if (submission.type === 'request') return attempt.make(submission.request)
  else {
    delete tree.sessions[session]
    for (const path of Object.keys(tree.ephemerals[session] ?? {})) attempt.delete({ path })
    delete tree.ephemerals[session]
  }
  return { outcome: { value: null }, changes: attempt.changes }
}

/** A transaction that is being applied: all of it takes effect, or nothing. */
class Attempt {
  readonly changes: Change[] = []
  private readonly before: (readonly [Path, Znode | undefined])[] = []
  private readonly tree: Tree
  private readonly zxid: Zxid
  private readonly session: SessionId

  constructor(tree: Tree, zxid: Zxid, session: SessionId) {
    this.tree = tree
    this.zxid = zxid
    this.session = session
  }

  make(request: WriteRequest) {
    if (request.type === 'sync') return { outcome: { value: null }, changes: [] }
    const operations = request.type === 'multi' ? request.operations : [request]
    const values: unknown[] = []
    for (const operation of operations) {
      const outcome = this.do(operation)
      if ('refused' in outcome) {
        for (const [path, znode] of this.before.reverse()) this.restore(path, znode)
        return { outcome, changes: [] }
      }
      values.push(outcome.value)
    }
    return { outcome: { value: request.type === 'multi' ? values : values[0] }, changes: this.changes }
  }

  private do(operation: Operation): Outcome {
    switch (operation.type) {
      case 'create':
        return this.create(operation)
      case 'delete':
        return this.delete(operation)
      case 'setData':
        return this.setData(operation)
      case 'check':
        return this.versioned(operation, ({ stat }) => ({ value: stat }))
      default:
        return operation satisfies never
    }
  }

  private create({
    path: asked,
    data,
    ephemeral,
    sequential,
  }: Extract<Operation, { type: 'create' }>): Outcome {
    if (!/^(\/[^/]+)+$/.test(sequential ? `${asked}0` : asked)) return { refused: 'badArguments' }
    const above = parentOf(asked)
    const parent = this.tree.znodes[above]
    if (parent === undefined) return { refused: 'noNode' }
    if (parent.owner !== null) return { refused: 'noChildrenForEphemerals' }
    const path = sequential ? `${asked}${String(parent.created).padStart(10, '0')}` : asked
    if (this.tree.znodes[path] !== undefined) return { refused: 'nodeExists' }
    const { zxid } = this
    this.put(path, {
      data,
      stat: { czxid: zxid, mzxid: zxid, pzxid: zxid, version: 0 },
      owner: ephemeral ? this.session : null,
      numChildren: 0,
      created: 0,
    })
    this.put(above, {
      ...parent,
      numChildren: parent.numChildren + 1,
      created: parent.created + 1,
      stat: { ...parent.stat, pzxid: zxid },
    })
    this.changes.push({ type: 'created', path }, { type: 'childrenChanged', path: above })
    return { value: path }
  }

  delete(operation: { readonly path: Path; readonly version?: number }): Outcome {
    if (operation.path === '/') return { refused: 'badArguments' }
    return this.versioned(operation, ({ numChildren }) => {
      if (numChildren > 0) return { refused: 'notEmpty' }
      const { path } = operation
      const above = parentOf(path)
      const parent = this.tree.znodes[above]!
      this.put(path, undefined)
      this.put(above, {
        ...parent,
        numChildren: parent.numChildren - 1,
        stat: { ...parent.stat, pzxid: this.zxid },
      })
      this.changes.push({ type: 'deleted', path }, { type: 'childrenChanged', path: above })
      return { value: null }
    })
  }

  private setData(operation: Extract<Operation, { type: 'setData' }>): Outcome {
    return this.versioned(operation, (znode) => {
      const { path, data } = operation
      const stat = { ...znode.stat, mzxid: this.zxid, version: znode.stat.version + 1 }
      this.put(path, { ...znode, data, stat })
      this.changes.push({ type: 'dataChanged', path })
      return { value: stat }
    })
  }

  /** Does something to a znode that is there, and of the version that is asked for, if any is. */
  private versioned(
    { path, version }: { readonly path: Path; readonly version?: number },
    act: (znode: Znode) => Outcome,
  ): Outcome {
    const znode = this.tree.znodes[path]
    if (znode === undefined) return { refused: 'noNode' }
    return version === undefined || version === znode.stat.version ? act(znode) : { refused: 'badVersion' }
  }

  private put(path: Path, znode: Znode | undefined): void {
    this.before.push([path, this.tree.znodes[path]])
    this.restore(path, znode)
  }

  private restore(path: Path, znode: Znode | undefined): void {
    const { znodes, children, ephemerals } = this.tree
    const { owner } = znode ?? znodes[path]!
    if (znode === undefined) delete znodes[path]
    else znodes[path] = znode
    if (znode === undefined) delete children[parentOf(path)]?.[path]
    else if (path !== '/') (children[parentOf(path)] ??= {})[path] = true
    if (znode?.numChildren === 0) delete children[path]
    if (owner === null) return
    const owned = (ephemerals[owner] ??= {})
    if (znode === undefined) delete owned[path]
    else owned[path] = true
  }
}
