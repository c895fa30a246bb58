// Detects the mutation of single objects, by comparing their direct contents with a snapshot.

import { identical } from '../../data/equal.ts'
import {
  type Binary,
  binaryElements,
  classify,
  isFlatRecord,
  isObject,
  listChildren,
} from '../../data/kind.ts'
import { unwrapProxy } from '../../data/tracked-proxy.ts'
import { findUnsupported } from '../../data/validate.ts'
import { UsageError } from '../../kernel/errors.ts'
import { mix } from '../../kernel/mix.ts'
import type { AnyMessage, NodeId } from '../../node/context.ts'

/** The keys and values that an object holds directly. */
export type Contents = readonly unknown[]

/**
 * Shared objects that a run has mutated. One that outlives the run may already have the value that
 * the next run writes, so it counts as changed from then on.
 */
const corrupted = new WeakSet<object>()

/** Only the start of a longer typed array is compared, and most of that by a checksum. */
const copiedElementsMax = 4096
const elementsMax = 65_536

export function readContents(object: object): Contents {
  if (isFlatRecord(object)) return Object.keys(object).concat(Object.values(object))
  const kind = classify(object)
  if (kind === 'binary') {
    const elements = binaryElements(object as Binary)
    let checksum = 1
    for (let index = Math.min(elements.length, elementsMax); index-- > copiedElementsMax;)
      checksum = mix(checksum + Number(elements[index]))
    return Array.prototype.slice.call(elements, 0, copiedElementsMax).concat(checksum)
  }
  if (kind === 'date') return [Number(object)]
  const contents: unknown[] = kind === 'record' || kind === 'instance' ? Object.keys(object) : []
  for (const child of listChildren(object, kind))
    contents.push(isObject(child) ? unwrapProxy(child) : child)
  if (kind === 'instance' || object instanceof Error) contents.push(...listUncopied(object))
  return contents
}

/** The fields that copies of an object share: those of an error, and those from `Object.create`. */
function listUncopied(object: object): unknown[] {
  if (object instanceof Error) return Object.entries(object).flat()
  const inherited: unknown[] = []
  for (const key in object)
    if (!Object.hasOwn(object, key))
      inherited.push(Object.getOwnPropertyDescriptor(Object.getPrototypeOf(object), key)?.value)
  return inherited
}

export function hasChanged(object: object, before: Contents, now = readContents(object)): boolean {
  return (
    before.length !== now.length ||
    before.some((value, index) => !Object.is(value, now[index])) ||
    corrupted.has(object)
  )
}

/** Returns every object that is reachable from `root`, outermost first, with its contents. */
export function readGraph(
  root: object,
  includes?: (object: object) => boolean,
): Map<object, Contents> {
  const graph = new Map<object, Contents>().set(root, readContents(root))
  if (isFlatRecord(root)) return graph
  for (const contents of graph.values())
    for (const child of contents)
      if (isObject(child) && !graph.has(child) && includes?.(child) !== false)
        graph.set(child, readContents(child))
  return graph
}

/**
 * Returns the path of an object, such as `state.log`, or of the object that has it among its uncopied
 * fields; `null` if no root reaches it.
 */
export function findPath(roots: object, object: object): string | null {
  const find = (isTarget: (part: object) => boolean) =>
    findUnsupported(roots, (part) => (isObject(part) && isTarget(part) ? '' : null))?.path
  return (
    find((part) => unwrapProxy(part) === object) ??
    find((part) => readGraph(listUncopied(part)).has(object)) ??
    null
  )
}

export function createSharingError(finding: string, mutated?: object): UsageError {
  if (mutated !== undefined) corrupted.add(mutated)
  return new SharingError(
    `Expected nodes to share no memory, but ${finding}. Real nodes would not see each other's changes. Send or store a copy, such as [...list] or structuredClone(value).`,
  )
}

/** The error for a message that differs from `copy`, which was made when it was sent. */
export function createMessageError(
  sender: NodeId,
  message: AnyMessage,
  copy: AnyMessage,
): UsageError {
  const field = Object.keys({ ...copy, ...message }).find(
    (key) => !identical(Reflect.get(message, key), Reflect.get(copy, key)),
  )
  return createSharingError(
    `message${field ? `.${field}` : ''} of '${copy.type}' was mutated after ${sender} sent it, and before it was delivered`,
  )
}

/** One for each object, and for every 16 keys and values. */
export function estimateCost(graph: ReadonlyMap<object, Contents>): number {
  let cost = graph.size
  graph.forEach(({ length }) => {
    cost += length >> 4
  })
  return cost
}

/** A mistake of the code, whichever plan has led to it. */
export class SharingError extends UsageError {}
