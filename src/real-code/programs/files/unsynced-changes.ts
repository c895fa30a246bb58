import { type Micros, seconds } from '../../../simulator/kernel/time.ts'

/** The operating system writes back unsynced changes after this long. */
const writeBackDelay = seconds(30)

interface QueuedChange<Change> {
  readonly change: Change
  /**
   * When the change was made. This is later than its event's time if blocking calls preceded it.
   */
  at: Micros
  durableAt: Micros
}

/** A change that a crash found in the queue. */
export interface PendingChange<Change> {
  readonly change: Change
  /** Whether it was synced, and waited only for an earlier, unsynced change to leave the queue. */
  readonly isSynced: boolean
}

/**
 * A queue of changes that are not yet known to be durable. They are applied to the durable state in
 * order, each at its time `durableAt`.
 */
export class UnsyncedChanges<Change> {
  private queue: QueuedChange<Change>[] = []
  private appliedCount = 0
  /** Whether a change may have been synced although an earlier one was not. */
  private hasGaps = false
  /** Applies a change to the durable state. */
  private readonly apply: (change: Change) => void

  constructor(apply: (change: Change) => void) {
    this.apply = apply
  }

  get isEmpty(): boolean {
    return this.appliedCount === this.queue.length
  }

  /** @param at when the change was made: `now` plus the time of preceding blocking calls */
  add(now: Micros, at: Micros, change: Change): void {
    this.applyDurable(now)
    this.queue.push({ change, at, durableAt: at + writeBackDelay })
  }

  /**
   * Marks the changes made up to time `changedUpTo` as durable from time `at`.
   * @param isCovered selects some of the changes; it is called for the newest first
   */
  sync(changedUpTo: Micros, at: Micros, isCovered?: (change: Change) => boolean): void {
    this.hasGaps ||= isCovered !== undefined
    for (let index = this.queue.length - 1; index >= this.appliedCount; index--) {
      const queued = this.queue[index]!
      if (queued.durableAt <= at && !this.hasGaps) return
      if (queued.at <= changedUpTo && (isCovered?.(queued.change) ?? true))
        queued.durableAt = Math.min(queued.durableAt, at)
    }
  }

  /** Lets the changes and syncs up to the time `until` count as made by `now`. */
  bringForward(until: Micros, now: Micros): void {
    for (const queued of this.queue.slice(this.appliedCount)) {
      queued.at = Math.min(queued.at, now)
      if (queued.durableAt <= until) queued.durableAt = Math.min(queued.durableAt, now)
    }
  }

  /** Discards the changes that are not durable at time `at`. */
  drop(at: Micros): void {
    while (!this.isEmpty && this.queue.at(-1)!.durableAt > at) this.queue.pop()
  }

  /** Empties the queue at a crash, and returns the changes that may be lost, oldest first. */
  takePending(now: Micros): PendingChange<Change>[] {
    this.applyDurable(now)
    const pending = this.queue.slice(this.appliedCount).filter(({ at }) => at <= now)
    this.queue = []
    this.appliedCount = 0
    this.hasGaps = false
    return pending.map(({ change, durableAt }) => ({ change, isSynced: durableAt <= now }))
  }

  /** Discards the changes and syncs after `now`, and returns the unsynced changes, oldest first. */
  rewind(now: Micros): Change[] {
    this.applyDurable(now)
    this.queue = this.queue.slice(this.appliedCount).filter(({ at }) => at <= now)
    this.appliedCount = 0
    for (const queued of this.queue)
      if (queued.durableAt > now) queued.durableAt = queued.at + writeBackDelay
    return this.queue.map(({ change }) => change)
  }

  applyDurable(now: Micros): void {
    while (!this.isEmpty && this.queue[this.appliedCount]!.durableAt <= now)
      this.apply(this.queue[this.appliedCount++]!.change)
    if (2 * this.appliedCount <= this.queue.length) return
    this.queue = this.queue.slice(this.appliedCount)
    this.appliedCount = 0
  }
}
