import { classify, listChildren } from '../data/kind.ts'
import { unwrapProxy } from '../data/tracked-proxy.ts'
import { countEntries, type Entries, WatchedLog } from './watched-log.ts'

/** The keys that lead from a state to a nested value; `*` matches any key. */
export type Path = readonly string[]

type Fields = Record<string, unknown>

/**
 * A watched log (one whose writes a proxy records) and its path in the state. Frozen, so that a
 * copy of a run shares it; the copy then finds a different object at the path and drops the
 * binding.
 */
class LogBinding {
  readonly path: Path
  readonly log: WatchedLog

  constructor(path: Path, log: WatchedLog) {
    this.path = path
    this.log = log
    Object.freeze(this)
  }
}

/** Below this many entries, a full comparison is cheaper than a proxy. */
const longLogSizeMin = 64
/** The state is searched for long logs once per this many snapshots. */
const searchInterval = 32

/**
 * Tracks writes to the long logs (arrays or records of immutable entries) in one node's state, so
 * that snapshots need not compare them in full. During a handler each log is replaced by a proxy;
 * between handlers the state is plain data. Invariant: no write bypasses a proxy, because a log is
 * watched only while the state holds exactly one reference to it, at the same path.
 */
export class LongLogs {
  private bindings: LogBinding[] = []
  private snapshotCount = 0

  get hasWatchedLogs(): boolean {
    return this.bindings.length > 0
  }

  /** Runs a handler with each watched log replaced by its proxy. */
  withProxies<Result>(state: Fields, handle: () => Result): Result {
    return this.withReplacements(state, (log) => log.proxy, handle)
  }

  /**
   * Runs `read` with each watched log replaced by a `LogVersion`, an immutable handle to its
   * current contents.
   */
  withLogVersions<Result>(state: Fields, paths: readonly Path[], read: () => Result): Result {
    if (++this.snapshotCount % searchInterval === 0) this.findLongLogs(state, paths)
    return this.hasWatchedLogs
      ? this.withReplacements(state, (log) => log.getVersion(), read)
      : read()
  }

  private withReplacements<Result>(
    state: Fields,
    getReplacement: (log: WatchedLog) => object,
    body: () => Result,
  ): Result {
    this.bindings = this.bindings.filter((binding) => isInPlace(state, binding))
    const substitutions = this.bindings.map(({ path, log }) => ({
      parent: getParent(state, path)!,
      name: path.at(-1)!,
      log,
      replacement: getReplacement(log),
    }))
    for (const { parent, name, replacement } of substitutions) parent[name] = replacement
    try {
      return body()
    } finally {
      // A parent object that was frozen meanwhile keeps the proxy.
      for (const { parent, name, log, replacement } of substitutions)
        if (parent[name] === replacement) Reflect.set(parent, name, log.entries)
    }
  }

  private findLongLogs(state: Fields, patterns: readonly Path[]): void {
    const watched = new Set<object>(this.bindings.map(({ log }) => log.entries))
    let shared: Set<object> | undefined
    for (const path of patterns.flatMap((pattern) => expandPattern(state, pattern))) {
      const parent = getParent(state, path)!
      const entries = unwrapProxy(parent[path.at(-1)!] as object) as Entries
      // Writes to a Map or a Set would bypass the proxy.
      const kind = classify(entries)
      if (
        (kind !== 'array' && kind !== 'record') ||
        watched.has(entries) ||
        countEntries(entries) < longLogSizeMin
      )
        continue
      shared ??= findSharedObjects(state)
      if (shared.has(entries) || !Reflect.set(parent, path.at(-1)!, entries)) continue
      watched.add(entries)
      this.bindings.push(new LogBinding(path, new WatchedLog(entries)))
    }
  }
}

/**
 * Whether the log is still at its path and still records writes. Recording stops once writes far
 * outnumber entries.
 */
function isInPlace(state: Fields, { path, log }: LogBinding): boolean {
  const parent = getParent(state, path)
  return (
    !log.hasStoppedRecording &&
    parent?.[path.at(-1)!] === log.entries &&
    Object.isExtensible(parent)
  )
}

function getParent(state: Fields, path: Path): Fields | undefined {
  let parent: Fields | undefined = state
  for (let index = 0; index < path.length - 1; index++)
    parent = parent?.[path[index]!] as Fields | undefined
  return parent
}

/** Expands a pattern into the concrete paths that lead to objects. */
function expandPattern(value: unknown, [first, ...rest]: Path): Path[] {
  if (typeof value !== 'object' || value === null) return []
  if (first === undefined) return [[]]
  return (first === '*' ? Object.keys(value) : [first]).flatMap((name) =>
    expandPattern((value as Fields)[name], rest).map((path) => [name, ...path]),
  )
}

/** Finds the objects that a state references more than once. */
function findSharedObjects(state: object): Set<object> {
  const visited = new Set([state])
  const shared = new Set<object>()
  for (const value of visited) {
    for (const child of listChildren(value)) {
      if (typeof child !== 'object' || child === null) continue
      const original = unwrapProxy(child)
      if (visited.has(original)) shared.add(original)
      else visited.add(original)
    }
  }
  return shared
}
