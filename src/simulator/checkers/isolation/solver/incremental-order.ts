import { doubleCapacity } from '../../../data/collections.ts'
import { assert } from '../../../kernel/errors.ts'
import { PriorityQueue } from '../../priority-queue.ts'

/** The `reason` of a permanent edge. */
export const PERMANENT = -1

const NONE = -1

/** The cycle that a new edge would close: the reasons of its edges, and its vertices. */
export interface ClosedCycle {
  readonly reasons: readonly number[]
  readonly vertices: readonly number[]
}

/**
 * Maintains a topological order while edges are added one at a time and removed in reverse order
 * (Pearce & Kelly, "A dynamic topological sort algorithm for directed acyclic graphs", 2007).
 * Adding an edge reorders only vertices between its endpoints. Each edge carries a `reason`: the
 * solver literal that added it.
 */
export class IncrementalOrder {
  /** The position of each vertex. Every edge leads from a lower position to a higher one. */
  readonly position: Int32Array
  /** The number of edges. */
  size = 0
  /** The work done so far, in edges visited. */
  work = 0
  // Edges in parallel arrays. Each vertex heads linked lists of its outgoing and incoming edges,
  // newest first.
  private from: Int32Array
  private to: Int32Array
  private reason: Int32Array
  private nextOutgoing: Int32Array
  private nextIncoming: Int32Array
  private readonly firstOutgoing: Int32Array
  private readonly firstIncoming: Int32Array
  private readonly priority: Float64Array
  private readonly lastSearchIdByVertex: Int32Array
  private readonly parentEdge: Int32Array
  private searchId = 0
  /** For each vertex, the number of predecessors that the last `sort` left unplaced. */
  private inDegree = new Int32Array(0)

  /**
   * @param edges the expected initial number of edges.
   * @param priority per vertex; lower values come first.
   */
  constructor(vertices: number, edges: number, priority: Float64Array) {
    this.priority = priority
    const createColumn = () => new Int32Array(Math.trunc(edges * 1.25) + 1024)
    this.from = createColumn()
    this.to = createColumn()
    this.reason = createColumn()
    this.nextOutgoing = createColumn()
    this.nextIncoming = createColumn()
    this.position = Int32Array.from({ length: vertices }, (_, vertex) => vertex)
    this.firstOutgoing = new Int32Array(vertices).fill(NONE)
    this.firstIncoming = new Int32Array(vertices).fill(NONE)
    this.lastSearchIdByVertex = new Int32Array(vertices)
    this.parentEdge = new Int32Array(vertices)
  }

  /** Adds a permanent edge without updating the order. Call `sort` afterwards. */
  addPermanent(from: number, to: number): void {
    this.insert(from, to, PERMANENT)
  }

  /**
   * Recomputes the order by Kahn's algorithm, breaking ties by priority. Returns `false` if there
   * is a cycle.
   */
  sort(): boolean {
    const { position } = this
    const priority = this.priority
    this.work += this.size + position.length
    const inDegree = new Int32Array(position.length)
    this.inDegree = inDegree
    for (let edge = 0; edge < this.size; edge++) inDegree[this.to[edge]!]!++
    const ready = new PriorityQueue<number>(
      (a, b) => priority[a]! < priority[b]! || (priority[a] === priority[b] && a < b),
    )
    for (let vertex = 0; vertex < position.length; vertex++)
      if (inDegree[vertex] === 0) ready.push(vertex)
    let next = 0
    for (let vertex = ready.pop(); vertex !== undefined; vertex = ready.pop()) {
      position[vertex] = next++
      for (let edge = this.firstOutgoing[vertex]!; edge !== NONE; edge = this.nextOutgoing[edge]!) {
        const to = this.to[edge]!
        if (--inDegree[to]! === 0) ready.push(to)
      }
    }
    return next === position.length
  }

  /** The vertices of a cycle, after `sort` has returned `false`. */
  findCycle(): number[] {
    // A vertex that `sort` could not place has a predecessor that it could not place either.
    const isUnplaced = (vertex: number) => this.inDegree[vertex]! > 0
    const walk = new Map<number, number>()
    let vertex = this.inDegree.findIndex((count) => count > 0)
    assert(vertex >= 0, 'the last sort found a cycle')
    while (!walk.has(vertex)) {
      walk.set(vertex, walk.size)
      let edge = this.firstIncoming[vertex]!
      while (!isUnplaced(this.from[edge]!)) edge = this.nextIncoming[edge]!
      vertex = this.from[edge]!
    }
    return [...walk.keys()].slice(walk.get(vertex))
  }

  /** Returns the cycle that this edge would close, or `null`. */
  findCycleClosedBy(from: number, to: number): ClosedCycle | null {
    if (from === to) return { reasons: [], vertices: [from] }
    if (this.position[from]! < this.position[to]! || this.searchForward(to, from) !== null)
      return null
    return this.tracePath(to, from)
  }

  /** Adds an edge. If it would close a cycle, returns that cycle instead. */
  add(from: number, to: number, reason: number): ClosedCycle | null {
    const { position } = this
    if (from === to) return { reasons: [reason], vertices: [from] }
    if (position[from]! > position[to]!) {
      const after = this.searchForward(to, from)
      if (after === null) {
        const { reasons, vertices } = this.tracePath(to, from)
        return { reasons: [reason, ...reasons], vertices }
      }
      this.reorder(this.searchBackward(from, position[to]!), after)
    }
    this.insert(from, to, reason)
    return null
  }

  /** Removes all but the first `size` edges. The order remains valid. */
  truncate(size: number): void {
    while (this.size > size) {
      const edge = --this.size
      this.firstOutgoing[this.from[edge]!] = this.nextOutgoing[edge]!
      this.firstIncoming[this.to[edge]!] = this.nextIncoming[edge]!
    }
  }

  private insert(from: number, to: number, reason: number): void {
    if (this.size === this.from.length) this.grow()
    const edge = this.size++
    this.from[edge] = from
    this.to[edge] = to
    this.reason[edge] = reason
    this.nextOutgoing[edge] = this.firstOutgoing[from]!
    this.firstOutgoing[from] = edge
    this.nextIncoming[edge] = this.firstIncoming[to]!
    this.firstIncoming[to] = edge
  }

  private grow(): void {
    this.from = doubleCapacity(this.from)
    this.to = doubleCapacity(this.to)
    this.reason = doubleCapacity(this.reason)
    this.nextOutgoing = doubleCapacity(this.nextOutgoing)
    this.nextIncoming = doubleCapacity(this.nextIncoming)
  }

  /**
   * Returns the vertices reachable from `start` and positioned before `end`, or `null` if `end` is
   * reachable.
   */
  private searchForward(start: number, end: number): number[] | null {
    const searchId = ++this.searchId
    const limit = this.position[end]!
    const found = [start]
    this.lastSearchIdByVertex[start] = searchId
    for (const vertex of found) {
      for (let edge = this.firstOutgoing[vertex]!; edge !== NONE; edge = this.nextOutgoing[edge]!) {
        this.work++
        const to = this.to[edge]!
        if (this.lastSearchIdByVertex[to] === searchId || this.position[to]! > limit) continue
        this.lastSearchIdByVertex[to] = searchId
        this.parentEdge[to] = edge
        if (to === end) return null
        found.push(to)
      }
    }
    return found
  }

  /** Reconstructs the path found by the last `searchForward`. */
  private tracePath(start: number, end: number): ClosedCycle {
    const reasons: number[] = []
    const vertices = [end]
    for (let vertex = end; vertex !== start;) {
      const edge = this.parentEdge[vertex]!
      reasons.push(this.reason[edge]!)
      vertex = this.from[edge]!
      vertices.push(vertex)
    }
    return { reasons, vertices }
  }

  /** Returns the vertices that reach `end` and are positioned after `limit`. */
  private searchBackward(end: number, limit: number): number[] {
    const searchId = ++this.searchId
    const found = [end]
    this.lastSearchIdByVertex[end] = searchId
    for (const vertex of found) {
      for (let edge = this.firstIncoming[vertex]!; edge !== NONE; edge = this.nextIncoming[edge]!) {
        this.work++
        const from = this.from[edge]!
        if (this.lastSearchIdByVertex[from] === searchId || this.position[from]! < limit) continue
        this.lastSearchIdByVertex[from] = searchId
        found.push(from)
      }
    }
    return found
  }

  /** Reassigns the positions of both sets so that all of `before` precede all of `after`. */
  private reorder(before: number[], after: number[]): void {
    const { position } = this
    const byPosition = (a: number, b: number) => position[a]! - position[b]!
    const vertices = [...before.sort(byPosition), ...after.sort(byPosition)]
    // Sorting costs about as much per vertex as visiting 8 edges.
    this.work += vertices.length * 8
    const positions = vertices.map((vertex) => position[vertex]!).sort((a, b) => a - b)
    for (const [i, vertex] of vertices.entries()) position[vertex] = positions[i]!
  }
}
