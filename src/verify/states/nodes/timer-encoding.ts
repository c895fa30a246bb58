import type { Micros } from '../../../simulator/kernel/time.ts'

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
