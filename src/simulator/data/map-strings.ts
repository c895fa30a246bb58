import { classify, createEmpty, type Fields, isObject, setField } from './kind.ts'

/**
 * A copy of data in which every string, also as a key, is replaced. It keeps order, shared
 * references and cycles. Objects that hold no strings, such as typed arrays, are not copied.
 */
export function mapStrings<Value>(value: Value, replace: (text: string) => string): Value {
  const copies = new Map<object, object>()
  const copyMapped = (part: unknown): unknown => {
    if (typeof part === 'string') return replace(part)
    if (!isObject(part)) return part
    const known = copies.get(part)
    if (known !== undefined) return known
    const kind = classify(part)
    if (kind === 'binary' || kind === 'date' || kind === 'opaque') return part
    const copy = createEmpty(part, kind)
    copies.set(part, copy)
    if (Array.isArray(part)) {
      const elements = copy as unknown[]
      // `forEach` skips holes.
      part.forEach((element, index) => {
        elements[index] = copyMapped(element)
      })
      elements.length = part.length
    } else if (kind === 'set')
      for (const member of part as Set<unknown>) (copy as Set<unknown>).add(copyMapped(member))
    else if (kind === 'map')
      for (const [key, inner] of part as Map<unknown, unknown>)
        (copy as Map<unknown, unknown>).set(copyMapped(key), copyMapped(inner))
    else
      for (const name of Object.keys(part))
        setField(copy as Fields, replace(name), copyMapped((part as Fields)[name]))
    return copy
  }
  return copyMapped(value) as Value
}
