// State that reflection cannot reach: the variables of a closure, and private fields. A copy of a
// value shares such state with the original, or lacks it, and a comparison misses its changes.

import { clone, cloneGraph } from './clone.ts'
import { classify, isObject, type Kind, listChildren, readOpaqueContents } from './kind.ts'
import { describeUnreadable, findUnsupported } from './validate.ts'

/**
 * Whether a value may have hidden state. Every class instance may: once private fields are compiled
 * and minified, nothing shows that a class has them.
 */
export function mayHideState(value: unknown): boolean {
  if (isShallowData(value, shallowDepthMax)) return false
  return findUnsupported(value, (part, kind) => (isSuspect(part, kind) ? '' : null)) !== null
}

/** A deeper value may have cycles, and needs the slower search that remembers its objects. */
const shallowDepthMax = 12

function isShallowData(value: unknown, depthMax: number): boolean {
  if (!isObject(value)) return !isSuspect(value, null)
  const kind = classify(value)
  if (depthMax === 0 || isSuspect(value, kind)) return false
  for (const child of listChildren(value, kind))
    if (!isShallowData(child, depthMax - 1)) return false
  return true
}

function isSuspect(part: unknown, kind: Kind | null): boolean {
  return typeof part === 'function' || kind === 'instance' || isUnreadable(part, kind)
}

/** Whether a part is an object that `clone` shares although it may change. */
export function isUnreadable(part: unknown, kind: Kind | null): part is object {
  return kind === 'opaque' && describeUnreadable(part, kind) !== null
}

/** Maps each unreadable object in a value to a copy of its `toJSON()`, if it has that method. */
function copyDeclaredContents(value: unknown): Map<object, unknown> {
  const copies = new Map<object, unknown>()
  findUnsupported(value, (part, kind) => {
    if (!isUnreadable(part, kind)) return null
    const contents = readOpaqueContents(part)
    if (contents !== undefined) copies.set(part, clone(contents))
    return null
  })
  return copies
}

/**
 * Replaces the unreadable objects in a copy of a state by their present `toJSON()`. Printed later,
 * the objects themselves would show a later state.
 */
export function withDeclaredContents(copy: unknown): unknown {
  const contents = copyDeclaredContents(copy)
  // `cloneGraph` does not enter a frozen value.
  return contents.size > 0 && isObject(copy) ? cloneGraph(clone(copy), contents).copy : copy
}
