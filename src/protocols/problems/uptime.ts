import type { Micros } from '../../simulator/kernel/time.ts'
import type { Context } from '../../simulator/node/context.ts'
import { getMonotonicOrigin } from '../../simulator/node/instance/clock.ts'

/** Returns the monotonic clock in µs since the start of the run, which keeps traces readable. */
export function readUptime(
  ctx: Pick<Context<never>, 'steadyNow' | 'now' | 'self' | 'locate'>,
): Micros {
  const { steadyNow } = ctx
  // The model checker's monotonic clock already starts at 0.
  if (steadyNow === ctx.now) return steadyNow
  return steadyNow - getMonotonicOrigin(ctx.locate(ctx.self).machine)
}
