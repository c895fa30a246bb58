// Bounds the work of printing a value. Printers pass their input through `fitPrintBudget`, and may
// then recurse along every path.

import { isSmallTree, measureGraph, printingWalk, smallTree } from '../data/graph.ts'
import {
  classify,
  createEmpty,
  type Fields,
  isObject,
  listChildren,
  setField,
} from '../data/kind.ts'

const { depthMax } = smallTree
/** The most fields and items to keep, apart from the outer levels of tables. */
const partsMax = 1_500
/** A list or record with this many parts is a table. Printers choose which of its items to show. */
const tablePartsMin = 17
const tableDepthMax = 5

interface CopiedObject {
  readonly copy: object
  readonly depth: number
  /** Whether it is a table, or lies in one. */
  readonly isInTable: boolean
}

/**
 * Returns the value itself if it is small. Otherwise, returns a copy with `…` in place of what lies
 * too deep and, in a dense graph, of every reference to an object but the one nearest to the root.
 */
export function fitPrintBudget<Value>(value: Value): Value {
  if (!isObject(value) || isSmallTree(value)) return value
  const outer = copyOuterLevels(value, false)
  const { isDense, depth } = measureGraph(outer, printingWalk)
  return (isDense || depth > depthMax ? copyOuterLevels(value, true) : outer) as Value
}

/** Returns a value whole unless it is dense. Two values of one shape lose the same parts. */
export function fitIfDense<Value>(value: Value): Value {
  return measureGraph(value, printingWalk).isDense ? (copyOuterLevels(value, true) as Value) : value
}

/** Copies breadth first. */
function copyOuterLevels(root: unknown, omitsRepeats: boolean): unknown {
  const copies = new Map<object, CopiedObject>()
  let partCount = 0
  const enqueue = (part: unknown, parent?: CopiedObject): unknown => {
    if (!isObject(part)) return part
    const kind = classify(part)
    if (kind === 'binary' || kind === 'date' || kind === 'opaque') return part
    if (copies.has(part)) return omitsRepeats ? '…' : copies.get(part)!.copy
    const { length } = listChildren(part, kind)
    const depth = parent ? parent.depth + 1 : 0
    const isInTable = parent?.isInTable || length >= tablePartsMin
    if (!isInTable || depth > tableDepthMax) {
      if (depth >= depthMax || partCount > partsMax) return '…'
      partCount += length
    }
    const copy = createEmpty(part, kind)
    copies.set(part, { copy, depth, isInTable })
    return copy
  }
  const result = enqueue(root)
  for (const [object, parent] of copies)
    copyChildren(object, parent.copy, (child) => enqueue(child, parent))
  return result
}

/** Uses the built-in methods, because those of a subclass may do more than store a value. */
function copyChildren(source: object, target: object, copy: (child: unknown) => unknown): void {
  const kind = classify(source)
  if (kind === 'array')
    for (const item of source as unknown[]) Array.prototype.push.call(target, copy(item))
  else if (kind === 'set')
    for (const member of source as Set<unknown>) Set.prototype.add.call(target, copy(member))
  else if (kind === 'map')
    for (const [key, child] of source as Map<unknown, unknown>)
      Map.prototype.set.call(target, copy(key), copy(child))
  else
    for (const [name, child] of Object.entries(source))
      setField(target as Fields, name, copy(child))
}
