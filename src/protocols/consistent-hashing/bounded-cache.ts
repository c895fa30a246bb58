import { getOrCreate } from '../../simulator/data/collections.ts'

/** A cache that has more than `sizeMax` entries starts again. */
export function getCached<Value>(
  cache: Map<string, Value>,
  sizeMax: number,
  key: string,
  create: () => Value,
): Value {
  if (cache.size > sizeMax) cache.clear()
  return getOrCreate(cache, key, create)
}
