import { GrowingInts } from '../order/growing-ints.ts'
import { hashText64 } from '../reduction/text-hash.ts'

/** Size estimates for a key and its value, measured on states with lists of strings and records. */
const bytesPerCharacter = 2
const bytesPerEntry = 750

/**
 * Interns values by a string key. Each gets an id, counted from 0, and a 64-bit hash of its key.
 */
export class Interned<Value> {
  readonly values: Value[] = []
  /** Per id, the halves of its 64-bit hash. */
  readonly high = new GrowingInts()
  readonly low = new GrowingInts()
  private readonly ids = new Map<string, number>()

  /** The total length of all keys. */
  private keyLength = 0

  /** Memory use in bytes. The size of keys and values on the JavaScript heap is estimated. */
  get bytes(): number {
    return (
      this.keyLength * bytesPerCharacter +
      this.size * bytesPerEntry +
      this.high.bytes +
      this.low.bytes
    )
  }

  get size(): number {
    return this.values.length
  }

  getOrAdd(key: string, createValue: () => Value): number {
    const known = this.ids.get(key)
    if (known !== undefined) return known
    const id = this.values.length
    this.values.push(createValue())
    const { high, low } = hashText64(key)
    this.high.push(high)
    this.low.push(low)
    this.ids.set(key, id)
    this.keyLength += key.length
    return id
  }
}
