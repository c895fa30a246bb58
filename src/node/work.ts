import type { Bytes } from '../kernel/bytes.ts'
import type { Micros } from '../kernel/time.ts'
import type { Latency } from '../network/latency.ts'
import * as is from '../options/checks.ts'

/** How much work a node does at once, as a thread pool or the slots of an executor have it. */
export interface Pool {
  /** How many pieces at once; as many as its machine has cores, or one, unless told. */
  readonly slots?: number
  /** How many pieces may wait, so that `ctx.work` refuses what comes then; any number unless told. */
  readonly queue?: number
}

/** How much work a node has. */
export interface Load {
  /** How many pieces cores are doing. */
  readonly running: number
  /** How many wait for a slot or a core. */
  readonly waiting: number
}

/** What a piece of work costs: so many µs of a core, a time drawn from a distribution, or what a disk reads or writes. */
export type Cost = SettledCost | Latency

/** A cost that nothing is left to draw of. */
export type SettledCost = Micros | { readonly disk: Bytes }

export const checkPool = is.options<Pool>({
  slots: is.limit(is.integer()),
  queue: is.limit(is.integer(undefined, 0)),
})
