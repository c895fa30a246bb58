// Between threads, a `Buffer` becomes a plain `Uint8Array`, and a record without a prototype gets
// one. In the operation of a plan, that would change the run. So a message also lists those objects,
// whose identity the copy preserves.

export interface Packed<Value> {
  readonly value: Value
  readonly buffers: readonly Uint8Array[]
  readonly withoutPrototype: readonly object[]
}

export function pack<Value>(value: Value): Packed<Value> {
  const buffers: Uint8Array[] = []
  const withoutPrototype: object[] = []
  const parts = new Set<unknown>([value])
  for (const part of parts) {
    if (Buffer.isBuffer(part)) buffers.push(part)
    else if (part && Object.getPrototypeOf(part) === null) withoutPrototype.push(part)
    for (const child of listChildren(part)) if (typeof child === 'object') parts.add(child)
  }
  return { value, buffers, withoutPrototype }
}

export function unpack<Value>({ value, buffers, withoutPrototype }: Packed<Value>): Value {
  for (const buffer of buffers) Object.setPrototypeOf(buffer, Buffer.prototype)
  for (const record of withoutPrototype) Object.setPrototypeOf(record, null)
  return value
}

function listChildren(value: unknown): Iterable<unknown> {
  if (typeof value !== 'object' || value === null || ArrayBuffer.isView(value)) return []
  if (value instanceof Map) return [...value.keys(), ...value.values()]
  return value instanceof Set ? value : Object.values(value)
}
