import { isUnchanged, Snapshot } from '../snapshot.ts'
import { TrackedCollection } from './tracked-collection.ts'

/** An entry of a tracked collection. */
export interface Slot {
  readonly collection: TrackedCollection
  readonly key: string
}

interface Registration {
  snapshot: Snapshot
  /** The entries that contain the object, or once did. */
  slots: Slot[]
}

/** A slot is looked for among this many of an object's latest ones. A duplicate is harmless. */
const recentSlotCount = 4

/**
 * Knows which entries of tracked collections contain an object. One registry serves all nodes of a
 * run, because messages let nodes share objects. Invariant: an entry that is not dirty has every
 * object in it registered, with a snapshot that matches the entry's.
 */
export class EntryRegistry {
  private readonly registrations = new WeakMap<object, Registration>()
  private readonly untrackable = new WeakSet<object>()

  /**
   * Registers the objects in the snapshot of an entry. Returns its number of values, or `Infinity`
   * if it could change undetected: through a closure, a buffer or another collection's proxy.
   */
  register(part: unknown, slot: Slot): number {
    if (!(part instanceof Snapshot)) return typeof part === 'function' ? Infinity : 1
    const { kind, source, values } = part
    if (kind === 'binary' || kind === 'opaque' || kind === 'cycle') return Infinity
    if (TrackedCollection.find(source) !== undefined) {
      this.forbidTracking(source)
      return Infinity
    }
    if (this.registrations.get(source)?.snapshot !== part) this.check(source)
    const registration = this.registrations.get(source)
    if (registration === undefined)
      this.registrations.set(source, { snapshot: part, slots: [slot] })
    else addSlot(registration, slot)
    let count = 1
    for (const value of values) count += this.register(value, slot)
    return count
  }

  /** Marks as dirty every entry that contains a changed part of `object`. */
  check(object: object): void {
    const registration = this.registrations.get(object)
    if (registration === undefined || isUnchanged(object, registration.snapshot, null)) return
    this.registrations.delete(object)
    for (const { collection, key } of registration.slots) collection.markDirty(key)
    // The former parts, because one may have been changed and then detached.
    for (const part of registration.snapshot.values)
      if (part instanceof Snapshot) this.check(part.source)
  }

  /** Whether a collection is outside all tracked entries, and was never ruled out. */
  isTrackable(target: object): boolean {
    const slots = this.registrations.get(target)?.slots ?? []
    return !this.untrackable.has(target) && slots.every(({ collection }) => collection.isReleased)
  }

  forbidTracking(target: object): void {
    this.untrackable.add(target)
    const collection = TrackedCollection.find(target)
    if (collection?.policy.areMutable) collection.release()
  }
}

function addSlot(registration: Registration, slot: Slot): void {
  if (registration.slots[0]!.collection.isReleased)
    registration.slots = registration.slots.filter(({ collection }) => !collection.isReleased)
  const { slots } = registration
  for (let index = Math.max(slots.length - recentSlotCount, 0); index < slots.length; index++)
    if (slots[index]!.collection === slot.collection && slots[index]!.key === slot.key) return
  slots.push(slot)
}
