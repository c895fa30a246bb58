import { hashText } from '../../kernel/text-hash.ts'
import type { Micros } from '../../kernel/time.ts'

/**
 * The result of {@link Timers.expire}: the timer is due, the entry is stale, or the deadline has
 * moved to this local time.
 */
export type Expiry = 'due' | 'stale' | Micros

/** This many timers are scanned linearly before the map is consulted. */
const linearScanLimit = 8

/**
 * A timer slot. Unset times are `null` rather than infinity, so that V8 keeps the set ones as small
 * integers.
 */
class Timer {
  name: string
  /** The hash of the name. */
  hash: number
  key: string
  /** The name and key combined. */
  lookupKey: string
  /** When it is due, in the node's own time; `null` when it is not set. */
  deadline: Micros | null = null
  /** The true time of its live entry in the event queue; `null` when it has none. */
  queuedAt: Micros | null = null
  /** Incremented for each new queue entry, so that older entries are recognized as stale. */
  generation = 0

  constructor(name: string, key: string, lookupKey: string) {
    this.name = name
    this.hash = hashText(name)
    this.key = key
    this.lookupKey = lookupKey
  }
}

/**
 * The timers of one node. Each has at most one live entry in the event queue. Postponing a timer
 * only updates its deadline, and the entry is requeued when it is popped. Advancing a timer adds a
 * new entry and makes the old one stale. Deadlines are in the node's local clock time, and queue
 * entries in true (simulation) time.
 */
export class Timers {
  /**
   * The id of the timer whose handler is running, or −1. `firingDueAt` is when it was due, in true
   * (simulation) time.
   */
  firingId = -1
  firingDueAt: Micros = 0
  private readonly timers: Timer[] = []
  private readonly ids = new Map<string, number>()
  private readonly freeIds: number[] = []

  /** Returns the id for a name and key (`''` for none), allocating one if needed. */
  getId(name: string, key: string): number {
    const lookupKey = toLookupKey(name, key)
    return this.find(lookupKey, key) ?? this.allocate(name, key, lookupKey)
  }

  /** Sets the deadline. Returns true if the caller must enqueue a new entry at true time `at`. */
  set(id: number, deadline: Micros, at: Micros): boolean {
    const timer = this.timers[id]!
    timer.deadline = deadline
    if (timer.queuedAt !== null && timer.queuedAt <= at) return false
    timer.queuedAt = at
    timer.generation++
    return true
  }

  cancel(name: string, key: string): void {
    const id = this.find(toLookupKey(name, key), key)
    if (id !== undefined) this.timers[id]!.deadline = null
  }

  get isAnySet(): boolean {
    return this.timers.some(({ deadline }) => deadline !== null)
  }

  getGeneration(id: number): number {
    return this.timers[id]!.generation
  }

  getName(id: number): string {
    return this.timers[id]!.name
  }

  getHash(id: number): number {
    return this.timers[id]!.hash
  }

  getKey(id: number): string {
    return this.timers[id]!.key
  }

  /** Handles a popped queue entry with the given generation. */
  expire(id: number, generation: number, localNow: Micros): Expiry {
    const timer = this.timers[id]!
    if (timer.generation !== generation) return 'stale'
    const { deadline, queuedAt } = timer
    timer.queuedAt = null
    if (deadline === null) {
      this.release(id)
      return 'stale'
    }
    if (deadline > localNow) return deadline
    timer.deadline = null
    this.firingId = id
    this.firingDueAt = queuedAt!
    return 'due'
  }

  /** Frees a keyed timer's slot, unless the timer is set or queued. */
  release(id: number): void {
    const { key, lookupKey, deadline, queuedAt } = this.timers[id]!
    if (key === '' || deadline !== null || queuedAt !== null) return
    // The slot may already be free, with its lookup key now belonging to another timer.
    if (this.ids.get(lookupKey) !== id) return
    this.ids.delete(lookupKey)
    this.freeIds.push(id)
  }

  /** Lists the timers that are set, so that they can be requeued after a clock change. */
  listArmed(): { id: number; deadline: Micros }[] {
    const armed: { id: number; deadline: Micros }[] = []
    for (const [id, { deadline }] of this.timers.entries())
      if (deadline !== null) armed.push({ id, deadline })
    return armed
  }

  /**
   * Shifts the deadlines of monotonic timers by a wall clock jump, so that the jump does not affect
   * them.
   */
  shiftMonotonicDeadlines(by: Micros, isMonotonic: (name: string) => boolean): void {
    for (const timer of this.timers)
      if (timer.deadline !== null && isMonotonic(timer.name)) timer.deadline += by
  }

  /** Makes a timer's queue entry stale, so that the next {@link Timers.set} requests a new one. */
  unqueue(id: number): void {
    const timer = this.timers[id]!
    timer.queuedAt = null
    timer.generation++
  }

  /** Cancels all timers and makes their queue entries stale, as on a crash. */
  clear(): void {
    this.firingId = -1
    for (const [id, timer] of this.timers.entries()) {
      timer.deadline = null
      this.unqueue(id)
      this.release(id)
    }
  }

  private find(lookupKey: string, key: string): number | undefined {
    // Most nodes have a few unkeyed timers, for which a scan is faster than a map lookup.
    if (key === '') {
      const { timers } = this
      for (let id = 0; id < linearScanLimit && id < timers.length; id++) {
        const timer = timers[id]!
        if (timer.key.length === 0 && timer.lookupKey === lookupKey) return id
      }
    }
    return this.ids.get(lookupKey)
  }

  private allocate(name: string, key: string, lookupKey: string): number {
    const reusedId = this.freeIds.pop()
    const id = reusedId ?? this.timers.length
    this.ids.set(lookupKey, id)
    if (reusedId === undefined) this.timers.push(new Timer(name, key, lookupKey))
    else {
      // Keep the generation, so that entries of the slot's previous timer stay stale.
      const timer = this.timers[reusedId]!
      timer.name = name
      timer.hash = hashText(name)
      timer.key = key
      timer.lookupKey = lookupKey
    }
    return id
  }
}

function toLookupKey(name: string, key: string): string {
  return key === '' ? name : `${name}\n${key}`
}
