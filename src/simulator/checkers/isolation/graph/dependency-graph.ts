import { mapToIndexes } from '../../../data/collections.ts'

/**
 * Edge kinds, one bit each so that they combine into masks. WW, WR and RW are the write-write,
 * write-read and read-write (anti-) dependencies of Adya 1999, §3.1.
 */
export const WW = 1
export const WR = 2
export const RW = 4
/** Session order: the same process ran one transaction before the other. */
export const PROCESS = 8
/** Real-time order: one transaction returned before the other was invoked. */
export const REALTIME = 16
/** A zero-length edge out of a waypoint. It continues the dependency that entered the waypoint. */
export const CONTINUATION = 32

/**
 * The dependency graph in compressed sparse row form. Vertices below `transactions` are
 * transactions. The rest are waypoints: auxiliary vertices that encode many dependencies in few
 * edges. For example, the real-time order of n transactions has O(n²) pairs but needs only a chain
 * of n waypoints.
 */
export interface DependencyGraph {
  readonly transactions: number
  readonly vertices: number
  /** The index of each vertex's first edge, followed by the total edge count. */
  readonly start: Int32Array
  readonly target: Int32Array
  /** The kind bit of each edge. */
  readonly kind: Uint8Array
}

export class DependencyGraphBuilder {
  private readonly transactions: number
  private vertices: number
  private edgeCount = 0
  private from = new Int32Array(1024)
  private to = new Int32Array(1024)
  private kind = new Uint8Array(1024)

  constructor(transactions: number) {
    this.transactions = transactions
    this.vertices = transactions
  }

  /** The number of edges. */
  get size(): number {
    return this.edgeCount
  }

  /** Adds an auxiliary vertex and returns its number. */
  addWaypoint(): number {
    return this.vertices++
  }

  add(from: number, to: number, kind: number): void {
    if (this.edgeCount === this.from.length) this.grow()
    this.from[this.edgeCount] = from
    this.to[this.edgeCount] = to
    this.kind[this.edgeCount] = kind
    this.edgeCount++
  }

  /** Makes every source precede every target other than itself. The targets must be distinct. */
  addAllToOthers(sources: readonly number[], targets: readonly number[], kind: number): void {
    if (sources.length === 0) return
    const tree = new TargetTree(this, targets)
    const indexByTarget = mapToIndexes(targets)
    for (const source of sources) {
      const ownIndex = indexByTarget.get(source)
      tree.addToPrefix(targets.length, source, kind, ownIndex === undefined ? [] : [ownIndex])
    }
  }

  copy(): DependencyGraphBuilder {
    const copy = new DependencyGraphBuilder(this.transactions)
    copy.vertices = this.vertices
    copy.edgeCount = this.edgeCount
    copy.from = this.from.slice()
    copy.to = this.to.slice()
    copy.kind = this.kind.slice()
    return copy
  }

  build(): DependencyGraph {
    const start = new Int32Array(this.vertices + 1)
    for (let edge = 0; edge < this.edgeCount; edge++) start[this.from[edge]! + 1]!++
    for (let vertex = 0; vertex < this.vertices; vertex++) start[vertex + 1]! += start[vertex]!
    const nextIndexByVertex = start.slice()
    const target = new Int32Array(this.edgeCount)
    const kind = new Uint8Array(this.edgeCount)
    for (let edge = 0; edge < this.edgeCount; edge++) {
      const edgeIndex = nextIndexByVertex[this.from[edge]!]!++
      target[edgeIndex] = this.to[edge]!
      kind[edgeIndex] = this.kind[edge]!
    }
    return { transactions: this.transactions, vertices: this.vertices, start, target, kind }
  }

  private grow(): void {
    const copyInto = <Column extends Int32Array | Uint8Array>(
      column: Column,
      into: Column,
    ): Column => {
      into.set(column)
      return into
    }
    this.from = copyInto(this.from, new Int32Array(this.from.length * 2))
    this.to = copyInto(this.to, new Int32Array(this.to.length * 2))
    this.kind = copyInto(this.kind, new Uint8Array(this.kind.length * 2))
  }
}

/**
 * A segment tree of waypoints over a list of targets, so that a source can precede a whole range of
 * targets with O(log n) edges.
 */
export class TargetTree {
  private readonly graph: DependencyGraphBuilder
  /** The tree: the children of node i are 2i and 2i + 1, the leaves are the second half. */
  private readonly nodes: Int32Array

  constructor(graph: DependencyGraphBuilder, targets: readonly number[]) {
    this.graph = graph
    this.nodes = new Int32Array(targets.length * 2)
    this.nodes.set(targets, targets.length)
    for (let node = targets.length - 1; node > 0; node--) {
      const waypoint = graph.addWaypoint()
      this.nodes[node] = waypoint
      graph.add(waypoint, this.nodes[node * 2]!, CONTINUATION)
      graph.add(waypoint, this.nodes[node * 2 + 1]!, CONTINUATION)
    }
  }

  /**
   * Makes the source precede the first `count` targets, except those at the ascending indices in
   * `except`.
   */
  addToPrefix(count: number, source: number, kind: number, except: readonly number[]): void {
    let from = 0
    for (const index of except) {
      if (index >= count) break
      this.addRange(from, index, source, kind)
      from = index + 1
    }
    this.addRange(from, count, source, kind)
  }

  private addRange(from: number, to: number, source: number, kind: number): void {
    const leaves = this.nodes.length / 2
    let low = from + leaves
    let high = to + leaves
    while (low < high) {
      if (low % 2 === 1) this.graph.add(source, this.nodes[low++]!, kind)
      if (high % 2 === 1) this.graph.add(source, this.nodes[--high]!, kind)
      low = Math.trunc(low / 2)
      high = Math.trunc(high / 2)
    }
  }
}

/** Returns the subgraph induced by `vertices`, renumbered by their indices in that list. */
export function subgraph(graph: DependencyGraph, vertices: readonly number[]): DependencyGraph {
  // `vertices` is ascending, so transactions still come before waypoints.
  const indexByVertex = mapToIndexes(vertices)
  const start = new Int32Array(vertices.length + 1)
  const target: number[] = []
  const kind: number[] = []
  let transactions = 0
  for (const [i, vertex] of vertices.entries()) {
    if (vertex < graph.transactions) transactions++
    for (let edge = graph.start[vertex]!; edge < graph.start[vertex + 1]!; edge++) {
      const to = indexByVertex.get(graph.target[edge]!)
      if (to === undefined) continue
      target.push(to)
      kind.push(graph.kind[edge]!)
    }
    start[i + 1] = target.length
  }
  return {
    transactions,
    vertices: vertices.length,
    start,
    target: Int32Array.from(target),
    kind: Uint8Array.from(kind),
  }
}
