import type { Micros } from '../../simulator/kernel/time.ts'

/**
 * Limits how often a tactic acts. Beyond an initial amount, the quota accrues evenly over the run,
 * so that a tactic that feeds on its own effects cannot use it all up at the start. A quota that is
 * created later in the run starts with all that has accrued by then.
 */
export class Quota {
  private used = 0
  private readonly initial: number
  private readonly perMicrosecond: number

  /** @param end The time in µs by which `accrued` more actions have become possible. */
  constructor(initial: number, accrued: number, end: Micros) {
    this.initial = initial
    this.perMicrosecond = accrued / end
  }

  isAvailable(now: Micros): boolean {
    return this.used < this.initial + this.perMicrosecond * now
  }

  use(): void {
    this.used++
  }
}
