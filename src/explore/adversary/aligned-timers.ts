import type { Random } from '../../kernel/random.ts'
import type { Micros } from '../../kernel/time.ts'
import type { Delay, NodeId } from '../../node/context.ts'
import type { TimerPin, TimerPolicy } from '../../simulation/scenario/timer-pins.ts'
import type { FaultInjectionStrategy } from './fault-injection-strategy.ts'

/**
 * Restricts randomized timers to a few values of their range, so that several nodes' timers expire
 * together.
 */
export class AlignedTimers implements TimerPolicy {
  /** The timer delays that were overridden. A plan that lists them reproduces this run. */
  readonly pins: TimerPin[] = []
  private readonly countsByTimer = new Map<string, number>()
  private readonly random: Random
  private readonly strategy: FaultInjectionStrategy
  private readonly isRecorded: boolean

  constructor(random: Random, strategy: FaultInjectionStrategy, isRecorded: boolean) {
    this.random = random
    this.strategy = strategy
    this.isRecorded = isRecorded
  }

  /** Returns the delay to use for a timer that is being set. `delay` was drawn from `range`. */
  next(node: NodeId, timer: string, key: string, delay: Micros, range: Delay): Micros {
    const after = typeof range === 'number' ? delay : this.alignDelay(delay, range)
    if (this.isRecorded) this.recordPin({ node, timer, key, after }, after !== delay)
    return after
  }

  /**
   * Picks one of `distinctTimerDelays` evenly spaced delays, or occasionally keeps the random one.
   */
  private alignDelay(delay: Micros, [min, max]: readonly [Micros, Micros]): Micros {
    const { random, strategy } = this
    const { distinctTimerDelays: levels, unalignedTimerOneIn } = strategy
    if (levels === 0 || random.chance(1, unalignedTimerOneIn)) return delay
    return min + Math.floor(((max - min) * random.int(0, levels - 1)) / levels)
  }

  private recordPin(pin: Required<Omit<TimerPin, 'nth'>>, isPinned: boolean): void {
    const label = `${pin.node}\n${pin.timer}\n${pin.key}`
    const nth = (this.countsByTimer.get(label) ?? 0) + 1
    this.countsByTimer.set(label, nth)
    if (isPinned) this.pins.push({ ...pin, nth })
  }
}
