import type { Micros } from '../../simulator/kernel/time.ts'
import { getMonotonicOrigin } from '../../simulator/node/instance/clock.ts'
import type { Ctx } from './context.ts'

/**
 * Returns the monotonic clock in µs since the start of the run, which keeps traces readable. If no
 * enabled option needs a clock, it returns 0 without reading one, so the model checker needs none.
 */
export function readClock(ctx: Ctx): Micros {
  const { preVote, checkQuorum } = ctx.options
  if (!preVote && !checkQuorum) return 0
  const { steadyNow } = ctx
  // The model checker's monotonic clock already starts at 0.
  if (steadyNow === ctx.now) return steadyNow
  return steadyNow - getMonotonicOrigin(ctx.locate(ctx.self).machine)
}
