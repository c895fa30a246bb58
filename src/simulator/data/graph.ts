// Hashes, texts and snapshots treat a value as a tree: they visit an object once for each path that
// leads to it, and stop where a path meets itself. If many objects refer to each other, the number
// of paths is exponential. Such a graph is called dense, and is walked without repeating objects.
//
// The default limits decide which of the two forms is hashed, so they must not change.

import { getOrCreate } from './collections.ts'
import { isObject, listChildren } from './kind.ts'

/** What a walk visits. */
export interface Walk {
  /** @defaultValue `listChildren` */
  readonly listParts?: (object: object) => readonly unknown[]
  /** It does not look inside objects that have more ancestors. */
  readonly depthMax?: number
  /** The most references that it may follow, given how many the graph has. */
  readonly getBudget?: (referenceCount: number) => number
  /** A `RepeatFinder` measures the graph only after this many visits. */
  readonly unmeasuredVisitsMax?: number
}

/** Of a dense graph, the other fields describe only the paths within the budget. */
export interface GraphShape {
  readonly isDense: boolean
  readonly isCyclic: boolean
  /** The number of objects on the longest path. */
  readonly depth: number
}

interface Vertex {
  readonly children: Vertex[]
  readonly distance: number
  /** The index of the child to visit next; -1 unless it is on the current path. */
  next: number
}

const getDefaultBudget = (referenceCount: number) => 200_000 + 100 * referenceCount

/** The most objects on all paths of a small tree, and on one of them. */
export const smallTree = { countMax: 500, depthMax: 64 } as const

/** For walks that only serve reports. They do more for each object, and their limits may change. */
export const printingWalk: Walk = {
  getBudget: (referenceCount) => smallTree.countMax + 20 * referenceCount,
  unmeasuredVisitsMax: 50,
}

/** A cheap test that spares most values `measureGraph`. A cyclic value fails it. */
export function isSmallTree(root: unknown, { listParts = listChildren }: Walk = {}): boolean {
  let count = 0
  const fits = (part: unknown, depth: number): boolean =>
    !isObject(part) ||
    (++count <= smallTree.countMax &&
      depth < smallTree.depthMax &&
      listParts(part).every((child) => fits(child, depth + 1)))
  return fits(root, 0)
}

/** Takes linear time, and uses no recursion. */
export function measureGraph(root: unknown, walk: Walk = {}): GraphShape {
  const { listParts = listChildren, depthMax = Infinity, getBudget = getDefaultBudget } = walk
  if (!isObject(root)) return { isDense: false, isCyclic: false, depth: 0 }
  const start: Vertex = { children: [], distance: 0, next: 0 }
  const vertices = new Map([[root, start]])
  let referenceCount = 0
  for (const [object, { children, distance }] of vertices) {
    if (distance > depthMax) break
    const createChild = () => ({ children: [], distance: distance + 1, next: -1 })
    for (const part of listParts(object))
      if (isObject(part)) children.push(getOrCreate(vertices, part, createChild))
    referenceCount += children.length
  }
  return followPaths(start, getBudget(referenceCount), depthMax)
}

function followPaths(start: Vertex, budget: number, depthMax: number): GraphShape {
  const path = [start]
  let isCyclic = false
  let depth = 1
  while (path.length > 0 && budget >= 0) {
    const vertex = path[path.length - 1]!
    if (vertex.next === vertex.children.length) {
      vertex.next = -1
      path.pop()
      continue
    }
    budget--
    const child = vertex.children[vertex.next++]!
    if (child.next >= 0) isCyclic = true
    else if (path.length <= depthMax) {
      child.next = 0
      depth = Math.max(depth, path.push(child))
    }
  }
  return { isDense: budget < 0, isCyclic, depth }
}

const defaultUnmeasuredVisitsMax = 2_000

/** Tells one walk over a value which objects to skip, once the value has proved to be dense. */
export class RepeatFinder {
  private readonly root: unknown
  private readonly walk: Walk | undefined
  private visitsUntilMeasuring: number
  private ids: Map<object, number> | null = null

  constructor(root: unknown, walk?: Walk) {
    this.root = root
    this.walk = walk
    this.visitsUntilMeasuring = walk?.unmeasuredVisitsMax ?? defaultUnmeasuredVisitsMax
  }

  /** Whether the value has proved to be dense so far. */
  get isDense(): boolean {
    return this.ids !== null
  }

  countVisit(): void {
    if (--this.visitsUntilMeasuring === 0 && measureGraph(this.root, this.walk).isDense)
      this.ids = new Map()
  }

  /** Counts a visit, and returns whether the walk must skip the object's contents. */
  isRepeat(object: object): boolean {
    this.countVisit()
    if (this.ids === null) return false
    if (this.ids.has(object)) return true
    this.ids.set(object, this.ids.size + 1)
    return false
  }

  /** Begins another walk over a dense value, which repeats nothing from its start. */
  restart(): void {
    this.ids?.clear()
  }

  /** The number, from 1, of an object whose further visits are skipped. */
  getId(object: object): number | undefined {
    return this.ids?.get(object)
  }
}
