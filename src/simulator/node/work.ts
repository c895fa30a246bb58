import type { Bytes } from '../kernel/bytes.ts'
import type { Micros } from '../kernel/time.ts'
import type { Latency } from '../network/latency.ts'
import * as is from '../options/checks.ts'

/** A node's concurrency limits for `ctx.work`, like those of a thread pool. */
export interface Pool {
  /**
   * Maximum number of work items running at once.
   * @defaultValue the machine's cores, or 1
   */
  readonly slots?: number
  /**
   * Maximum number of queued items, beyond which `ctx.work` returns false.
   * @defaultValue unlimited
   */
  readonly queue?: number
}

/** A node's current amount of work. */
export interface Load {
  /** Number of running work items. */
  readonly running: number
  /** Number of items waiting for a free pool slot or CPU core. */
  readonly waiting: number
}

/** The cost of a work item: CPU time in µs, a distribution of CPU times, or bytes of disk I/O. */
export type Cost = SettledCost | Latency

/** A concrete cost, after any distribution has been sampled. */
export type SettledCost = Micros | { readonly disk: Bytes }

export const checkPool = is.options<Pool>({
  // `is.limit` also accepts `Infinity`.
  slots: is.limit(is.integer()),
  queue: is.limit(is.integer({ min: 0 })),
})
