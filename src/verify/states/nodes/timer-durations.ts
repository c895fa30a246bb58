import { UsageError } from '../../../kernel/errors.ts'
import { roundToTicks } from './clock.ts'
import type { LocalRules } from './local-state.ts'
import { type DurationRange, encodeTimer } from './timer-encoding.ts'

/**
 * Encodes a timer that a node of some kind has set, with as much of its duration as is modelled.
 * @throws UsageError for a duration that the bounds cannot model.
 */
export function encodeSetTimer(
  { keepsDurations, clock }: LocalRules,
  kind: string,
  label: string,
  duration: DurationRange,
): string {
  if (clock === undefined && !keepsDurations) return encodeTimer(label, null)
  const [name] = label.split('\n')
  if (clock !== undefined) return encodeTimer(label, roundToTicks(duration, clock, name!, kind))
  if (duration[0] === duration[1]) return encodeTimer(label, duration)
  throw new UsageError(
    `Expected the timers of '${kind}' to be set for a fixed time when they are verified as synchronous, as the shorter fires before the longer, but that of '${name}' is drawn; give it one time.`,
  )
}
