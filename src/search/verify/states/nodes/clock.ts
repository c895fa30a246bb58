// Discrete time for the model checker: all clocks advance together by `tick` µs, up to `until`. A
// `LocalState` is one node's state, including its pending timers.

import { UsageError } from '../../../../simulator/kernel/errors.ts'
import { formatTime, type Micros } from '../../../../simulator/kernel/time.ts'
import type { VerifyClock } from '../../../../simulator/simulation/scenario/verify-bounds.ts'
import type { LocalState } from './local-state.ts'

/** Separates a timer's label from its duration. */
const separator = '\n\n'

/** A timer's minimum and maximum duration in µs. They differ only for a random delay. */
export type DurationRange = readonly [min: Micros, max: Micros]

const zeroDuration: DurationRange = [0, 0]

/**
 * Encodes a timer as stored in local states. `duration` is `null` if durations are not modelled.
 */
export function encodeTimer(label: string, duration: DurationRange | null): string {
  if (duration === null) return label
  const [min, max] = duration
  return `${label}${separator}${min === max ? min : `${min} ${max}`}`
}

/**
 * Decodes a timer into its label (name, then a newline and key if any) and its duration, which
 * defaults to 0.
 */
export function decodeTimer(timer: string): readonly [label: string, duration: DurationRange] {
  if (!timer.includes(separator)) return [timer, zeroDuration]
  const [label, duration] = timer.split(separator) as [string, string]
  const [min, max = min] = duration.split(' ').map(Number) as [Micros, Micros?]
  return [label, [min, max]]
}

/**
 * Narrows a timer's range to whole ticks.
 * @throws UsageError, naming the timer and node kind, if the range contains none.
 */
export function roundToTicks(
  [min, max]: DurationRange,
  { tick }: VerifyClock,
  name: string,
  kind: string,
): DurationRange {
  const range = [Math.ceil(min / tick) * tick, Math.floor(max / tick) * tick] as const
  if (range[0] <= range[1]) return range
  throw new UsageError(
    `Expected the timers of '${kind}' to run for whole ticks of ${formatTime(tick)} when they are verified with a clock, but that of '${name}' is set for ${formatTime(min)}${min === max ? '' : ` to ${formatTime(max)}`}; choose a tick that divides it.`,
  )
}

/** Returns the node's state one tick later. */
export function advanceOneTick(before: LocalState, { tick }: VerifyClock): LocalState {
  const timers = before.timers.map((timer) => {
    const [label, [min, max]] = decodeTimer(timer)
    return encodeTimer(label, [Math.max(0, min - tick), max - tick])
  })
  return { ...before, timers, now: before.now! + tick }
}

/**
 * Whether a tick can pass at a node: the clock has not reached its end, and no timer must fire
 * first.
 */
export function canTick({ now = 0, timers }: LocalState, { tick, until }: VerifyClock): boolean {
  return now + tick <= until && timers.every((timer) => decodeTimer(timer)[1][1] >= tick)
}

/**
 * Returns a node's time to a property.
 * @throws UsageError if time is not modelled.
 */
export function requireTime(now: Micros | undefined): Micros {
  if (now !== undefined) return now
  throw new UsageError(
    "Expected the bound clock, because a property reads a node's clock, and no time passes without it. Add verify: { clock: { tick: ms(50), until: ms(500) } }, whose tick must divide every delay.",
  )
}
