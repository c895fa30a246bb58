import { mix } from '../../../simulator/kernel/mix.ts'
import type { Micros } from '../../../simulator/kernel/time.ts'

/**
 * Decides the time from which a process's timers count. Normally that is the exact time. Under the
 * fault `early-timers` it is the current whole millisecond, as in Node.js, plus the time that the
 * process takes to wake up, which is under 1 ms and the same for all timers due in one millisecond.
 * So a timer is up to 1 ms early or late, timers keep their order, and intervals do not drift.
 */
export class TimerClock {
  private isCoarse = false
  private lastStartedAt: Micros
  private readonly salt: number

  /**
   * @param salt a number from the run's seed, which selects the wake-up times
   * @param lastStartedAt when the latest timer was started without this clock
   */
  constructor(salt: number, lastStartedAt: Micros = -Infinity) {
    this.lastStartedAt = lastStartedAt
    this.salt = mix(salt)
  }

  /** Returns the due time of a timer. `delay` is a whole number of ms, in µs. */
  getDueTime(now: Micros, delay: Micros, hasEarlyTimers: boolean): Micros {
    // Switching right after a timer was started could let the next one overtake it.
    if (now - this.lastStartedAt >= 1_000) this.isCoarse = hasEarlyTimers
    this.lastStartedAt = now
    if (!this.isCoarse) return now + delay
    const dueMs = Math.floor((now + delay) / 1_000)
    return dueMs * 1_000 + ((mix(this.salt ^ dueMs) >>> 0) % 1_000)
  }
}
