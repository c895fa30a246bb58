import { identical } from '../data/equal.ts'
import { deepFreeze } from '../data/freeze.ts'
import { setField } from '../data/kind.ts'
import { createTrackedProxy } from '../data/tracked-proxy.ts'

/** An array or record of immutable entries. */
export type Entries = Record<string, unknown>

interface Write {
  readonly key: string
  readonly before: unknown
  readonly after: unknown
  readonly deletes: boolean
}

/** The number of entries. A record's `undefined` fields do not count. */
export function countEntries(entries: Entries): number {
  return Array.isArray(entries)
    ? entries.length
    : Object.values(entries).filter((entry) => entry !== undefined).length
}

/**
 * A `WatchedLog` as it was after its first `writes` writes. Frozen, so that it need not be copied
 * when the simulation is cloned.
 */
export class LogVersion {
  readonly log: WatchedLog
  readonly writes: number
  readonly size: number

  constructor(log: WatchedLog, writes: number, size: number) {
    this.log = log
    this.writes = writes
    this.size = size
    Object.freeze(this)
  }
}

/**
 * A log whose writes are recorded by a proxy, so that a snapshot costs time proportional to the
 * writes rather than the length.
 */
export class WatchedLog {
  readonly entries: Entries
  readonly proxy: Entries
  /**
   * Set once writes far outnumber entries. Recording then stops, because a full comparison has
   * become the cheaper option.
   */
  hasStoppedRecording = false
  private readonly initialEntries: Entries
  private readonly writes: Write[] = []
  private size: number
  private latest: LogVersion
  /** The last snapshot found equal to the log, and the write count at that time. */
  private lastMatch: { readonly snapshot: object; readonly writes: number } | null = null

  constructor(entries: Entries) {
    this.entries = entries
    this.initialEntries = shallowCopy(entries)
    for (const entry of Object.values(entries)) deepFreeze(entry)
    this.size = countEntries(entries)
    this.latest = new LogVersion(this, 0, this.size)
    // Every assignment and array method goes through one of these two traps.
    this.proxy = createTrackedProxy(entries, {
      defineProperty: (_, key, property) => {
        if (key === 'length' && Array.isArray(entries))
          for (let index = property.value; index < entries.length; index++)
            this.recordWrite(`${index}`, entries[index], null, true)
        const before = this.getEntry(key)
        return (
          Reflect.defineProperty(entries, key, property) &&
          this.recordWrite(key, before, this.getEntry(key), false)
        )
      },
      deleteProperty: (_, key) => {
        const before = this.getEntry(key)
        return (
          Reflect.deleteProperty(entries, key) && this.recordWrite(key, before, undefined, true)
        )
      },
    })
  }

  /** Returns the current version, and freezes the new entries. */
  getVersion(): LogVersion {
    const { writes, latest } = this
    if (latest.writes === writes.length) return latest
    for (let index = latest.writes; index < writes.length; index++)
      deepFreeze(this.getEntry(writes[index]!.key))
    this.latest = new LogVersion(this, writes.length, this.size)
    return this.latest
  }

  /** Reconstructs the contents after the given number of writes. */
  entriesAfter(writes: number): Entries {
    const entries = shallowCopy(this.initialEntries)
    for (const { key, after, deletes } of this.writes.slice(0, writes))
      if (deletes) delete entries[key]
      else setField(entries, key, after)
    return entries
  }

  /**
   * Whether the log equals a snapshot of the same size.
   * @param compareAll A full comparison, used if the recorded writes are inconclusive.
   */
  isSameAs(snapshot: object, compareAll: () => boolean): boolean {
    const ownVersion = snapshot instanceof LogVersion && snapshot.log === this ? snapshot : null
    const baseline = this.lastMatch?.snapshot === snapshot ? this.lastMatch : ownVersion
    const isSame = (baseline && this.isUnchangedSince(baseline.writes)) ?? compareAll()
    if (isSame) this.lastMatch = { snapshot, writes: this.writes.length }
    return isSame
  }

  /** Returns `null` if only the order of a record's keys may have changed. */
  private isUnchangedSince(firstWriteIndex: number): boolean | null {
    if (firstWriteIndex === this.writes.length) return true
    const isList = Array.isArray(this.entries)
    const seenKeys = new Set<string>()
    let isInOrder = true
    for (let index = firstWriteIndex; index < this.writes.length; index++) {
      const { key, before, deletes } = this.writes[index]!
      if (isList && !(Number(key) >= 0)) continue
      const current = this.getEntry(key)
      if (!seenKeys.has(key) && !identical(before, current)) return false
      seenKeys.add(key)
      if (deletes && !isList && current !== undefined) isInOrder = false
    }
    return isInOrder || null
  }

  private getEntry(key: string | symbol): unknown {
    return Object.hasOwn(this.entries, key) ? this.entries[key as string] : undefined
  }

  private recordWrite(
    key: string | symbol,
    before: unknown,
    after: unknown,
    deletes: boolean,
  ): true {
    if (this.hasStoppedRecording || typeof key === 'symbol') return true
    if (Array.isArray(this.entries)) this.size = this.entries.length
    else this.size += Number(after !== undefined) - Number(before !== undefined)
    // Skip no-op writes, such as `push` setting `length` to its current value.
    if (deletes || before !== after || after === undefined)
      this.writes.push({ key, before, after, deletes })
    this.hasStoppedRecording = this.writes.length > 16 * this.size
    return true
  }
}

function shallowCopy(entries: Entries): Entries {
  if (Array.isArray(entries)) return entries.slice() as never
  return Object.setPrototypeOf(
    { ...entries },
    Object.getPrototypeOf(entries) as object | null,
  ) as Entries
}
