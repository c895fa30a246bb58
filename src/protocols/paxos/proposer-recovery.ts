// If a round trip outlasts the backoff, a proposer replaces every ballot before it can succeed. The
// backoff then has to grow. It does so only after `growthInterval`, so that ordinary runs have the
// paper's fixed random wait (Lamport 2001, §2.4).

import { seconds } from '../../simulator/kernel/time.ts'
import { type Ctx, resolvePaxosOptions } from './options.ts'

const growthInterval = seconds(10)

/** The rounds during which a reply to an earlier ballot arrived. */
export interface LateRounds {
  readonly count: number
  readonly latest: number
}

/**
 * Postpones the next ballot, because the proposer has replaced one of its own too early. It waits one
 * more backoff for each round with a late reply, but at most one for each `growthInterval` that its
 * rounds may have taken. Rounds without any reply, as in an outage, add nothing. Nor may a rival's
 * ballot: during a long wait, a rival that cannot receive would always get ahead again.
 */
export function extendBackoff(
  state: { readonly round: number; readonly isDone: boolean; lateRounds?: LateRounds },
  ctx: Ctx,
): void {
  const { round, lateRounds } = state
  const [min, max] = resolvePaxosOptions(ctx).backOff
  const factorMax = Math.ceil((round * max) / growthInterval)
  if (factorMax <= 1) return
  const count = (lateRounds?.count ?? 0) + (lateRounds?.latest === round ? 0 : 1)
  if (!state.isDone) state.lateRounds = { count, latest: round }
  const factor = Math.min(factorMax, count + 1)
  ctx.after([factor * min, factor * max], 'propose')
}
