import { UsageError } from '../../kernel/errors.ts'
import { formatTime } from '../../kernel/time.ts'
import type { VerifyClock } from '../../simulation/verify-bounds.ts'
import type { LocalState } from './local-state.ts'
import { readTimer, setTimer, type Wait } from './set-timer.ts'

/**
 * The part of a time that begins and ends with whole ticks.
 * @throws UsageError when there is none, naming the timer and the kind of its node.
 */
export function inTicks([least, most]: Wait, { tick }: VerifyClock, name: string, kind: string): Wait {
  const wait = [Math.ceil(least / tick) * tick, Math.floor(most / tick) * tick] as const
  if (wait[0] <= wait[1]) return wait
  throw new UsageError(
    `Expected the timers of '${kind}' to run for whole ticks of ${formatTime(tick)} when they are verified with a clock, but that of '${name}' is set for ${formatTime(least)}${least === most ? '' : ` to ${formatTime(most)}`}; choose a tick that divides it.`,
  )
}

/** The same node a tick later. */
export function aTickLater(before: LocalState, { tick }: VerifyClock): LocalState {
  const timers = before.timers.map((timer) => {
    const [label, [least, most]] = readTimer(timer)
    return setTimer(label, [Math.max(0, least - tick), most - tick])
  })
  return { ...before, timers, now: before.now! + tick }
}

/** Whether a tick can pass at a node: the clock has not stopped, and no timer must fire before. */
export function mayPass({ now = 0, timers }: LocalState, { tick, until }: VerifyClock): boolean {
  return now + tick <= until && timers.every((timer) => readTimer(timer)[1][1] >= tick)
}
