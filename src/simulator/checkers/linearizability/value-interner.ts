import { fingerprint, type orderedFingerprint } from '../../data/fingerprint.ts'

/**
 * Maps values to dense ids that are equal exactly if the values are deeply equal (see `equal`).
 * There are no hash collisions.
 */
export class ValueInterner {
  private readonly primitives = new Map<unknown, number>()
  private readonly structures = new Map<string, number>()
  private readonly encode
  private count = 0

  /** @param encode may tell more structures apart than `equal` does */
  constructor(encode: typeof orderedFingerprint = fingerprint) {
    this.encode = encode
  }

  /** Returns the id of `value`. Ids count from 0 in order of first use. */
  intern(value: unknown): number {
    const structured = typeof value === 'object' && value !== null
    const map: Map<unknown, number> = structured ? this.structures : this.primitives
    const key = structured
      ? (encodeStringArray(value) ?? this.encode(value, describeSource))
      : value
    let id = map.get(key)
    if (id === undefined) {
      id = this.count++
      map.set(key, id)
    }
    return id
  }

  get size(): number {
    return this.count
  }
}

/**
 * A fast path, three times as fast as JSON, whose encoding cannot collide with JSON. Returns `null`
 * unless `value` is an array of strings.
 */
function encodeStringArray(value: object): string | null {
  if (!Array.isArray(value)) return null
  let encoded = '='
  for (const text of value as readonly unknown[]) {
    if (typeof text !== 'string') return null
    encoded += `${text.length}:${text}`
  }
  return encoded
}

function describeSource(): string {
  return 'the states, inputs and outputs of a model that has no `identity`'
}
