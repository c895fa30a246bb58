import { getOrCreate } from '../../simulator/data/collections.ts'
import { isRecord } from '../../simulator/data/kind.ts'
import { createTrackedProxy } from '../../simulator/data/tracked-proxy.ts'
import type { NodeDefinition, PartDescriptor } from '../../simulator/node/definition.ts'
import { abbreviate } from '../../simulator/trace/abbreviate.ts'
import { formatFieldName } from '../../simulator/trace/state-changes.ts'

export interface Read {
  /** If it is an object, it may have changed since. */
  readonly value: unknown
  readonly text: string
}

/** The fields of a state that some code read, by path and in order. */
export type Reads = Map<string, Read>

/** The length, in characters, to which a formatted value is abbreviated. */
const valueLength = 50

/** Where a proxy was last reached. */
interface Position {
  readonly node: string
  /** As in descriptions of changes: `log[2].term`, or `raft.term` in a nested protocol. */
  readonly path: string
  /**
   * On the way from `state.parts` to a nested protocol's state, the keys followed so far: the
   * protocol's name, then its instance id. `null` at any other position.
   */
  readonly partNames: readonly string[] | null
  /** The nested protocols of the state that is at this position, or whose `parts` it is in. */
  readonly partKinds?: readonly PartDescriptor[] | undefined
}

/**
 * Records which fields of node states are read, through deep proxies. Each object has one proxy, so
 * identity comparisons between parts of a state keep their results. Proxies can still be observed,
 * as by `structuredClone`, so callers must check that the run did not change.
 */
export class ReadTracker {
  private readonly proxies = new WeakMap<object, object>()
  private readonly targets = new WeakMap<object, object>()
  private readonly positions = new WeakMap<object, Position>()
  private currentReads: Map<string, Reads> | null = null
  /** What the running code has written itself says nothing about the state that it was given. */
  private readonly writtenPaths = new Set<string>()
  private readonly traps: ProxyHandler<object>
  private readonly readsMax: number

  /** @param readsMax The most fields to record for one node. */
  constructor(readsMax = 200) {
    this.readsMax = readsMax
    this.traps = {
      get: (target, name) => {
        const value: unknown = Reflect.get(target, name)
        // `JSON.stringify` looks for `toJSON` in every object.
        if (typeof name === 'symbol' || typeof value === 'function' || name === 'toJSON')
          return value
        const isArray = Array.isArray(target)
        if (isArray && name === 'length') return value
        const position = descend(this.positions.get(target)!, name, isArray)
        // A record counts as read only where its fields are.
        if (!isContainer(value) || Array.isArray(value) || Object.isFrozen(value))
          this.add(position, value)
        return Object.isFrozen(target) ? value : this.wrap(value, position)
      },
      has: (target, name) => {
        if (typeof name === 'string' && !Array.isArray(target))
          this.add(descend(this.positions.get(target)!, name, false), Reflect.get(target, name))
        return Reflect.has(target, name)
      },
      ownKeys: (target) => {
        this.add(this.positions.get(target)!, target)
        return Reflect.ownKeys(target)
      },
      set: (target, name, value) => {
        const { path } = descend(this.positions.get(target)!, String(name), Array.isArray(target))
        this.writtenPaths.add(path)
        return Reflect.set(target, name, this.targets.get(value) ?? value)
      },
    }
  }

  /** Returns a proxy of a node's state. */
  watch<State>(node: string, state: State, definition?: NodeDefinition): State {
    return this.wrap(state, {
      node,
      path: '',
      partNames: null,
      partKinds: definition?.holding?.kinds,
    }) as State
  }

  /** Runs `body`, and adds what it reads to `reads`, by node. */
  record<Result>(reads: Map<string, Reads>, body: () => Result): Result {
    this.currentReads = reads
    this.writtenPaths.clear()
    try {
      return body()
    } finally {
      this.currentReads = null
    }
  }

  addClockRead(node: string, clock: string, time: number): void {
    this.add({ node, path: `node.${clock}`, partNames: null }, time)
  }

  private wrap(value: unknown, position: Position): unknown {
    if (!isContainer(value)) return value
    const target = this.targets.get(value) ?? value
    // A proxy must return the very fields of a frozen object.
    if (Object.isFrozen(target)) return target
    this.positions.set(target, position)
    return getOrCreate(this.proxies, target, () => {
      const proxy = createTrackedProxy(target, this.traps)
      this.targets.set(proxy, target)
      return proxy
    })
  }

  private add({ node, path, partNames }: Position, value: unknown): void {
    const all = this.currentReads
    if (all === null || path === '' || partNames !== null) return
    const reads = getOrCreate(all, node, () => new Map())
    if (reads.has(path) || reads.size >= this.readsMax) return
    if (listEnclosingPaths(path).some((outer) => this.writtenPaths.has(outer))) return
    // Formatting may pass through proxies that were stored in the state.
    this.currentReads = null
    reads.set(path, { value, text: abbreviate(value, valueLength) })
    this.currentReads = all
  }
}

/** Whether the reads inside a value are recorded. A map or a frozen list counts as read whole. */
export function isTracked(value: unknown): boolean {
  return isContainer(value) && !Object.isFrozen(value)
}

function isContainer(value: unknown): value is object {
  return Array.isArray(value) || isRecord(value)
}

/** Returns the position of a field or element. `state.parts` holds a node's nested protocols. */
function descend(parent: Position, name: string, isIndex: boolean): Position {
  const { node, path, partNames, partKinds } = parent
  const join = (child: string) => `${path}${path === '' ? '' : '.'}${formatFieldName(child)}`
  if (partNames === null && name === 'parts' && partKinds !== undefined)
    return { node, path, partNames: [], partKinds }
  if (partNames === null)
    return { node, path: isIndex ? `${path}[${name}]` : join(name), partNames }
  // `state.parts[kind][id].state` is named `kind id`.
  if (partNames.length < 2 || name !== 'state')
    return { node, path, partNames: [...partNames, name], partKinds }
  const nested = partKinds?.find((kind) => kind.name === partNames[0])?.definition
  return {
    node,
    path: join(partNames.join(' ').trimEnd()),
    partNames: null,
    partKinds: nested?.holding?.kinds,
  }
}

/** Returns a path and those of the objects that contain it: `a.b[0]`, `a.b`, `a`. */
export function listEnclosingPaths(path: string): string[] {
  const paths: string[] = []
  let isQuoted = false
  for (let end = 0; end < path.length; end++)
    if (isQuoted && path[end] === '\\') end++
    else if (path[end] === '"') isQuoted = !isQuoted
    else if (!isQuoted && end > 0 && (path[end] === '.' || path[end] === '['))
      paths.push(path.slice(0, end))
  return [path, ...paths.reverse()]
}
