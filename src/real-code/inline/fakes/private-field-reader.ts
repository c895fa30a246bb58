import { types } from 'node:util'
import { getOrCreate } from '../../../simulator/data/collections.ts'
import { classify, isObject } from '../../../simulator/data/kind.ts'
import { readEntries } from '../entries.ts'
import { type Entry, listPrivateFields, listPrivateFieldsOfAll } from '../report/hidden-values.ts'
import { isPlatformObject } from '../values.ts'

/** Fewer objects are cheaper to read one by one. */
const batchSizeMin = 8

/** Limits each search for batches, because an entity may lead to the whole application. */
const visitedObjectsMax = 20_000

/**
 * Reads `#private` fields at one moment: none of the user's code may run while a reader is in use.
 * Each request to the inspector is slow. So after several single reads, it reads ahead: it finds
 * the classes that have many instances among the roots and their data, and reads each in a batch.
 */
export class PrivateFieldReader {
  private readonly listRoots: () => Iterable<unknown>
  private readonly fields = new Map<object, Entry[]>()
  private singleReads = 0
  private singleReadsMax = batchSizeMin

  constructor(listRoots: () => Iterable<unknown>) {
    this.listRoots = listRoots
  }

  read(value: object): Entry[] {
    if (!this.fields.has(value) && ++this.singleReads === this.singleReadsMax) {
      this.singleReadsMax *= 4
      this.readAhead()
    }
    return getOrCreate(this.fields, value, () => listPrivateFields(value))
  }

  private readAhead(): void {
    const visited = new Set<object>()
    let pending = [...this.listRoots()]
    while (pending.length > 0 && visited.size < visitedObjectsMax) {
      const level = [...new Set(pending)].filter(isData).filter((value) => !visited.has(value))
      this.readBatches(level)
      pending = []
      for (const value of level) {
        visited.add(value)
        for (const entry of readEntries(value)) pending.push(...entry)
        for (const [, field] of this.fields.get(value) ?? []) pending.push(field)
      }
    }
  }

  private readBatches(values: readonly object[]): void {
    const byPrototype = new Map<object, object[]>()
    for (const value of values)
      if (classify(value) === 'opaque' && !this.fields.has(value))
        getOrCreate(byPrototype, Object.getPrototypeOf(value), () => []).push(value)
    for (const instances of byPrototype.values()) {
      if (instances.length < batchSizeMin) continue
      for (const [index, fields] of listPrivateFieldsOfAll(instances).entries())
        this.fields.set(instances[index]!, fields)
    }
  }
}

function isData(value: unknown): value is object {
  return isObject(value) && !types.isProxy(value) && !isPlatformObject(value)
}
