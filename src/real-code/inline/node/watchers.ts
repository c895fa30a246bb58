import type { ConditionMethod } from '../../../simulator/simulation/properties/violation.ts'
import type { Incarnation } from './incarnation.ts'

/** A function that is evaluated after every event, until it returns true. */
interface Watcher {
  readonly owner: Incarnation
  readonly check: () => boolean
  /** Rejects the promise that waits for `check`, if the run ends first. */
  readonly abandon: (() => void) | undefined
  /** Set if `check` runs the user's code. */
  readonly method?: ConditionMethod | undefined
}

export class Watchers extends Set<Watcher> {
  /** Evaluates `check` now and after every event, until it returns true. */
  watch(
    owner: Incarnation,
    check: () => boolean,
    abandon?: () => void,
    method?: ConditionMethod,
  ): void {
    if (!check()) this.add({ owner, check, abandon, method })
  }

  /**
   * Rejects each `handle.run` and `sim.until` that is still pending. If the test forgot to await
   * one, that is an unhandled rejection, so the checks in it cannot be skipped silently.
   * @returns whether there was any
   */
  rejectPendingWaits(test: Incarnation): boolean {
    const { size } = this
    for (const watcher of [...this]) {
      if (watcher.abandon === undefined || watcher.owner !== test) continue
      this.delete(watcher)
      watcher.abandon()
    }
    return this.size < size
  }
}
