// The objects that a value reaches at one moment, with their private fields. Each object is read
// once, breadth first, and keeps its identity, so that two snapshots show which object has changed.
// Nothing here runs the user's code, so getters and proxies are skipped.

import { Stream } from 'node:stream'
import { types } from 'node:util'
import { mapValues } from '../../../simulator/data/collections.ts'
import { printingWalk, RepeatFinder } from '../../../simulator/data/graph.ts'
import { className, type Fields, isObject, isTemporal } from '../../../simulator/data/kind.ts'
import { describeBytes } from '../../../simulator/trace/binary-text.ts'
import { hideCredentials } from '../../../simulator/trace/credentials.ts'
import { isEmitterField } from '../entries.ts'
import { hasBehaviour, isClassInstance, readField } from '../values.ts'
import { listPrivateFields, mayHavePrivateFields } from './hidden-values.ts'

/** The items of a list or set, or the fields of any other object. Their objects are the originals. */
export type Contents = readonly unknown[] | ReadonlyMap<string, unknown>

const depthMax = 5
/** The most objects to read, or to copy, of one value. */
const objectsMax = 2_000
/** One request to the inspector costs as much as reading this many objects. */
const objectsPerRequest = 30
const requestsMax = 200
const fieldsPerObject = 8
/** Those of timers and sockets, and of the servers and clients of grpc-js. */
const handleMethods = ['unref', 'bindAsync', 'makeUnaryRequest']
const streamFields = ['_readableState', '_writableState']

export class ObjectSnapshot {
  readonly root: unknown
  /** Lacks the objects that lie too deep, or beyond the limit of their number. */
  readonly contents = new Map<unknown, Contents>()
  /** The cost of taking it, in objects. */
  readonly work: number
  private requestCount = 0

  /** Functions, promises, timers, sockets and streams become placeholders such as `<promise>`. */
  constructor(value: unknown) {
    this.root = replaceOpaque(value, true)
    const depths = new Map(hasContents(this.root) ? [[this.root, 0]] : [])
    let fieldCount = 0
    for (const [object, depth] of depths) {
      if (depth > depthMax || this.contents.size === objectsMax) break
      if (this.requestCount > requestsMax && mayHavePrivateFields(object)) continue
      const contents = this.read(object)
      this.contents.set(object, contents)
      for (const child of contents.values()) {
        fieldCount++
        if (hasContents(child) && !depths.has(child)) depths.set(child, depth + 1)
      }
    }
    this.work =
      this.contents.size + fieldCount / fieldsPerObject + this.requestCount * objectsPerRequest
  }

  /** Returns the value as plain data. */
  copy(): unknown {
    return this.copyPart(this.root, [])
  }

  /** Returns a part of the value as plain data, without references to the objects that contain it. */
  copyPart(part: unknown, owners: readonly unknown[]): unknown {
    let count = 0
    const listParts = (object: object) =>
      owners.includes(object) ? [] : [...(this.contents.get(object)?.values() ?? [])]
    const repeats = new RepeatFinder(part, { ...printingWalk, depthMax, listParts })
    const visit = (value: unknown, ancestors: readonly unknown[]): unknown => {
      if (!hasContents(value)) return value
      if (ancestors.includes(value)) return undefined
      if (isClient(value)) return `<${className(value)}>`
      const contents = this.contents.get(value)
      if (contents === undefined || ancestors.length > depthMax || ++count > objectsMax) return '…'
      if (repeats.isRepeat(value)) return '…'
      const path = [...ancestors, value]
      if (isList(contents))
        return contents.map((item) => (path.includes(item) ? '…' : visit(item, path)))
      const fields = [...contents].map(([key, child]) => [key, visit(child, path)])
      return Object.fromEntries(fields.filter(([, child]) => child !== undefined))
    }
    return visit(part, owners)
  }

  private read(object: object): Contents {
    if (Array.isArray(object) || types.isSet(object)) {
      const { values } = Array.isArray(object) ? Array.prototype : Set.prototype
      return Array.from(Reflect.apply(values, object, []), (item) => replaceOpaque(item))
    }
    const entries = types.isMap(object)
      ? Map.prototype.entries.call(object)
      : this.listFields(object)
    const fields = new Map<string, unknown>()
    for (const [key, child] of entries) {
      const name = String(Object(key) === key ? fields.size : key)
      // A map may have both 1 and '1'.
      fields.set(fields.has(name) ? `${name} (${typeof key})` : name, replaceOpaque(child))
    }
    return fields
  }

  private listFields(object: object): (readonly [string, unknown])[] {
    const fields = Object.keys(object)
      .filter((key) => !isEmitterField(key) && !streamFields.includes(key))
      .map((key) => [key, readField(object, key)] as const)
    if (!mayHavePrivateFields(object)) return fields
    const hidden = listPrivateFields(object)
    this.requestCount += 3 + hidden.filter(([, value]) => Object(value) === value).length
    return [...fields, ...hidden]
  }
}

/**
 * Describes an object whose contents a message cannot hold, such as `{Key: {#text: "a"}}`. The name
 * of its class leads to its values, so those of a `Secret` or an `ApiKey` are hidden.
 */
export function describeHiddenContents(value: object): unknown {
  const name = className(value)
  const fields =
    value instanceof URLSearchParams
      ? Object.fromEntries(value)
      : isClassInstance(value) && new ObjectSnapshot(value).copy()
  if (!isObject(fields) || Object.keys(fields).length === 0) return `<${name}>`
  return {
    [name]: mapValues(fields as Fields, (field) => hideCredentials(field, ['settings', name])),
  }
}

export function isList(contents: Contents): contents is readonly unknown[] {
  return Array.isArray(contents)
}

function hasContents(value: unknown): value is object {
  return isObject(value) && !types.isDate(value)
}

/** A client is printed by its class, as in a call. The changes of its fields are still listed. */
function isClient(value: object): boolean {
  return 'connect' in value && isClassInstance(value) && hasBehaviour(value)
}

function replaceOpaque(value: unknown, isRoot = false): unknown {
  if (typeof value === 'function') return '<function>'
  if (typeof value === 'symbol') return `<${String(value)}>`
  if (!isObject(value)) return value
  if (types.isProxy(value)) return undefined
  if (types.isPromise(value)) return '<promise>'
  if (value instanceof Stream && !isRoot) return '<stream>'
  if (handleMethods.some((name) => name in value)) return '<handle>'
  if (types.isDate(value)) return new Date(value)
  if (types.isRegExp(value) || value instanceof URL || isTemporal(value)) return String(value)
  if (types.isNativeError(value) && Object.keys(value).length === 0)
    return `${className(value)}: ${readField(value, 'message') ?? ''}`
  if (ArrayBuffer.isView(value) || types.isArrayBuffer(value)) return describeBytes(value)
  const queueLength = measureRingBuffer(value)
  return queueLength === null ? value : `<${queueLength} queued>`
}

/** Returns the length of a queue of the package denque, which many database clients use. */
function measureRingBuffer(value: object): number | null {
  if (!Object.hasOwn(value, '_capacityMask')) return null
  const [head, tail, mask] = ['_head', '_tail', '_capacityMask'].map((name) =>
    readField(value, name),
  )
  const isQueue = typeof head === 'number' && typeof tail === 'number' && typeof mask === 'number'
  return isQueue ? (tail - head) & mask : null
}
