import { UsageError } from '../../../simulator/kernel/errors.ts'
import { roundToTicks } from './clock.ts'
import type { LocalRules } from './local-state.ts'
import { type DurationRange, encodeTimer } from './timer-encoding.ts'

/**
 * Encodes a newly set timer for the model checker's state. The duration is rounded to ticks if time
 * is modelled (`clock`), kept if timers fire shortest first (`keepsDurations`), and otherwise
 * omitted. `kind` is the node's kind, for error messages.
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
