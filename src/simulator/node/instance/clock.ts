import { hashText } from '../../kernel/text-hash.ts'
import type { Micros } from '../../kernel/time.ts'
import * as is from '../../options/checks.ts'

/** A node's initial clock error, as plain data. */
export interface ClockOptions {
  /**
   * How far the clock is ahead, in µs; negative if behind.
   * @defaultValue 0
   */
  readonly offset?: Micros
  /**
   * How fast the clock runs, in parts per million; negative if slow.
   * @defaultValue 0
   */
  readonly drift?: number
}

/** In parts per million. Within this limit, a clock never stops or runs backwards. */
const driftMax = 999_999

export const checkDrift = is.satisfying<number>(
  `whole millionths from -${driftMax} to ${driftMax} (200 is 0.2 ms a second too fast)`,
  (drift) => Number.isInteger(drift) && Math.abs(drift) <= driftMax,
)

export const checkClock = is.options<ClockOptions>({
  offset: is.satisfying(
    'a whole number of µs (write ms(5), or -ms(5) for a clock behind)',
    Number.isSafeInteger,
  ),
  drift: checkDrift,
})

/**
 * Returns a machine's monotonic clock reading at the start of a run. It varies by minutes between
 * machines, so that comparing their monotonic clocks fails quickly.
 */
export function getMonotonicOrigin(machine: string): Micros {
  return hashText(machine) >>> 4
}

/**
 * A machine's clock, which may be offset from true (simulation) time, drift and jump. The monotonic
 * clock is the same without offset and jumps. A node's time readings and timers all use it. All
 * arithmetic is on integers.
 */
export class NodeClock {
  private originTrue: Micros = 0
  private originLocal: Micros
  /** The initial offset plus all jumps. */
  private totalOffset: Micros
  /** In parts per million; negative if slow. */
  drift: number
  /** The largest magnitude that `drift` has had. */
  driftMax: number

  constructor(options: ClockOptions) {
    this.originLocal = options.offset ?? 0
    this.totalOffset = this.originLocal
    this.drift = options.drift ?? 0
    this.driftMax = Math.abs(this.drift)
  }

  /** Converts true time to local time, in µs. */
  read(trueTime: Micros): Micros {
    const elapsed = trueTime - this.originTrue
    // Split off whole seconds so that the products stay safe integers.
    const wholeSeconds = Math.floor(elapsed / 1_000_000)
    const rest = elapsed - wholeSeconds * 1_000_000
    return (
      this.originLocal +
      elapsed +
      wholeSeconds * this.drift +
      Math.floor((rest * this.drift) / 1_000_000)
    )
  }

  /** The first true time, not before `now`, at which the clock shows `local` or more. */
  toTrueTime(local: Micros, now: Micros): Micros {
    const localElapsed = local - this.originLocal
    let at = this.originTrue + Math.floor((localElapsed * 1_000_000) / (1_000_000 + this.drift))
    // The rounded-down quotient is never too late, and at most two steps too early.
    if (at < now) at = now
    while (this.read(at) < local) at++
    return at
  }

  /** Returns the local time without the initial offset and jumps. */
  readMonotonic(trueTime: Micros): Micros {
    return this.read(trueTime) - this.totalOffset
  }

  jump(by: Micros): void {
    this.originLocal += by
    this.totalOffset += by
  }

  setDrift(drift: number, now: Micros): void {
    this.originLocal = this.read(now)
    this.originTrue = now
    this.drift = drift
    this.driftMax = Math.max(this.driftMax, Math.abs(drift))
  }
}
