import type { Random } from '../../kernel/random.ts'
import { type Micros, seconds } from '../../kernel/time.ts'

/** The operating system writes back unsynced changes after this long. */
const writeBackDelay = seconds(30)

interface Change {
  /**
   * When the change was made. This is later than its event's time if blocking calls preceded it.
   */
  readonly at: Micros
  durableAt: Micros
  /**
   * Applies the change to the durable state. With `tearRandom`, applies only a random prefix (a
   * torn write).
   */
  readonly apply: (tearRandom?: Random) => void
}

/** A queue of changes that are not yet known to be durable. They reach the disk in order. */
export class UnsyncedChanges {
  private changes: Change[] = []
  private appliedCount = 0

  get isEmpty(): boolean {
    return this.appliedCount === this.changes.length
  }

  add(now: Micros, at: Micros, apply: Change['apply']): void {
    this.applyDurable(now)
    this.changes.push({ at, durableAt: at + writeBackDelay, apply })
  }

  /** Marks the changes made up to time `changedUpTo` as durable from time `at`. */
  sync(changedUpTo: Micros, at: Micros): void {
    const { changes } = this
    for (let index = changes.length - 1; index >= 0 && changes[index]!.durableAt > at; index--)
      if (changes[index]!.at <= changedUpTo) changes[index]!.durableAt = at
  }

  /** Discards the changes that are not durable at time `at`. */
  drop(at: Micros): void {
    while (!this.isEmpty && this.changes.at(-1)!.durableAt > at) this.changes.pop()
  }

  /**
   * Keeps a random prefix of the pending changes. With `tearsWrite`, also keeps part of the next
   * one. Returns true if a write was torn.
   */
  crash(now: Micros, random: Random, tearsWrite: boolean): boolean {
    this.applyDurable(now)
    const pending = this.changes.slice(this.appliedCount).filter(({ at }) => at <= now)
    this.changes = []
    this.appliedCount = 0
    if (pending.length === 0) return false
    const survivors = random.int(0, tearsWrite ? pending.length - 1 : pending.length)
    for (const { apply } of pending.slice(0, survivors)) apply()
    if (tearsWrite) pending[survivors]!.apply(random)
    return tearsWrite
  }

  applyDurable(now: Micros): void {
    while (!this.isEmpty && this.changes[this.appliedCount]!.durableAt <= now)
      this.changes[this.appliedCount++]!.apply()
    if (2 * this.appliedCount <= this.changes.length) return
    this.changes = this.changes.slice(this.appliedCount)
    this.appliedCount = 0
  }
}
