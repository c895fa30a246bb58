// Between threads, a `Buffer` becomes a plain `Uint8Array`, and a record without a prototype gets
// one. In the operation of a plan, that would change the run. So a message also lists those objects,
// whose identity the copy preserves.

export interface Packed<Value> {
  readonly value: Value
  readonly buffers: readonly Uint8Array[]
  readonly withoutPrototype: readonly object[]
}

/** Every thread's stack suffices to copy so many levels. */
const shallowHeightMax = 200

export function pack<Value>(value: Value): Packed<Value> {
  return packParts(value, measureParts(value).keys())
}

/**
 * Packs a message to the main thread, which has a smaller stack than a worker, and silently drops a
 * message that overflows it. So the deep parts come first, each after its children: the copy does
 * not descend into an object that it has already met.
 */
export function packForMainThread<Value>(value: Value): Packed<Value> {
  const heights = measureParts(value)
  const deepParts: object[] = []
  for (const [part, height] of heights) if (height > shallowHeightMax) deepParts.push(part)
  deepParts.sort((first, second) => heights.get(first)! - heights.get(second)!)
  return Object.assign({ deepParts }, packParts(value, heights.keys()))
}

export function unpack<Value>({ value, buffers, withoutPrototype }: Packed<Value>): Value {
  for (const buffer of buffers) Object.setPrototypeOf(buffer, Buffer.prototype)
  for (const record of withoutPrototype) Object.setPrototypeOf(record, null)
  return value
}

function packParts<Value>(value: Value, parts: Iterable<object>): Packed<Value> {
  const buffers: Uint8Array[] = []
  const withoutPrototype: object[] = []
  for (const part of parts) {
    if (Buffer.isBuffer(part)) buffers.push(part)
    else if (Object.getPrototypeOf(part) === null) withoutPrototype.push(part)
  }
  return { value, buffers, withoutPrototype }
}

/** Returns each object in a value, with the number of levels below it. It does not recurse. */
function measureParts(value: unknown): Map<object, number> {
  const heights = new Map<object, number>()
  const path = [{ part: {}, children: [value], height: 0 }]
  for (let top = path.at(-1); top !== undefined; top = path.at(-1)) {
    const child = top.children.at(-1)
    if (top.children.length === 0) {
      path.pop()
      if (path.length > 0) heights.set(top.part, top.height)
    } else if (typeof child !== 'object' || child === null) top.children.pop()
    else if (heights.has(child)) {
      top.height = Math.max(top.height, heights.get(child)! + 1)
      top.children.pop()
    } else {
      heights.set(child, 0)
      path.push({ part: child, children: listChildren(child), height: 0 })
    }
  }
  return heights
}

function listChildren(value: object): unknown[] {
  if (ArrayBuffer.isView(value)) return []
  if (value instanceof Map) return [...value.keys(), ...value.values()]
  return value instanceof Set ? [...value] : Object.values(value)
}
